public import Base

/// All settings of a node.
public struct NodeSettings: Sendable {
    public var replica = ReplicaSettings()
    public var log = LogStorageSettings()
    public var history = HistorySettings()
    public var bucket: BucketSettings {
        get { storedBucket[0] }
        set { storedBucket[0] = newValue }
    }
    /// Always has one element. The array keeps the settings on the heap, so that `NodeInstance`
    /// stays small.
    private var storedBucket = [BucketSettings()]
    public var gateway = GatewaySettings()
    public var coordination = CoordinationServiceSettings()
    public var controller = ControllerSettings()
    public var peering = PeeringSettings()
    public var router = RouterSettings()
    public var delivery = DeliverySettings()
    /// The operator's HTTP endpoints that get events.
    public var hooks: [HookSettings] = []
    public var push = PushSettings()
    /// Nil if nodes send no mail.
    public var mail: MailSettings?
    /// The names of the secrets with which apps' servers sign the JSON Web Tokens (assertions) that
    /// log their users in.
    public var appKeys: [String] = []
    /// The identity providers whose users may log in.
    public var issuers: [IssuerSettings] = []
    /// The initial limits of a new cluster. The cluster stores them, and from then on follows its
    /// stored limits, whatever the configuration file says.
    public var limits = MachineLimits()
    /// The names of the limits that the configuration file contains.
    public var limitsInFile: [String] = []
    /// The interval at which the node proposes its users' marks together.
    public var markInterval: Duration = .milliseconds(100)
    /// The most bytes of messages in one frame between nodes. Further messages are sent in the next
    /// frame.
    public var frameBytesMaximum = 1 << 20
    /// How many segments the write-ahead log keeps. Groups that still need older segments save a
    /// snapshot.
    public var logSegmentsMaximum = 4
    /// How long a stopping node waits for its clients to leave. Longer if
    /// `gateway.goawayPerSecondMaximum` demands it.
    public var drainTimeout: Duration = .seconds(2)
    /// The last backup is too old after this time; zero for never. A week and a day, so that
    /// weekly backups raise no warning.
    public var backupAgeMaximum: Duration = .seconds(8 * 24 * 60 * 60)
    /// Whether the configuration file sets `backupAgeMaximum`. If so, a cluster without any backup
    /// gets the warning too.
    public var expectsBackups = false

    public init() {}
}
