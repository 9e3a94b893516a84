public import Base

/// One step of rebuilding a group that has lost all its replicas: the body of
/// `POST /admin/v1/groups/<group>/rebuild`. All steps go to one node, and each is safe to retry.
public struct RebuildRequest: AdminShape {
    public enum Step: Hashable, Sendable {
        /// Ends any other rebuild on this node. Without a backup, the group begins empty.
        case begin(SavedGroup?)
        /// Asks how far the node is.
        case poll
        /// Records the group's recovery in the coordination group, after which the node installs
        /// the new replica. No step before it changes the cluster.
        case finish
    }

    /// Identifies the rebuild: a random number that is the same in all its steps and pieces.
    public var rebuild: UInt64
    public var step: Step

    public init(_ step: Step, of rebuild: UInt64) {
        self.rebuild = rebuild
        self.step = step
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("rebuild", digest: rebuild)
        switch step {
        case .begin(nil): json.member("step", "begin-empty")
        case .begin(let saved?):
            json.member("step", "begin")
            json.member("backup", shape: saved)
        case .poll: json.member("step", "poll")
        case .finish: json.member("step", "finish")
        }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "request")
        rebuild = try fields.digest("rebuild")
        switch try fields.text("step") {
        case "begin-empty": step = .begin(nil)
        case "begin": step = .begin(try fields.shape("backup") as SavedGroup)
        case "poll": step = .poll
        case "finish": step = .finish
        default: throw .invalidField("step", expected: "one of begin, begin-empty, poll, finish")
        }
    }
}

/// What a backup's manifest says of one group. The attachment parts are not listed here, because
/// the group's state names them.
public struct SavedGroup: AdminShape {
    /// The largest state that a node accepts. The node keeps the state in memory, but allocates
    /// that memory only as the bytes arrive.
    public static let stateBytesMaximum = 64 << 30
    /// The most history files. Their list must fit into one request.
    public static let runsMaximum = 10_000

    /// The log index at which the backup captured the group's state.
    public var index: LogIndex
    public var stateBytes: Int
    /// The group's history files in the backup.
    public var runs: [BackupStatus.File]
    /// Whether the operator has accepted that the history files in `runs` do not cover all flushes.
    public var lacksRuns = false
    /// The names of the attachment parts that the backup lacks. They count towards `runsMaximum`.
    public var lostParts: [String] = []

    public init(index: LogIndex, stateBytes: Int, runs: [BackupStatus.File]) {
        self.index = index
        self.stateBytes = stateBytes
        self.runs = runs
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("index", numbered: index)
        json.member("state_bytes", Int64(stateBytes))
        json.member("runs", runs)
        if lacksRuns { json.member("lacks_runs", true) }
        if !lostParts.isEmpty { json.member("lost_parts", texts: lostParts) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "backup")
        index = LogIndex(UInt64(try fields.size("index")))
        stateBytes = try fields.size("state_bytes")
        runs = try fields.list("runs")
        lacksRuns = try fields.flagIfAny("lacks_runs")
        lostParts = try fields.textsIfAny("lost_parts")
        guard index > .zero else { throw .invalidField("index", expected: "at least 1") }
        guard (1...Self.stateBytesMaximum).contains(stateBytes) else {
            throw .invalidField("state_bytes", expected: "1 to \(Self.stateBytesMaximum)")
        }
        guard runs.count <= Self.runsMaximum, runs.allSatisfy({ $0.bytes > 0 }) else {
            throw .invalidField("runs", expected: "at most \(Self.runsMaximum), and none empty")
        }
        guard runs.count + lostParts.count <= Self.runsMaximum else {
            throw .invalidField("lost_parts", expected: "at most \(Self.runsMaximum - runs.count)")
        }
    }
}

/// The request `POST /admin/v1/rebuild/piece`. Its body is a piece of the backup that the node has
/// asked for with `RebuildProgress.wants`.
public struct RebuildPiece: AdminInput {
    public static let bytesMaximum = 1 << 20

    /// The id of the rebuild, as in `RebuildRequest`.
    public let rebuild: UInt64
    /// The name of a history file or an attachment part; empty for the state.
    public let file: String
    public let offset: Int
    public let bytes: Bytes

