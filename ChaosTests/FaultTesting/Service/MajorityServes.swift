import Base
import Placement

/// Checks availability. While the same majority of each needed replica group's voters stays
/// unharmed, no client of an unharmed node waits longer than `pauseSecondsMaximum`.
///
/// It must be the same majority, because faults that hit one leader after the other may stop any
/// cluster. For example, with the voters n1, n2 and n3, a wait counts while only n1 is harmed. A
/// wait during which first n1 and then n2 is harmed is cut into periods, and each is judged alone.
///
/// A group counts from its first sighting until it is retired after a split. A call may need the
/// membership groups of a name, of several users and of a chat, so the checker assumes that each
/// call needs all membership groups.
struct MajorityServes {
    /// One client waits for one answer.
    private struct Wait {
        let subject: String
        let groups: [ReplicaGroupID]
        let stays: [Stay]
        let operations: () -> [String]
    }

    /// A period of a wait in which one majority was unharmed, and the nanoseconds of it that count
    /// as waiting.
    private typealias Part = (times: ClosedRange<WorldTime>, waited: Int64)

    /// The time of a wait at one node.
    private struct Stay {
        /// Nil for a session, which chooses its nodes by itself.
        let node: NodeID?
        let times: ClosedRange<WorldTime>
    }

    private static let name = "MajorityServes"
    /// The extra time that a session gets for each harmed node. It may be connected to that node,
    /// and needs its timeouts for an answer and for a new connection to get away.
    private static let detour = 15 * Nanoseconds.second

    private let record: RunRecord
    private let harms: Spans<NodeID>
    /// The replica groups of the plan and those that splits have made, ascending.
    private let allGroups: [ReplicaGroupID]
    private let groups: [ReplicaGroupID: Spans<FaultLog.GroupSighting>]
    /// When each group that was split was seen to be gone. Only for lookups: its order is random.
    private let retirements: [ReplicaGroupID: WorldTime]

    private init(_ record: RunRecord) {
        self.record = record
        harms = record.harms
        let seen = record.log.groupSightings
        allGroups = Set(record.plan.groups + seen.map(\.group)).sorted()
        groups = Dictionary(
            uniqueKeysWithValues: allGroups.map { ($0, record.log.sightings(of: $0)) })
        var retirements: [ReplicaGroupID: WorldTime] = [:]
        for sighting in seen {
            let isGone = sighting.leader == nil && sighting.voters.isEmpty
            retirements[sighting.group] = isGone ? sighting.at : nil
        }
        self.retirements = retirements
    }

    static func finding(in record: RunRecord) -> Finding {
        let checker = MajorityServes(record)
        let (probes, requests, sends) = (checker.probes, checker.requests, checker.sends)
        let sent = record.history.calls.filter { $0.op == Probe.op }
        let limit = record.plan.pauseSecondsMaximum * Nanoseconds.second
        var finding = Finding(
            name, count: sent.count + requests.count + sends.count, lookedAt: "")
        var longest: Int64 = 0
        for wait in probes + requests + sends {
            guard let part = checker.longestPart(of: wait, above: min(longest, limit)) else {
                continue
            }
            longest = max(longest, part.waited)
            if part.waited > limit { finding.violations.append(checker.violation(wait, part)) }
        }
        finding.lookedAt =
            "\(sent.count.groupedDigits) test requests,"
            + " \((requests.count + sends.count).groupedDigits)"
            + " operations; longest wait at an unharmed node \(Nanoseconds.inSeconds(longest))"
        // A refusal ends a wait, so a group that refuses everything would pass.
        for group in checker.allGroups {
            let own = Probe.all(of: group, in: record.history)
            if !own.isEmpty, !own.contains(where: { $0.outcome == .ok }) {
                finding.doubts.append("no node accepted a probe for \(group)")
            }
        }
        return finding
    }

    // MARK: Waits

    private var probes: [Wait] {
        let common = allGroups.filter { !GroupNumbers.storesMessages($0) }
        let successors = allGroups.filter(GroupNumbers.isSuccessor)
        return allGroups.flatMap { group in
            // After a split, a probe still has the old group's name, but a successor serves it.
            let needed = common + [group] + (retirements[group] == nil ? [] : successors)
            let all = Probe.all(of: group, in: record.history)
            return record.plan.nodeIDs.enumerated().flatMap { index, node in
                Probe.waits(of: all.filter { $0.node == index }).map { wait in
                    Wait(
                        subject: "a client of \(node) with a chat in \(group)",
                        groups: needed, stays: [Stay(node: node, times: wait.times)],
                        operations: { wait.probes.map { Self.sentence($0, node) } })
                }
            }
        }
    }

    /// The HTTP requests. An attempt does not record its chat, so it counts as needing all groups.
    private var requests: [Wait] {
        var all: [[History.Attempt]] = []
        var latest: [Int: Int] = [:]
        for attempt in record.history.attempts {
            if let index = latest[attempt.client], all[index][0].request == attempt.request {
                all[index].append(attempt)
            } else {
                latest[attempt.client] = all.count
                all.append([attempt])
            }
        }
        return all.map { attempts in
            Wait(
                subject: "a request of client\(attempts[0].client + 1)", groups: allGroups,
                stays: attempts.map { Stay(node: Self.node(at: $0.node), times: $0.times) },
                operations: { attempts.map(Self.sentence) })
        }
    }

