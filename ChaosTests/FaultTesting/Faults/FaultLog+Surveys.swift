public import Base

/// What a run saw of its cluster from the outside, as an operator does.
extension FaultLog {
    /// The state of a node from `at` until the node's next sighting.
    public struct NodeSighting: Sendable {
        public enum State: String, Sendable {
            /// It has not joined yet, or has left.
            case absent
            case down
            case paused
            /// It has got SIGTERM.
            case stopping
            /// Its process runs, but does not say that it is ready.
            case unready
            /// It is ready, but one of its replicas lacks entries or a leader.
            case behind
            case ready
        }

        public let node: NodeID
        public let at: WorldTime
        public let state: State

        public init(_ node: NodeID, at: WorldTime, _ state: State) {
            self.node = node
            self.at = at
            self.state = state
        }
    }

    /// A replica group's leader and voters from `at` until the group's next sighting.
    public struct GroupSighting: Sendable {
        public let group: ReplicaGroupID
        public let at: WorldTime
        public let leader: NodeID?
        /// The voters, as the last leader named them. Empty during a change of voters (Raft's joint
        /// configuration).
        public let voters: [NodeID]

        public init(_ group: ReplicaGroupID, at: WorldTime, leader: NodeID?, voters: [NodeID]) {
            self.group = group
            self.at = at
            self.leader = leader
            self.voters = voters
        }
    }

    /// One problem that `clusterctl problems` listed.
    public struct Problem: Hashable, Sendable {
        /// The code that the run records if `clusterctl` printed no list.
        public static let noAnswer = "no_answer"

        public let code: String
        /// The nodes that it names.
        public let nodes: [NodeID]
        public let text: String

        public init(_ code: String, nodes: [NodeID], text: String) {
            self.code = code
            self.nodes = nodes
            self.text = text
        }
    }

    /// One answer of `clusterctl problems`.
    public struct Listing: Sendable {
        /// From the start of `clusterctl` to its end.
        public let times: ClosedRange<WorldTime>
        public let problems: [Problem]

        public init(times: ClosedRange<WorldTime>, _ problems: [Problem]) {
            self.times = times
            self.problems = problems
        }
    }

    /// The last answer of `clusterctl status` after the faults.
    public struct Healing: Sendable {
        /// When `clusterctl` was started.
        public let at: WorldTime
        /// What was still wrong. Empty if the cluster had recovered.
        public let complaints: [String]

        public init(at: WorldTime, complaints: [String]) {
            self.at = at
            self.complaints = complaints
        }
    }
}

extension FaultLog {
    /// A time later than the end of any run, but small enough that sums do not overflow.
    public static let never = WorldTime(nanoseconds: 1 << 60)

    /// The states of a node, the earliest first. The last one lasts for ever.
    public func states(of node: NodeID) -> Spans<NodeSighting.State> {
        Spans(changes: nodeSightings.filter { $0.node == node }.map { ($0.at, $0.state) })
    }

    public func sightings(of group: ReplicaGroupID) -> Spans<GroupSighting> {
        Spans(changes: groupSightings.filter { $0.group == group }.map { ($0.at, $0) })
    }

    /// The nanoseconds of `times` without the `stalls`, so that a busy test machine does not count
    /// against the cluster.
    public func workingTime(within times: ClosedRange<WorldTime>) -> Int64 {
        stalls.reduce(times.nanoseconds) { max(0, $0 - $1.clamped(to: times).nanoseconds) }
    }
}

extension FaultLog.Fault {
    public var times: ClosedRange<WorldTime> { began...max(began, ended ?? FaultLog.never) }
}

extension FaultPlan {
    public var nodeIDs: [NodeID] { (1...nodes).map { NodeID(UInt16($0)) } }
}
