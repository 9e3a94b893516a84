public import Base

/// The chat history on one node's disk, and the work that keeps it intact.
public struct StorageStatus: AdminShape {
    /// The history of one replica.
    public struct Group: AdminShape {
        public var group: ReplicaGroupID
        public var flushes: UInt64 = 0
        /// Flushes whose history file is still being written.
        public var unwrittenFlushes: UInt64 = 0
        /// Flushes whose entries are in no intact history file of this replica.
        public var missingFlushes: UInt64 = 0
        /// The number of history files.
        public var runs: UInt64 = 0
        /// The size of all history files.
        public var runBytes: UInt64 = 0
        /// The size of the entries in memory that are not flushed yet.
        public var openBytes: UInt64 = 0
        /// The size in memory of the encoded state of all chats, without their entries.
        public var rowBytes: UInt64 = 0
        public var chats: UInt64 = 0
        /// The size of the history files that are due to be merged.
        public var mergeDebtBytes: UInt64 = 0
        /// History files that still have texts which the last purge must remove.
        public var unpurgedRuns: UInt64 = 0
        /// History files from before a split that still have chats of other groups.
        public var sharedRuns: UInt64 = 0
        public var attachments: UInt64 = 0
        public var attachmentBytes: UInt64 = 0
        /// Files of attachments that are missing or damaged.
        public var missingParts: UInt64 = 0

        public init(group: ReplicaGroupID) {
            self.group = group
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("group", numbered: group)
            json.member("seals", flushes)
            json.member("unwritten_seals", unwrittenFlushes)
            json.member("missing_seals", missingFlushes)
            json.member("runs", runs)
            json.member("run_bytes", runBytes)
            json.member("open_bytes", openBytes)
            json.member("row_bytes", rowBytes)
            json.member("chats", chats)
            json.member("merge_debt_bytes", mergeDebtBytes)
            json.member("unpurged_runs", unpurgedRuns)
            json.member("shared_runs", sharedRuns)
            json.member("attachments", attachments)
            json.member("attachment_bytes", attachmentBytes)
            json.member("missing_parts", missingParts)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "group")
            group = try fields.numbered("group")
            flushes = try fields.number("seals")
            unwrittenFlushes = try fields.number("unwritten_seals")
            missingFlushes = try fields.number("missing_seals")
            runs = try fields.number("runs")
            runBytes = try fields.number("run_bytes")
            openBytes = try fields.number("open_bytes")
            rowBytes = try fields.number("row_bytes")
            chats = try fields.number("chats")
            mergeDebtBytes = try fields.number("merge_debt_bytes")
            unpurgedRuns = try fields.number("unpurged_runs")
            if fields.value("shared_runs") != nil { sharedRuns = try fields.number("shared_runs") }
            attachments = try fields.number("attachments")
            attachmentBytes = try fields.number("attachment_bytes")
            missingParts = try fields.number("missing_parts")
        }
    }

    /// What happened to one file of the data directory.
    public struct Event: AdminShape {
        public var time: WallTime
        public var file: String
        /// Such as "repaired from n2".
        public var text: String

        public init(time: WallTime, file: String, text: String) {
            self.time = time
            self.file = file
            self.text = text
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("time", time.milliseconds)
            json.member("file", file)
            json.member("text", text)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "event")
            time = try fields.time("time")
            file = try fields.text("file")
            text = try fields.text("text")
        }
    }

    /// The number of events that a node keeps.
    public static let eventsMaximum = 64

    public var node: NodeID
    /// The space of the disk with the data directory.
    public var freeBytes: UInt64 = 0
    public var totalBytes: UInt64 = 0
    /// The hits and misses of the cache for the directories (block indexes) of history files.
    public var cacheHits: UInt64 = 0
    public var cacheMisses: UInt64 = 0
    /// Bytes written since the start: by flushes, by merges, and for history files fetched from
    /// other replicas.
    public var flushedBytes: UInt64 = 0
    public var mergedBytes: UInt64 = 0
    public var fetchedBytes: UInt64 = 0
    /// How much the present scrub has checked, and how much it checks in all. Both are 0 between
    /// scrubs.
    public var scrubbedBytes: UInt64 = 0
    public var scrubBytes: UInt64 = 0
    public var scrubsCompleted: UInt64 = 0
    /// Files found damaged, and files repaired, since the start.
    public var damagedCount: UInt64 = 0
    public var repairedCount: UInt64 = 0
    /// The blocks of history files that this node has read from other replicas.
    public var peerReads: UInt64 = 0
    public var groups: [Group] = []
    /// The newest last; at most `eventsMaximum`.
    public var events: [Event] = []
    /// The groups that this node leads and whose log time has jumped ahead by more than a day. That
    /// time may be wrong, so their purges keep expired messages until an operator accepts it.
    public var jumpedGroups: [ReplicaGroupID] = []
    /// In the answer to a purge: the purge keeps expired messages, because the node has heard the
    /// clocks of too few other nodes to be sure of the time.
    public var lacksClocks = false

    public init(node: NodeID) {
        self.node = node
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("free_bytes", freeBytes)
        json.member("total_bytes", totalBytes)
        json.member("cache_hits", cacheHits)
        json.member("cache_misses", cacheMisses)
        json.member("sealed_bytes", flushedBytes)
        json.member("merged_bytes", mergedBytes)
        json.member("fetched_bytes", fetchedBytes)
        json.member("scrubbed_bytes", scrubbedBytes)
        json.member("scrub_bytes", scrubBytes)
        json.member("scrubs_completed", scrubsCompleted)
        json.member("damaged_count", damagedCount)
        json.member("repaired_count", repairedCount)
        json.member("peer_reads", peerReads)
        json.member("groups", groups)
        json.member("events", events)
        if !jumpedGroups.isEmpty { json.member("jumped_groups", ids: jumpedGroups) }
        if lacksClocks { json.member("lacks_clocks", true) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "storage")
        node = try fields.numbered("node")
        freeBytes = try fields.number("free_bytes")
        totalBytes = try fields.number("total_bytes")
        cacheHits = try fields.number("cache_hits")
        cacheMisses = try fields.number("cache_misses")
        flushedBytes = try fields.number("sealed_bytes")
        mergedBytes = try fields.number("merged_bytes")
        fetchedBytes = try fields.number("fetched_bytes")
        scrubbedBytes = try fields.number("scrubbed_bytes")
        scrubBytes = try fields.number("scrub_bytes")
        scrubsCompleted = try fields.number("scrubs_completed")
        damagedCount = try fields.number("damaged_count")
        repairedCount = try fields.number("repaired_count")
        peerReads = try fields.number("peer_reads")
        groups = try fields.list("groups")
        events = try fields.list("events")
        jumpedGroups = try fields.idsIfAny("jumped_groups")
        lacksClocks = try fields.flagIfAny("lacks_clocks")
    }
}
