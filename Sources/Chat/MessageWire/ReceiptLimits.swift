/// The sizes of chats at which receipts change, in members.
public enum ReceiptLimits {
    /// Larger chats have summaries, and their streams name the readers once for many marks.
    public static let smallChatMaximum = 32
    /// Larger chats have only summaries, and only for the members who have written there.
    public static let audienceMaximum = 1_024
}
