import Base
import CostProbes
import SystemIO

/// Counts what one node does.
final class Meter {
    enum Count: String, CaseIterable {
        case turns, syncs
        case peerFrames = "peer_frames"
        case peerBytes = "peer_bytes"
        case diskBytes = "disk_bytes"
        case readBytes = "read_bytes"
        case turnNanoseconds = "turn_ns"
    }

    /// How many useless random numbers each turn draws. `--plant` raises the instructions this way,
    /// to show that the check notices.
    private(set) var waste = 0
    private var counts: [Count: Int] = [:]
    private var isOn = false
    private var readsClock = false

    var report: JSONValue {
        var object = JSONObject()
        for count in Count.allCases {
            object.set(count.rawValue, to: .integer(Int64(counts[count] ?? 0)))
        }
        return .object(object)
    }

    func begin(waste: Int, readsClock: Bool) {
        (self.waste, self.readsClock, counts, isOn) = (waste, readsClock, [:], true)
    }

    func add(_ amount: Int, to count: Count) {
        if isOn { counts[count, default: 0] += amount }
    }

    /// Switches Callgrind's counting for `body`: on if it is off, and off if it is on.
    @inline(__always)
    func togglingCollection<Result>(_ body: () throws -> Result) rethrows -> Result {
        if isOn { probes_toggle_collection() }
        defer { if isOn { probes_toggle_collection() } }
        return try body()
    }

    func countTurn(_ turn: () throws -> Void) rethrows {
        let start = readsClock ? ProcessorClock.ofThisThread() : nil
        try togglingCollection(turn)
        if let start {
            add(Int((ProcessorClock.ofThisThread() - start).nanoseconds), to: .turnNanoseconds)
        }
        add(1, to: .turns)
    }
}
