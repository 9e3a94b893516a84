import Base
import ClusterNode
import FaultTesting
import LogStorage
import Placement
import Raft
import Replication

/// The crashes that wait for their moment in a change. Random faults seldom meet these moments,
/// since most last only milliseconds.
struct CrashAim: Sendable {
    var armed: [CrashPoint] = []
    var random: SeededRandom
    /// The node that the node list has got in this turn.
    var joiner: Int?
    /// The seed that each new node has dialled last.
    var seeds = SortedMap<Int, Int>()
    /// When the disks that `noSpaceForSuccessors` has filled get space again.
    var fullUntil = SortedMap<Int, WorldTime>()
}

extension SimulatedCluster {
    /// Strikes if an armed crash point has come. Call it after each turn, with the turn's
    /// directives.
    mutating func crashIfAimed(_ node: Int, after directives: [NodeDirective]) {
        defer { aim.joiner = nil }
        for point in aim.armed where nodes[node].isUp && !forbidsFaults {
            guard let victim = victim(of: point, on: node, after: directives), nodes[victim].isUp
            else { continue }
            return strike(point, victim)
        }
    }

    /// Ends a process that is about to write, sync or rename a trimmed history file, if `inTrim` is
    /// armed. Returns whether it has.
    mutating func crashesInTrim(_ node: Int, before directive: StorageDirective) -> Bool {
        guard aim.armed.contains(.inTrim), !forbidsFaults, let name = directive.writtenFile,
            name.text.hasPrefix("history-"), name.text.contains("-p"), aim.random.chance(0.3)
        else { return false }
        strike(.inTrim, node)
        return true
    }

    private mutating func victim(
        of point: CrashPoint, on node: Int, after directives: [NodeDirective]
    ) -> Int? {
        func has(_ isWanted: (Observation) -> Bool) -> Bool {
            directives.contains {
                if case .observe(let seen) = $0 { isWanted(seen) } else { false }
            }
        }
        switch point {
        case .controller:
            let isStep = has { if case .controllerChanges = $0 { true } else { false } }
            let isChanging = growth.isSplitting || growth.roster.values.contains(.leaving)
            return isStep && isChanging ? node : nil
        case .seed: return aim.joiner.flatMap { aim.seeds[$0] }
        case .newNode: return aim.joiner
        case .newNodeForGood: return aim.joiner.flatMap { canLoseDisk($0) ? $0 : nil }
        case .leavingNode:
            guard has({ if case .replicaCreated = $0 { true } else { false } }) else { return nil }
            return nodes.indices.first { growth.state(of: $0) == .leaving && nodes[$0].isUp }
        case .endInFlight, .noSpaceForSuccessors: return proposedEnd(on: node).map { _ in node }
        case .awayForSplit:
            return proposedEnd(on: node)?.voters.map(\.node.index).first { $0 != node }
        case .beforeSuccessors, .afterSuccessors:
            let groups = nodes[node].process.readFirst { $0.groups } ?? []
            let isDue = ends(on: node).contains { end in
                end.successors.allSatisfy { groups.contains($0.group) }
                    == (point == .afterSuccessors)
            }
            return isDue && aim.random.chance(point == .afterSuccessors ? 0.02 : 0.1) ? node : nil
        case .inTrim: return nil
        case .notesInFlight:
            // A command stays queued for several turns. Striking only in some of them lets the
            // crash meet each step of the command's way.
            let isDue = groupsWithQueuedCommands(on: node).contains { leads(node, $0) }
            return isDue && aim.random.chance(0.15) ? node : nil
        }
    }

    /// The end of a parent that the node has proposed as its leader, and that is not committed yet.
    private mutating func proposedEnd(on node: Int) -> GroupEnd? {
        guard growth.isSplitting else { return nil }
        var payloads: [Bytes] = []
        nodes[node].forEachReplica { replica in
            let last = replica.lastIndex
            guard replica.role == .leader, last > replica.commitIndex else { return }
            payloads += replica.entries(from: last, through: last).filter { $0.kind == .rules }
                .map(\.payload)
        }
        do throws(DecodeFailure) {
            for payload in payloads {
                if let end = try RulesEntry(decoding: payload).rules.end { return end }
            }
        } catch {
            violations.append(Violation("FramesAreWellFormed", "n\(node + 1) proposes \(error)"))
        }
        return nil
    }

    private mutating func strike(_ point: CrashPoint, _ victim: Int) {
        aim.armed.removeAll { $0 == point }
        count(point.counted)
        transcript.record(now, "n\(victim + 1) is hit at \(point)")
        if point == .newNodeForGood { return lose(victim) }
        if point == .noSpaceForSuccessors {
            let voters = proposedEnd(on: victim)?.voters.map(\.node.index) ?? []
            return fillDisks(of: aim.random.shuffled(voters).prefix(voters.count / 2 + 1))
        }
        if point == .awayForSplit { nodes[victim].awayUntil = later(bySeconds: 3...15) }
        end(victim, by: aim.random.chance(0.5) ? .kill : .powerLoss)
    }

    /// Fills the voters' disks. The parent's end still gets into their logs, because a node learns
    /// of a full disk only from a failed write or from its next measurement.
    private mutating func fillDisks(of victims: ArraySlice<Int>) {
        let end = later(bySeconds: 1...4)
        for node in victims {
            nodes[node].capacityBytes = nodes[node].disk.usedBytes
            aim.fullUntil[node] = end
        }
    }

    mutating func freeFilledDisks() {
        for (node, end) in aim.fullUntil where end <= now {
            aim.fullUntil[node] = nil
            nodes[node].capacityBytes = nil
            measureDisk(node)
        }
    }

    private mutating func later(bySeconds seconds: ClosedRange<Int64>) -> WorldTime {
        now.advanced(by: aim.random.within(seconds) * Nanoseconds.second)
    }
}

extension StorageDirective {
    fileprivate var writtenFile: FileName? {
        switch self {
        case .write(let name, _, _), .synchronize(let name), .rename(_, let name): name
        case .create, .remove, .synchronizeDirectory, .complete: nil
        }
    }
}
