public import Base
internal import MembershipWire

/// The parts of a `UserState` that many accounts never use. All such accounts share one value, so
/// these parts cost them neither memory nor time when a node starts.
public struct UserExtras: Sendable {
    /// The most chats in `formerChats`. A further chat replaces the oldest.
    public static let formerChatsMaximum = 100
    /// The shared value. It is an array of one element, for the array's copy-on-write.
    static let unused = [UserExtras()]
    static let unusedBytes = UserExtras().encoded()

    var about = ""
    var status: UserStatus?
    /// When tokens of the user were last revoked.
    var revoked: UserState.Revoked?
    var friends = FriendList()
    /// Add and remove them with `UserState.setSettings`, which keeps `requestsCount` right.
    var settings: SortedMap<ChatID, ChatSettings> = SortedMap()
    /// How many of `settings` have a chat request. Each chat list needs it. It is not encoded.
    var requestsCount: Int = 0
    /// The chats that do not count towards the user's limits, ascending: direct chats with deleted
    /// accounts, and chat requests from such accounts.
    var exemptChats: [ChatID] = []
    /// The group chats that the user had accepted and is no longer in, the oldest first. Their
    /// entries and bans still name the user. A list of the unaccepted chats would not do, because a
    /// stranger could push a chat out of it with further requests.
    private(set) var formerChats: [ChatID] = []
    /// Values that only the user's own devices can read.
    var data = OwnData()
    /// The latest changes of which the user's devices must learn, for those that are offline.
    var updates = UserUpdates()
    /// The departures that were moved out of `updates` when their chats were freed.
    private(set) var freedDepartures: FreedDepartures = FreedDepartures()
    /// `privacy` and `keyPackages` are encoded by `UserState`, not by this type.
    var privacy = UserPrivacy()
    @OnHeap var keyPackages: UserKeyPackages?

    public init() {}

    /// Records that the user is no longer in a group chat that the user had accepted.
    public mutating func recordDeparture(from chat: ChatID) {
        formerChats.removeAll { $0 == chat }
        if formerChats.count >= Self.formerChatsMaximum { formerChats.removeFirst() }
        formerChats.append(chat)
    }

    /// Records that the user left these chats, which are now freed, at these log indexes.
    public mutating func recordDepartures(fromFreed chats: [(index: LogIndex, chat: ChatID)]) {
        let departures: [FreedDepartures.Departure] = chats.map {
            FreedDepartures.Departure(index: $0.index, chat: $0.chat)
        }
        if let dropped: LogIndex = freedDepartures.add(departures) {
            updates.forget(through: dropped)
        }
    }

    mutating func forgetDepartures() {
        formerChats = []
        freedDepartures = FreedDepartures()
    }

    mutating func forgetDepartures(from chats: Set<ChatID>) {
        formerChats = formerChats.filter { !chats.contains($0) }
    }
}

extension UserExtras: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        let former: [ChatID]? = formerChats.isEmpty ? nil : formerChats
        writer.write(added: .formerChats, former, before: about)
        let freed: FreedDepartures? = freedDepartures.isEmpty ? nil : freedDepartures
        writer.write(added: .freedDepartures, freed, before: status)
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: exemptChats.isEmpty ? nil : exemptChats)
        writer.writeOptional(revoked) { $0.write($1.index, $1.at, $1.lastIssued) }
        writer.write(friends, UInt32(settings.count))
        for (chat, settings) in settings { writer.write(chat, settings) }
        writer.write(data, updates)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let former: [ChatID]?
        (former, about) = try reader.read(added: .formerChats)
        formerChats = former ?? []
        try reader.expect(formerChats.count <= Self.formerChatsMaximum, "number of former chats")
        let later: (FreedDepartures?, UserStatus?) = try reader.read(added: .freedDepartures)
        freedDepartures = later.0 ?? FreedDepartures()
        status = later.1
        exemptChats = try reader.readAddition() ?? []
        try reader.expect(exemptChats.isAscending, "order of exempt chats")
        revoked = try reader.readOptional { (reader) throws(DecodeFailure) in
            UserState.Revoked(
                index: try reader.read(), at: try reader.read(), lastIssued: try reader.read())
        }
        friends = try reader.read()
        let settingsCount = Int(try reader.read(UInt32.self))
        try reader.expect(settingsCount <= reader.left, "\(settingsCount) settings")
        // Arrays that grow by doubling would waste up to half of their memory in every account.
        if settingsCount > 0 { settings.reserveCapacity(settingsCount) }
        for _ in 0..<settingsCount {
            let chat: ChatID = try reader.read()
            try reader.expect(
                settings.last.map { $0.key < chat } ?? true, "settings of \(chat)")
            settings[chat] = try reader.read()
        }
        requestsCount = settings.values.count(where: { $0.request != nil })
        (data, updates) = try reader.readFields()
    }

}
