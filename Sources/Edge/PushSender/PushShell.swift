import Base
public import PushWire
import Settings
public import SystemIO

/// Sends push notifications with libcurl, by carrying out the directives of a `PushInstance`. It
/// belongs to one thread. A `Ticket` is the caller's id for a notification, and returns with the
/// answer.
public struct PushShell<Ticket> {
    private var instance: PushInstance<Ticket>
    private let transfers: HTTPTransfers
    private let version: HTTPTransfer.Version
    private var directives: [PushInstance<Ticket>.Directive] = []
    private var answers: [(ticket: Ticket, answer: PushAnswer)] = []

    public init(
        _ credentials: PushCredentials, connectionsMaximum: Int, proxy: HTTPProxy?,
        plainText: PlainTextRule = PlainTextRule()
    ) throws(CurlFailure) {
        // Web Push goes to many hosts, which share the connections. So that a host that hangs
        // cannot take them all, each gets at most a quarter, as do all unknown hosts together.
        let share = max(1, connectionsMaximum / 4)
        instance = PushInstance(credentials, unknownAttemptsMaximum: share)
        var hostConnectionsMaximum = share
        // APNs allows only one HTTP/2 stream on a connection until a request has authenticated.
        // Without a low limit, libcurl would open a connection for each further request.
        if case .apns(let settings, _) = credentials.service, settings.address?.usesTLS ?? true {
            hostConnectionsMaximum = min(4, share)
        }
        transfers = try HTTPTransfers(
            credentials.curl, limit: .total(PushInstance<Ticket>.requestTimeout),
            connectionsMaximum: connectionsMaximum, hostConnectionsMaximum: hostConnectionsMaximum,
            proxy: proxy)
        version = credentials.provider == .apns ? .http2 : .negotiated
        transfers.plainText = plainText
    }

    /// Starts to send a notification. `wait` returns the answer once, within 25 s. The caller must
    /// limit the notifications in flight.
    public mutating func send(_ notice: PushNotice, ticket: Ticket) {
        instance.send(notice, ticket: ticket, at: SystemClock.now(), into: &directives)
        perform()
    }

    /// Drives the requests until one has ended or `wakeUp` is signalled. It may return no answers.
    public mutating func wait(or wakeUp: WakeUp?) -> [(ticket: Ticket, answer: PushAnswer)] {
        let deadline = answers.isEmpty ? instance.nextDeadline : SystemClock.instant()
        let ended = transfers.wait(until: deadline, or: wakeUp)
        let now = SystemClock.now()
        for transfer in ended {
            switch transfer.result {
            case .success(let answer):
                let response = PushResponse(
                    status: answer.status, body: Bytes(answer.body),
                    retryAfter: answer.retryAfter.flatMap { RetryAfter.delay($0, at: now.wall) })
                instance.receive(response, to: transfer.id, at: now, into: &directives)
            case .failure(let failure):
                instance.requestFailed(
                    transfer.id, reason: failure.reason, at: now, into: &directives)
            }
        }
        instance.timeDidAdvance(to: now.monotonic, into: &directives)
        perform()
        defer { answers = [] }
        return answers
    }

    private mutating func perform() {
        for directive in directives {
            switch directive {
            case .post(let id, let request):
                transfers.start(
                    HTTPTransfer(
                        id: id, url: request.origin + request.target,
                        headers: request.headers.map { "\($0.name): \($0.value)" },
                        body: request.body.array, version: version))
            case .answer(let ticket, let answer): answers.append((ticket, answer))
            }
        }
        directives.removeAll(keepingCapacity: true)
    }
}
