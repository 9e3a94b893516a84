import Base
import Settings

/// The rates of the clients that share one connection of a proxy. Each gets what a connection of
/// its own would give it.
///
/// Source: RFC 9110 §3.3 — two requests on one connection need not come from the same client.
struct ProxiedRates: Sendable {
    enum Client: Hashable, Sendable {
        case user(UserID)
        /// For requests without a user's valid token.
        case network(String)
    }

    /// Beyond this number, the client that has been quiet the longest is forgotten. A client that
    /// floods the connection therefore keeps its count.
    private static let clientsMaximum = 64

    /// The latest client is the last.
    private var rates: [(client: Client, rate: RateLimit)] = []

    mutating func pass(_ client: Client, _ settings: GatewaySettings, at now: Instant)
        -> RateLimit.Verdict
    {
        var rate = RateLimit(perSecond: settings.messagesPerSecond, burst: settings.messagesBurst)
        if let index = rates.lastIndex(where: { $0.client == client }) {
            rate = rates.remove(at: index).rate
        } else if rates.count == Self.clientsMaximum {
            rates.removeFirst()
        }
        let verdict = rate.pass(at: now)
        rates.append((client, rate))
        return verdict
    }
}
