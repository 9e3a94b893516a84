import Base
import ChatTypes
import ChatWire
import Membership
import Messages

struct SearchMessages: Operation {
    static let endpoint = Endpoint("GET /v1/search", .user, onBehalf: .needs(.read))
    /// So many previews fit a page.
    private static let hitsMaximum = 30
    private static let invalidWords = ErrorReport.invalidField(
        "q", "must have 1 to \(Search.wordsMaximum) words and \(Search.bytesMaximum) bytes at most")

    private let search: Search
    /// While its people are looked up.
    private var page: SearchAnswer?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let query = request.query
        guard let words = try query.value(of: "q"), words.count <= Search.bytesMaximum else {
            throw Self.invalidWords
        }
        search = Search(
            user: request.user, words: words,
            chat: try query.number("chat").map(ChatID.init(rawValue:)),
            before: try Self.place(of: try query.value(of: "cursor")?.text ?? ""),
            limit: UInt16(min(try Page.clamped(try query.number("limit")), Self.hitsMaximum)))
    }

    func start() -> Step {
        .ask(search.chat.map { .query(.search(search), chat: $0) } ?? .everywhere(.search(search)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var page {
            page.people = answer.people
            return .end(.body(status: 200, page.encoded()))
        }
        if case .page(.refused(.invalidField)) = answer { return .end(.refused(Self.invalidWords)) }
        guard case .page(.found(let found)) = answer else { return nil }
        let hits = found.hits.prefix(Int(search.limit))
        let reached = hits.count < found.hits.count ? hits.last?.place : found.reached
        let page = SearchAnswer(
            entries: hits.map { EntryFrame(listing: $0.entry, chat: $0.chat) },
            cursor: reached.map { Base64URL.encode($0.encoded()) })
        guard !hits.isEmpty else { return .end(.body(status: 200, page.encoded())) }
        self.page = page
        return .ask(.lookUp(.people(Set(hits.map(\.entry.from)).sorted())))
    }

    private static func place(of cursor: String) throws(ErrorReport) -> EntryPlace? {
        guard !cursor.isEmpty else { return nil }
        do throws(DecodeFailure) {
            return try EntryPlace(decoding: Base64URL.decode(cursor) ?? Bytes())
        } catch {
            throw .invalidField("cursor", "is not that of a search")
        }
    }
}
