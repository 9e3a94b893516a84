import Base
import ClusterNode
import SystemIO

/// A thread for slow work: hashing passwords, decoding the reports of all nodes, or encoding,
/// restoring and freeing snapshots.
final class ComputeWorker: ThreadBody {
    struct Task: Sendable {
        var work: WorkID
        var request: WorkRequest
    }

    let tasks: Mailbox<Task>
    private let results: Mailbox<ShellMessage>
    private let hasher: PasswordHasher

    init(
        hasher: PasswordHasher, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.hasher = hasher
        self.results = results
    }

    func run() {
        var batch = ContiguousArray<Task>()
        while true {
            tasks.receive(into: &batch)
            // Take the tasks out one by one, so that each one's data, such as a snapshot, is freed
            // before the next needs memory.
            batch.reverse()
            while let task = batch.popLast() {
                do throws(SystemCallFailure) {
                    results.post(.workCompleted(task.work, try carryOut(task.request)))
                } catch {
                    results.post(.hashingFailed(task.work, error))
                }
            }
        }
    }

    private func carryOut(_ request: WorkRequest) throws(SystemCallFailure) -> WorkResult {
        switch request {
        case .hash(let password): return .hashed(Bytes(try hasher.hash(password)))
        case .verify(let password, let hash):
            // For an unknown account there is no hash. Check against a decoy, which takes as long.
            let isRight = try PasswordHasher.verify(
                password, against: hash?.text ?? hasher.decoyHash)
            return .verified(isRight && hash != nil)
        case .encode(let snapshot): return .encoded(snapshot.encode())
        case .restore(let restoration), .makeSuccessor(let restoration), .diagnose(let restoration):
            return .restored(restoration.restore())
        // The request holds the last reference to a large value, so ending the task frees it.
        case .release: return .released
        case .history, .post, .push, .mail, .check, .checkMessage, .bucket:
            unreachable("this work has its own workers")
        }
    }
}
