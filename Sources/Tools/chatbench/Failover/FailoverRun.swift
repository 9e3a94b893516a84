import Base
import Glibc
import SystemIO

/// Kills the leader of a coordination service while ZooKeeper clients of the surviving nodes write.
/// Measures the time from the kill until a write is accepted that was sent after the kill.
struct FailoverRun {
    private static let warmUp: Duration = .seconds(2)
    private static let timeout: Duration = .seconds(60)

    private let loop: SocketLoop
    private let clients: [FailoverClient]

    private init(_ servers: [SocketAddress]) throws(SystemCallFailure) {
        let loop = try SocketLoop()
        self.loop = loop
        clients = servers.map { FailoverClient(of: $0, in: loop) }
    }

    /// Returns the time from the kill until a write sent after it is accepted. Throws if none is
    /// accepted within `timeout`.
    static func measure(_ settings: FailoverSettings) throws(BenchFailure) -> Duration {
        let servers = try settings.ports.map(server)
        return try BenchFailure.catching {
            let run = try FailoverRun(servers)
            let start = SystemClock.instant()
            try run.write(until: start + warmUp)
            let isWarm = run.clients.allSatisfy { $0.acceptedSentAt != nil }
            let killedAt = SystemClock.instant()
            guard isWarm else { throw SystemCallFailure("write", code: ETIMEDOUT) }
            guard kill(settings.process, SIGKILL) == 0 else {
                throw SystemCallFailure("kill", code: errno)
            }
            guard let acceptedAt = try run.write(until: killedAt + timeout, after: killedAt) else {
                throw SystemCallFailure("write", code: ETIMEDOUT)
            }
            return acceptedAt - killedAt
        }
    }

    private static func server(at port: Int) throws(BenchFailure) -> SocketAddress {
        guard let server = SocketAddress(host: "127.0.0.1", port: UInt16(port)) else {
            throw .usage("\(port) is not a port")
        }
        return server
    }

    /// Lets the clients write until `end`, or until a write is accepted that was sent after `mark`.
    ///
    /// - Returns: when that write was accepted; nil if `end` came first.
    @discardableResult
    private func write(
        until end: Instant, after mark: Instant? = nil
    ) throws(SystemCallFailure) -> Instant? {
        var acceptedAt: Instant?
        while acceptedAt == nil {
            let now = SystemClock.instant()
            if now >= end { break }
            for client in clients { client.dialIfDue(at: now) }
            try loop.wait(timeout: .milliseconds(5)) { key, event in
                let now = SystemClock.instant()
                for client in clients where acceptedAt == nil {
                    client.handle(event, of: key, at: now)
                    if let mark, client.acceptedSentAt ?? mark > mark { acceptedAt = now }
                }
            }
        }
        return acceptedAt
    }
}
