/// A message that has a text. The properties of its `EntryFrame`, such as `chat`, `seq` and `from`,
/// can be read directly on it.
@dynamicMemberLookup
public struct ChatMessage: Hashable, Sendable {
    public let text: String
    let entry: EntryFrame

    /// Nil if the entry is not a message, or has no text because it was deleted or has expired.
    public init?(_ entry: EntryFrame) {
        guard entry.kind == .message, let text = entry.text?.text else { return nil }
        self.text = text
        self.entry = entry
    }

    public subscript<Value>(dynamicMember path: KeyPath<EntryFrame, Value>) -> Value {
        entry[keyPath: path]
    }
}
