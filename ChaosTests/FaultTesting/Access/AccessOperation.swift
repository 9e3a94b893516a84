/// A call that gives, ends or needs a right. The raw value is the `op` in the history.
///
/// Each attempt is a call of its own. The service does not recognise retries of these requests, so
/// an attempt without an answer may take effect after a later one that was answered.
enum AccessOperation: String, Sendable {
    case createGroup = "group-create"
    case add = "group-add"
    case promote = "group-promote"
    case demote = "group-demote"
    case remove = "group-remove"
    case ban = "group-ban"
    case silence = "group-silence"
    case unsilence = "group-unsilence"
    case createInvite = "invite-create"
    case showInvite = "invite-show"
    case join = "invite-join"
    case revokeInvite = "invite-revoke"
    case createKey = "key-create"
    case revokeKey = "key-revoke"
    /// Reads the account of the key's bot.
    case readAsBot = "key-self"
    case readOnBehalf = "key-read"
    case sendOnBehalf = "key-send"
}
