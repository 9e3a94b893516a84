import Base
import MembershipWire
import Settings

/// Decides whether a push token is dead after a hook that forwards notifications to devices has
/// answered 410 (Gone) to a notification for that token.
///
/// A hook that was taken down may answer 410 to everything, and that must not remove all tokens. So
/// a token is dead only if the hook refuses it, then accepts some request, and then refuses the
/// token again. Each of these requests must be sent after the answer to the one before.
///
/// A quiet hook may have no other request to accept, and would be reported as failing because of
/// one dead token. So the node sends it an empty request. The body of a 410 is not read, since a
/// proxy may echo the request in it.
package struct RefusedHookTokens: Sendable {
    private struct Refusal: Sendable {
        /// The refused token. The device may register another one later.
        let target: PushTarget
        let time: Instant
        /// When the hook accepted a request that was sent after `time`.
        var acceptedAt: Instant?
    }

    /// How long a refusal is remembered: longer than the longest wait between two attempts to send
    /// a notification.
    private static let lifetime: Duration = .seconds(600)
    /// The most refusals that are stored. Further ones are ignored, so their tokens stay for now.
    private static let countMaximum = 4_096

    private var refusals = SortedMap<DeviceID, Refusal>()
    /// Whether a refusal may lack `acceptedAt`.
    private var awaitsAcceptance = false
    private var sweptAt = Instant(nanoseconds: 0)

    package init() {}

    /// Records a 410 for a request that was sent at `sent`. Returns whether the token is dead.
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

    /// Records an accepted request.
    ///
    /// - Parameter devices: the devices of the notifications in it.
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

    /// Call it when the hook has answered 410 to a request without a token. Its refusals then say
    /// nothing about the tokens.
    package mutating func forgetAll() { refusals = SortedMap() }
}
