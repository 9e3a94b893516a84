import FaultTesting
public import ZooKeeperWire

/// A session receives responses in the order of its requests, and zxids that never decrease, over
/// all of its connections and nodes.
public struct SessionOrder: Sendable {
    private(set) var lastZxid = Zxid.zero

    public init() {}

    /// Checks the header of a response.
    ///
    /// - Parameter sent: the oldest request without a response.
    public mutating func receive(
        _ header: ReplyHeader, answering sent: PendingCoordinationRequest?, from client: Int,
        into violations: inout [Violation]
    ) {
        if sent?.xid != header.xid {
            let expected = sent.map { "\($0.xid)" } ?? "nothing"
            violations.append(
                Violation(
                    "SessionOrder",
                    "zkclient\(client + 1) is answered \(header.xid), expected \(expected)"))
        }
        if header.zxid < lastZxid {
            violations.append(
                Violation(
                    "SessionOrder",
                    "zkclient\(client + 1) receives \(header.zxid) after \(lastZxid)"))
        }
        lastZxid = max(lastZxid, header.zxid)
    }
}
