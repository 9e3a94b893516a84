import Base
import Settings

/// The keys of the numeric settings in the configuration file, section by section. Each has its
/// section, name, setting, range, and the description for `reference.json5`.
///
/// A new setting needs one entry here. A new limit that all replica groups follow needs one in
/// `MachineLimits` instead.
public enum SettingTable {
    public static let keys: [SettingKey] =
        consensus + storage + bucket + links + clients + MachineLimits.all.map { SettingKey($0) }

    /// The names of the file's JSON objects that contain the keys, in the order of
    /// `reference.json5`.
    public static let sections: [String] = keys.map(\.section).reduce(into: []) { sections, next in
        if !sections.contains(next) { sections.append(next) }
    }

    public static func keys(of section: String) -> [SettingKey] {
        keys.filter { $0.section == section }
    }

    /// The keys whose values differ.
    public static func changes(
        from old: ClusterSettings, to new: ClusterSettings
    ) -> [SettingKey] {
        keys.filter { $0.value(in: old) != $0.value(in: new) }
    }

    // MARK: Raft and replication

    private static let consensus: [SettingKey] = [
        SettingKey(
            "raft", "heartbeatIntervalMilliseconds",
            .milliseconds(\.node.replica.raft.heartbeatInterval), 1...10_000,
            "Interval between heartbeats. Lower: failures are detected sooner, more messages."),
        SettingKey(
            "raft", "electionTimeoutMillisecondsMinimum",
            .milliseconds(\.node.replica.raft.electionTimeoutMinimum), 10...60_000,
            "Shortest silence of the leader after which a follower campaigns; at least three"
                + " heartbeats. Lower: shorter outages, more needless elections on a slow disk or"
                + " network."),
        SettingKey(
            "raft", "electionTimeoutMillisecondsMaximum",
            .milliseconds(\.node.replica.raft.electionTimeoutMaximum), 11...120_000,
            "The longest such silence. Closer to the minimum: more split votes."),
        SettingKey(
            "raft", "quorumTimeoutMilliseconds",
            .milliseconds(\.node.replica.raft.quorumTimeout), 10...60_000,
            "A leader without a quorum for this long steps down; at least three heartbeats."),
        SettingKey(
            "raft", "leaderLossDelayMillisecondsMaximum",
            .milliseconds(\.node.replica.raft.leaderLossDelayMaximum), 0...10_000,
            "When a leader's process ends, followers campaign after a random part of this delay."),
        SettingKey(
            "raft", "commitNoticeDelayMilliseconds",
            .milliseconds(\.node.replica.raft.commitNoticeDelay), 0...10_000,
            "Followers learn of a commit with the next append or heartbeat, but no later than"
                + " this. Lower: more messages."
        ),
        SettingKey(
            "raft", "appendEntriesMaximum",
            .count(\.node.replica.raft.appendEntriesMaximum, of: "entries"),
            1...1_000_000, "Entries in one append."),
        SettingKey(
            "raft", "appendBytesMaximum", .bytes(\.node.replica.raft.appendBytesMaximum),
            1...16_777_216, "Bytes of entries in one append. A larger entry is sent alone."),
        SettingKey(
            "raft", "windowEntriesMaximum",
            .count(\.node.replica.raft.windowEntriesMaximum, of: "entries"),
            1...10_000_000,
            "Unacknowledged entries sent to a follower. Lower: slow links are used less."),
        SettingKey(
            "raft", "windowBytesMaximum", .bytes(\.node.replica.raft.windowBytesMaximum),
            1...1_073_741_824, "Unacknowledged bytes sent to a follower."),
        SettingKey(
            "raft", "windowAppendsMaximum",
            .count(\.node.replica.raft.windowAppendsMaximum, of: "appends"),
            1...65_536, "Unacknowledged appends sent to a follower."),
        SettingKey(
            "raft", "uncommittedBytesMaximum",
            .bytes(\.node.replica.raft.uncommittedBytesMaximum), 1...4_294_967_296,
            "Bytes of uncommitted proposals; further ones are rejected as overloaded."),
        SettingKey(
            "raft", "uncommittedEntriesMaximum",
            .count(\.node.replica.raft.uncommittedEntriesMaximum, of: "entries"), 1...100_000_000,
            "Uncommitted proposals; further ones are rejected as overloaded."),
        SettingKey(
            "raft", "applyEntriesMaximum",
            .count(\.node.replica.raft.applyEntriesMaximum, of: "entries"),
            1...1_000_000,
            "Entries that a replica applies in one iteration of the event loop. Higher: other work"
                + " waits longer."),
        SettingKey(
            "raft", "applyBytesMaximum", .bytes(\.node.replica.raft.applyBytesMaximum),
            1...268_435_456, "Bytes applied in one step. A larger entry is applied alone."),
        SettingKey(
            "raft", "readsWaitingMaximum",
            .count(\.node.replica.raft.readsWaitingMaximum, of: "reads"),
            1...10_000_000, "Reads that wait for a quorum; further ones are rejected."),
        SettingKey(
            "history", "sealBytes", .bytes(\.node.replica.sealBytes), 1_024...1_073_741_824,
            "Entries of a group that stay in memory until they are flushed to a history file."
                + " Lower: less memory, faster starts, more merging."),
        SettingKey(
            "history", "runBytesMaximum", .bytes(\.node.history.runBytesMaximum),
            1_024...1_099_511_627_776,
            "History files are not merged if the result would be larger. A merge needs twice this"
                + " much free space. Lower: more reads for a page."),
        SettingKey(
            "history", "mergeBytesPerSecondMaximum",
            .bytes(\.node.history.mergeBytesPerSecondMaximum),
            1_024...1_099_511_627_776,
            "Bytes that merging writes in a second. Higher: slower syncs of the log."),
        SettingKey(
            "history", "scrubBytesPerSecondMaximum",
            .bytes(\.node.history.scrubBytesPerSecondMaximum), 1_024...1_099_511_627_776,
            "Bytes that a scrub reads in a second."),
        SettingKey(
            "history", "scrubIntervalSeconds", .seconds(\.node.history.scrubInterval),
            1...31_536_000, "The interval at which all files are read and checked."),
        SettingKey(
            "history", "purgeDelaySeconds", .seconds(\.node.history.purgeDelay), 1...31_536_000,
            "How long deleted texts may stay on the disk. A purge rewrites all history files of a"
                + " group."),
        SettingKey(
            "history", "unusedAttachmentSeconds", .seconds(\.node.history.unusedAttachmentLifetime),
            60...31_536_000,
            "How long an attachment that nothing refers to stays after it was uploaded or sent."),
        SettingKey(
            "history", "directoryBytesMaximum", .bytes(\.node.history.directoryBytesMaximum),
            0...1_099_511_627_776,
            "Memory for the directories of history files. Lower: more reads for a page."),
        SettingKey(
            "backup", "ageSecondsMaximum", .seconds(\.node.backupAgeMaximum), 0...31_536_000,
            "When the last backup is too old; 0 for never. For nightly backups, 129600 fits."),
        SettingKey(
            "replication", "snapshotLogBytes", .bytes(\.node.replica.snapshotLogBytes),
            1_024...1_099_511_627_776,
            "A replica saves a snapshot when its log since the last one exceeds this size and that"
                + " of the snapshot. Lower: faster starts, more writing."),
        SettingKey(
            "replication", "snapshotLogEntries",
            .count(\.node.replica.snapshotLogEntries, of: "entries"),
            1...1_000_000_000, "A replica saves a snapshot after this many entries at the latest."),
        SettingKey(
            "replication", "keptEntries", .count(\.node.replica.keptEntries, of: "entries"),
            0...100_000_000,
            "Entries kept in the log after a snapshot, for followers that lag a little. Lower:"
                + " they need snapshots more often."),
        SettingKey(
            "replication", "snapshotPartBytes", .bytes(\.node.replica.snapshotPartBytes),
            1_024...1_048_576, "Bytes of one piece when a snapshot is sent to a follower."),
        SettingKey(
            "replication", "snapshotBytesPerSecondMaximum",
            .bytes(\.node.replica.snapshotBytesPerSecondMaximum), 0...1_099_511_627_776,
            "Bytes of snapshots that a node sends in a second. 0: no limit. Lower: more bandwidth"
                + " for messages, followers lag longer."),
        SettingKey(
            "replication", "snapshotAnswerMilliseconds",
            .milliseconds(\.node.replica.snapshotAnswerTimeout), 100...3_600_000,
            "How long a leader waits for the answer to a piece of a snapshot before it stops the"
                + " transfer."
        ),
        SettingKey(
            "replication", "snapshotResumeMilliseconds",
            .milliseconds(\.node.replica.snapshotResumeTimeout), 0...3_600_000,
            "How long both sides keep an interrupted snapshot so that its transfer can resume."),
    ]

