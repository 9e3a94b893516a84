import Base
import HTTPWire
import SystemIO

/// HTTP clients that each make their next call when the last one is answered.
struct ClosedLoop: ~Copyable {
    private var pool: CallPool
    private let clientsCount: Int

    init(clientsCount: Int) throws(BenchFailure) {
        pool = try CallPool(slotsPerServer: clientsCount)
        self.clientsCount = clientsCount
    }

    /// Gets a client's last response, if any, and returns its next call.
    typealias Next = (_ client: Int, HTTPResponse?) throws(BenchFailure) -> PooledCall?

    /// Runs until no client has another call, and returns the rate and the latencies of the calls.
    mutating func run(_ next: Next) throws(BenchFailure) -> [String: Double] {
        let start = SystemClock.instant()
        let latencies = try latencies(next)
        let seconds = BenchProgram.seconds(SystemClock.instant() - start)
        var figures = ["ops_s": Double(latencies.count) / seconds]
        for (name, value) in BenchReport.percentiles(of: latencies, named: "") {
            figures[name] = value
        }
        return figures
    }

    /// Runs until no client has another call, and returns the latencies of the calls.
    mutating func latencies(_ next: Next) throws(BenchFailure) -> Histogram {
        let start = SystemClock.instant()
        var sentAt = [Instant](repeating: start, count: clientsCount)
        var latencies = Histogram()
        var busyCount = 0
        for client in 0..<clientsCount {
            guard let call = try next(client, nil) else { continue }
            pool.begin(call, number: client)
            busyCount += 1
        }
        var answeredAt = start
        while busyCount > 0 {
            guard SystemClock.instant() < answeredAt + PopulationBuilder.timeout else {
                throw .unreachable("\(busyCount) calls got no answer. Is the cluster running?")
            }
            // The pool itself retries a call that got a temporary error, such as 503.
            for answer in try pool.collect() where !answer.isTemporary {
                answeredAt = SystemClock.instant()
                let latency = answeredAt - sentAt[answer.number]
                latencies.record(microseconds: UInt64(latency.nanoseconds / 1_000))
                sentAt[answer.number] = answeredAt
                if let call = try next(answer.number, answer.response) {
                    pool.begin(call, number: answer.number)
                } else {
                    busyCount -= 1
                }
            }
        }
        return latencies
    }
}
