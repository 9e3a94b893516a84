import Base
import Coordination
import Membership
import Messages
import Replication

extension ReplicaSet {
    /// Stops the process if a state machine breaks one of its invariants. Slow.
    package func checkInvariants() {
        readCoordination { $0.machine.checkInvariants() }
        for group in groups {
            withMembership(of: group) { $0.checkInvariants() }
            withMachine(of: group) { $0.checkInvariants() }
        }
    }
}
