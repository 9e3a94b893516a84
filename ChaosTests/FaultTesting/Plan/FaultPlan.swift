public import Configuration

/// The parameters of a run except the seed. Plans are files in `ChaosTests/Plans`.
public struct FaultPlan: Sendable {
    /// One key of a configuration file.
    public struct Setting: Sendable {
        public let key: SettingKey
        public let value: Int64

        public init(_ key: SettingKey, _ value: Int64) {
            self.key = key
            self.value = value
        }
    }

    public var name: String
    /// The purpose of the plan, as text.
    public var story = ""
    /// Seconds with faults.
    public var faultSeconds: Int64 = 20
    /// Seconds in which the cluster must recover after the faults.
    public var healSeconds: Int64 = 30
    public var nodes = 3
    /// The user's own cluster (`--config`), if it replaces the plan's. `nodes` and `shards` are
    /// then taken from it. It is not part of the plan's text.
    public internal(set) var shape: ClusterShape?
    /// How many of the nodes are added to the configuration while the others serve.
    public var lateNodes = 0
    /// How many message groups the operator splits at most.
    public var splits = 0
    /// How many membership groups the operator splits at most. The first split comes early in the
    /// run.
    public var accountSplits = 0
    /// Further users, who act one after the other and check the effect of each answered call.
    public var acquaintances = 0
    /// Whether three further users try expiry, threads and a sealed chat.
    public var hasCorrespondents = false
    /// Whether a further user undoes commands whose replies are lost.
    public var hasOpposites = false
    /// Whether a further user's device applies only `sync`, and compares its rows with fresh lists.
    public var hasCursors = false
    /// Whether three further users and a server key fill chats and delete them.
    public var hasDeletions = false
    /// Whether attachments move into a faulty bucket, and three further users check theirs.
    public var hasBucket = false
    /// Whether the operator turns on a reliable bucket during the faults, beside any scripted
    /// users.
    public var addsBucket: Bool = false
    /// Whether the cluster begins in the previous format, and is upgraded during the faults.
    public var hasRollingUpgrade: Bool = false
    /// Whether further users and thieves test log-ins, passwords, one-time codes and outside
    /// identities.
    public var hasThefts = false
    /// Whether further users revoke tokens, retry these calls, and try the tokens at every node.
    public var hasRevocations: Bool = false
    /// Whether an app checks all messages, and three further users try each of its answers.
    public var hasCheck = false
    /// Whether four further users check what is unread for them.
    public var hasReaders = false
    /// Whether four further users check their notifications, badges and receipts.
    public var hasPhones = false
    /// Whether the run ends with new machines for all nodes. Each node is replaced once the
    /// previous one passes `/readyz?replicas=whole`.
    public var replacesMachines = false
    /// Whether the run ends with a change of voters while one node has the last copies of files.
    public var leavesLastCopies = false
    /// Whether the run ends with the death of a node, whose replicas must be replaced.
    public var hasDeadNode = false
    /// Whether the run ends with changes of voters while one node's disk is full or hangs.
    public var hasBadVoter = false
    /// Whether the run ends with a move of a replica that another event interrupts, such as the
    /// death of its target.
    public var interruptsMove = false
    /// The share of seeds in which simulated nodes behave as in a large cluster.
    public var largePercent = 0
    /// Over how many zones the nodes are spread. The run then ends with the loss of one. With 0,
    /// each node has a zone of its own.
    public var zones = 0
    /// Over how many hosts the nodes are spread. With 0, `chaos` and the simulator each use their
    /// default.
    public var hosts = 0
    /// Whether the seed draws how many nodes each zone and each host has.
    public var isUneven = false
    /// How often the operator drains or removes a node, or moves a replica. If it is above 0, the
    /// late nodes join through seed nodes.
    public var nodeChanges = 0
    /// How long a node may be absent before its replicas move to other nodes; 0 for the default.
    public var replicaGraceSeconds: Int64 = 0
    /// How far the clock of the first node is ahead all the time; negative if it is behind.
    public var wrongClockMinutes: Int64 = 0
    /// Whether the first two nodes can never reach each other.
    public var hasBrokenLink = false
    /// Whether slow disks, links and processors are drawn from each `WideRange`.
    public var hasWideRanges = false
    /// With `hasWideRanges`, the only kind of slowness is a round trip of this length; 0 for any.
    public var roundTripMilliseconds: Int64 = 0
    /// Whether the three zones are far apart, see `NodePlace.delay`.
    public var hasRegions = false
    public var shards = 2
    public var clients = 5
    /// Number of further users who only send, five times a second each.
    public var steadyClients = 0
    /// Number of ZooKeeper clients of the coordination service.
    public var coordinationClients = 0
    /// Whether the ZooKeeper clients only compete for locks, and then hold them idly.
    public var hasIdleLocks = false
    /// Average time between two faults.
    public var faultIntervalMilliseconds: Int64 = 700
    /// Length of lasting faults, in percent of their usual length.
    public var faultLengthPercent: Int64 = 100
    /// Average time between two operations of a client.
    public var operationIntervalMilliseconds: Int64 = 150
    /// Average time between a client's additional messages, which it sends without waiting for its
    /// other requests; 0 for no such messages.
    public var sendIntervalMilliseconds: Int64 = 0
    /// Additional percentage of operations that change chat members; 0 keeps their usual share.
    public var memberPercent = 0
    /// Percentage of operations that edit, delete, react to or pin a message.
    public var amendPercent = 0
    /// Percentage of operations that upload and send a file, or download one.
    public var filePercent = 0
    /// Percentage of operations on the user's account: log-outs, blocks and own data.
    public var peoplePercent = 0
    /// Whether the cluster has a hook, messages have mentions, and the last client never connects.
    public var isLive = false
    /// Whether the run ends with a `Rewind`: a restore, a recovery, or a cluster begun anew.
    public var goesBack = false
    /// Whether the run ends with backups beside uploads and full disks, which are then restored.
    public var hasBusyBackups = false
    /// Whether the run ends with a restore, after which the operator supplies missing history files
    /// from backups.
    public var suppliesRuns = false
    /// Whether the run ends with a return of all nodes to snapshots of their volumes.
    public var returnsToCopies = false
    /// The faults that come at random times. If nil, a plan without `steps` gets the program's
    /// default set, and a plan with `steps` gets none.
    public var nemeses: [NemesisKind]?
    /// Faults at fixed times, the earliest first.
    public var steps: [PlanStep] = []
    public var settings: [Setting] = []
    /// What a simulated run must count at least, by the names in `Tally`. Only for lookups: its
    /// order is random.
    public var expects: [String: Int] = [:]
    /// Whether all clients connect with TLS.
    public var usesTLS = false
    /// How long a client may wait while a majority is unharmed.
    public var pauseSecondsMaximum: Int64 = 10
    /// Percentage of operations on roles, invites, bans and silences.
    public var groupPercent = 0
    /// Percentage of operations that use or revoke server keys.
    public var keyPercent = 0
    /// Number of scenes: short scripts with users of their own, which test the rules of privacy.
    public var scenes = 0
    /// Whether the nodes send to push services, and the scenes try notifications instead.
    public var hasPush = false
    /// Whether chats stay short, and each read begins at the start of its chat.
    public var readsWholeChats = false
    /// The line of each key in the plan's file, also of each setting and nemesis.
    public var lines: [String: Int] = [:]
    /// Whether each run uses only a random half of the nemeses.
    public var isSwarm = true
    /// Probability of small limits: small segments, frequent snapshots, short queues.
    public var smallLimitsProbability = 0.5

    public init(name: String) { self.name = name }
}
