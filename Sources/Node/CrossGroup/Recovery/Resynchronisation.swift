import Base
import ClusterRequests
import Membership
import MembershipWire

/// After a recovery, two membership groups may disagree, because either may have lost log entries.
/// So this makes one of them resend all that the other should know from it, such as blocks between
/// their users.
///
/// The data travels as cross-partition commands, which the `CrossPartitionDispatcher` delivers.
/// This type goes through the cases of `Stage` in their order. If neither group has lost entries
/// since they last agreed, it is done after the first. Every request may be retried.
package struct Resynchronisation: Sendable {
    private enum Stage: Sendable {
        /// Asks for the receiver's timeline, which shows whether a loss needs repair.
        case timeline
        /// The sender queues those commands, a page at a time, from this position in its tables on.
        case resynchronising(from: UInt64, Timeline)
        /// The sender records that the two groups agree as of this timeline of the receiver.
        case agree(Timeline)
        case done
    }

    package let receiver: GroupShare
    private var stage = Stage.timeline

    package init(to receiver: GroupShare) { self.receiver = receiver }

    /// The next request. It stays the same until `take` has accepted its answer, and is nil when
    /// all is done.
    package func request(of sender: ReplicaGroupID) -> ClusterRequest? {
        switch stage {
        case .timeline: .lookUpIn(.partition(.timeline), receiver.group)
        case .resynchronising(let place, _):
            .recordIn(.partition(.resynchronise(towards: receiver.partitions, from: place)), sender)
        case .agree(let timeline): .recordIn(.timeline(.agree(receiver.group, timeline)), sender)
        case .done: nil
        }
    }

    /// Returns false if the request must be retried later.
    package mutating func take(
        _ response: ClusterResponse, _ sender: borrowing MembershipMachine
    ) -> Bool {
        switch (stage, response) {
        case (.timeline, .found(.timeline(let timeline?))):
            let isDue = sender.mustResynchronise(to: receiver.group, in: timeline)
            stage = isDue ? .resynchronising(from: 0, timeline) : .done
        case (.resynchronising(let place, let timeline), .membership(let reply)):
            // The position does not advance while too many cross-partition commands are queued.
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
