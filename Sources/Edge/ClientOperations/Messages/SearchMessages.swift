import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// Searches the texts of the user's chats, or of one chat. A user can *clear* a chat, which hides
/// its entries up to some `seq` from that user. Hits among these entries are left out.
struct SearchMessages: Operation {
    static let endpoint = Endpoint("GET /v1/search", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "searchMessages",
        query: [
            "q": .text(bytes: 1...Search.bytesMaximum), "chat?": .reference, "cursor?": .cursor,
            "limit?": .limit,
        ],
        answers: [
            200: .object(
                "SearchAnswer",
                [
                    "entries": .list(.entry), "people": .list(.userProfile), "cursor?": .cursor,
                    "done": .flag,
                ])
        ])
    /// The most hits in a page, so that their previews always fit into it.
    private static let hitsMaximum = 30
    /// With at most this many message groups, most users have chats in all of them. A search then
    /// asks all groups, and asks about the user's account only if there are hits.
    private static let fewGroupsMaximum = 8
    private static let invalidWords = ErrorReport.invalidField(
        "q", "must have 1 to \(Search.wordsMaximum) words and \(Search.bytesMaximum) bytes at most")

    private var search: Search
    private let reader: ChatReader
    /// Whether a search in all chats reads the user's chat list, and not `hitContext`.
    private var needsChatList: Bool
    private let canSkipCleared: Bool
    private var partitions = PartitionID.everyPartition
    /// The user's cleared chats, once they have been looked up.
    private var cleared: [ClearedChat]?
    /// The hits, while the chats that the user has cleared are looked up.
    private var found: SearchPage?
    /// The answer so far, while the profiles of the senders are looked up.
    private var page: SearchAnswer?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let query = request.query
        guard let words = try query.value(of: "q"), words.count <= Search.bytesMaximum else {
            throw Self.invalidWords
        }
        reader = request.chatReader
        canSkipCleared = request.format.has(.clearedInSearch)
        needsChatList = request.messageGroupsCount > Self.fewGroupsMaximum || !canSkipCleared
        search = Search(
            user: request.user, words: words,
            chat: try query.number("chat").map(ChatID.init(rawValue:)),
            before: try EntryPlace(cursorIn: query, of: "a search"),
            limit: UInt16(min(try Page.clamped(try query.number("limit")), Self.hitsMaximum)))
    }

    func start() -> Step {
        search.chat == nil && needsChatList
            ? .ask(.lookUp(.chatList(of: search.user))) : askGroups()
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var page {
            page.people = answer.people
            return .end(.body(status: 200, page.encoded()))
        }
        switch answer {
        case .page(.refused(.invalidField)): return .end(.refused(Self.invalidWords))
        case .page(.found(let found)):
            guard !found.hits.isEmpty else { return show(found, from: []) }
            self.found = found
            if let cleared { return showHits(without: cleared) }
            if let chat = search.chat { return .ask(.lookUp(.settings(of: search.user, chat))) }
            let senders: [UserID] = Set(found.hits.map(\.entry.from)).sorted()
            return .ask(.lookUp(.privacy(.hitContext(senders: senders, for: search.user))))
        case .found(.hitContext(let senders, let cleared)):
            self.cleared = cleared
            return showHits(without: cleared, from: senders)
        case .failed where found != nil && search.chat == nil && !needsChatList:
            // Perhaps only a sender's group has failed. The hits can be shown without profiles.
            needsChatList = true
            return .ask(.lookUp(.chatList(of: search.user)))
        case .found(.settings(let settings)):
            guard let chat = search.chat else { return nil }
            let cleared = [ClearedChat(chat: chat, through: settings.hiddenThrough)]
            self.cleared = cleared
            return showHits(without: cleared)
        case .found(.chatList(let list)):
            cleared = list.cleared
            partitions = list.partitions
            return found == nil ? askGroups() : showHits(without: list.cleared, from: [])
        default: return nil
        }
    }

    private func askGroups() -> Step {
        if let chat = search.chat { return reader.ask(.search(search), about: chat) }
        return .ask(.merged(.search(search), partitions: [partitions]))
    }

    /// Leaves out the hits that the user has cleared. Thousands of them may follow, so the search
    /// is then repeated with the cleared positions. Most searches meet none, and omit them.
    private mutating func showHits(without cleared: [ClearedChat], from senders: [Profile]? = nil)
        -> Step?
    {
        guard var found = found.take() else { return nil }
        let count = found.hits.count
        found.hits.removeAll { $0.entry.seq <= cleared.through(in: $0.chat) }
        if found.hits.count < count, found.reached != nil, canSkipCleared, search.cleared.isEmpty {
            search.cleared = cleared
            return askGroups()
        }
        return show(found, from: senders)
    }

    /// - Parameter senders: the profiles for at least these hits; nil if they must be looked up.
    private mutating func show(_ found: SearchPage, from senders: [Profile]?) -> Step {
        let hits = found.hits.prefix(Int(search.limit))
        let reached = hits.count < found.hits.count ? hits.last?.place : found.reached
        var page = SearchAnswer(
            entries: hits.map { EntryFrame($0.entry, chat: $0.chat) },
            cursor: reached?.cursor)
        let named: Set<UserID> = Set(hits.map(\.entry.from))
        if senders == nil, !named.isEmpty {
            self.page = page
            return .ask(.lookUp(.people(named.sorted(), for: search.user)))
        }
        page.people = (senders ?? []).filter { named.contains($0.user) }.map(UserProfile.init)
        return .end(.body(status: 200, page.encoded()))
    }
}

/// An `EntryPlace` orders the entries of all chats by time, and so serves as the cursor of a list.
extension EntryPlace {
    var cursor: String { Base64URL.encode(encoded()) }

    /// Reads the parameter `cursor`. Returns nil without one, which means the first page.
    ///
    /// - Parameter list: what the error calls the list, such as "a search".
    init?(cursorIn query: Query, of list: String) throws(ErrorReport) {
        guard let cursor = try query.value(of: "cursor")?.text, !cursor.isEmpty else { return nil }
        do throws(DecodeFailure) {
            try self.init(decoding: Base64URL.decode(cursor) ?? Bytes())
        } catch {
            throw .invalidField("cursor", "is not that of \(list)")
        }
    }
}
