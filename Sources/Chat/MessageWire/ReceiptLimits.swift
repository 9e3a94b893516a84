/// The numbers of members at which a chat's delivery receipts and read receipts become less
/// detailed.
///
/// A member who only reads gets no summaries. Apps show receipts only beside the user's own
/// messages, and two more frames for every reader would triple the writes that a message in a large
/// chat causes.
public enum ReceiptLimits {
    /// In a larger chat, clients can get summaries instead of each member's receipts. A summary
    /// tells only the highest position that any member has reached, and goes only to members who
    /// have written in the chat. The leader also sends the receipts of many members in one event,
    /// which lists its recipients only once.
    public static let smallChatMaximum = 32
    /// Larger chats get only summaries.
    public static let audienceMaximum = 1_024
}
