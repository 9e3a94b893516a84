import Base
import Settings

/// Knows which hosts really belong to a push service. Only a failure of such a host may make the
/// node pause its requests to the service.
///
/// A client chooses the host of its Web Push subscription. Where `push.hostsAllowed` has a
/// wildcard, the client can name a host that does not exist or never answers. That must not pause
/// the notifications of other users.
struct ServiceHosts {
    private static let originsMaximum = 256
    /// For so long after a delivery a host counts as part of the service.
    private static let proofLifetime = Duration.seconds(3600)
    /// All subscriptions of Firefox and Safari point here.
    private static let usualHosts = ["updates.push.services.mozilla.com", "web.push.apple.com"]

    /// The origins that are known without a delivery. Nil if clients cannot choose the host, so
    /// that every origin is known.
    private let namedOrigins: Set<String>?
    private var deliveredAt: [String: Instant] = [:]

    init(_ credentials: PushCredentials) {
        guard case .webPush(let settings, _) = credentials.service, settings.address == nil else {
            namedOrigins = nil
            return
        }
        namedOrigins = Set((credentials.hostsAllowed + Self.usualHosts).map { "https://\($0)" })
    }

    func isKnown(_ origin: String, at now: Instant) -> Bool {
        namedOrigins?.contains(origin) ?? true
            || deliveredAt[origin].map { now - $0 < Self.proofLifetime } ?? false
    }

    func hasDelivered(_ origin: String, after start: Instant) -> Bool {
        deliveredAt[origin].map { start < $0 } ?? false
    }

    mutating func delivered(_ origin: String, at now: Instant) {
        if deliveredAt[origin] == nil {
            deliveredAt = deliveredAt.filter { now - $0.value < Self.proofLifetime }
            guard deliveredAt.count < Self.originsMaximum else { return }
        }
        deliveredAt[origin] = now
    }
}
