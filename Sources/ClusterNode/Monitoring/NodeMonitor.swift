import AdminWire
import Base
import Gateway

/// What a node remembers for operators. It has no timer: the shell calls `NodeInstance.sample`, and
/// a simulated node never samples.
struct NodeMonitor: Sendable {
    /// The period of present rates.
    static let recentSeconds = 10
    private static let eventsMaximum = 10_000

    var isOn = false
    var pages: [StaticPage] = []
    /// `replicas` of the configuration file.
    var replicasCount = Int.max
    var history = SampleHistory()
    var lines = RecentValues<(time: WallTime, line: LogLine)>(capacity: eventsMaximum)
    var ages = SymptomAges()
    /// The counts of all error codes at the last samples.
    var refusals = RecentValues<[UInt64]>(capacity: recentSeconds + 1)
    var digested: [GroupStatus] = []
    var hasMixedVersions = false
    var nextVersionCheck = Instant(nanoseconds: 0)
    var elections = SortedMap<ReplicaGroupID, UInt64>()
    var commits = Histogram()
    /// The one batch of each group that is being timed.
    var timedBatches = SortedMap<ReplicaGroupID, (last: LogIndex, since: Instant)>()

    /// As JSON.
    func events(_ filter: MonitorRequest.EventFilter, of node: NodeID) -> Bytes {
        var found: [String] = []
        for (time, line) in lines.reversed() {
            guard found.count < filter.limit else { break }
            if line.level >= filter.level, filter.after < time, time < filter.before {
                found.append(line.json(from: node, at: time))
            }
        }
        return Bytes("{\"events\":[\(found.reversed().joined(separator: ","))]}")
    }
}
