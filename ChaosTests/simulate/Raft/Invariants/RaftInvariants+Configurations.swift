import FaultTesting
import Raft
import Base

/// Configurations: the quorums of any two that are in force at the same time must overlap.
extension RaftInvariants {
    /// Records a configuration that a replica writes into its log.
    mutating func recordConfiguration(
        _ entry: LogEntry, of host: Int, leadsWith commit: LogIndex?,
        into violations: inout [Violation]
    ) {
        do throws(DecodeFailure) {
            let configuration = try RaftConfiguration(decoding: entry.payload)
            if let commit {
                checkOwnTerm(entry, on: host, behind: commit, into: &violations)
                checkOverlap(of: configuration, on: host, behind: commit, into: &violations)
            }
            states[host].configurations.append(
                Placed(index: entry.index, configuration: configuration))
        } catch {
            violations.append(
                Violation("ConfigurationsAreRead", "n\(host + 1) at \(entry.index): \(error)"))
        }
    }

    /// A leader changes no configuration before an entry of its own term is committed (Ongaro's
    /// erratum).
    private func checkOwnTerm(
        _ entry: LogEntry, on host: Int, behind commit: LogIndex,
        into violations: inout [Violation]
    ) {
        guard let mark = states[host].mark(at: commit), mark.term != entry.term else { return }
        violations.append(
            Violation(
                "ChangesFollowOwnTerm",
                "n\(host + 1) changes the configuration in \(entry.term)"
                    + " with \(commit)@\(mark.term)"
                    + " committed"))
    }

    /// Compares the new configuration with all earlier ones, back to the last committed one.
    private func checkOverlap(
        of next: RaftConfiguration, on host: Int, behind commit: LogIndex,
        into violations: inout [Violation]
    ) {
        for place in states[host].configurations.reversed() {
            let known = place.configuration
            if !known.isEmpty, !Self.quorumsMeet(known, next) {
                violations.append(
                    Violation(
                        "QuorumsMeet",
                        "n\(host + 1) replaces {\(known)} by {\(next)}: two quorums without a"
                            + " common replica"))
            }
            if place.index <= commit { return }
        }
    }

    /// True unless the replicas can be split into a quorum of one configuration and a quorum of the
    /// other.
    private static func quorumsMeet(
        _ one: RaftConfiguration, _ other: RaftConfiguration
    ) -> Bool {
        var members: [RaftMember] = []
        for member in one.members + other.members where !members.contains(member) {
            members.append(member)
        }
        // The search tries every subset, so it skips configurations with too many replicas.
        guard members.count <= 14 else { return true }
        func bits(_ some: [RaftMember]) -> UInt32 {
            var bits: UInt32 = 0
            for (place, member) in members.enumerated() where some.contains(member) {
                bits |= 1 << UInt32(place)
            }
            return bits
        }
        let sets = [one, other].map { [bits($0.voters), bits($0.outgoing)].filter { $0 != 0 } }
        func isQuorum(_ some: UInt32, _ sets: [UInt32]) -> Bool {
            sets.allSatisfy { (some & $0).nonzeroBitCount > $0.nonzeroBitCount / 2 }
        }
        for some in 0..<UInt32(1) << UInt32(members.count) {
            if isQuorum(some, sets[0]), isQuorum(~some, sets[1]) { return false }
        }
        return true
    }

    /// The newest configuration in a replica's log up to a committed index.
    func configuration(upTo index: LogIndex, of host: Int) -> Placed? {
        states[host].configurations.last { $0.index <= index }
    }
}
