import Base

/// Passwords that wait for a hashing worker. The clients' networks (IP addresses or IPv6 prefixes)
/// are served round-robin, so a network that sends many log-ins delays only itself.
///
/// Each job gets a round: the present one, or the one after its network's latest waiting job. Lower
/// rounds are served first. So the last job in order belongs to a network with the most jobs, and
/// is dropped when there are too many.
struct PasswordQueue: Sendable {
    struct Job: Sendable {
        let request: RequestID
        let work: GatewayWork
        let connection: ConnectionID
        let network: String
    }

    /// A job's place in the order.
    private struct Turn: Hashable, Comparable, Sendable {
        let round: UInt64
        let arrival: UInt64

        static func < (left: Turn, right: Turn) -> Bool {
            (left.round, left.arrival) < (right.round, right.arrival)
        }
    }

    /// The waiting jobs of a network.
    private struct Line: Sendable {
        var latestRound: UInt64
        var count: Int
    }

    private let workersCount: Int
    private var waiting: SortedMap<Turn, Job> = SortedMap()
    /// By network. Networks without a waiting job are missing.
    private var lines: [String: Line] = [:]
    private var round: UInt64 = 0
    private var arrivals: UInt64 = 0
    private var runningCount = 0

    init(workersCount: Int) { self.workersCount = workersCount }

    /// Jobs that wait or run.
    var count: Int { waiting.count + runningCount }

    mutating func add(_ job: Job) {
        var line = lines[job.network] ?? Line(latestRound: round, count: 0)
        if line.count > 0 { line.latestRound += 1 }
        line.count += 1
        lines[job.network] = line
        arrivals += 1
        waiting[Turn(round: line.latestRound, arrival: arrivals)] = job
    }

    /// Takes the next job if a worker is free. `finished` must follow.
    mutating func next() -> Job? {
        guard runningCount < workersCount, let (turn, job) = waiting.first else { return nil }
        remove(job, turn)
        round = turn.round
        runningCount += 1
        return job
    }

    mutating func finished() { runningCount -= 1 }

    /// Removes the last job in order.
    mutating func dropLast() -> Job? {
        guard let (turn, job) = waiting.last else { return nil }
        remove(job, turn)
        lines[job.network]?.latestRound = turn.round - 1
        return job
    }

    private mutating func remove(_ job: Job, _ turn: Turn) {
        waiting.removeValue(forKey: turn)
        lines[job.network]?.count -= 1
        if lines[job.network]?.count == 0 { lines[job.network] = nil }
    }
}
