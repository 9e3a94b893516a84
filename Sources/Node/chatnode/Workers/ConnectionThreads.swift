import SystemIO

/// The threads to which the node's thread hands the expensive work on clients' connections.
///
/// A TLS handshake takes as long as a hundred writes to sockets, and anybody can ask for one. So
/// handshakes have threads of their own, and no write waits behind them.
///
/// A write to a socket costs about 8 us, and a hand-over several times that. So no thread owns a
/// socket for good: the node's thread lends a connection's `Transport` for one task, and keeps the
/// writes while they are few.
///
/// Reading stays on the node's thread, because it costs little compared with handling the request.
/// So there is one poll, and one place that counts connections, keeps the time budgets and runs the
/// `FairQueue`. `NodeInstance` knows nothing of the threads: a late write is a slow network to it.
///
/// With `--test-hand-over` a node hands over single writes too, and `--connection-threads` gives it
/// several threads on a small machine. Use both flags for the Autobahn suite.
///
/// The thread sanitizer reports accesses inside `Mutex.withLock` as races now and then, since that
/// lock is a futex, which it does not follow.
struct ConnectionThreads {
    struct Options: Sendable {
        /// The valid values of `count`.
        static let counts = 1...64

        /// The number of threads that write, and also of those for handshakes.
        var count: Int
        /// The fewest writes that are worth handing over to a thread. A hand-over costs two
        /// wake-ups and an iteration of the event loop, which is about as much as five writes.
        var writesMinimum = 32

        init(for share: MachineShare) {
            count = min(max(1, share.processorsCount / 4), Self.counts.upperBound)
        }

        /// The file descriptors of all these threads: each needs one for its mailbox of tasks.
        var descriptorsCount: Int { 2 * count }
    }

    /// The most waiting handshakes for each thread, which is about a second of work.
    private static let handshakesMaximum = 1_000

    private let writesMinimum: Int
    private var writers: [ConnectionWorker] = []
    private var handshakers: [ConnectionWorker] = []
    private var nextWriter = 0
    private var nextHandshaker = 0
    /// The writes that are handed over and not back yet.
    private(set) var writesCount = 0
    private var handshakesCount = 0

    init(_ options: Options, results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        writesMinimum = options.writesMinimum
        for _ in 0..<options.count {
            writers.append(try ConnectionWorker(results: results))
            handshakers.append(try ConnectionWorker(results: results))
        }
    }

    func start() throws(SystemCallFailure) {
        for worker in writers { _ = try WorkerThread.start(name: "writing", worker) }
        for worker in handshakers { _ = try WorkerThread.start(name: "handshakes", worker) }
    }

    /// Whether new clients should wait in the kernel, where one that gives up costs nothing.
    var isBackedUp: Bool { handshakesCount >= Self.handshakesMaximum * handshakers.count }

    func isWorthHandingOver(writes count: Int) -> Bool { count >= writesMinimum }

    /// Divides the writes evenly among as many threads as they are worth.
    mutating func begin(writes: [ConnectionWorker.Task]) {
        let parts = min(max(1, writes.count / writesMinimum), writers.count)
        for part in 0..<parts {
            let range = writes.count * part / parts..<writes.count * (part + 1) / parts
            writers[nextWriter].batches.post(parts == 1 ? writes : Array(writes[range]))
            nextWriter = (nextWriter + 1) % writers.count
        }
        writesCount += writes.count
    }

    mutating func begin(handshake: ConnectionWorker.Task) {
        handshakers[nextHandshaker].batches.post([handshake])
        nextHandshaker = (nextHandshaker + 1) % handshakers.count
        handshakesCount += 1
    }

    mutating func finished(_ outcome: ConnectionWorker.Outcome) {
        if outcome.wasHandshake { handshakesCount -= 1 } else { writesCount -= 1 }
    }
}
