/// A chat in the messenger that is imported from (the old system). It names people by their
/// *external* ids, which are their ids in that system.
public struct OldChat: Sendable {
    /// The time of an entry, and its offset in the temporary file that holds all entries
    /// (`EntrySpool`).
    struct Place: Sendable {
        let time: Int64
        let offset: Int
    }

    /// The channel of a thread that the export lists as a separate chat, as Discord does.
    public struct Parent: Hashable, Sendable {
        /// The external id of the channel, which comes before the thread among the export's chats.
        let external: String
        /// The old id (`OldEntry.source`) of the thread's first message.
        let thread: String
    }

    public var external: String
    /// The file and line of the export that describe the chat.
    public let origin: Origin
    public var title: String?
    /// The chat's description.
    public var about: String?
    public var isDirect = false
    public var isArchived = false
    /// Set if this chat is a thread, which `OldHistory.joinThreads` moves into its channel.
    public var parent: Parent?
    /// When the chat began, in milliseconds since 1970.
    public var time: Int64?
    /// The members, with the owner first.
    public var members: [String] = []
    public var admins: [String] = []
    /// The people who have left the chat, or have written in it without being members.
    public var former: [String] = []
    /// If a thread's first message was deleted, its first reply takes that place. This maps the id
    /// of each such reply to the id of the deleted message.
    public internal(set) var deletedStarts: [String: String] = [:]
    /// Set for messengers whose exports list no members. Those who wrote and have not left then
    /// count as members.
    public internal(set) var countsAuthorsAsMembers = false
    /// The people who wrote in the chat, in the order of their first entries.
    var authors = OrderedIDs()
    /// The chat's entries.
    var places: [Place] = []

    public var entriesCount: Int { places.count }

    /// Whether the chat comes from this messenger. It goes by the prefix of the external id, so it
    /// also works after the export was converted to Rookery's own import format, JSON lines.
    public func isOf(_ service: ExportService) -> Bool {
        external.hasPrefix("\(service.rawValue):")
    }

    /// Decides who is a member, and who is the owner. An owner must be able to log in, so active
    /// people come first. The others, which are bots and deactivated accounts, stay members only in
    /// a direct chat or if nobody is active.
    mutating func settleMembers(isActive: (String) -> Bool) {
        let gone = Set(former)
        let listed =
            countsAuthorsAsMembers ? (members + authors.ids).filter { !gone.contains($0) } : members
        let all = OrderedIDs(listed).ids
        let active = all.filter(isActive)
        isDirect = isDirect && all.count == 2 && authors.ids.allSatisfy(all.contains)
        members = isDirect || active.isEmpty ? active + all.filter { !isActive($0) } : active
        let present = Set(members)
        admins = admins.filter { present.contains($0) && $0 != members.first }
        former = OrderedIDs(former + authors.ids).ids.filter { !present.contains($0) }
    }
}

/// Ids in the order in which they came, each once.
struct OrderedIDs: Sendable {
    private(set) var ids: [String] = []
    private var known: Set<String> = []

    init(_ ids: [String] = []) {
        for id in ids { insert(id) }
    }

    mutating func insert(_ id: String) {
        if known.insert(id).inserted { ids.append(id) }
    }
}
