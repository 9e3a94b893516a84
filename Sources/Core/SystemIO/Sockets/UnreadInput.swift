/// What a poll has reported about a socket, and no read has used up yet.
///
/// With `changesOnly` the poll reports new input once. So a caller that reads later, or only a
/// part, needs no system call to keep the socket out of the poll's results meanwhile.
///
/// Source: epoll(7) — a short read has emptied a stream socket.
public struct UnreadInput: Sendable {
    /// A read would return bytes, the end or an error.
    public private(set) var isReadable = false
    public private(set) var isBroken = false
    /// The end takes a read of its own after the last bytes, and is not reported again.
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
