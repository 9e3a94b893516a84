import Base
import MembershipWire

/// Decides when a token is dead that a push service refuses on one route.
///
/// A wrong setting causes the same refusal, and may still let a developer's phone through. So each
/// delivery on the route allows the removal of one token.
package struct RefusedServiceTokens: Sendable {
    /// The deliveries that no removal has used up.
    private var deliveriesCount = 0
    /// The last refusal, while the node's settings may be its cause.
    package private(set) var doubted: (receiver: HookEvent.Receiver, reason: String, time: Instant)?

    package init() {}

    /// Returns whether the token is dead.
    package mutating func recordRefusal(
        of receiver: HookEvent.Receiver, reason: String, at now: Instant
    ) -> Bool {
        guard deliveriesCount > 0 else {
            doubted = (receiver, reason, now)
            return false
        }
        deliveriesCount -= 1
        return true
    }

    /// Returns the receiver whose token this delivery proves to be dead.
    package mutating func recordDelivery(to device: PushDevice) -> HookEvent.Receiver? {
        let refused = doubted?.receiver
        doubted = nil
        if let refused, refused.device != device { return refused }
        deliveriesCount += 1
        return nil
    }
}
