import AdminWire
import Base

/// Since when each symptom, a sign of trouble that this node sees, has lasted without a break.
struct SymptomAges: Sendable {
    /// When each symptom began. The keys lack the details, which change from sample to sample. This
    /// dictionary and the next are never iterated, so their random order does no harm.
    private var onsets: [Symptom: Instant] = [:]
    /// How many entries each lagging replica lacked at the last call of `record`.
    private var lags: [Symptom: Int] = [:]

    /// Replaces the known symptoms by `seen`, and returns them with their ages. A new symptom's age
    /// starts at its own `seconds`, which the code that found it may have set.
    ///
    /// - Parameter lags: how many entries each lagging replica lacks. If that number has shrunk,
    ///   the replica is catching up, and the age of its symptom starts again at zero.
    mutating func record(_ seen: [Symptom], lags: [Symptom: Int], at now: Instant) -> [Symptom] {
        let earlier = self
        (onsets, self.lags) = ([:], lags)
        return seen.map { symptom in
            var (key, aged) = (symptom, symptom)
            (key.detail, key.seconds, key.isCritical, key.milliseconds) = ("", 0, false, nil)
            key.stopsUploads = false
            let isCatchingUp = lags[key] ?? 0 < earlier.lags[key] ?? 0
            let onset =
                isCatchingUp ? now : earlier.onsets[key] ?? now + .seconds(-Int(symptom.seconds))
            onsets[key] = onset
            aged.seconds = UInt32(clamping: (now - onset).components.seconds)
            return aged
        }
    }
}
