import Base

/// The fields that an export takes from each object of the client protocol.
///
/// Operators hand out an export as one person's own data, while the protocol's objects also show
/// what others have written. So a new field stays out until it is listed here. List it if it is the
/// user's own, or if it only names a chat or a person and the user may still see it.
struct ExportedFields {
    private let names: Set<String>
    /// The filters for those fields that hold objects of the protocol themselves, or lists of them.
    private let nested: [String: ExportedFields]

    private init(names: Set<String>, nested: [String: ExportedFields] = [:]) {
        (self.names, self.nested) = (names, nested)
    }

    static let account = ExportedFields(names: [
        "user", "name", "display_name", "about", "status", "bot", "avatar", "data", "email",
        "receipts", "reach", "presence", "directory", "recovery_email", "email_confirmed",
        "unconfirmed_email", "password", "totp", "recovery_codes_left", "account_version",
    ])

    static let friends = ExportedFields(
        names: ["friends", "people"],
        nested: [
            "friends": ExportedFields(names: ["user", "relation"]),
            "people": ExportedFields(names: ["user", "name", "display_name", "bot", "deleted"]),
        ])

    static let blocks = ExportedFields(names: ["blocks"])
    static let data = ExportedFields(names: ["key", "value", "version"])
    static let upload = ExportedFields(names: [
        "attachment", "name", "type", "size", "offset", "time",
    ])

    /// The fields of a row in the chat list, without its message previews, and without the chat's
    /// `about`, `avatar` and `data`.
    static let chat = ExportedFields(names: [
        "chat", "kind", "title", "users", "head", "ord", "members_count", "members_version",
        "sealed", "frozen", "post", "slow_s", "expire_s", "pins", "active",
        // The user's own state.
        "role", "read", "unread", "mentions", "replies_unread", "replies_mentions", "unread_more",
        "recount", "muted_until", "notify", "pinned", "archived", "hidden_through", "until_message",
        "request", "requested_by", "declined",
    ])

    /// Without `reactions` and `replies`, which others add, also after the user has left. The
    /// user's own reactions and replies are entries themselves.
    static let entry = ExportedFields(names: [
        "chat", "seq", "ord", "time", "from", "kind", "digest", "client_id", "text",
        "type", "data", "reply_to", "mentions", "mention_all", "attachments", "deleted", "expired",
        "expires", "thread", "sealed", "epoch", "proposal", "devices", "changed", "more", "edited",
        "target", "emoji", "on", "by", "users", "role", "title", "settings", "banned",
        "silenced_until", "chat_deleted", "written",
    ])

    /// The object with only these fields, or each object of a list.
    func taken(from value: JSONValue) -> JSONValue {
        if let list = value.array { return .array(list.map { taken(from: $0) }) }
        var kept = JSONObject()
        for member in value.object?.members ?? [] {
            guard let name = member.key.text, names.contains(name) else { continue }
            kept.set(name, to: nested[name]?.taken(from: member.value) ?? member.value)
        }
        return .object(kept)
    }
}