    public init(_ bytes: Bytes, of file: String, at offset: Int, for rebuild: UInt64) {
        self.rebuild = rebuild
        self.file = file
        self.offset = offset
        self.bytes = bytes
    }

    public var parts: AdminParts {
        let query = "rebuild=\(HexDigits.encode(rebuild))&offset=\(offset)"
        return AdminParts(query: query + "&file=\(PercentText.encode(file))", body: bytes)
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        guard let rebuild = parts.value(of: "rebuild").flatMap({ UInt64($0, radix: 16) }) else {
            throw .invalidField("rebuild", expected: "hexadecimal digits")
        }
        guard let offset = parts.value(of: "offset").flatMap({ Int($0) }), offset >= 0 else {
            throw .invalidField("offset", expected: "a number")
        }
        guard let file = PercentText.decode(parts.value(of: "file") ?? "") else {
            throw .invalidField("file", expected: "a name")
        }
        guard (1...Self.bytesMaximum).contains(parts.body.count) else {
            throw .invalidField("body", expected: "1 to \(Self.bytesMaximum) bytes")
        }
        self.init(parts.body, of: file, at: offset, for: rebuild)
    }
}

/// The answer to each step and piece of a rebuild. It says what to send next.
public enum RebuildProgress: AdminShape {
    /// The node wants a piece with exactly these bytes of this file. The name is empty for the
    /// state.
    case wants(String, Range<Int>)
    /// The node is busy. Send the step `poll`.
    case working
    /// The node has everything. Send the step `finish`.
    case ready
    /// The node has installed the new replica, and the rebuild is over.
    case done

    public func writeMembers(into json: inout JSONWriter) {
        switch self {
        case .wants(let file, let range):
            json.member("stage", "wants")
            json.member("file", file)
            json.member("offset", Int64(range.lowerBound))
            json.member("bytes", Int64(range.count))
        case .working: json.member("stage", "working")
        case .ready: json.member("stage", "ready")
        case .done: json.member("stage", "done")
        }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        switch try fields.text("stage") {
        case "wants":
            let (offset, count) = (try fields.size("offset"), try fields.size("bytes"))
            guard (1...RebuildPiece.bytesMaximum).contains(count) else {
                throw .invalidField("bytes", expected: "1 to \(RebuildPiece.bytesMaximum)")
            }
            self = .wants(try fields.text("file"), offset..<offset + count)
        case "working": self = .working
        case "ready": self = .ready
        case "done": self = .done
        default: throw .invalidField("stage", expected: "one of wants, working, ready, done")
        }
    }
}

/// The timelines of a backup's groups: the body of `POST /admin/v1/rebuild/origin`. They tell a
/// backup of this cluster from that of another one with the same name.
public struct BackupTimelines: AdminShape, AdminInput {
    public var timelines: [TimelineID]

    public init(_ timelines: [TimelineID]) { self.timelines = timelines }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("timelines", ids: timelines)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        timelines = try AdminFields(value, of: "request").idsIfAny("timelines")
        // Each group has one timeline. There can be a message group and a membership group for each
        // partition.
        let maximum = 2 * Int(Limits.partitionsCount)
        guard timelines.count <= maximum else {
            throw .invalidField("timelines", expected: "at most \(maximum)")
        }
    }
}

/// Whether a backup is from this cluster, as one node finds by comparing `BackupTimelines` with the
/// timelines of its replicas.
public enum BackupOrigin: String, CaseIterable, AdminShape {
    /// One of the node's replicas has had one of the backup's timelines.
    case thisCluster = "this"
    /// No replica has had one, and at least one replica still remembers all its timelines.
    case otherCluster = "other"
    /// No replica remembers one. That proves nothing, since a replica keeps only its latest
    /// timelines.
    case unknown

    public func writeMembers(into json: inout JSONWriter) { json.member("cluster", rawValue) }

    public init(from value: JSONValue) throws(AdminFailure) {
        self = try AdminFields(value, of: "answer").choice("cluster")
    }
}
