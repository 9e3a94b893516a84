public import Base
public import ClusterRequests
import Coordination
import MembershipWire
import MessageWire
import Placement
public import Replication

extension ClusterResponse {
    /// Corrects the response after this node has retried a send that the client made only once.
    ///
    /// If the group reports a duplicate, it has found this node's own first attempt, so the client
    /// is told that the message is new. That is not done for a message that is older than the
    /// client's request. If the retry was refused because the sender has left or the time in the
    /// `client_id` is too old by now, the first attempt may still have stored the message. The
    /// client then gets a timeout, which says that the outcome is unknown.
    ///
    /// - Parameter wait: the time since the client's request.
    public mutating func excuseRepeat(at now: WallTime, after wait: Duration) {
        if case .message(.refused(.notFound)) = self { self = .failed(.timeout) }
        if case .message(.refused(.clientIDExpired)) = self { self = .failed(.timeout) }
        guard case .message(.posted(var posted)) = self, posted.isDuplicate else { return }
        let waitedMilliseconds = (wait + Self.clockDifferenceMaximum).nanoseconds / 1_000_000
        let age = now.milliseconds.subtractingReportingOverflow(posted.time.milliseconds)
        guard !age.overflow, age.partialValue <= waitedMilliseconds else { return }
        posted.isDuplicate = false
        self = .message(.posted(posted))
    }

    /// How far the leader's clock, which gave the message its time, may be behind this node's.
    private static let clockDifferenceMaximum: Duration = .seconds(2)

    /// Decodes the result of a request to a replica group. The request's group and kind say how to
    /// read the bytes.
    public init(
        _ result: RequestResult, from group: ReplicaGroupID, as kind: RoutedRequest.Kind
    ) throws(DecodeFailure) {
        switch result {
        case .done(let bytes): self = try Self.decode(bytes, from: group, as: kind)
        case .notLeader, .lost: self = .failed(.noQuorum)
        case .unknown: self = .failed(.timeout)
        case .overloaded: self = .failed(.overloaded)
        case .diskFull: self = .failed(.diskFull)
        case .ended: self = .failed(.groupEnded)
        }
    }

    private static func decode(
        _ bytes: Bytes, from group: ReplicaGroupID, as kind: RoutedRequest.Kind
    ) throws(DecodeFailure) -> ClusterResponse {
        switch (group, kind) {
        case (GroupNumbers.coordination, _):
            .treeIndex(try CoordinationCounts(decoding: bytes).through)
        case (_, .query) where GroupNumbers.storesAccounts(group):
            .found(try MembershipAnswer(decoding: bytes))
        case _ where GroupNumbers.storesAccounts(group):
            .membership(try MembershipReply(decoding: bytes))
        case (_, .query): .page(try MessageAnswer(decoding: bytes))
        case (_, .command), (_, .decision): .message(try MessageReply(decoding: bytes))
        }
    }

    /// The log index with which the coordination group has answered; nil if the request has failed.
    public var treeIndex: LogIndex? { if case .treeIndex(let index) = self { index } else { nil } }
}
