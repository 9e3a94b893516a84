import Base
import Synchronization
import SystemIO

/// Decodes the snapshots at a node's start on several processors. Each thread takes the next
/// snapshot that no other has taken.
final class SharedRestoration: ThreadBody {
    private static let threadsMaximum = 8

    private let restorations: [any MachineRestoration]
    private let next = Atomic(0)
    private let results: Mutex<[(any Sendable)?]>

    /// The results, in the same order.
    static func restore(_ restorations: [any MachineRestoration]) -> [any Sendable] {
        let shared = SharedRestoration(restorations)
        shared.run(threadsCount: min(restorations.count, Processors.count, threadsMaximum))
        return shared.results.withLock { $0.compactMap { $0 } }
    }

    private init(_ restorations: [any MachineRestoration]) {
        self.restorations = restorations
        results = Mutex(Array(repeating: nil, count: restorations.count))
    }

    /// - Parameter threadsCount: including this one.
    private func run(threadsCount: Int) {
        guard threadsCount > 1 else { return run() }
        do throws(SystemCallFailure) {
            let thread = try WorkerThread.start(name: "restoring", self)
            run(threadsCount: threadsCount - 1)
            thread.join()
        } catch {
            // If a thread cannot start, go on with fewer. That only takes longer.
            run()
        }
    }

    func run() {
        while true {
            let index = next.add(1, ordering: .relaxed).oldValue
            guard index < restorations.count else { return }
            let result = restorations[index].restore()
            results.withLock { $0[index] = result }
        }
    }
}
