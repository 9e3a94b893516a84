import AdminWire
import Base

/// Since when each symptom has been seen without a break.
struct SymptomAges: Sendable {
    /// Only used for look-ups. The keys have no details, which change from sample to sample.
    private var onsets: [Symptom: Instant] = [:]
    /// Of replicas that are behind. Only used for look-ups.
    private var lags: [Symptom: Int] = [:]

    /// Forgets all others, and returns these with their ages. A new one may have an age already.
    ///
    /// - Parameter lags: a symptom whose lag has shrunk begins anew.
    mutating func record(_ seen: [Symptom], lags: [Symptom: Int], at now: Instant) -> [Symptom] {
        let earlier = self
        (onsets, self.lags) = ([:], lags)
        return seen.map { symptom in
            var (key, aged) = (symptom, symptom)
            (key.detail, key.seconds, key.isCritical, key.milliseconds) = ("", 0, false, nil)
            key.stopsUploads = false
            let recovers = lags[key] ?? 0 < earlier.lags[key] ?? 0
            let onset =
                recovers ? now : earlier.onsets[key] ?? now + .seconds(-Int(symptom.seconds))
            onsets[key] = onset
            aged.seconds = UInt32(clamping: (now - onset).components.seconds)
            return aged
        }
    }
}
