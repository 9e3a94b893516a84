import Base
import LogStorage

/// A node notices a slow disk by timing its reads. While users cause no reads, a probe gives it one
/// to time.
extension HistoryStore {
    private typealias Place = (file: FileName, offset: Int)

    /// Has a worker read one byte of a history file or an attachment part, if there is any. The
    /// place is random, because one that was read before comes from the page cache. Nothing waits
    /// for the result.
    public mutating func probeDisk() {
        let places: [Place] = [placeInRuns(), placeInParts()].compactMap(\.self)
        guard let place = places.randomElement(using: &random) else { return }
        work(nextJob(), .probe(place.file, offset: place.offset), .reading)
    }

    /// A random byte of the history files (runs). Each byte is equally likely, so most probes go to
    /// the large old history files, which are seldom cached.
    private mutating func placeInRuns() -> Place? {
        let runs: [Run] = groups.values.flatMap(\.runs.intact)
        var offset: Int = random.below(max(runs.reduce(0) { $0 + $1.bytes }, 1))
        for run in runs {
            if offset < run.bytes { return (run.name.file, offset) }
            offset -= run.bytes
        }
        return nil
    }

    private mutating func placeInParts() -> Place? {
        let stored: [PartSet.Index] = groups.values.map(\.parts.stored).filter { $0.first != nil }
        guard let parts = stored.randomElement(using: &random),
            let part = parts.sample(1, using: &random).first
        else { return nil }
        return (part.file, random.below(max(part.range.count, 1)))
    }
}
