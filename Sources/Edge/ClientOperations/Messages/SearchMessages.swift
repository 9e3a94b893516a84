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
    /// asks all groups, and looks up the user's chat list only if there are hits.
    private static let fewGroupsMaximum = 8
    private static let invalidWords = ErrorReport.invalidField(
        "q", "must have 1 to \(Search.wordsMaximum) words and \(Search.bytesMaximum) bytes at most")

    private var search: Search
    private let reader: ChatReader
    private let hasFewGroups: Bool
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
        hasFewGroups = request.messageGroupsCount <= Self.fewGroupsMaximum
        canSkipCleared = request.format.has(.clearedInSearch)
        search = Search(
            user: request.user, words: words,
            chat: try query.number("chat").map(ChatID.init(rawValue:)),
            before: try EntryPlace(cursorIn: query, of: "a search"),
            limit: UInt16(min(try Page.clamped(try query.number("limit")), Self.hitsMaximum)))
    }

    func start() -> Step {
        search.chat != nil || hasFewGroups ? askGroups() : .ask(.lookUp(.chatList(of: search.user)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var page {
            page.people = answer.people
            return .end(.body(status: 200, page.encoded()))
        }
        switch answer {
        case .page(.refused(.invalidField)): return .end(.refused(Self.invalidWords))
        case .page(.found(let found)):
            guard !found.hits.isEmpty else { return show(found) }
            self.found = found
            if let cleared { return showHits(without: cleared) }
            let all = MembershipQuery.chatList(of: search.user)
            return .ask(.lookUp(search.chat.map { .settings(of: search.user, $0) } ?? all))
        case .found(.settings(let settings)):
            guard let chat = search.chat else { return nil }
            let cleared = [ClearedChat(chat: chat, through: settings.hiddenThrough)]
            self.cleared = cleared
            return showHits(without: cleared)
        case .found(.chatList(let list)):
            let cleared = list.cleared
            self.cleared = cleared
            partitions = list.partitions
            return found == nil ? askGroups() : showHits(without: cleared)
        default: return nil
        }
    }

    private func askGroups() -> Step {
        if let chat = search.chat { return reader.ask(.search(search), about: chat) }
        return .ask(.merged(.search(search), partitions: [partitions]))
    }

    /// Leaves out the hits that the user has cleared. Thousands of them may follow, so the search
    /// is then repeated with the cleared positions. Most searches meet none, and omit them.
    private mutating func showHits(without cleared: [ClearedChat]) -> Step? {
        guard var found = found.take() else { return nil }
        let count = found.hits.count
        found.hits.removeAll { $0.entry.seq <= cleared.through(in: $0.chat) }
        if found.hits.count < count, found.reached != nil, canSkipCleared, search.cleared.isEmpty {
            search.cleared = cleared
            return askGroups()
        }
        return show(found)
    }

    private mutating func show(_ found: SearchPage) -> Step {
        let hits = found.hits.prefix(Int(search.limit))
        let reached = hits.count < found.hits.count ? hits.last?.place : found.reached
        let page = SearchAnswer(
            entries: hits.map { EntryFrame($0.entry, chat: $0.chat) },
            cursor: reached?.cursor)
        guard !hits.isEmpty else { return .end(.body(status: 200, page.encoded())) }
        self.page = page
        return .ask(.lookUp(.people(Set(hits.map(\.entry.from)).sorted(), for: search.user)))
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
