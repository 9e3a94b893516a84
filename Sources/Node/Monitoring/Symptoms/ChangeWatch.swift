import AdminWire
import Base

/// A move, a removal or a split that runs, and how far this node knows it to have come.
public struct RunningChange: Sendable {
    /// Without an age.
    let symptom: Symptom
    /// Counts that differ after each step forward.
    let progress: [UInt64]

    public init(symptom: Symptom, progress: [UInt64]) {
        (self.symptom, self.progress) = (symptom, progress)
    }
}

/// Since when each move, removal and split has made no progress.
struct ChangeWatch: Sendable {
    private var known: [(change: RunningChange, since: Instant)] = []

    /// Forgets all others, and returns the symptoms of these with their ages.
    mutating func record(_ changes: [RunningChange], at now: Instant) -> [Symptom] {
        known = changes.map { [known] change in
            let earlier = known.first {
                $0.change.symptom.node == change.symptom.node
                    && $0.change.symptom.group == change.symptom.group
                    && $0.change.progress == change.progress
            }
            return (change, earlier?.since ?? now)
        }
        return known.map { change, since in
            var symptom = change.symptom
            symptom.seconds = UInt32(clamping: (now - since).components.seconds)
            return symptom
        }
    }
}
