public import Base

/// One step of a backup: the body of `POST /admin/v1/backup`.
///
/// A backup captures the groups' states one after another, and those states must fit together. So
/// it begins with a hold: a short pause in which membership changes stay in their outboxes, no
/// cross-partition command is sent or removed, and no call begins to use an attachment.
public struct BackupRequest: AdminShape {
    public enum Step: Hashable, Sendable {
        /// Says that somebody wants a backup, before anything can fail. The cluster expects backups
        /// from then on. A backup that is running goes on.
        case attempted
        /// Ends any other backup on this node, and begins the hold.
        case begin
        /// Captures the message groups that this node leads.
        case captureMessages
        /// Captures the membership groups that this node leads. An unsplit `g1` is the only
        /// membership group, so its capture is the last one and ends the hold.
        case captureAccounts
        /// Captures the coordination group, unless this node's replica lags. It needs no hold, as
        /// the znodes refer to no other group's state. Only for formats with `znodesInBackups`.
        case captureCoordination
        /// Reads a piece of a captured state. The node forgets the state once it has returned the
        /// last piece, which is shorter than `pieceBytes`.
        case state(ReplicaGroupID, offset: Int)
        /// Lists the history files that a captured state needs.
        case runs(ReplicaGroupID)
        /// Lists all history files that the node's replica of the group reads now, including
        /// damaged ones and those of ancestors.
        case allRuns(ReplicaGroupID)
        /// Reads a piece of a history file or of an attachment part, by the name of its file.
        case run(String, offset: Int)
        /// Says that the groups of all nodes are captured. The node ends the hold, but keeps its
        /// captured states for the steps that read them.
        case keep
        /// Ends the backup on this node, whether it is complete or not.
        case end
        /// Says that the backup is complete in its folder. The node records the time for the whole
        /// cluster, so one node suffices.
        case completed
    }

    /// A node ends the hold by itself after this time. A client's call that the hold delays thus
    /// goes on before its request times out, which by default takes 10 s.
    public static let holdMaximum: Duration = .seconds(5)
    /// The size of a full piece.
    public static let pieceBytes = 1 << 20
    /// The HTTP status of an empty answer that means: ask again.
    public static let laterStatus = 202
    /// The status of a refusal that means: another backup has begun on this node.
    public static let supersededStatus = 409
    /// The status of a refusal that means: the attachment part is not on the disk, and reading it
    /// from the bucket has failed.
    public static let bucketFailureStatus = 502

    /// Identifies the backup: a random number that is the same in all its steps.
    public var backup: UInt64
    public var step: Step

    public init(_ step: Step, of backup: UInt64) {
        self.backup = backup
        self.step = step
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("backup", digest: backup)
        switch step {
        case .attempted: json.member("step", "attempted")
        case .begin: json.member("step", "begin")
        case .captureMessages: json.member("step", "capture-messages")
        case .captureAccounts: json.member("step", "capture-accounts")
        case .captureCoordination: json.member("step", "capture-coordination")
        case .state(let group, let offset):
            json.member("step", "state")
            json.member("group", numbered: group)
            json.member("offset", Int64(offset))
        case .runs(let group):
            json.member("step", "runs")
            json.member("group", numbered: group)
        case .allRuns(let group):
            json.member("step", "runs")
            json.member("group", numbered: group)
            json.member("all", true)
        case .run(let name, let offset):
            json.member("step", "run")
            json.member("name", name)
            json.member("offset", Int64(offset))
        case .keep: json.member("step", "keep")
        case .end: json.member("step", "end")
        case .completed: json.member("step", "completed")
        }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "request")
        backup = try fields.digest("backup")
        switch try fields.text("step") {
        case "attempted": step = .attempted
        case "begin": step = .begin
        case "capture-messages": step = .captureMessages
        case "capture-accounts": step = .captureAccounts
        case "capture-coordination": step = .captureCoordination
        case "state": step = .state(try fields.numbered("group"), offset: try fields.size("offset"))
        case "runs":
            let group: ReplicaGroupID = try fields.numbered("group")
            step = try fields.flagIfAny("all") ? .allRuns(group) : .runs(group)
        case "run": step = .run(try fields.text("name"), offset: try fields.size("offset"))
        case "keep": step = .keep
        case "end": step = .end
        case "completed": step = .completed
        default:
            let known: String =
                "attempted, begin, capture-messages, capture-accounts, capture-coordination, state,"
                + " runs, run, keep, end, completed"
            throw .invalidField("step", expected: "one of \(known)")
        }
    }
}

