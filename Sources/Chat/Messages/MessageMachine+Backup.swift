public import Base

extension MessageMachine {
    /// The version of the last membership change that the chat has here; 0 if it does not exist.
    public func membersVersion(of chat: ChatID) -> UInt64 {
        chats.withChat(chat) { state, _ in state.membersVersion } ?? 0
    }
}
