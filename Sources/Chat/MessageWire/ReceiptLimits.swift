/// The numbers of members at which a chat's delivery receipts and read receipts become less
/// detailed.
public enum ReceiptLimits {
    /// Larger chats get summaries of receipts, and their streams list the readers once for many
    /// moved positions.
    public static let smallChatMaximum = 32
    /// Larger chats get only summaries, and these go only to the members who have written in the
    /// chat.
    public static let audienceMaximum = 1_024
}
