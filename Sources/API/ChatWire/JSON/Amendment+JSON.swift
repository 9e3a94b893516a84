import Base
import ChatTypes

/// The JSON of an edit, a deletion, a reaction or a pin in a client's request. `op` says which of
/// these it is, and `seq` names the message that it changes.
extension Amendment {
    private static let operations: [StaticString] = ["edit", "delete", "react", "pin"]

    /// Whether a frame's `op` is one of `operations`.
    static func isNamed(by operation: Bytes) -> Bool {
        operations.contains { operation.equals($0) }
    }

    /// Nil unless `op` is `edit`, `delete`, `react` or `pin`.
    init?(_ fields: Fields) throws(ErrorReport) {
        guard let operation = fields.optional("op")?.bytes, Self.isNamed(by: operation) else {
            return nil
        }
        let action: Action
        if operation.equals("react") {
            action = .react(emoji: try Self.emoji(in: fields), isOn: try fields.flag("on"))
        } else if operation.equals("pin") {
            action = .pin(isOn: try fields.flag("on"))
        } else {
            action = operation.equals("edit") ? .edit : .delete
        }
        self.init(action, of: try fields.sequence("seq"))
    }

    static func emoji(in fields: Fields) throws(ErrorReport) -> Bytes {
        let emoji = try fields.bytes("emoji")
        guard emojiBytes.contains(emoji.count) else {
            throw .invalidField("emoji", "must have 1 to 64 bytes")
        }
        return emoji
    }

    func writeMembers(into json: inout JSONWriter) {
        switch action {
        case .edit: json.member("op", "edit")
        case .delete: json.member("op", "delete")
        case .react(let emoji, let isOn):
            json.member("op", "react")
            json.member("emoji", emoji)
            json.member("on", isOn)
        case .pin(let isOn):
            json.member("op", "pin")
            json.member("on", isOn)
        }
        json.member("seq", target)
    }
}
