import FaultTesting
import Raft
import Base

/// Checks Raft's safety properties over all replicas of one group after every step, as far as the
/// step changed something.
///
/// It learns each log from the entries that the replica asks to be written, as a cumulative hash.
/// So two logs can be compared at one index by one number. The rules that it shares with cluster
/// runs are `ElectionSafety`, `LogsMatch`, `StateMachineSafety` and `VotesOnce`.
///
/// - I1: one leader per term, elected by a majority, in a joint configuration by both; no replica
///   votes twice (`ElectionSafety`, `LeaderWasElected`, `VotesOnce`).
/// - I2: a leader only appends to its log. I3: logs with a common entry are equal up to it. I4: a
///   leader has all committed entries. I5: equal indexes mean equal states (`LeaderAppendOnly`,
///   `LogsMatch`, `LeaderCompleteness`, `StateMachineSafety`).
/// - I6: committed entries stay, and a quorum holds them durably at the commit
///   (`CommittedIsNeverLost`, `CommittedIsDurable`); a leader counts only entries of its own term
///   (`OwnTermIsCounted`), and a follower commits only what a message has verified
///   (`CommitIsVerified`).
/// - I7, I8: terms and indexes never decrease, also across restarts, and keep their order
///   (`IndexesAreOrdered`, `TermIsDurable`); the log is what was written (`LogIsWritten`).
/// - Votes, candidacies with their log, and acknowledgements are sent only after their data is
///   durable (`SentIsDurable`).
/// - I10, I13: reads and writes take effect after everything that was reported before they began,
///   and a retried write takes effect once (`ReadsAreFresh`). A read goes without a round only if
///   the leader and the follower that confirms it are a quorum (`ConfirmationsAreValid`).
/// - I11: the last configuration in the log applies (`LastConfigurationIsInForce`). I12: any two
///   quorums that may decide at the same time overlap, and no change begins before an entry of the
///   leader's own term is committed (`QuorumsMeet`, `ChangesFollowOwnTerm`).
/// - I16: after the faults there is one leader, no joint configuration, equal states at all
///   members, and every client writes and reads once more, all in bounded time (`WorkCompletes`).
struct RaftInvariants: Sendable {
    /// What the checker stores of one entry.
    struct Mark: Sendable {
        let term: Term
        /// The hash of this entry and all before it.
        let prefix: UInt64
    }

    /// The state of one replica after its last step.
    struct ReplicaState: Sendable {
        /// The index before the first mark.
        var base = LogIndex.zero
        var basePrefix: UInt64 = 0
        var marks: [Mark] = []
        var role = RaftRole.follower
        var term = Term.zero
        var commit = LogIndex.zero
        /// The greatest term in a message that depends on a durable term.
        var sentTerm = Term.zero
        /// The configurations in the log, in ascending order. The first is the one before its first
        /// entry.
        var configurations: [Placed] = [Placed(index: .zero, configuration: .empty)]

        var last: LogIndex { base.advanced(by: marks.count) }

        func mark(at index: LogIndex) -> Mark? {
            guard index > base, index <= last else { return nil }
            return marks[base.distance(to: index) - 1]
        }
    }

    struct Placed: Sendable {
        let index: LogIndex
        let configuration: RaftConfiguration
    }

    struct Committed: Sendable {
        let mark: Mark
        /// The term of the replica that first reported the entry as committed. Leaders of earlier
        /// terms need not have the entry.
        let seenIn: Term
    }

    private let group: ReplicaGroupID
    var states: [ReplicaState]
    /// By index, from 1 on: the entry that was first committed there.
    private(set) var committed: [Committed] = []
    private(set) var elections = ElectionSafety()
    private var logs: LogsMatch
    var stateMachines: StateMachineSafety
    var votes = VotesOnce()
    /// The newest configuration that any replica reported as committed, and its index.
    private(set) var committedConfiguration = RaftConfiguration.empty
    private var committedConfigurationIndex = LogIndex.zero

    init(group: ReplicaGroupID, hosts: Int) {
        self.group = group
        logs = LogsMatch(group: group)
        stateMachines = StateMachineSafety(group: group)
        states = Array(repeating: ReplicaState(), count: hosts)
    }

    var lastCommitted: LogIndex { LogIndex(UInt64(committed.count)) }

    // MARK: Logs

    /// The leader's term and commit index when it asked for a write.
    struct LeaderTerm: Sendable {
        let term: Term
        let commit: LogIndex
    }

    /// Records entries that a replica asks to be written. They follow its log or replace its end.
    mutating func record(
        _ entries: [LogEntry], of host: Int, leading leaderTerm: LeaderTerm?,
        into violations: inout [Violation]
    ) {
        guard let first = entries.first else { return }
        if first.index <= states[host].last {
            if let leaderTerm, states[host].role == .leader, states[host].term == leaderTerm.term {
                violations.append(
                    Violation(
                        "LeaderAppendOnly",
                        "n\(host + 1) leads in \(leaderTerm.term) and replaces its"
                            + " log from \(first.index) on"
                    ))
            }
            if first.index <= states[host].commit {
                violations.append(
                    Violation(
                        "CommittedIsNeverLost",
                        "n\(host + 1) replaces \(first.index), committed to \(states[host].commit)"
                    ))
            }
        }
        guard first.index > states[host].base, first.index <= states[host].last.next else {
            violations.append(
                Violation(
                    "LogIsContiguous",
                    "n\(host + 1) writes \(first.index) behind \(states[host].base)..."
                        + "\(states[host].last)"))
            return
        }
        let kept = states[host].base.distance(to: first.index) - 1
        states[host].marks.removeLast(states[host].marks.count - kept)
        while let last = states[host].configurations.last, last.index >= first.index {
            states[host].configurations.removeLast()
        }
        for entry in entries {
            append(entry, host, into: &violations)
            if entry.kind == .configuration {
                recordConfiguration(
                    entry, of: host, leadsWith: leaderTerm?.commit, into: &violations)
            }
        }
    }

