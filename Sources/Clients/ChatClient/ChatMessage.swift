/// An entry with a text. It has all members of its entry, such as `chat`, `seq` and `from`.
@dynamicMemberLookup
public struct ChatMessage: Hashable, Sendable {
    public let text: String
    let entry: EntryFrame

    /// Nil for entries of other kinds.
    public init?(_ entry: EntryFrame) {
        guard entry.kind == .message, let text = entry.text?.text else { return nil }
        self.text = text
        self.entry = entry
    }

    public subscript<Value>(dynamicMember path: KeyPath<EntryFrame, Value>) -> Value {
        entry[keyPath: path]
    }
}
