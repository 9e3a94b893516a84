public import Base

/// Records what an iteration of the event loop (a turn) spends its time on, so that the log can say
/// why one was slow.
///
/// An iteration is a series of steps, and each step lasts until the next one begins. The shell
/// reads the monotonic clock before each event anyway, so a step costs only a few additions. The
/// CPU clock needs a system call, so it is read at most once in 5 ms, and after a long iteration.
public struct TurnProfile {
    public enum Activity: Int, CaseIterable, Sendable {
        case clients, zooKeeperClients, operators, connections, peers, disk, workers, timers
        case monitoring, batches, output, other

        fileprivate var words: String {
            switch self {
            case .clients: "clients' requests"
            case .zooKeeperClients: "ZooKeeper requests"
            case .operators: "operators' requests"
            case .connections: "opening and closing connections"
            case .peers: "messages of other nodes and the entries that they commit"
            case .disk: "finished disk writes and the entries that they commit"
            case .workers: "results of worker threads"
            case .timers: "timers"
            case .monitoring: "monitoring"
            case .batches: "batching commands and pushes"
            case .output: "writing to sockets and the log"
            case .other: "other work"
            }
        }
    }

    /// An iteration is slow if it takes more CPU time than this.
    private static let slowTime: Duration = .milliseconds(50)
    /// How old the reading of the CPU clock may be when an iteration begins. The reported CPU time
    /// is too high by at most this.
    private static let readingAgeMaximum: Duration = .milliseconds(5)
    /// Shorter steps do not explain a slow iteration, so their calls are not looked up.
    private static let namedStepMinimum: Duration = .milliseconds(5)

    /// By the raw value of the activity.
    private var nanoseconds = [Int64](repeating: 0, count: Activity.allCases.count)
    private var turnStart = Instant(nanoseconds: 0)
    private var step: (activity: Activity, start: Instant) = (.other, Instant(nanoseconds: 0))
    private var reading: (processorTime: Duration, at: Instant)?
    /// The longest step of this iteration that has started a call of the API.
    private var longestCall: (route: String, time: Duration)?

    public init() {}

    public mutating func beginTurn(at now: Instant, processorTime: () -> Duration) {
        for index in nanoseconds.indices { nanoseconds[index] = 0 }
        turnStart = now
        step = (.other, now)
        longestCall = nil
        if let reading, now - reading.at <= Self.readingAgeMaximum { return }
        reading = (processorTime(), now)
    }

    /// Ends the current step and begins the next.
    ///
    /// - Parameter call: gives the route of the last call that began at this time or later. It is
    ///   asked only after a long step.
    public mutating func begin(_ activity: Activity, at now: Instant, call: (Instant) -> String?) {
        nanoseconds[step.activity.rawValue] += now.nanoseconds - step.start.nanoseconds
        let time = now - step.start
        if time >= Self.namedStepMinimum, time > (longestCall?.time ?? .zero),
            let route = call(step.start)
        {
            longestCall = (route, time)
        }
        step = (activity, now)
    }

    /// Returns the log line if the iteration was slow. One that only waited, for the disk or for a
    /// processor, is not.
    public mutating func endTurn(at now: Instant, processorTime: () -> Duration)
        -> ShellObservation?
    {
        guard now - turnStart > Self.slowTime, let reading else { return nil }
        let used = processorTime() - reading.processorTime
        guard used > Self.slowTime else { return nil }
        begin(.other, at: now) { _ in nil }
        return .slowTurn(milliseconds: Self.milliseconds(used), doing: summary)
    }

    /// The three activities that took longest, with their elapsed times.
    private var summary: String {
        let longest = Activity.allCases.filter { nanoseconds[$0.rawValue] >= 1_000_000 }
            .sorted { nanoseconds[$0.rawValue] > nanoseconds[$1.rawValue] }
        var parts: [String] = longest.prefix(3).map {
            "\($0.words) \(nanoseconds[$0.rawValue] / 1_000_000) ms"
        }
        if let longestCall {
            let time = Self.milliseconds(longestCall.time)
            parts.append("a step of \(time) ms began \(longestCall.route)")
        }
        return parts.joined(separator: "; ")
    }

    private static func milliseconds(_ time: Duration) -> Int64 { Int64(time / .milliseconds(1)) }
}
