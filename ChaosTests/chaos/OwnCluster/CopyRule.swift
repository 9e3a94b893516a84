import Configuration

/// What becomes of one key of a user's configuration file in the copy on which `--config` runs.
///
/// Only the keys that are listed here as copied reach a run. A new key is left out until it is
/// listed, and a test demands that each key is listed. Only numbers can be copied as settings, so
/// no setting can name a host, a file or a secret.
///
/// A setting that would defeat the workload is left out too, with a notice. If `chaos` refused it,
/// users would edit their file, and then test a different configuration from the one that they run.
public enum CopyRule: Hashable, Sendable {
    /// The key is part of the `ClusterShape`.
    case shape
    case copied
    /// The key is copied unless it is below its default, which could refuse the run's clients. With
    /// `orZero`, 0 means no limit, and is copied too.
    case copiedUnlessLowered(orZero: Bool)
    case leftOut(Reason)

    /// Why a key is left out, in words that follow "because".
    public enum Reason: String, CaseIterable, Sendable {
        case ownPlace = "the copy has its own name, addresses, folders and secrets"
        case outside = "the copy uses no outside service"
        case certificates = "the copy reads no certificates (a plan with tls makes its own)"
        case accounts = "the test's users must be free to register, stay logged in, chat and upload"
        case rates = "the test's clients share one address, and are far faster than people"
        case lowered = "a limit below its default could refuse the test's clients"
        case expiry = "the checkers would take expired messages for lost ones"
        case heartbeat = "the checkers count on a ping every 5 s"
        case backups = "a new cluster has no backup, so it would never count as healthy"
        case splits = "chaos must know all groups, so only the plan may split them"
        case unused = "the test does not use it"
    }

    /// - Parameter key: such as `shards`, `nodes.zone` or `raft.quorumTimeoutMilliseconds`.
    /// - Returns: nil if the key is not listed.
    public static func of(_ key: String) -> CopyRule? { byKey[key] }

    private static let byKey: [String: CopyRule] = Dictionary(
        uniqueKeysWithValues: (shapeAndSurroundings + copiedKeys + limitsOnClients).flatMap { row in
            row.names.split(whereSeparator: \.isWhitespace).map { (row.prefix + $0, row.rule) }
        })

    private typealias Row = (rule: CopyRule, prefix: String, names: String)

    private static let shapeAndSurroundings: [Row] = [
        (.shape, "", "shards replicas"),
        (.shape, "nodes.", "id zone roles"),
        (.leftOut(.ownPlace), "", "cluster stateDirectory secretDirectory seeds trustedNetworks"),
        (.leftOut(.ownPlace), "nodes.", "host bindHost adminHost clientURL dataDirectory"),
        (.leftOut(.ownPlace), "nodes.", "peerPort clientPort adminPort coordinationPort"),
        (.leftOut(.certificates), "", "tls"),
        (.leftOut(.outside), "", "hooks push mail proxy"),
        (.leftOut(.outside), "accounts.", "issuers appKeys"),
        (
            .leftOut(.outside), "bucket.",
            "afterSeconds coolingIntervalSeconds secondDeletionSeconds"
        ),
        (.leftOut(.outside), "bucket.", "probeIntervalSeconds requestTimeoutMilliseconds"),
        (.leftOut(.outside), "bucket.", "cacheBytesMaximum"),
        (.leftOut(.backups), "backup.", "ageSecondsMaximum"),
        (.leftOut(.unused), "", "accounts.directory gateway.originsAllowed"),
        (.leftOut(.unused), "", "gateway.proxiesCount coordination.wordsAllowed"),
    ]