    private var sends: [Wait] {
        record.history.sends.compactMap { send in
            guard let completed = send.completed, completed >= send.invoked else { return nil }
            let times = send.invoked...completed
            return Wait(
                subject: "a message of client\(send.client + 1)", groups: allGroups,
                stays: [Stay(node: nil, times: times)],
                operations: {
                    ["\(send.user) sent '\(send.text)' to \(send.chat) \(times.inWords)"]
                }
            )
        }
    }

    private static func node(at index: Int) -> NodeID {
        NodeID(UInt16(clamping: min(max(index, 0), 999) + 1))
    }

    private static func sentence(_ probe: Call, _ node: NodeID) -> String {
        let times = probe.invoked...max(probe.invoked, probe.completed ?? FaultLog.never)
        let answer = probe.output.string ?? "no answer"
        return "a probe of \(probe.key) at \(node) \(times.inWords): \(answer)"
    }

    private static func sentence(_ attempt: History.Attempt) -> String {
        "an attempt at \(node(at: attempt.node)) \(attempt.times.inWords): "
            + (attempt.status.map { "status \($0)" } ?? "no answer")
    }

    // MARK: The rule

    private func violation(_ wait: Wait, _ part: Part) -> Violation {
        let (times, waited) = part
        let harmed = harmed(within: times).sorted().map(\.description)
        var violation = Violation(
            Self.name,
            "\(wait.subject) waited \(Nanoseconds.inSeconds(waited)) while "
                + (harmed.isEmpty ? "no node" : "only " + harmed.joined(separator: " and "))
                + (harmed.count > 1 ? " were" : " was")
                + " harmed; the plan allows \(record.plan.pauseSecondsMaximum) s")
        violation.times = times
        violation.operations = wait.operations()
        return violation
    }

    /// Finds the longest period of the wait in which one majority was unharmed. It tries all
    /// periods that begin when a harm ends or voters change, and that end just before the next harm
    /// or change.
    ///
    /// - Returns: nil if no period is longer than `floor` nanoseconds.
    private func longestPart(of wait: Wait, above floor: Int64) -> Part? {
        guard let began = wait.stays.map(\.times.lowerBound).min(),
            let ended = wait.stays.map(\.times.upperBound).max(),
            (began...ended).nanoseconds > floor
        else { return nil }
        let whole = began...ended
        let changes =
            harms.overlapping(whole).map(\.times)
            + wait.groups.flatMap { groups[$0]?.overlapping(whole).map(\.times) ?? [] }
        let starts = [whole.lowerBound] + changes.map { $0.upperBound.advanced(by: 1) }
        let ends = (changes.map { $0.lowerBound.advanced(by: -1) } + [whole.upperBound]).sorted()
        var longest: Part?
        for start in starts {
            for end in ends where (end.nanoseconds - start.nanoseconds) > longest?.waited ?? floor {
                let harmed = harmed(within: start...end)
                guard wait.groups.allSatisfy({ hasMajority($0, without: harmed, start...end) })
                else { break }
                let waited = waited(wait, within: start...end, harmed)
                if waited > longest?.waited ?? floor { longest = (start...end, waited) }
            }
        }
        return longest
    }

    private func harmed(within times: ClosedRange<WorldTime>) -> Set<NodeID> {
        let harmed = Set(harms.overlapping(times).map(\.value))
        // With `brokenLink`, n1 and n2 reach each other only through a third node. If all those are
        // harmed, no majority is connected.
        let nodes = record.plan.nodeIDs
        let isCut = record.plan.hasBrokenLink && nodes.dropFirst(2).allSatisfy(harmed.contains)
        return isCut ? Set(nodes) : harmed
    }

    private func hasMajority(
        _ group: ReplicaGroupID, without harmed: Set<NodeID>, _ times: ClosedRange<WorldTime>
    ) -> Bool {
        guard !harmed.isEmpty else { return true }
        let sightings = groups[group]?.overlapping(times) ?? []
        guard !sightings.isEmpty else { return GroupNumbers.isSuccessor(group) }
        return sightings.allSatisfy {
            $0.value.at == retirements[group]
                || $0.value.voters.count(where: harmed.contains) * 2 < $0.value.voters.count
        }
    }

    /// The waiting time within `times`, without the time at harmed nodes and the time in which
    /// `chaos` itself was held up.
    private func waited(_ wait: Wait, within times: ClosedRange<WorldTime>, _ harmed: Set<NodeID>)
        -> Int64
    {
        wait.stays.reduce(0) { sum, stay in
            let time = record.log.workingTime(within: stay.times.clamped(to: times))
            guard let node = stay.node else {
                return sum + time - Int64(harmed.count) * Self.detour
            }
            return harmed.contains(node) ? sum : sum + time
        }
    }
}
