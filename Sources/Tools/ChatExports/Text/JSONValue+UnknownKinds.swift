import Base

// Messengers keep adding kinds of messages. For an unknown kind, the reader of an export keeps any
// readable text, and otherwise names the kind in the import's report.
extension JSONValue {
    /// The keys whose values are taken for text that people can read.
    private static let wordKeys: Set<Bytes> = [
        "text", "title", "description", "question", "caption", "content", "label",
    ]

    /// The object's fields that are not empty and whose keys are not in `known`.
    func members(besides known: Set<String>) -> [JSONObject.Member] {
        let empty: [JSONValue] = [.null, false, "", []]
        return (object?.members ?? []).filter {
            !known.contains($0.key.text ?? "") && !empty.contains($0.value)
        }
    }

    /// The readable texts inside the unknown fields, each on its own line.
    func wording(besides known: Set<String>) -> String {
        String(parts: members(besides: known).map { $0.value.wording(under: Bytes()) })
    }

    /// The recursion is safe, because the JSON parser limits the depth.
    private func wording(under key: Bytes) -> String? {
        if let array { return String(parts: array.map { $0.wording(under: key) }) }
        guard let object else { return Self.wordKeys.contains(key) ? string : nil }
        return String(parts: object.members.map { $0.value.wording(under: $0.key) })
    }
}
