import Base
import MembershipWire

/// The devices whose notifications fail on one route of a push service.
///
/// A service refuses a token that does not fit the node's settings. Either may be wrong, so the
/// token stays. One refused device may be a developer's build, but several in a row point to a
/// wrong setting or an outage, and are a problem for operators.
///
/// A misconfigured push service can still deliver to a developer's phone. So each delivery allows
/// only one removal of a dead token on its route.
struct FailingDevices: Sendable {
    /// How long the service is not asked again about a token that it has refused. Apple disconnects
    /// senders that cause many errors.
    private static let restDuration: Duration = .seconds(3_600)
    /// A problem must expire, because a quiet node may send nothing that would end it.
    private static let reportedDuration: Duration = .seconds(3_600)
    private static let harmlessCountMaximum = 2

    private var refusals = RecentValues<PushDevice, (reason: String, time: Instant)>()
    /// The first devices that have failed since the last delivery.
    private var failed: [DeviceID] = []
    /// The last failure of a further device.
    private var last: (reason: String, time: Instant)?

    /// Call it after a delivery.
    mutating func endSeries() { (failed, last) = ([], nil) }

    mutating func recordFailure(of device: DeviceID, reason: String, at now: Instant) {
        guard !failed.contains(device) else { return }
        guard failed.count == Self.harmlessCountMaximum else { return failed.append(device) }
        last = (reason, now)
    }

    mutating func recordRefusal(of device: PushDevice, reason: String, at now: Instant) {
        refusals.set((reason, now), for: device, weight: 1 + device.target.token.utf8.count / 256)
        recordFailure(of: device.device, reason: reason, at: now)
    }

    /// Whether the device's notification is dropped, because its token was refused recently. That
    /// counts as a failure, so a delivery to one phone does not hide a wrong setting for long.
    mutating func drops(_ device: PushDevice, at now: Instant) -> Bool {
        guard let refusal = refusals[device], now - refusal.time < Self.restDuration else {
            return false
        }
        recordFailure(of: device.device, reason: refusal.reason, at: now)
        return true
    }

    /// The reason of the last failure, if too many devices have failed in a row.
    func problem(at now: Instant) -> String? {
        guard let last, now - last.time < Self.reportedDuration else { return nil }
        return last.reason
    }
}
