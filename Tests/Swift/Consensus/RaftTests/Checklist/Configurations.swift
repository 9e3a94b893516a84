import Raft
import Settings
import Testing
import Base

// Helpers for tests of configuration changes.

func members(_ nodes: [UInt16]) -> [RaftMember] { nodes.map { m($0) } }

func configuration(
    _ voters: [UInt16], outgoing: [UInt16] = [], learners: [UInt16] = []
) -> RaftConfiguration {
    RaftConfiguration(
        voters: members(voters), outgoing: members(outgoing), learners: members(learners))
}

/// An append with one configuration in it.
func append(
    _ term: UInt64, after previous: (index: UInt64, term: UInt64),
    _ configuration: RaftConfiguration, commit: UInt64 = 0
) -> RaftMessage {
    .append(
        .init(
            term: t(term), previous: .init(index: i(previous.index), term: t(previous.term)),
            commit: i(commit), round: 1, entries: [entry(configuration, previous.index + 1, term)]))
}

func entry(_ configuration: RaftConfiguration, _ index: UInt64, _ term: UInt64) -> LogEntry {
    LogEntry(
        index: i(index), term: t(term), kind: .configuration, payload: configuration.encoded())
}

extension RaftConfiguration {
    var voterNumbers: [UInt16] { voters.map(\.node.rawValue) }
    var outgoingNumbers: [UInt16] { outgoing.map(\.node.rawValue) }
    var learnerNumbers: [UInt16] { learners.map(\.node.rawValue) }
}

extension Bench {
    /// A leader that has committed its first entry and got responses to its last heartbeat.
    static func settledLeader(
        _ configuration: RaftConfiguration, settings: RaftSettings = RaftSettings()
    ) -> Bench {
        var bench = Bench.leader(configuration: configuration, settings: settings)
        bench.confirm()
        bench.exchangeHeartbeats()
        bench.clear()
        return bench
    }

    /// All that are there, or just these, have everything.
    mutating func confirm(_ nodes: [UInt16]? = nil) {
        let all = instance.configuration.members.map(\.node.rawValue).filter { $0 != 1 }
        for node in nodes ?? all {
            receive(matched(instance.term.rawValue, instance.lastIndex.rawValue), from: node)
        }
    }

    /// Sends the next heartbeat. All followers respond, or only `nodes`.
    mutating func exchangeHeartbeats(_ nodes: [UInt16]? = nil) {
        expire()
        let all = instance.configuration.members.map(\.node.rawValue).filter { $0 != 1 }
        for node in nodes ?? all {
            receive(heartbeatResponse(instance.term.rawValue, round: lastRound), from: node)
        }
    }

    @discardableResult
    mutating func change(_ change: ConfigurationChange) -> ConfigurationChangeOutcome {
        var outcome = ConfigurationChangeOutcome.unchanged
        step { outcome = $0.change(change, at: $1, into: &$2) }
        return outcome
    }

    @discardableResult
    mutating func transfer(to node: UInt16) -> TransferOutcome {
        var outcome = TransferOutcome.alreadyLeader
        step { outcome = $0.transferLeadership(to: n(node), at: $1, into: &$2) }
        return outcome
    }

    mutating func install(
        _ index: UInt64, _ term: UInt64, _ configuration: RaftConfiguration
    ) {
        step {
            _ = $0.installSnapshot(
                SnapshotPosition(index: i(index), term: t(term)), configuration: configuration,
                at: $1, into: &$2)
        }
    }

    func timeoutNowCount(to node: UInt16) -> Int {
        sent(to: node).filter { if case .timeoutNow = $0 { true } else { false } }.count
    }
}

extension RaftCluster {
    /// The leader starts the change, and then several heartbeat intervals pass.
    @discardableResult
    mutating func carryOut(_ change: ConfigurationChange) -> ConfigurationChangeOutcome {
        guard let leader else { return .refused(.notLeader(leader: nil)) }
        let outcome = self.change(leader, change)
        advance(.milliseconds(300))
        return outcome
    }

    /// The configuration in force at `place`.
    func configuration(_ place: Int) -> RaftConfiguration { instance(place).configuration }

    /// All replicas in the leader's configuration have the whole log, and no rule was broken.
    var hasConverged: Bool {
        guard let leader else { return false }
        let last = instance(leader).lastIndex
        return ledger.violations.isEmpty
            && configuration(leader).members.allSatisfy { member in
                peers.contains { $0.member == member && $0.applied == last }
            }
    }

    /// Proposes a write that all replicas must apply.
    mutating func expectService(sourceLocation: SourceLocation = #_sourceLocation) {
        guard let leader, case .accepted = propose(leader, ["service"]) else {
            Issue.record("no leader accepts a proposal", sourceLocation: sourceLocation)
            return
        }
        advance(.milliseconds(500))
        let hasConverged = hasConverged
        #expect(hasConverged, "\(ledger.violations)", sourceLocation: sourceLocation)
    }
}

extension ConfigurationChangeOutcome {
    enum Kind { case accepted, unchanged, refused }

    var kind: Kind {
        switch self {
        case .accepted: .accepted
        case .unchanged: .unchanged
        case .refused: .refused
        }
    }
}
