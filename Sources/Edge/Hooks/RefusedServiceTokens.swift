import Base
import MembershipWire

/// Decides whether a push token is dead after a push service has refused it. There is one of these
/// for each route: FCM, one host of Web Push, or one app at APNs.
///
/// A wrong setting causes the same refusal for nearly all tokens, and must not remove them. Such a
/// setting may still let a developer's phone through, so one success proves little. Each
/// notification that the service accepts on the route (a delivery) therefore allows the removal of
/// only one token.
package struct RefusedServiceTokens: Sendable {
    /// How many removals the deliveries so far still allow.
    private var deliveriesCount = 0
    /// The last refusal that came while no removal was allowed. A wrong setting may be its cause,
    /// until a delivery to another device shows that the route works.
    package private(set) var unconfirmed:
        (receiver: HookEvent.Receiver, reason: String, time: Instant)?

    package init() {}

    /// Returns whether the token is dead.
    package mutating func recordRefusal(
        of receiver: HookEvent.Receiver, reason: String, at now: Instant
    ) -> Bool {
        guard deliveriesCount > 0 else {
            unconfirmed = (receiver, reason, now)
            return false
        }
        deliveriesCount -= 1
        return true
    }

    /// Returns the receiver of the `unconfirmed` refusal, whose token now counts as dead. If there
    /// is none, or it is this device, the delivery allows one later removal instead.
    package mutating func recordDelivery(to device: PushDevice) -> HookEvent.Receiver? {
        let refused = unconfirmed?.receiver
        unconfirmed = nil
        if let refused, refused.device != device { return refused }
        deliveriesCount += 1
        return nil
    }
}