    private mutating func append(
        _ entry: LogEntry, _ host: Int, into violations: inout [Violation]
    ) {
        let before = states[host].marks.last?.prefix ?? states[host].basePrefix
        let prefix = LogsMatch.roll(before, LogsMatch.hash(of: entry))
        states[host].marks.append(Mark(term: entry.term, prefix: prefix))
        logs.record(prefix: prefix, at: entry.index, entry.term, on: host, into: &violations)
    }

    /// Records that a snapshot has replaced the log up to its position. The entries after it remain
    /// if `last` is greater.
    mutating func recordInstall(_ saved: SavedSnapshot, of host: Int, last: LogIndex) {
        let position = saved.position
        let base = Placed(index: position.index, configuration: saved.configuration)
        let later = states[host].configurations.filter { $0.index > position.index }
        let keepsSuffix = last > position.index && last == states[host].last
        states[host].configurations = [base] + (keepsSuffix ? later : [])
        if last > position.index, last == states[host].last, position.index > states[host].base {
            states[host].marks.removeFirst(states[host].base.distance(to: position.index))
        } else {
            states[host].marks = []
        }
        states[host].base = position.index
        states[host].basePrefix = logs.prefix(position.index, position.term) ?? 0
    }

    /// A new process starts with the durable state of its disk.
    mutating func recordStart(
        of host: Int, _ durableState: ReplicaDisk.DurableState, into violations: inout [Violation]
    ) {
        if durableState.hardState.term < states[host].sentTerm {
            violations.append(
                Violation(
                    "TermIsDurable",
                    "n\(host + 1) sent \(states[host].sentTerm) and starts in"
                        + " \(durableState.hardState.term)"))
        }
        let sentTerm = states[host].sentTerm
        let base = durableState.snapshot?.configuration ?? durableState.initialConfiguration
        states[host] = ReplicaState()
        states[host].sentTerm = sentTerm
        states[host].term = durableState.hardState.term
        if let position = durableState.snapshot?.position {
            states[host].base = position.index
            states[host].basePrefix = logs.prefix(position.index, position.term) ?? 0
            states[host].commit = position.index
        }
        states[host].configurations = [
            Placed(index: states[host].base, configuration: base)
        ]
        for entry in durableState.entries {
            append(entry, host, into: &violations)
            if entry.kind == .configuration {
                recordConfiguration(entry, of: host, leadsWith: nil, into: &violations)
            }
        }
    }

    /// Forgets a host whose disk was wiped. Its next replica is not bound by what the previous one
    /// sent.
    mutating func forget(_ host: Int) { states[host] = ReplicaState() }

    // MARK: Elections

    mutating func recordLeader(
        _ leader: RaftMember, in term: Term, _ configuration: RaftConfiguration,
        into violations: inout [Violation]
    ) {
        elections.record(leader: leader, of: group, in: term, into: &violations)
        for voters in [configuration.voters, configuration.outgoing] where !voters.isEmpty {
            let granted = voters.count {
                $0 == leader || votes.candidate(of: $0, in: term, of: group) == leader
            }
            if granted <= voters.count / 2 {
                violations.append(
                    Violation(
                        "LeaderWasElected",
                        "\(leader) leads in \(term) with \(granted) votes of \(configuration)"))
            }
        }
    }

    // MARK: Committing

    /// Returns true if no replica reported this entry as committed before.
    mutating func recordCommitted(
        _ mark: Mark, at index: LogIndex, of host: Int, into violations: inout [Violation]
    ) -> Bool {
        let offset = Int(index.rawValue) - 1
        if index > committedConfigurationIndex { recordConfiguration(upTo: index, of: host) }
        if offset == committed.count {
            committed.append(Committed(mark: mark, seenIn: states[host].term))
            return true
        }
        if offset > committed.count || committed[offset].mark.prefix != mark.prefix {
            violations.append(
                Violation(
                    "CommittedIsNeverLost",
                    "n\(host + 1) commits another entry at \(index)@\(mark.term)"))
        }
        return false
    }

    private mutating func recordConfiguration(upTo index: LogIndex, of host: Int) {
        guard let place = configuration(upTo: index, of: host),
            place.index > committedConfigurationIndex || committedConfiguration.isEmpty
        else { return }
        committedConfigurationIndex = place.index
        committedConfiguration = place.configuration
    }

    /// A leader has every entry that earlier leaders committed (Raft Fig. 3).
    func checkCompleteness(of host: Int, into violations: inout [Violation]) {
        var offset = committed.count - 1
        while offset >= 0, committed[offset].seenIn >= states[host].term { offset -= 1 }
        guard offset >= 0 else { return }
        let index = LogIndex(UInt64(offset + 1))
        if index <= states[host].base { return }
        guard let mark = states[host].mark(at: index),
            mark.prefix == committed[offset].mark.prefix
        else {
            violations.append(
                Violation(
                    "LeaderCompleteness",
                    "n\(host + 1) leads in \(states[host].term) without the committed \(index)"))
            return
        }
    }
}
