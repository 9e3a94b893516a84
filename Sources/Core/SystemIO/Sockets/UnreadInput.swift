/// Remembers that a socket is readable, for edge-triggered polling.
///
/// An edge-triggered poll (`changesOnly`) reports new input only once. A caller can therefore
/// postpone a read, or read only a part, without a system call to take the socket out of the poll.
/// But it must remember that input is left.
///
/// Source: epoll(7) — a short read has emptied a stream socket.
///
/// A client that waits in the `FairQueue` or for a thread thus needs no `epoll_ctl`, and does not
/// keep peers out of the poll's results. A client that is paused or has used up its budget is taken
/// out, so that its packets do not wake the node.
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
