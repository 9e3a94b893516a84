import Base
import MessageWire

/// Buffers that the path of a message reuses instead of allocating them each time. Their content
/// means nothing between two events.
struct NodeBuffers: Sendable {
    /// The memory of encoded commands, which are kept until they have a result.
    var commands = ByteArena()
    var recipients: [UserID] = []
    var changes: [AppliedEffect<AppliedChange>] = []
    var groups: [ReplicaGroupID] = []
}