    private static let limitsOnClients: [Row] = [
        (.leftOut(.accounts), "accounts.", "openRegistration reach strict passwordHashCost"),
        (.leftOut(.accounts), "accounts.", "tokenLifetimeSeconds logInSecondsMaximum"),
        (.leftOut(.accounts), "gateway.", "attachmentTypesAllowed"),
        (.leftOut(.rates), "gateway.", "messagesPerSecond messagesBurst requestsPerUserPerSecond"),
        (.leftOut(.rates), "gateway.", "connectionsPerAddressMaximum requestsPerAddressPerSecond"),
        (.leftOut(.expiry), "chats.", "retentionSeconds"),
        (.leftOut(.heartbeat), "gateway.", "heartbeatMilliseconds"),
        (
            .copiedUnlessLowered(orZero: false), "",
            """
            chats.membersMaximum chats.textScalarsMaximum chats.threadPositionsMaximum
            gateway.attachmentBytesMaximum gateway.attachmentQuotaBytes gateway.connectionsMaximum
            gateway.admissionsBurst history.unusedAttachmentSeconds coordination.treeBytesMaximum
            coordination.znodesMaximum coordination.watchBytesPerHostMaximum
            coordination.extraSessionsPerHostMaximum
            """
        ),
        (
            .copiedUnlessLowered(orZero: true), "",
            """
            gateway.sessionsPerUserMaximum gateway.admissionsPerSecondMaximum
            coordination.connectionsPerHostMaximum
            """
        ),
        (.leftOut(.splits), "controller.", "splitStateBytes splitHistoryBytes"),
    ]

    private static let copiedKeys: [Row] = [
        (.copied, "gateway.", "attachmentsMayFillDisks"),
        (
            .copied, "raft.",
            """
            heartbeatIntervalMilliseconds electionTimeoutMillisecondsMinimum
            electionTimeoutMillisecondsMaximum quorumTimeoutMilliseconds
            leaderLossDelayMillisecondsMaximum commitNoticeDelayMilliseconds appendEntriesMaximum
            appendBytesMaximum windowEntriesMaximum windowBytesMaximum windowAppendsMaximum
            uncommittedBytesMaximum uncommittedEntriesMaximum applyEntriesMaximum applyBytesMaximum
            readsWaitingMaximum
            """
        ),
        (
            .copied, "history.",
            """
            sealBytes runBytesMaximum mergeBytesPerSecondMaximum scrubBytesPerSecondMaximum
            scrubIntervalSeconds purgeDelaySeconds directoryBytesMaximum
            """
        ),
        (
            .copied, "replication.",
            """
            snapshotLogBytes snapshotLogEntries keptEntries snapshotPartBytes
            snapshotBytesPerSecondMaximum snapshotAnswerMilliseconds snapshotResumeMilliseconds
            """
        ),
        (.copied, "log.", "segmentBytes batchBytesMaximum spareSegments segmentsMaximum"),
        (
            .copied, "peering.",
            """
            redialMillisecondsMinimum redialMillisecondsMaximum greetingTimeoutMilliseconds
            frameBytesMaximum
            """
        ),
        (
            .copied, "routing.",
            """
            requestTimeoutMilliseconds retryIntervalMilliseconds retryIntervalMillisecondsMaximum
            waitingRequestsMaximum
            """
        ),
        (
            .copied, "delivery.",
            """
            recentEffectsMaximum progressIntervalMilliseconds silenceMillisecondsMaximum
            batchEffectsMaximum backlogBytesMaximum markIntervalMilliseconds
            """
        ),
        (
            .copied, "gateway.",
            """
            helloTimeoutMilliseconds sessionQueueBytesMaximum connectionQueueBytesMaximum
            stuckSocketMilliseconds announcementTimeoutMilliseconds goawayPerSecondMaximum
            relocationDelayMilliseconds goawayJitterMilliseconds goawayGraceMilliseconds
            drainTimeoutMilliseconds outstandingMaximum waitingMaximum passwordJobsMaximum
            httpHeadTimeoutMilliseconds bodyTimeoutMilliseconds idleTimeoutMilliseconds
            """
        ),
        (
            .copied, "coordination.",
            """
            tickMilliseconds sessionTimeoutMillisecondsMinimum sessionTimeoutMillisecondsMaximum
            unfinishedBytesPerHostMaximum pathBytesMaximum pathDepthMaximum outstandingMaximum
            backlogBytesMaximum leaderlessMilliseconds
            """
        ),
        (
            .copied, "controller.",
            """
            coalesceMilliseconds crashGraceMilliseconds firstSightGraceMilliseconds
            arcsPerStepMaximum stepMilliseconds flapDelayMilliseconds replicaGraceMilliseconds
            leaderGraceMilliseconds
            """
        ),
        (.copied, "chats.", "recentMessagesCount"),
    ]
}

extension SettingKey {
    /// Such as `raft.quorumTimeoutMilliseconds`.
    var fullName: String { "\(section).\(name)" }
}
