public import Base
import Glibc

/// Many requests at a time on one thread, over connections that stay open.
///
/// It follows no redirect, and no proxy of the environment. The caller bounds the number of
/// transfers.
///
/// A redirect would lead to a host that the caller has not checked. A proxy is always used as a
/// tunnel, so that its status cannot be mistaken for the server's.
///
/// `TimeLimit.silence` cannot see the last bytes of an upload leave the socket's buffer.
public final class HTTPTransfers {
    /// When a transfer fails as timed out.
    public enum TimeLimit: Sendable {
        /// A limit for the whole transfer, including its wait for a connection.
        case total(Duration)
        /// A limit for each period in which no byte moves, so a large file may take as long as it
        /// needs.
        case silence(Duration)

        var duration: Duration {
            switch self {
            case .total(let duration), .silence(let duration): duration
            }
        }
    }

    /// What one HTTP/2 connection carries at a time (RFC 9113 §6.5.2). For each transfer beyond
    /// that, libcurl would open a connection of its own, so those wait here.
    private static let streamsMaximum = 100

    /// Where `http` requests may go. Set it before the first one.
    public var plainText: PlainTextRule = PlainTextRule()
    private let curl: Curl
    /// libcurl's multi handle, which runs the transfers and keeps their connections.
    private let pool: Curl.Handle
    private let limit: TimeLimit
    private let proxy: HTTPProxy?
    private let authoritiesFile: String?
    /// In the order of their starts.
    private var running: [CurlTransfer] = []
    /// How many transfers libcurl has for each `https` host.
    private var streamCounts: [String: Int] = [:]
    private var finished: [HTTPTransfer.Finished] = []

    /// The transfers that `wait` has yet to return.
    public var count: Int { running.count + finished.count }

    /// - Parameters:
    ///   - connectionsMaximum: to all hosts together. Idle ones make room for new ones.
    ///   - hostConnectionsMaximum: to one host, so that one that hangs leaves some for the others.
    ///   - authoritiesFile: certificates in PEM; nil for those of `SSL_CERT_FILE`, or the system.
    public init(
        _ curl: Curl, limit: TimeLimit = .total(.seconds(10)), connectionsMaximum: Int = 256,
        hostConnectionsMaximum: Int? = nil, authoritiesFile: String? = nil, proxy: HTTPProxy?
    ) throws(CurlFailure) {
        guard let pool = curl.newPool() else {
            throw CurlFailure(description: "libcurl has no memory or no descriptors")
        }
        self.curl = curl
        self.pool = pool
        self.limit = limit
        self.proxy = proxy
        let file = authoritiesFile ?? Curl.authoritiesFileOfEnvironment
        self.authoritiesFile = file == "" ? nil : file
        // Source: CURLPIPE_MULTIPLEX in curl/multi.h.
        let options: [(Curl.PoolOption, Int)] = [
            (.multiplexing, 2), (.keptMaximum, connectionsMaximum),
            (.connectionsMaximum, connectionsMaximum),
            (.hostConnectionsMaximum, hostConnectionsMaximum ?? connectionsMaximum),
        ]
        for (option, value) in options where curl.set(option, ofPool: pool, to: value) != 0 {
            throw CurlFailure(description: "libcurl refuses \(value) for \(option)")
        }
    }

    deinit {
        for transfer in running where transfer.isAdmitted { _ = curl.remove(pool, transfer.handle) }
        _ = curl.freePool(pool)
    }

    /// Queues a transfer. `wait` does the work, and returns the transfer exactly once, even if it
    /// could not begin.
    public func start(_ request: HTTPTransfer) {
        do throws(HTTPTransfer.Failure) {
            let transfer = try CurlTransfer(
                request, curl, limit: request.limit ?? limit, authoritiesFile: authoritiesFile,
                proxy: proxy, plainText: plainText)
            running.append(transfer)
        } catch {
            finished.append(.init(id: request.id, result: .failure(error)))
        }
    }

