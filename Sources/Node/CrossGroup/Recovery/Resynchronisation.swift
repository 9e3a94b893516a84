import Base
import ClusterRequests
import Membership
import MembershipWire

/// After a recovery, has one membership group repeat all that another one should know from it.
///
///     timeline ──a loss since the last agreement──▶ restating ──▶ agree ──▶ done
///
/// Every request may be repeated. The `CrossPartitionDispatcher` delivers the notes.
package struct Resynchronisation: Sendable {
    private enum Stage: Sendable {
        case timeline
        case resynchronising(from: UInt64, Timeline)
        case agree(Timeline)
        case done
    }

    package let receiver: GroupShare
    private var stage = Stage.timeline

    package init(to receiver: GroupShare) { self.receiver = receiver }

    /// The same request until `take` has accepted its answer; nil when all is done.
    package func request(of sender: ReplicaGroupID) -> ClusterRequest? {
        switch stage {
        case .timeline: .lookUpIn(.partition(.timeline), receiver.group)
        case .resynchronising(let place, _):
            .recordIn(.partition(.resynchronise(towards: receiver.partitions, from: place)), sender)
        case .agree(let timeline): .recordIn(.timeline(.agree(receiver.group, timeline)), sender)
        case .done: nil
        }
    }

    /// Returns false if the request must be repeated later.
    package mutating func take(
        _ response: ClusterResponse, _ sender: borrowing MembershipMachine
    ) -> Bool {
        switch (stage, response) {
        case (.timeline, .found(.timeline(let timeline?))):
            let isDue = sender.mustResynchronise(to: receiver.group, in: timeline)
            stage = isDue ? .resynchronising(from: 0, timeline) : .done
        case (.resynchronising(let place, let timeline), .membership(let reply)):
            // The position does not advance while too many notes wait.
            guard case .resynchronised(let next) = reply.decision, next != place else {
                return false
            }
            stage = next.map { .resynchronising(from: $0, timeline) } ?? .agree(timeline)
        case (.agree, .membership(let reply)) where reply.decision == .recorded: stage = .done
        default: return false
        }
        return true
    }
}
