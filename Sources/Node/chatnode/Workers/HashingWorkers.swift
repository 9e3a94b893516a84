import Base
import ClusterNode
import SystemIO

/// The threads that hash passwords. Each has one task at a time. The other passwords wait in the
/// gateway's `PasswordQueue`, which decides which is next.
struct HashingWorkers {
    private let workers: [ComputeWorker]
    /// Positions in `workers`.
    private var free: [Int]
    private var busy: SortedMap<WorkID, Int> = SortedMap()

    /// Half of the processors, so that a flood of log-ins leaves the rest to messages. At most 8,
    /// since each hash takes 16 MiB at the default cost.
    static func count(for share: MachineShare) -> Int { min(max(1, share.processorsCount / 2), 8) }

    init(
        count: Int, hasher: PasswordHasher, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        var workers: [ComputeWorker] = []
        for _ in 0..<count {
            workers.append(try ComputeWorker(hasher: hasher, results: results))
        }
        self.workers = workers
        free = Array(workers.indices)
    }

    func start() throws(SystemCallFailure) {
        for worker in workers {
            _ = try WorkerThread.start(name: "hashing", urgency: .patient, worker)
        }
    }

    mutating func begin(_ task: ComputeWorker.Task) {
        guard let worker = free.popLast() else {
            unreachable("more passwords at once than workers")
        }
        busy[task.work] = worker
        workers[worker].tasks.post(task)
    }

    /// Frees the worker that has done `work`. Does nothing if that was no hashing task.
    mutating func finished(_ work: WorkID) {
        if let worker = busy.removeValue(forKey: work) { free.append(worker) }
    }
}
