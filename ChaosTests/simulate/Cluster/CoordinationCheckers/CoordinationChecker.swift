import Base
import ClusterNode
import Coordination
import CoordinationService
import FaultTesting
import Raft
import Replication
import Settings
import ZooKeeperWire

/// Checks the coordination service after each turn (iteration of the event loop) of a node: its
/// committed log, the replicas of the tree, and the leaders' decisions.
struct CoordinationChecker: Sendable {
    private(set) var model = CoordinationModel()
    private(set) var streams = StreamsAreWhole()
    var expiries: SessionsEndInTime
    var harms: HarmLedger
    var wrongPasswords = WrongPasswordsAreRejected()
    /// The highest zxid reported to any client. No later read may show an older state.
    var highestReported = Zxid.zero
    /// The committed entries that the model has followed, and the commands among them.
    private(set) var entriesCount: Int = 0
    private(set) var commandsCount: Int = 0
    /// How often a node's tree was compared with the model.
    private(set) var treesCount: Int = 0
    /// Whether the run has ZooKeeper clients.
    private let isEnabled: Bool

    init(nodes: Int, isEnabled: Bool, settings: NodeSettings) {
        self.isEnabled = isEnabled
        harms = HarmLedger(nodes: nodes)
        expiries = SessionsEndInTime(nodes: nodes, tick: settings.coordination.tick)
    }

    /// Called after each turn of a node.
    mutating func observe(
        _ instance: inout NodeInstance, on node: Int, at now: WorldTime, _ clock: Instant,
        into violations: inout [Violation]
    ) {
        guard isEnabled else { return }
        instance.withCoordination { raft, _ in
            follow(raft, at: now, into: &violations)
            let observation = SessionsEndInTime.Observation(
                raft: raft, node: node, time: now, clock: clock)
            expiries.observe(observation, model, into: &violations)
        }
    }

    /// Applies newly committed entries to the model.
    private mutating func follow(
        _ raft: RaftInstance, at now: WorldTime, into violations: inout [Violation]
    ) {
        guard raft.commitIndex > model.through else { return }
        let first = model.through.next
        guard raft.firstIndex <= first else {
            violations.append(
                Violation(
                    "CommittedIsSeen", "the log starts at \(raft.firstIndex), after \(first)"))
            return
        }
        for entry in raft.entries(from: first, through: raft.commitIndex) {
            entriesCount += 1
            do throws(DecodeFailure) {
                guard entry.kind == .command else {
                    if entry.kind == .rules {
                        let change: RulesEntry = try RulesEntry(decoding: entry.payload)
                        model.follow(change.rules, at: entry.index, time: change.time)
                    } else {
                        if entry.mayFollowLoss { model.recordElection() }
                        model.skip(entry.index)
                    }
                    continue
                }
                commandsCount += 1
                let envelope = try CommandEnvelope.unwrap(entry.payload)
                let command = try CoordinationCommand(decoding: envelope.command)
                model.advanceTime(to: envelope.time, at: entry.index)
                model.apply(command, at: entry.index)
                streams.record(command, into: &violations)
                wrongPasswords.record(command, into: &violations)
                if let session = model.attached { expiries.attached(session, now) }
            } catch {
                violations.append(Violation("CommandsAreWellFormed", "\(entry.index): \(error)"))
                model.skip(entry.index)
            }
        }
    }

    /// Called after all clients have closed their sessions.
    func checkEnd(
        _ instance: NodeInstance, on node: Int, into violations: inout [Violation]
    ) {
        guard isEnabled else { return }
        instance.withCoordination { _, machine in
            EphemeralsLiveWithSession.checkEnd(machine, model, on: node, into: &violations)
        }
    }

    /// Checks one node's whole tree.
    mutating func sweep(
        _ instance: NodeInstance, on node: Int, into violations: inout [Violation]
    ) {
        guard isEnabled else { return }
        treesCount += 1
        instance.withCoordination { _, machine in
            EphemeralsLiveWithSession.check(machine, model, on: node, into: &violations)
        }
    }
}
