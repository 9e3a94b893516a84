import Base
import CoordinationService
import LogStorage
import Placement
import Raft
import Replication

/// Which commands a node takes while its disk is full or too slow.
///
/// A full disk takes no commands, neither from clients nor from leaders on other nodes. Terms,
/// votes, configurations and rules are small and still written, so the node keeps its place in its
/// groups, can lead them and serves reads. The coordination group keeps the nodes registered, so it
/// goes on until the log's reserve of spare segments is nearly used up.
extension NodeStorage {
    /// Whether commands would only pile up in memory: the log's writes hang, or no snapshot can be
    /// written and the log has grown to twice its usual limit.
    @inline(__always) package var isBackedUp: Bool {
        watch.isStalled(.log) || watch.isStalled(.writing) && segmentsCount / 2 >= segmentsAllowed
    }

    /// Refuses a long command while many bytes are queued for the log, and a replica has waited for
    /// the disk for longer than `DelayTable.margin`.
    ///
    /// All groups share the log, which writes one batch with each sync. Long commands must not put
    /// many batches in front of the other groups' votes and entries. The routers, which send the
    /// nodes' commands to the leaders, usually prevent that by flow control. But each router lets
    /// one command pass, however long it is.
    @inline(__always) package func refusalOfLongCommand(bytes: Int, at now: Instant)
        -> RequestResult?
    {
        guard bytes > Self.shortCommandBytesMaximum, let since = oldestWait,
            now - since > DelayTable.margin, log.queuedBytes >= Self.queuedBytesMaximum
        else { return nil }
        return .overloaded
    }

    private static let shortCommandBytesMaximum = 4 << 10
    private static let queuedBytesMaximum = 4 << 20

    @inline(__always) func takesCommands(in group: ReplicaGroupID) -> Bool {
        !isLogFull || group == GroupNumbers.coordination && !isReserveSpent
    }

    /// Whether a command for the coordination tree may go into the log. A full log takes only the
    /// leader's own commands (`housekeeping`) and those of the nodes' own sessions, which just
    /// register the nodes and write the cluster's tables.
    func takesCommand(of stream: CoordinationStream) -> Bool {
        guard isLogFull else { return true }
        guard !isReserveSpent else { return false }
        return switch stream {
        case .housekeeping: true
        case .connection(let connection): ClusterSession.isOwn(connection)
        }
    }

    /// For a node that takes no commands: the append request, cut before its first command; nil if
    /// nothing must be cut. Commands that are left out look lost to the leader, which sends them
    /// again.
    ///
    /// A new leader serves no reads before the commands that it has inherited are committed. So
    /// those are not cut while the log's reserve lasts.
    func withoutCommands(_ request: RaftMessage.AppendRequest) -> RaftMessage.AppendRequest? {
        let takesInherited = !isReserveSpent
        let entries = request.entries.prefix { entry in
            entry.kind != .command
                || takesInherited && entry.term < request.term && entry.index > request.commit
        }
        guard entries.count < request.entries.count else { return nil }
        let previous = SnapshotPosition(index: request.previousIndex, term: request.previousTerm)
        return RaftMessage.AppendRequest(
            term: request.term, previous: previous, commit: request.commit,
            round: request.round, entries: Array(entries))
    }
}
