/// The state of a node that four-letter words report, collected when one arrives.
/// A value that is nil is not known, and its line is left out.
public struct CoordinationVitals: Sendable {
    /// The node's role, in ZooKeeper's terms.
    public enum Mode: String, Hashable, Sendable {
        case leader
        case follower
        case observer
        case standalone
        case readOnly = "read-only"
    }

    public var mode = Mode.standalone
    /// Since the start of the process.
    public var uptime: Duration = .zero
    /// Only on the leader: the number of other replicas to which it is connected (ZooKeeper's
    /// "learners"), and the numbers of the voters and observers among them that are in sync.
    public var learnersCount = 0
    public var syncedFollowersCount = 0
    public var syncedObserversCount = 0
    public var quorumSize = 1
    public var clientPort: Int?
    public var quorumPort: Int?
    /// `server.1=host:2888:3888:participant;0.0.0.0:2181`, one line for each server of the
    /// ensemble.
    public var membership: [String] = []
    /// The version of the ensemble's configuration, in hexadecimal digits.
    public var membershipVersion = "0"
    /// `host.name`, `os.name` and the other lines of `envi`.
    public var environment: [(key: String, value: String)] = []
    /// File descriptors of the process, and their limit.
    public var openDescriptorsCount: Int?
    public var descriptorsMaximum: Int?
    /// The node's data directory, which holds the log as well.
    public var dataDirectory: String?
    /// The size of the snapshots, history files and attachments of all groups on the node.
    public var dataBytes: Int?
    /// The size of the write-ahead log, which all groups share.
    public var logBytes: Int?

    public init() {}
}
