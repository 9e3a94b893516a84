public import Coordination
import FaultTesting
import ZooKeeperWire

/// Commands of one connection enter the log once and in order, and none follows a lost one. Clients
/// that pipeline requests rely on this.
public struct StreamsAreWhole: Sendable {
    /// The number of each connection's last command.
    private var last: [CoordinationOwner: Int32] = [:]
    private(set) var commandsCount: Int = 0

    public init() {}

    /// Checks the next command in the log.
    public mutating func record(_ command: CoordinationCommand, into violations: inout [Violation])
    {
        let requester: CoordinationRequester
        switch command {
        case .write(let write): requester = write.requester
        case .closeSession(let value): requester = value
        case .openSession, .attachSession, .expireSessions, .continueClosing, .reap,
            .publishConfiguration:
            return
        }
        commandsCount += 1
        let before = last[requester.owner] ?? 0
        last[requester.owner] = requester.xid.rawValue
        if requester.xid.rawValue != before + 1 {
            violations.append(
                Violation(
                    "StreamsAreWhole",
                    "\(requester.owner) of \(requester.session): command"
                        + " \(requester.xid.rawValue) follows \(before)"))
        }
    }
}
