import Base
import Controller
import Coordination
import NodeReplicas
import Placement
import Replication
import ZooKeeperWire

/// Repairs the tree after a recovery of the coordination group. The recovered tree may have lost
/// entries that clients, nodes and other groups have already seen. The leader takes no other
/// command before the repair.
///
/// - The sessions of ZooKeeper's clients end, because the tree may have kept a session but lost the
///   znode of a lock that it holds. The nodes keep their own sessions: each checks its own
///   registration, and creates it again.
/// - The ring's epoch and the revision of the settings jump ahead of all values that were lost.
///   Nodes, gateways and replica groups ignore a ring or settings with a lower number than they
///   have seen, so without the jump they would keep the lost ones.
/// - The tree may have lost a change to a longer retention of messages. A group that has already
///   adopted it keeps that retention, and its leader writes it into the table. So the repair
///   destroys no message.
///
/// The tree stores the term of the last command that expired sessions (`expiryTerm`). The repair
/// ends with such a command in the new era. So the repair is due while `expiryTerm` is of an
/// earlier era than the replica's term, and after a crash the next leader repeats it. The repair
/// uses only commands that exist in every cluster format.
enum RecoveredTree {
    /// The requester of the repair's writes. It has no connection, and nobody waits for the
    /// replies.
    private static let requester: CoordinationRequester = CoordinationRequester(
        session: .none,
        owner: CoordinationOwner(
            node: NodeID(0), incarnation: Incarnation(0), connection: ConnectionID(0)),
        xid: Xid(1))

    /// Whether this node's replica has not applied the repair of its era.
    @inline(never) static func awaitsRepair(in replicas: ReplicaSet) -> Bool {
        replicas.readCoordination { $0.machine.expiryTerm.era < $0.term.era } == true
    }

    /// The commands of the repair, in order. There are none unless this node leads and has applied
    /// its whole log, so also none while an earlier attempt is under way.
    static func repair(in replicas: ReplicaSet) -> [CoordinationCommand] {
        let group: ReplicaGroupID = GroupNumbers.coordination
        guard awaitsRepair(in: replicas), replicas.isCaughtUpLeader(of: group),
            replicas.applied(of: group) == replicas.lastIndex(of: group),
            let tree = replicas.tree, let term = replicas.readCoordination({ $0.term })
        else { return [] }
        let write: CoordinationWrite = CoordinationWrite(
            .multi(jumps(in: tree, to: term.era)), by: requester, as: ClusterTables.reader)
        return expiries(in: tree) + [.write(write), .expireSessions([], term: term)]
    }

    /// The write that puts a longer retention into the settings, if a group that this node leads
    /// has kept one. Otherwise nil.
    static func keptRetention(
        _ plan: NodePlan, tables: ClusterTables, replicas: ReplicaSet
    ) -> MultiOperation? {
        guard var table = tables.settings, let wanted = tables.wantedRules(plan, replicas: replicas)
        else { return nil }
        for group in replicas.ledGroups {
            guard let logged = replicas.loggedRules(of: group), logged.revision == wanted.revision
            else { continue }
            let seconds: Int = wanted.retentionSeconds(after: logged)
            guard seconds != wanted.limits.retentionSeconds else { continue }
            (table.revision, table.limits.retentionSeconds) = (table.revision + 1, seconds)
            return tables.writing(table.encoded(), to: RookeryPaths.settings)
        }
        return nil
    }

    /// The commands that expire all clients' sessions. They carry the old term of the last expiry,
    /// so that the repair stays due until its last command.
    private static func expiries(in tree: CoordinationMachine) -> [CoordinationCommand] {
        let sessions: [ExpiringSession] = tree.allSessions
            .filter { !ClusterSession.isOwn($0.owner.connection) }
            .map { ExpiringSession($0.id, attachment: $0.attachment) }
        let maximum: Int = CoordinationBounds.sessionsExpiredPerEntryMaximum
        return stride(from: 0, to: sessions.count, by: maximum).map { first in
            .expireSessions(Array(sessions[first...].prefix(maximum)), term: tree.expiryTerm)
        }
    }

    private static func jumps(in tree: CoordinationMachine, to era: Era) -> [MultiOperation] {
        var operations: [MultiOperation] = []
        if let ring = tree.table(at: RookeryPaths.ring, Ring.init(decoding:))?.value {
            let epoch: RingEpoch = RingEpoch(jump(from: ring.epoch.rawValue, in: era))
            let next: Ring = Ring(epoch: epoch, owners: ring.owners)
            operations.append(tree.writing(next.encoded(), to: RookeryPaths.ring))
        }
        let path: ZnodePath = RookeryPaths.settings
        if var settings = tree.table(at: path, SettingsTable.init(decoding:))?.value {
            settings.revision = jump(from: settings.revision, in: era)
            operations.append(tree.writing(settings.encoded(), to: path))
        }
        return operations
    }

    /// Raises a counter above every value that the lost entries can have had, by adding more than
    /// 2^32. A later era adds more, so it also passes an earlier jump that was itself lost. The
    /// numbers stay exact in JavaScript for 2,000 recoveries. The lowest 16 bits do not change,
    /// because `MachineRules.retentionSeconds(after:)` uses them to count changes of the settings.
    private static func jump(from number: UInt64, in era: Era) -> UInt64 {
        min(number + UInt64(era.rawValue) << 16, UInt64(Int64.max))
    }
}
