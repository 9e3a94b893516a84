/// Remembers that a socket is readable, for edge-triggered polling.
///
/// An edge-triggered poll (`changesOnly`) reports new input only once. A caller can therefore
/// postpone a read, or read only a part, without a system call to take the socket out of the poll.
/// But it must remember that input is left.
///
/// Source: epoll(7) — a short read has emptied a stream socket.
public struct UnreadInput: Sendable {
    /// A read would return bytes, the end or an error.
    public private(set) var isReadable = false
    public private(set) var isBroken = false
    /// The other side has closed. It takes one more read after the last bytes to see that, and the
    /// poll does not report it again.
    private var isEnded = false

    public init() {}

    public mutating func add(_ report: EventPoll.Ready) {
        isBroken = isBroken || report.isBroken
        isEnded = isEnded || report.isEnded || report.isBroken
        isReadable = isReadable || report.isReadable || report.isBroken
    }

    /// - Parameter bytesMaximum: what the read could have returned.
    public mutating func didRead(_ outcome: StreamSocket.ReadOutcome, of bytesMaximum: Int) {
        switch outcome {
        case .read(let count): isReadable = count == bytesMaximum || isEnded
        case .wouldBlock: self = UnreadInput()
        case .ended: isReadable = false
        }
    }
}
