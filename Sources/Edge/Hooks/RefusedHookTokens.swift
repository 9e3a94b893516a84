import Base
import MembershipWire
import Settings

/// Decides when a token is dead for which a hook answers 410.
///
/// A retired hook answers 410 to everything, and it can go and come back at any time. So the hook
/// must refuse the token, then accept a request, and then refuse the token again. Requests that
/// overlap prove no order.
package struct RefusedHookTokens: Sendable {
    private struct Refusal: Sendable {
        let target: PushTarget
        let time: Instant
        /// When the hook accepted a request that was sent after `time`.
        var acceptedAt: Instant?
    }

    /// Longer than the longest wait between two attempts.
    private static let lifetime: Duration = .seconds(600)
    /// With so many refusals stored, a further token stays until a later refusal.
    private static let countMaximum = 4_096

    private var refusals = SortedMap<DeviceID, Refusal>()
    /// Whether a refusal may lack `acceptedAt`.
    private var awaitsAcceptance = false
    private var sweptAt = Instant(nanoseconds: 0)

    package init() {}

    /// Returns whether the token is dead.
    package mutating func recordRefusal(of device: PushDevice, sent: Instant, at now: Instant)
        -> Bool
    {
        if isPlanted(.goneHookRemovesTokens) { return true }
        if let earlier = refusals.removeValue(forKey: device.device),
            earlier.target == device.target, now - earlier.time < Self.lifetime,
            let accepted = earlier.acceptedAt, accepted <= sent
        {
            return true
        }
        if now - sweptAt >= Self.lifetime / 10 {
            sweptAt = now
            for (old, refusal) in refusals where now - refusal.time >= Self.lifetime {
                refusals[old] = nil
            }
        }
        guard refusals.count < Self.countMaximum else { return false }
        refusals[device.device] = Refusal(target: device.target, time: now)
        awaitsAcceptance = true
        return false
    }

    /// - Parameter devices: of the notifications in the request.
    package mutating func recordSuccess(for devices: [PushDevice], sent: Instant, at now: Instant) {
        if !refusals.isEmpty { for one in devices { refusals[one.device] = nil } }
        guard awaitsAcceptance else { return }
        awaitsAcceptance = false
        for (device, refusal) in refusals where refusal.acceptedAt == nil {
            if refusal.time <= sent {
                refusals[device]?.acceptedAt = now
            } else {
                awaitsAcceptance = true
            }
        }
    }

    /// The hook answers 410 without a token in the request, so its refusals say nothing.
    package mutating func forgetAll() { refusals = SortedMap() }
}
