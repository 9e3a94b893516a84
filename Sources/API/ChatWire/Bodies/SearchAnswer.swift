import Base

/// The answer to `GET /v1/search`.
public struct SearchAnswer: Hashable, Sendable {
    /// The messages that were found, the newest first. Long ones are shortened in the JSON.
    public var entries: [EntryFrame]
    /// The profiles of their senders.
    public var people: [UserProfile] = []
    /// For the next page; nil after the last one.
    public var cursor: String?

    public init(entries: [EntryFrame], cursor: String?) {
        self.entries = entries
        self.cursor = cursor
    }
}

extension SearchAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.key("entries")
        json.beginArray()
        for entry in entries { json.shortened(entry) }
        json.endArray()
        json.members("people", people)
        json.endPage(cursor: cursor)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            entries: try fields.list("entries", EntryFrame.init(from:)),
            cursor: try fields.optionalText("cursor"))
        people = try fields.list("people", UserProfile.init(from:))
    }
}
