/// Whom the users of a cluster can find and reach.
public enum AccountReach: String, CaseIterable, Sendable {
    case everybody
    /// Only server keys create chats and add members. Users see the profiles of those with whom
    /// they share a chat, and no others.
    case sharedChat = "shared_chat"
}
