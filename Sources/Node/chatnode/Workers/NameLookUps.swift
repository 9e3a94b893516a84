import Configuration
import SystemIO

/// Resolves the host names of peers on threads of their own, so that a look-up which hangs delays
/// no other.
///
/// A thread starts when all others are busy. A cluster that uses only IP addresses needs none.
struct NameLookUps {
    private static let workersMaximum = 8

    private let results: Mailbox<ShellMessage>
    /// Each with the name that it is looking up.
    private var workers: [(worker: NameWorker, task: PeerEndpoint?)] = []
    private var waiting: [PeerEndpoint] = []

    init(results: Mailbox<ShellMessage>) { self.results = results }

    mutating func add(_ endpoint: PeerEndpoint) {
        guard !waiting.contains(endpoint), !workers.contains(where: { $0.task == endpoint }) else {
            return
        }
        waiting.append(endpoint)
    }

    mutating func ended(_ endpoint: PeerEndpoint) {
        for place in workers.indices where workers[place].task == endpoint {
            workers[place].task = nil
        }
    }

    /// Gives the waiting names to threads. Call it in each iteration of the event loop.
    mutating func begin() throws(SystemCallFailure) {
        while let endpoint = waiting.first {
            if !workers.contains(where: { $0.task == nil }), workers.count < Self.workersMaximum {
                let worker = try NameWorker(results: results)
                _ = try WorkerThread.start(name: "names", worker)
                workers.append((worker, nil))
            }
            guard let idle = workers.firstIndex(where: { $0.task == nil }) else { return }
            workers[idle].task = waiting.removeFirst()
            workers[idle].worker.tasks.post(endpoint)
        }
    }
}

/// A thread that waits for the system's resolver.
private final class NameWorker: ThreadBody {
    let tasks: Mailbox<PeerEndpoint>
    private let results: Mailbox<ShellMessage>

    init(results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.results = results
    }

    func run() {
        var endpoints = ContiguousArray<PeerEndpoint>()
        while true {
            tasks.receive(into: &endpoints)
            for endpoint in endpoints {
                let addresses = Result { () throws(NameFailure) in
                    try SocketAddress.all(of: endpoint.host, port: endpoint.port)
                }
                results.post(.lookedUp(endpoint, addresses))
            }
            endpoints.removeAll()
        }
    }
}