/// The response to a step of a backup that returns no piece.
public struct BackupStatus: AdminShape {
    /// A replica group's state that the node has captured for the backup.
    public struct Capture: AdminShape {
        public var group: ReplicaGroupID
        /// The log index at which the state was captured.
        public var index: LogIndex
        /// A number that all history files of the group share, and that tells them from the files
        /// of an unrelated history (`HistoryFlush`). It is 0 before the group's first flush.
        public var lineage: UInt64

        public init(group: ReplicaGroupID, index: LogIndex, lineage: UInt64) {
            self.group = group
            self.index = index
            self.lineage = lineage
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("group", numbered: group)
            json.member("index", numbered: index)
            json.member("lineage", digest: lineage)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "capture")
            group = try fields.numbered("group")
            index = LogIndex(UInt64(try fields.size("index")))
            lineage = try fields.digest("lineage")
        }
    }

    /// A history file.
    public struct File: AdminShape {
        public var name: String
        public var bytes: Int
        public var isDamaged: Bool

        public init(name: String, bytes: Int, isDamaged: Bool = false) {
            self.name = name
            self.bytes = bytes
            self.isDamaged = isDamaged
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("name", name)
            json.member("bytes", Int64(bytes))
            if isDamaged { json.member("damaged", true) }
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "file")
            name = try fields.text("name")
            bytes = try fields.size("bytes")
            isDamaged = try fields.flagIfAny("damaged")
        }
    }

    /// The cluster's name.
    public var cluster: String
    /// The number of message groups.
    public var shardsCount: Int
    /// The message groups with their partitions, in the order of the partitions. Empty unless a
    /// group was split.
    public var shares: [GroupShare] = []
    /// The same as `shares`, for the membership groups.
    public var accounts: [GroupShare] = []
    /// All that this node has captured for the backup.
    public var captures: [Capture] = []
    /// The history files that the steps `runs` and `allRuns` list.
    public var runs: [File] = []

    public init(cluster: String, shardsCount: Int) {
        self.cluster = cluster
        self.shardsCount = shardsCount
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("cluster", cluster)
        json.member("shards", Int64(shardsCount))
        if !shares.isEmpty { json.member("groups", shares.map(ShareShape.init)) }
        if !accounts.isEmpty { json.member("accounts", accounts.map(ShareShape.init)) }
        json.member("captures", captures)
        json.member("runs", runs)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        cluster = try fields.text("cluster")
        shardsCount = try fields.size("shards")
        let groups: [ShareShape] = try fields.listIfAny("groups")
        let membershipGroups: [ShareShape] = try fields.listIfAny("accounts")
        (shares, accounts) = (groups.map(\.share), membershipGroups.map(\.share))
        captures = try fields.list("captures")
        runs = try fields.list("runs")
    }
}

/// A group with its first and its last partition.
private struct ShareShape: AdminShape {
    let share: GroupShare

    init(_ share: GroupShare) { self.share = share }

    func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: share.group)
        json.member("first", Int64(share.partitions.lowerBound))
        json.member("last", Int64(share.partitions.upperBound) - 1)
    }

    init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "group")
        let (first, last) = (try fields.partition("first"), try fields.partition("last"))
        guard first <= last else { throw .invalidField("last", expected: "at least \"first\"") }
        share = GroupShare(
            try fields.numbered("group"), partitions: first.rawValue..<last.rawValue + 1)
    }
}

extension AdminFields {
    func partition(_ name: StaticString) throws(AdminFailure) -> PartitionID {
        guard let number = value(name)?.integer,
            (0..<Int64(Limits.partitionsCount)).contains(number)
        else {
            throw .invalidField(
                "\(name)", expected: "an integer from 0 to \(Limits.partitionsCount - 1)")
        }
        return PartitionID(UInt16(number))
    }

    /// Reads a count, an offset or an index, which must not be negative.
    func size(_ name: StaticString) throws(AdminFailure) -> Int {
        guard let number = value(name)?.integer, (0..<1 << 60).contains(number) else {
            throw .invalidField("\(name)", expected: "an integer from 0 to 2^60")
        }
        return Int(number)
    }
}
