import Base
import ChatWire
import Credentials
import HTTPWire
import Settings

// The limits on the share of this node that one connection, one IP address or one user may use.
extension GatewayInstance {
    func hasRoomForSession(of user: UserID) -> Bool {
        let maximum = settings.sessionsPerUserMaximum
        return maximum == 0
            || sessions.connections(of: user).count { connections.contains($0) } < maximum
    }

    /// Counts a frame against the rates of its connection, its address and its session's user. The
    /// rate of a connection is sized for one person, so it does not stop a server key.
    mutating func countRequest(of connection: ConnectionID) -> RateLimit.Verdict {
        var verdict = countOwnRate(of: connection)
        if verdict != .passed, sockets[connection]?.keyName != nil { verdict = .passed }
        return countShared(of: connection, after: verdict)
    }

    /// Counts an HTTP request like `countRequest(of:)`.
    mutating func count(_ request: HTTPRequest, on connection: ConnectionID) -> RateLimit.Verdict {
        var verdict = countOwnRate(of: request, on: connection)
        // The key is hashed only after a refusal, so that users' requests cost no more.
        if verdict != .passed, let key = serverKey(of: request), logIns.knows(key) {
            verdict = .passed
        }
        return countShared(of: connection, after: verdict)
    }

    private mutating func countOwnRate(of connection: ConnectionID) -> RateLimit.Verdict {
        let now = now.monotonic
        return connections.update(connection) { $0.rate.pass(at: now) } ?? .passed
    }

    /// A proxy sends the requests of many clients over one connection, so there each client has its
    /// own rate.
    private mutating func countOwnRate(
        of request: HTTPRequest, on connection: ConnectionID
    ) -> RateLimit.Verdict {
        guard proxiesCount(of: connection) > 0, settings.messagesPerSecond > 0 else {
            return countOwnRate(of: connection)
        }
        let client: ProxiedRates.Client =
            switch logIns.verifyToken(of: request, at: now.wall) {
            case .success(let token): .user(token.user)
            case .failure: .network(clients[connection]?.network ?? "")
            }
        let (settings, now) = (settings, now.monotonic)
        let verdict = exchanges.update(connection) { $0.rates.pass(client, settings, at: now) }
        return verdict ?? .passed
    }

    /// Counts a request against the rates of its address and its session's user.
    ///
    /// - Parameter own: the verdict of the connection's own rate limit.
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

    /// Bounds the memory that clients without a token can take with unfinished requests. Only a
    /// limited number of them may have a large one at a time, and further ones get 503.
    mutating func limitUnfinishedRequest(of connection: ConnectionID) {
        let bytesMaximum = ClientTable.anonymousBytesMaximum
        guard exchanges.update(connection, { $0.unfinishedBytes }) ?? 0 > bytesMaximum,
            let exchange = exchanges[connection],
            // Behind a proxy, the previous request's token may have been another client's.
            !exchange.isAuthenticated || settings.proxiesCount > 0
        else { return }
        if let request = exchange.partialRequest {
            if case .success = logIns.verifyToken(of: request, at: now.wall) { return }
            if let key = serverKey(of: request), logIns.knows(key) { return }
        }
        if clients.admitLargeRequest(on: connection, among: exchanges) { return }
        counters.limited += 1
        let limit = GatewayLimit.anonymousBytes(maximum: bytesMaximum)
        sendLast(status: 503, limit.report(settings), to: connection)
    }

    /// An overloaded gateway drops typing indicators, and delays delivery and read receipts.
    public mutating func setOverloaded(_ isOverloaded: Bool) {
        traffic.isOverloaded = isOverloaded
        receipts.isDelaying = isOverloaded
    }

    /// Sets the least time between two queries that ask who may get delivery and read receipts.
    /// Receipts that arrive in between share the next query.
    public mutating func setReceiptDeferral(_ deferral: Duration) {
        receipts.questionInterval = deferral
    }

    /// Counts a message that was refused on its way to its replica group, because too many requests
    /// were waiting.
    public mutating func countShedMessage() { traffic.messagesShedByRouter += 1 }

    /// Like `countShedMessage`, for any other request.
    public mutating func countShedRequest() { traffic.requestsShedByRouter += 1 }

    /// Refuses a message because the node is overloaded, before any work is done for it. The pause
    /// of 1 to 2 s is derived from the connection's id. So clients return at different times, and
    /// each client retries its own messages in their order.
    mutating func shedMessage(for context: RequestContext) {
        traffic.messagesShed += 1
        let pause = 1_000 + XXH64.hash(context.connection.rawValue) % 1_000
        let report = ErrorReport(
            .overloaded, "the node gets more requests than it can process",
            afterMilliseconds: numericCast(pause))
        refuseAtOnce(report, for: context)
    }
}
