public import Base

/// What a run on real processes did to its cluster, and what it saw of the processes.
public struct FaultLog: Sendable {
    /// One fault, or one step of an operator.
    public struct Fault: Sendable {
        /// The step, including all values that were drawn at random, so that a plan can repeat it.
        public var step: PlanStep
        /// Whether the plan has the fault as a step. Otherwise it came at a random time.
        public let isPlanned: Bool
        public var began: WorldTime
        /// Nil if the run stopped before the fault ended.
        public var ended: WorldTime?
        /// Nodes that need not serve during the fault. All others are healthy, and reach each
        /// other.
        public var harmed: [NodeID] = []
        /// Whether the run saw an effect, such as a delayed call, a dropped byte or an ended
        /// process.
        public var tookEffect = false
        /// What happened, or why nothing did, in a few words.
        public var detail = ""

        public init(_ step: PlanStep, isPlanned: Bool, began: WorldTime) {
            self.step = step
            self.isPlanned = isPlanned
            self.began = began
        }
    }

    /// The end of a node's process.
    public struct ProcessEnd: Sendable {
        /// What the run did to end the process.
        public enum Request: String, Sendable { case kill, stop, none }

        public let node: NodeID
        public let at: WorldTime
        public let request: Request
        /// Nil if a signal ended it.
        public let exitCode: Int32?
        public let signal: Int32?

        public init(
            _ node: NodeID, at: WorldTime, _ request: Request, exitCode: Int32?, signal: Int32?
        ) {
            self.node = node
            self.at = at
            self.request = request
            self.exitCode = exitCode
            self.signal = signal
        }
    }

    public var seed: UInt64 = 0
    /// What `--version` of each program printed.
    public var versions: [String] = []
    /// The command that began the run.
    public var command = ""
    public var faults: [Fault] = []
    public var ends: [ProcessEnd] = []
    /// When the clients began, when faults could begin, and when the last one had ended.
    public var loadBegan: WorldTime?
    public var faultsBegan: WorldTime?
    public var faultsEnded: WorldTime?
    /// Why the run could not do what its plan says.
    public var doubts: [String] = []
    /// Each change of a node's state, and of a group's leader or voters, the earliest first.
    public var nodeSightings: [NodeSighting] = []
    public var groupSightings: [GroupSighting] = []
    public var listings: [Listing] = []
    /// The times in which `chaos` itself got no processor, because the machine was too busy.
    public var stalls: [ClosedRange<WorldTime>] = []
    /// The cluster's status after the faults. Nil if the run stopped earlier.
    public var healing: Healing?

    public init() {}
}
