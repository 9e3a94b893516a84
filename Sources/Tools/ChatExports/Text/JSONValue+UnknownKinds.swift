import Base

// Services keep adding kinds of messages. Readers keep the words of those, or else name them.
extension JSONValue {
    private static let wordKeys: Set<Bytes> = [
        "text", "title", "description", "question", "caption", "content", "label",
    ]

    /// The members that hold something, and whose keys are not known.
    func members(besides known: Set<String>) -> [JSONObject.Member] {
        let empty: [JSONValue] = [.null, false, "", []]
        return (object?.members ?? []).filter {
            !known.contains($0.key.text ?? "") && !empty.contains($0.value)
        }
    }

    /// The texts for people that lie inside those members, one in each line.
    func wording(besides known: Set<String>) -> String {
        String(parts: members(besides: known).map { $0.value.wording(under: Bytes()) })
    }

    /// The parser bounds the depth.
    private func wording(under key: Bytes) -> String? {
        if let array { return String(parts: array.map { $0.wording(under: key) }) }
        guard let object else { return Self.wordKeys.contains(key) ? string : nil }
        return String(parts: object.members.map { $0.value.wording(under: $0.key) })
    }
}
