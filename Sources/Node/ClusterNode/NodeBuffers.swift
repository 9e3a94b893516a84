import Base
import MessageWire

/// Buffers that the path of a message reuses instead of allocating them each time. Their content
/// means nothing between two events.
///
/// The path of a message allocates memory for batches, not for single messages: commands, results
/// and pushes are slices of a `ByteArena`. `Tests/Nodes/test_allocations.py` bounds the count.
struct NodeBuffers: Sendable {
    /// The memory of encoded commands, which are kept until they have a result.
    var commands = ByteArena()
    /// The recipients in the reply to a sent message.
    var recipients: [UserID] = []
    /// The effects of the log entries that a message group's replica has applied.
    var changes: [AppliedEffect<AppliedChange>] = []
    /// A copy of the list of groups that have queued requests.
    var groups: [ReplicaGroupID] = []
}
