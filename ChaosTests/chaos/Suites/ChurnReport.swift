public import Base

/// The result of `chaos ring`.
public struct ChurnReport: Sendable {
    /// A node's leave or join, from its start until all clients are at their home nodes.
    public struct Change: Sendable {
        /// Such as `leave`.
        public var name: String
        public var node: NodeID
        /// The rings from before the change to after it, each epoch once.
        public var rings: [RingReading]
        public var beganAt: Instant
        /// When the last node had the final ring.
        public var settledAt: Instant
        /// When every device was connected to its user's home node.
        public var homeAt: Instant
        public var pace: PaceCheck
        /// Reconnections by cause.
        public var sentHome: Int
        public var sentAway: Int
        public var lost: Int
        /// The length of each period in which a device had no connection.
        public var absences: [Duration]
        /// The longest time without any acknowledgement.
        public var gap: Duration

        /// A change that took from `beganAt` to `endedAt`.
        public init(
            _ name: String, of node: NodeID, _ rings: [RingReading],
            from beganAt: Instant, to endedAt: Instant
        ) {
            self.name = name
            self.node = node
            self.rings = rings
            self.beganAt = beganAt
            settledAt = endedAt
            homeAt = endedAt
            pace = PaceCheck([])
            (sentHome, sentAway, lost) = (0, 0, 0)
            absences = []
            gap = .zero
        }
    }

    public var load: LoadReport
    public var changes: [Change]
    public var departuresPerSecond = 0

    public init(_ load: LoadReport, _ changes: [Change]) {
        self.load = load
        self.changes = changes
    }

    public var isSuccess: Bool { load.isSuccess }

    /// The report as a table.
    public func text() -> String {
        TextTable.text(load.rows + load.latencyRows + changes.flatMap(rows))
    }

    private func rows(_ change: Change) -> [TextTable.Row] {
        let name = "\(change.name) of \(change.node)"
        let epochs = zip(change.rings, change.rings.dropFirst()).map { $0.moved(to: $1) }
        let moved = change.rings.first.flatMap { first in
            change.rings.last.map { first.moved(to: $0) }
        }
        let gaps = AcknowledgementGaps.summary(change.absences)
        let away = gaps.map { "median \(TextTable.text($0)), longest \(TextTable.text($1))" }
        let steps = epochs.map(String.init).joined(separator: " ")
        return [
            ("\(name): arcs moved", "\(moved ?? 0), in \(epochs.count) epochs: \(steps)"),
            ("\(name): last arc moved after", TextTable.text(change.settledAt - change.beganAt)),
            (
                "\(name): all clients at their home after",
                TextTable.text(change.homeAt - change.beganAt)
            ),
            (
                "\(name): reconnections",
                "\(change.sentAway) from a stopping node, \(change.sentHome) to the home node,"
                    + " \(change.lost) others"
            ),
            (
                "\(name): reconnections in a second",
                "\(change.pace.peak) at most, \(change.pace.peakOfOneNode) requested by one node"
                    + " (limit \(departuresPerSecond)), \(change.pace.peakToOneNode) to one node"
            ),
            ("\(name): without a connection", away ?? "none"),
            ("\(name): longest time without acknowledgement", TextTable.text(change.gap)),
        ]
    }
}
