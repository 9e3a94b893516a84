public import Base
import Settings
public import ZooKeeperWire

/// The state machine of the coordination group: a tree of znodes with ZooKeeper's rules, and the
/// sessions that own its ephemeral znodes.
///
/// All nodes must agree on which nodes are alive and what each node owns, and ZooKeeper's clients
/// need the same agreement for their locks. So every change to the tree or to a session is a
/// command in the log of `g0`, and every replica applies these commands in the same order. The zxid
/// of a change is its log index, plus an offset that rises with elections (`ZxidJumps`). The
/// machine never decides that a client is dead, because replicas would disagree on that. The leader
/// decides it, and proposes `expireSessions`.
///
/// For example, n2 creates the ephemeral znode `/rookery/nodes/2` with log entry 40, so the znode's
/// `czxid` is 40. Later n2 crashes. After the timeout of its session, the leader proposes
/// `expireSessions` as entry 95. Each replica deletes the znode when it applies that entry, and
/// emits a `changed` effect with zxid 95, which fires the watches on its own node.
public struct CoordinationMachine: ReplicatedMachine {
    public typealias Effect = CoordinationEffect
    public typealias Reply = CoordinationReply

    public let group: ReplicaGroupID
    var tree: ZnodeTree
    var sessions = SessionTable()
    /// Ended sessions that still have znodes to delete, in the order in which they ended.
    var closing: [CoordinationSessionID] = []
    /// The highest term whose leader has expired sessions. An `expireSessions` from the leader of
    /// an earlier term is ignored.
    public internal(set) var expiryTerm = Term.zero
    /// The changes of the current multi, to be undone in reverse order if it fails; nil outside of
    /// a multi.
    var journal: [TreeUndo]?
    /// The limits of the command that is being applied.
    private(set) var limits = MachineLimits()
    /// The position of the last command. Neither its index nor its time ever decreases.
    public internal(set) var applied: AppliedPosition
    public internal(set) var jumps: ZxidJumps = ZxidJumps()

    public init(group: ReplicaGroupID) {
        self.init(group: group, tree: ZnodeTree())
    }

    init(group: ReplicaGroupID, tree: ZnodeTree) {
        self.group = group
        self.tree = tree
        applied = AppliedPosition(index: .zero, time: WallTime(milliseconds: 0))
    }

    public mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [CoordinationEffect]
    ) -> CoordinationReply {
        applied = AppliedPosition(
            index: max(applied.index, position.index), time: position.time)
        limits = position.rules.limits
        let decoded: CoordinationCommand
        do throws(DecodeFailure) {
            decoded = try CoordinationCommand(decoding: command)
        } catch {
            return reply(.refused(.marshallingError), to: nil)
        }
        return carryOut(decoded, into: &effects)
    }

    public mutating func skipNumbers(before position: AppliedPosition) {
        jumps.jump(from: applied, to: position)
    }

    /// Returns `CoordinationCounts`, whatever the query. Everything else is read from the local
    /// replica with `data(at:for:)` and similar functions.
    public func answer(_ query: Bytes) -> Bytes { counts.encoded() }

    public var snapshot: any MachineSnapshot { currentSnapshot }

    public var digest: UInt64 { XXH64.hash(currentSnapshot.encode()) }

    private var currentSnapshot: CoordinationSnapshot {
        CoordinationSnapshot(
            applied: applied, jumps: jumps, expiryTerm: expiryTerm, nodes: tree.nodes,
            sessions: sessions, closing: closing)
    }

    /// The zxid of the last command.
    public var zxid: Zxid { Zxid(Int64(bitPattern: applied.index.rawValue &+ jumps.offset)) }

    public var counts: CoordinationCounts {
        CoordinationCounts(
            through: applied.index, nodes: tree.count, ephemerals: tree.ephemeralsCount,
            sessions: sessions.count,
            contentBytes: tree.contentBytes)
    }

    // MARK: Commands

    private mutating func carryOut(
        _ command: CoordinationCommand, into effects: inout [CoordinationEffect]
    ) -> CoordinationReply {
        switch command {
        case .write(let write):
            let outcome = outcome(of: write, into: &effects)
            return answer(outcome, to: write.requester, into: &effects)
        case .openSession(let id, let timeout, let owner):
            return open(id, timeoutMilliseconds: timeout, owner: owner, into: &effects)
        case .attachSession(let id, let timeout, let owner):
            let outcome = attach(
                id, timeoutMilliseconds: timeout, owner: owner, into: &effects)
            return answer(
                outcome, to: CoordinationRequester(session: id, owner: owner, xid: Xid(0)),
                into: &effects)
        case .closeSession(let requester): return close(requester, into: &effects)
        case .expireSessions(let expiring, let term):
            let count = expire(expiring, term: term, into: &effects)
            return reply(.sessionsExpired(count: count), to: nil)
        case .continueClosing:
            continueClosing(into: &effects)
            return reply(.closingContinued, to: nil)
        case .reap(let paths):
            let count = reap(paths, into: &effects)
            return reply(.reaped(count: count), to: nil)
        case .publishConfiguration(let data, let requester):
            let outcome = publishConfiguration(data, into: &effects)
            guard let requester else { return reply(outcome, to: nil) }
            return answer(outcome, to: requester, into: &effects)
        }
    }

    func reply(
        _ outcome: CoordinationOutcome, to requester: CoordinationRequester?
    ) -> CoordinationReply {
        CoordinationReply(zxid: zxid, requester: requester, outcome: outcome)
    }

    /// Returns the reply and adds it to the effects. All replicas get the effect, and the node that
    /// has the requester's connection sends the reply.
    func answer(
        _ outcome: CoordinationOutcome, to requester: CoordinationRequester,
        into effects: inout [CoordinationEffect]
    ) -> CoordinationReply {
        let reply = reply(outcome, to: requester)
        effects.append(.replied(reply))
        return reply
    }
}
