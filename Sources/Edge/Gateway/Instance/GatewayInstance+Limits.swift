import Base
import ChatWire
import Credentials
import HTTPWire
import Settings

// What one connection, one address and one user may take of this node.
extension GatewayInstance {
    func hasRoomForSession(of user: UserID) -> Bool {
        let maximum = settings.sessionsPerUserMaximum
        return maximum == 0
            || sessions.connections(of: user).count { connections.contains($0) } < maximum
    }

    /// Counts a request against the rates of its connection, its address and its session's user.
    mutating func countRequest(of connection: ConnectionID) -> RateLimit.Verdict {
        let now = now.monotonic
        let verdict = connections.update(connection) { $0.rate.pass(at: now) } ?? .passed
        return countShared(of: connection, after: verdict)
    }

    /// The same for HTTP, where a proxy sends the requests of many clients over one connection.
    mutating func count(_ request: HTTPRequest, on connection: ConnectionID) -> RateLimit.Verdict {
        guard settings.proxiesCount > 0, settings.messagesPerSecond > 0 else {
            return countRequest(of: connection)
        }
        let client: ProxiedRates.Client =
            switch verifyToken(of: request, on: connection) {
            case .success(let token): .user(token.user)
            case .failure: .network(clients[connection]?.network ?? "")
            }
        let (settings, now) = (settings, now.monotonic)
        let verdict = exchanges.update(connection) { $0.rates.pass(client, settings, at: now) }
        return countShared(of: connection, after: verdict ?? .passed)
    }

    private mutating func countShared(of connection: ConnectionID, after own: RateLimit.Verdict)
        -> RateLimit.Verdict
    {
        var verdict = own
        let perSecond = settings.requestsPerAddressPerSecond
        if perSecond > 0, verdict == .passed, let client = clients[connection] {
            verdict = clients.pass(client.network, perSecond: perSecond, at: now.monotonic)
        }
        guard verdict == .passed else {
            counters.limited += 1
            return verdict
        }
        guard settings.requestsPerUserPerSecond > 0, let user = sessions[connection]?.user else {
            return .passed
        }
        return countRequest(by: user)
    }

    mutating func countRequest(by user: UserID) -> RateLimit.Verdict {
        let perSecond = settings.requestsPerUserPerSecond
        guard perSecond > 0 else { return .passed }
        let verdict = clients.pass(user, perSecond: perSecond, at: now.monotonic)
        if verdict != .passed { counters.limited += 1 }
        return verdict
    }

    /// Bounds the memory that clients without a token can take with unfinished requests.
    mutating func limitUnfinishedRequest(of connection: ConnectionID) {
        let bytesMaximum = ClientTable.anonymousBytesMaximum
        guard exchanges.update(connection, { $0.unfinishedBytes }) ?? 0 > bytesMaximum,
            let exchange = exchanges[connection],
            // Behind a proxy, the request before may have been another client's.
            !exchange.isAuthenticated || settings.proxiesCount > 0
        else { return }
        if let request = exchange.partialRequest {
            if case .success = logIns.verify(request, at: now.wall) { return }
            if let key = serverKey(of: request), logIns.knows(key) { return }
        }
        if clients.admitLargeRequest(on: connection, among: exchanges) { return }
        counters.limited += 1
        let limit = GatewayLimit.anonymousBytes(maximum: bytesMaximum)
        sendLast(status: 503, limit.report(settings), to: connection)
    }

    /// An overloaded gateway drops typing and delays receipts.
    public mutating func setOverloaded(_ isOverloaded: Bool) {
        traffic.isOverloaded = isOverloaded
        receipts.isDelaying = isOverloaded
    }

    /// Receipts that arrive within this time after a question share the next one.
    public mutating func setReceiptDeferral(_ deferral: Duration) {
        receipts.questionInterval = deferral
    }

    /// The node has refused a message because the leader of its group had no room.
    public mutating func countShedMessage() { traffic.messagesShedByRouter += 1 }

    /// The same for any other request.
    public mutating func countShedRequest() { traffic.requestsShedByRouter += 1 }

    /// Refuses a message before any group or check has worked on it. The pause depends only on the
    /// connection: clients do not return together, and each repeats its messages in their order.
    mutating func shedMessage(for context: RequestContext) {
        traffic.messagesShed += 1
        let pause = 1_000 + XXH64.hash(context.connection.rawValue) % 1_000
        let report = ErrorReport(
            .overloaded, "the node gets more requests than it can process",
            afterMilliseconds: numericCast(pause))
        refuseAtOnce(report, for: context)
    }
}