    // MARK: Disk

    private static let storage: [SettingKey] = [
        SettingKey(
            "log", "segmentBytes", .bytes(\.node.log.segmentBytes), 4_096...1_073_741_824,
            "Size of a segment of the write-ahead log, a multiple of 512. Higher: rarer rotation,"
                + " longer recovery."),
        SettingKey(
            "log", "batchBytesMaximum", .bytes(\.node.log.batchBytesMaximum), 256...536_870_912,
            "Bytes in one write; at most half a segment. Higher: fewer syncs, each takes longer."),
        SettingKey(
            "log", "spareSegments", .count(\.node.log.spareSegments, of: "segments"), 0...16,
            "Segments prepared in advance. When the disk is full, the log goes on in them: fewer"
                + " than 2 are not a safe reserve."),
        SettingKey(
            "log", "segmentsMaximum", .count(\.node.logSegmentsMaximum, of: "segments"), 2...4_096,
            "Segments of the write-ahead log. Groups that need older ones save a snapshot."),
    ]

    // MARK: Attachments in a bucket

    private static let bucket: [SettingKey] = [
        SettingKey(
            "bucket", "afterSeconds", .seconds(\.node.bucket.after), 0...315_360_000,
            "The age at which attachments move into the bucket, if one is on. Lower: less disk,"
                + " more downloads that depend on the bucket."),
        SettingKey(
            "bucket", "coolingIntervalSeconds", .seconds(\.node.bucket.coolingInterval),
            1...43_200,
            "Shortest interval at which a group removes copied attachments from the disks. Lower:"
                + " more snapshots."),
        SettingKey(
            "bucket", "secondDeletionSeconds", .seconds(\.node.bucket.secondDeletionDelay),
            1...2_592_000,
            "A deleted object is deleted again after this time, in case a delayed write has"
                + " brought it back."),
        SettingKey(
            "bucket", "probeIntervalSeconds", .seconds(\.node.bucket.probeInterval), 1...86_400,
            "Interval at which a leader reads a random object, to notice a bucket that fails."),
        SettingKey(
            "bucket", "requestTimeoutMilliseconds", .milliseconds(\.node.bucket.requestTimeout),
            100...60_000, "Time limit for a node's request to the bucket, with all its attempts."),
        SettingKey(
            "bucket", "cacheBytesMaximum", .bytes(\.node.bucket.cacheBytesMaximum),
            0...68_719_476_736,
            "Memory for attachments that were read from the bucket. Lower: more requests."),
    ]

