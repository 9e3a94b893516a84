import ClientCore

// Typing indicators, and signals, which carry app-defined data. The cluster does not store them,
// and without a connection they are dropped.
extension RookeryClient {
    /// The notices from now on, such as other users' typing indicators and signals. The sequence
    /// ends and throws like `events`.
    public func notices() -> AsyncThrowingStream<ChatNotice, any Error> { noticeSubscribers.add() }

    /// Tells the chat's members whether the user is typing. Repeat it with `true` every 3 seconds
    /// while the user types. A message ends the typing, so pass `false` only for an emptied input,
    /// or with a message that follows the last `true` within half a second and so may overtake it.
    public func setTyping(_ isOn: Bool, in chat: ChatID) throws(ChatClientFailure) {
        try tell(.typing(chat: chat, isOn: isOn))
    }

    /// Sends a value to the connected devices of a chat's members, or of some of them.
    public func signal(
        _ name: String, data: JSONValue? = nil, in chat: ChatID, to users: [UserID]? = nil
    ) throws(ChatClientFailure) {
        try tell(.signal(Signal(chat: chat, name: name, data: data?.encoded()), to: users))
    }

    /// Sends a frame that has no answer.
    private func tell(_ frame: ClientFrame) throws(ChatClientFailure) {
        if let ending { throw ending }
        try require(valid: frame)
        step { instance, _, directives in instance.tell(frame, into: &directives) }
    }
}
