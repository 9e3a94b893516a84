import AdminWire
import Base

/// A replica move, a node removal or a split in progress, with what this node knows of its
/// progress.
public struct RunningChange: Sendable {
    /// The sign of trouble (symptom) to report if the change is stuck. `ChangeWatch` adds its age.
    let symptom: Symptom
    /// Counters that change whenever the change makes progress.
    let progress: [UInt64]

    public init(symptom: Symptom, progress: [UInt64]) {
        (self.symptom, self.progress) = (symptom, progress)
    }
}

/// Since when each move, removal and split has made no progress.
struct ChangeWatch: Sendable {
    private var known: [(change: RunningChange, since: Instant)] = []

    /// Replaces the known changes by `changes`, and returns their symptoms. Each has the time since
    /// its last progress.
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
