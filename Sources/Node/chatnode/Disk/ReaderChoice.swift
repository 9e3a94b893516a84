public import Base
public import ClusterNode

/// Chooses the reader thread for each read of history files.
///
/// Waking a reader costs as much as reading a page of a chat. So after a read has woken an idle
/// reader, the reads that begin within `sharingTime` go to that reader too. Any other read goes to
/// the reader with the fewest unfinished reads.
public struct ReaderChoice {
    /// A reader with this many unfinished reads is not shared further.
    public static let sharersMaximum: Int = 8
    public static let sharingTime: Duration = .microseconds(300)

    /// The reader of each unfinished read. `loads` counts these reads for each reader.
    private var assigned: HashTable<WorkID, Int> = HashTable()
    private var loads: [Int]
    /// The reader that was woken last, and until when further reads go to it.
    private var woken: (reader: Int, until: Instant)?

    public init(readersCount: Int) { loads = [Int](repeating: 0, count: readersCount) }

    /// Returns the index of the reader. The read counts as its load until `finished` is called.
    public mutating func assign(_ work: WorkID, at now: Instant) -> Int {
        let reader: Int = nextReader(at: now)
        assigned[work] = reader
        loads[reader] += 1
        return reader
    }

    /// Ignores work that is not an unfinished read.
    public mutating func finished(_ work: WorkID) {
        if let reader = assigned.removeValue(forKey: work) { loads[reader] -= 1 }
    }

    private mutating func nextReader(at now: Instant) -> Int {
        if let (reader, until) = woken, now < until, loads[reader] < Self.sharersMaximum {
            return reader
        }
        let reader: Int = loads.indices.min { loads[$0] < loads[$1] } ?? 0
        if loads[reader] == 0 { woken = (reader, now + Self.sharingTime) }
        return reader
    }
}