    /// Makes a transfer fail, unless it has finished already. `wait` still returns it.
    public func abort(_ id: HTTPTransfer.ID, with failure: HTTPTransfer.Failure) {
        guard let index = running.firstIndex(where: { $0.id == id }) else { return }
        finish(at: index, with: .failure(failure))
    }

    /// Works until a transfer has finished, `wakeUp` is signalled, or `deadline` has come.
    ///
    /// It does not clear `wakeUp`.
    public func wait(until deadline: Instant?, or wakeUp: WakeUp?) -> [HTTPTransfer.Finished] {
        var wakePoll = pollfd(fd: wakeUp?.descriptor ?? -1, events: Int16(POLLIN), revents: 0)
        var quickPolls = 0
        var expiry: Instant?
        while true {
            advance()
            let now = SystemClock.instant()
            guard finished.isEmpty, wakePoll.revents == 0, deadline.map({ now < $0 }) ?? true else {
                defer { finished = [] }
                return finished
            }
            // A `silence` deadline moves whenever bytes are transferred. Quick polls are then
            // useful work, so their count starts again.
            let nextExpiry = running.lazy.map(\.deadline).min()
            if nextExpiry != expiry { (expiry, quickPolls) = (nextExpiry, 0) }
            let end = Instant.earliest(deadline, expiry)
            let milliseconds = EventPoll.milliseconds(of: end.map { $0 - now } ?? .seconds(3_600))
            failAll(unless: curl.poll(pool, &wakePoll, wakeUp == nil ? 0 : 1, milliseconds, nil))
            // While a server's HTTP/2 window is full, libcurl 7.88 waits for a socket that is
            // writable already, so its poll returns at once. A slow server would then cost a whole
            // processor. So after more than 8 such polls in a row, sleep for 2 ms.
            quickPolls = SystemClock.instant() - now < .microseconds(200) ? quickPolls + 1 : 0
            if quickPolls > 8 { _ = poll(&wakePoll, 1, 2) }
        }
    }

    private func advance() {
        admit()
        var active: Int32 = 0
        failAll(unless: curl.perform(pool, &active))
        while let (handle, code) = curl.nextFinished(in: pool) {
            guard let index = running.firstIndex(where: { $0.handle == handle }) else {
                unreachable("libcurl has finished a transfer that is not running")
            }
            finish(at: index, with: running[index].result(code: code))
        }
        // libcurl's own time limit does not end a transfer that waits for a connection.
        let now = SystemClock.instant()
        while let index = running.firstIndex(where: { $0.deadline <= now }) {
            finish(at: index, with: running[index].expire())
        }
    }

    /// Adds the waiting transfers to libcurl's pool, as far as `streamsMaximum` allows.
    private func admit() {
        for transfer in running where !transfer.isAdmitted {
            if let host = transfer.tlsAuthority {
                guard streamCounts[host, default: 0] < Self.streamsMaximum else { continue }
                streamCounts[host, default: 0] += 1
            }
            transfer.isAdmitted = true
            let code = curl.add(pool, transfer.handle)
            guard code == 0 else { return failAll(unless: code) }
        }
    }

    private func finish(
        at index: Int, with result: Result<HTTPTransfer.Answer, HTTPTransfer.Failure>
    ) {
        let transfer = running.remove(at: index)
        finished.append(.init(id: transfer.id, result: result))
        guard transfer.isAdmitted else { return }
        let code = curl.remove(pool, transfer.handle)
        invariant(code == 0, "libcurl does not release a transfer: \(code)")
        if let host = transfer.tlsAuthority, let count = streamCounts[host] {
            streamCounts[host] = count > 1 ? count - 1 : nil
        }
    }

    /// Fails all transfers unless `code` is 0. After a failure of the pool, libcurl leaves their
    /// state undefined.
    private func failAll(unless code: Int32) {
        while code != 0, !running.isEmpty { finish(at: 0, with: .failure(failure(code: code))) }
    }

    private func failure(code: Int32) -> HTTPTransfer.Failure {
        HTTPTransfer.Failure(reason: "libcurl: \(String(cString: curl.poolErrorText(code)))")
    }
}
