import AdminWire
import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage
import Placement
import Raft
import Settings

extension Nemesis {
    /// Slows the node's reads. The nodes of one step are recorded as one fault.
    mutating func slowDiskReads(on node: Int, _ cluster: inout SimulatedCluster) {
        let usual: Int64 = random.within(30...40 as ClosedRange<Int64>) * Nanoseconds.second
        let end: WorldTime = min(
            cluster.now.advanced(by: stepLength ?? usual), cluster.earliestEndOfFaults)
        let last: FaultLog.Fault? = cluster.slowReadLog.faults.last
        if last?.began != cluster.now || last?.ended != end {
            var drawn: PlanStep = step ?? PlanStep(.slowDiskReads, atMilliseconds: 0)
            drawn.value = step?.value ?? random.within(1_000...2_000 as ClosedRange<Int64>)
            var fault = FaultLog.Fault(drawn, isPlanned: step != nil, began: cluster.now)
            fault.ended = end
            cluster.slowReadLog.faults.append(fault)
        }
        let index: Int = cluster.slowReadLog.faults.count - 1
        cluster.slowReadLog.faults[index].harmed.append(cluster.plans[node].node)
    }
}

/// The nemesis `slowDiskReads`: each read of a history file or an attachment part takes seconds.
/// The faults are kept in a `FaultLog`, with what an operator sees meanwhile, so that
/// `SlowReadsAreAvoided` can judge simulated runs as it judges those of `chaos`.
extension SimulatedCluster {
    /// The fault that slows the node's reads now.
    func slowReadFault(on node: Int) -> FaultLog.Fault? {
        slowReadLog.faults.last {
            now < $0.times.upperBound && $0.harmed.contains(plans[node].node)
        }
    }

    /// Takes the step at once, and reports its reads and its result when a slow disk would.
    mutating func readSlowly(
        _ step: HistoryWork, as id: WorkID, on node: Int, during fault: FaultLog.Fault
    ) {
        let files: MeteredFiles = MeteredFiles(nodes[node].disk)
        var worker: HistoryWorker = HistoryWorker(settings: plans[node].settings.history)
        let result: HistoryResult = worker.run(step, on: files)
        let delay: Duration = .milliseconds(fault.step.value ?? 0)
        let process: UInt32 = nodes[node].processNumber
        var time: WorldTime = now
        for bytes in files.readSizes where time < fault.times.upperBound {
            time = time.advanced(by: delay.nanoseconds)
            events.schedule(.progress(node: node, processNumber: process, .work(id)), at: time)
            if step.urgency == .reading,
                let slow = DiskProgress.ofRead(bytes: bytes, pieceTime: delay)
            {
                events.schedule(.progress(node: node, processNumber: process, slow), at: time)
            }
        }
        events.schedule(.work(node: node, processNumber: process, id, .history(result)), at: time)
    }

    /// Records what an operator sees, and judges each fault in its last second. Call it once a
    /// second.
    mutating func watchSlowReads(_ history: History) {
        let ends: [WorldTime] = slowReadLog.faults.map(\.times.upperBound).filter { now < $0 }
        guard let firstEnd = ends.min() else { return }
        for (group, committed) in configurations {
            let leader: NodeID? = nodes.indices.first { leads($0, group) }.map { plans[$0].node }
            let voters: [NodeID] = committed.configuration.voters.map(\.node)
            slowReadLog.groupSightings.append(.init(group, at: now, leader: leader, voters: voters))
        }
        guard firstEnd <= now.advanced(by: Nanoseconds.second) else { return }
        let problems: [FaultLog.Problem] = Diagnosis.problems(in: survey()).filter { !$0.isPending }
            .map { FaultLog.Problem($0.code, nodes: $0.node.map { [$0] } ?? [], text: $0.what) }
        slowReadLog.listings.append(FaultLog.Listing(times: now...now, problems))
        let record: RunRecord = RunRecord(plan: plan, history: history, log: slowReadLog)
        guard let finding = SlowReadsAreAvoided.finding(in: record) else { return }
        tally.count(finding.checker, finding.count)
        violations += finding.violations
        if finding.isExercised { count(.slowDisksAvoided) }
    }
}

/// Records each read of a worker. It is a class because `RunFiles` reads without mutation.
private final class MeteredFiles: ListedRunFiles {
    private let disk: VirtualDisk
    private(set) var readSizes: [Int] = []

    init(_ disk: VirtualDisk) { self.disk = disk }

    func fileNames() -> [FileName] { disk.fileNames() }

    func byteCount(of file: FileName) -> Int { disk.byteCount(of: file) }

    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        readSizes.append(range.count)
        return try disk.read(file, range)
    }
}
