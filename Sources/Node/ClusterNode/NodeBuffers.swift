import Base
import MessageWire

/// Memory that the path of a message uses again, instead of allocating it each time. Its content
/// means nothing between two events.
struct NodeBuffers: Sendable {
    /// For commands, which stay until they have a result.
    var commands = ByteArena()
    var recipients: [UserID] = []
    var changes: [AppliedEffect<AppliedChange>] = []
    var groups: [ReplicaGroupID] = []
}
