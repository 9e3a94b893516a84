public import Base

/// The temporary access key of an IAM role. It stays in use while its renewal runs or fails.
///
/// Its times count from its arrival, so the clocks of this machine and the server need not agree.
public struct RoleKey: Sendable {
    static let lifetimeSeconds = 3_600
    /// The key is renewed long before `lifetimeSeconds`, because a service may shorten its lifetime
    /// to 15 minutes.
    private static let renewalInterval = Duration.seconds(600)
    private static let retryDelay = Duration.seconds(10)

    private let signer: RequestSigner
    private let end: Instant
    private var nextRenewal: Instant

    public init(_ signer: RequestSigner, receivedAt now: Instant) {
        self.signer = signer
        (end, nextRenewal) = (now + .seconds(Self.lifetimeSeconds), now + Self.renewalInterval)
    }

    /// Nil once the key has expired.
    public func signer(at now: Instant) -> RequestSigner? { now < end ? signer : nil }

    public func needsRenewal(at now: Instant) -> Bool { min(nextRenewal, end) <= now }

    public mutating func renewalDidFail(at now: Instant) { nextRenewal = now + Self.retryDelay }
}