    // MARK: Between nodes

    private static let links: [SettingKey] = [
        SettingKey(
            "peering", "redialMillisecondsMinimum", .milliseconds(\.node.peering.redialMinimum),
            1...60_000, "First delay after a failed connection attempt. It doubles with jitter."),
        SettingKey(
            "peering", "redialMillisecondsMaximum", .milliseconds(\.node.peering.redialMaximum),
            1...600_000, "The longest such delay. Higher: a node that returns is found later."),
        SettingKey(
            "peering", "greetingTimeoutMilliseconds",
            .milliseconds(\.node.peering.greetingTimeout), 10...60_000,
            "Time limit for a connection's handshake and first message; then it is closed."),
        SettingKey(
            "peering", "frameBytesMaximum", .bytes(\.node.frameBytesMaximum),
            65_536...16_777_216,
            "Bytes of the sections in one frame. Further ones are sent in the next frame."),
        SettingKey(
            "routing", "requestTimeoutMilliseconds", .milliseconds(\.node.router.requestTimeout),
            10...600_000, "Time limit for a request to a group; then timeout or no_quorum."),
        SettingKey(
            "routing", "retryIntervalMilliseconds", .milliseconds(\.node.router.retryInterval),
            1...60_000, "First interval between attempts while no leader is known."),
        SettingKey(
            "routing", "retryIntervalMillisecondsMaximum",
            .milliseconds(\.node.router.retryIntervalMaximum), 1...60_000,
            "The longest such interval."),
        SettingKey(
            "routing", "waitingRequestsMaximum",
            .count(\.node.router.waitingRequestsMaximum, of: "requests"), 1...100_000_000,
            "Pending requests to one group; further ones are rejected as overloaded."),
        SettingKey(
            "delivery", "recentEffectsMaximum",
            .count(\.node.delivery.recentEffectsMaximum, of: "effects"), 0...10_000_000,
            "Effects of a group kept in memory for subscribers that reconnect; older ones become"
                + " gaps."
        ),
        SettingKey(
            "delivery", "progressIntervalMilliseconds",
            .milliseconds(\.node.delivery.progressInterval), 1...60_000,
            "Longest interval at which a subscriber learns the log's position. If only"
                + " `silenceMillisecondsMaximum` is given, a third of that at most."),
        SettingKey(
            "delivery", "silenceMillisecondsMaximum", .milliseconds(\.node.delivery.silenceMaximum),
            10...600_000,
            "A node without messages from a group's leader for this long asks again, and looks for"
                + " another leader. If only `progressIntervalMilliseconds` is given, three times"
                + " that, and at least 300."),
        SettingKey(
            "delivery", "batchEffectsMaximum",
            .count(\.node.delivery.batchEffectsMaximum, of: "effects"), 1...1_000_000,
            "Effects in one batch to a subscriber."),
        SettingKey(
            "delivery", "backlogBytesMaximum", .bytes(\.node.delivery.backlogBytesMaximum),
            1_024...1_073_741_824,
            "Unsent bytes to a subscriber at which its stream pauses."),
        SettingKey(
            "delivery", "markIntervalMilliseconds", .milliseconds(\.node.markInterval), 1...60_000,
            "Interval at which a node stores the read and received positions of its users."
                + " A chat's first delivery in an interval does not wait."
                + " Higher: fewer log entries, later read receipts."),
    ]
}
