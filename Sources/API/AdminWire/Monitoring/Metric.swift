/// The table of metrics. `/metrics`, `clusterctl metrics` and the dashboard are made from it.
public enum Metric: String, CaseIterable, Sendable {
    case problems = "rookery_problems"
    case criticalProblems = "rookery_critical_problems"
    case nodesTooSlow = "rookery_nodes_too_slow"
    case messages = "rookery_messages_total"
    case sendSeconds = "rookery_send_seconds"
    case commitSeconds = "rookery_commit_seconds"
    case syncSeconds = "rookery_sync_seconds"
    case roundTripSeconds = "rookery_round_trip_seconds"
    case requests = "rookery_requests_total"
    case refused = "rookery_refused_total"
    case overloaded = "rookery_overloaded"
    case shed = "rookery_shed_total"
    case pushes = "rookery_pushes_total"
    case gaps = "rookery_gaps_total"
    case usersOnline = "rookery_users_online"
    case clientConnections = "rookery_client_connections"
    case connections = "rookery_connections"
    case reconnects = "rookery_reconnects_total"
    case requestsWaiting = "rookery_requests_waiting"
    case hookWaiting = "rookery_hook_waiting"
    case checks = "rookery_checks_total"
    case checkSeconds = "rookery_check_seconds"
    case notifications = "rookery_notifications_total"
    case notificationsWaiting = "rookery_notifications_waiting"
    case groupLeader = "rookery_group_leader"
    case elections = "rookery_elections_total"
    case replicaLagEntries = "rookery_replica_lag_entries"
    case groupTerm = "rookery_group_term"
    case groupCommit = "rookery_group_commit"
    case groupApplied = "rookery_group_applied"
    case stateBytes = "rookery_state_bytes"
    case accounts = "rookery_accounts"
    case crossPartitionCommandsWaiting = "rookery_notes_waiting"
    case nodes = "rookery_nodes"
    case groupsChanging = "rookery_groups_changing"
    case replicasToMove = "rookery_replicas_to_move"
    case moveBytesLeft = "rookery_move_bytes_left"
    case logSegments = "rookery_log_segments"
    case diskFreeBytes = "rookery_disk_free_bytes"
    case diskUsedBytes = "rookery_disk_used_bytes"
    case diskFull = "rookery_disk_full"
    case bucketColdBytes = "rookery_bucket_cold_bytes"
    case bucketWaitingBytes = "rookery_bucket_waiting_bytes"
    case bucketDeletions = "rookery_bucket_deletions_waiting"
    case bucketReads = "rookery_bucket_reads_total"
    case lastBackupSeconds = "rookery_last_backup_timestamp_seconds"
    case cpuSeconds = "rookery_cpu_seconds_total"
    case residentBytes = "rookery_resident_bytes"
    case longestTurnSeconds = "rookery_longest_turn_seconds"
    case clockOffsetSeconds = "rookery_clock_offset_seconds"
    case dropped = "rookery_dropped_total"
    case buildInfo = "rookery_build_info"

    public enum Kind: String, Sendable {
        /// Only grows while the process runs.
        case counter
        /// Goes up and down.
        case gauge
        case histogram
    }

    /// The upper ends of the buckets of all histograms.
    static let boundsMicroseconds: [UInt64] = [
        100, 250, 500, 1_000, 2_000, 3_000, 5_000, 10_000, 20_000, 50_000, 100_000, 250_000,
        500_000, 1_000_000, 2_500_000, 10_000_000,
    ]

    public var name: String { rawValue }
    public var kind: Kind { row.kind }
    public var labels: [String] { row.labels }
    /// The description for Prometheus. It must be one line without backslashes, because it is not
    /// escaped.
    public var help: String { row.help }

    private var row: (kind: Kind, labels: [String], help: String) {
        switch self {
        case .problems: (.gauge, ["code"], "Problems of the whole cluster, as this node sees them.")
        case .criticalProblems: (.gauge, ["code"], "Those of the problems that are critical.")
        case .nodesTooSlow: (.gauge, [], "Nodes whose disk or link is too slow for an election.")
        case .messages:
            (.counter, ["result"], "Messages that groups answered: accepted, duplicate, refused.")
        case .sendSeconds:
            (.histogram, [], "Time from passing a message to its group until it is accepted.")
        case .commitSeconds:
            (.histogram, [], "Time from proposal to apply at the leader, of sampled batches.")
        case .syncSeconds: (.histogram, [], "Time to write and sync a batch of the log.")
        case .roundTripSeconds: (.gauge, ["peer"], "Round trip to another node.")
        case .requests: (.counter, ["route", "status"], "Answered HTTP requests of clients.")
        case .refused: (.counter, ["code"], "Errors sent to clients.")
        case .overloaded: (.gauge, [], "1 while the node itself is behind, and so sheds load.")
        case .shed: (.counter, ["kind"], "Load that was shed: typing, message, request.")
        case .pushes: (.counter, [], "Entries pushed to sessions.")
        case .gaps: (.counter, [], "Gaps pushed to sessions.")
        case .usersOnline: (.gauge, [], "Users with an open session on this node.")
        case .clientConnections:
            (.gauge, ["home"], "Open sessions, by whether this is their home node.")
        case .connections: (.gauge, [], "Client sockets.")
        case .reconnects:
            (.counter, [], "Sessions of returning clients, which sent a cursor or asked to resume.")
        case .requestsWaiting: (.gauge, [], "Requests without a result yet.")
        case .hookWaiting:
            (.gauge, ["hook"], "Entries that wait for a hook, in up to 2,048 chats per group.")
        case .checks:
            (
                .counter, ["result"],
                "Checks of messages by the app: accepted, changed, refused, failed, overloaded."
            )
        case .checkSeconds: (.histogram, [], "Time that the app takes to check a message.")
        case .notifications:
            (
                .counter, ["provider", "outcome"],
                "Requests to push services: delivered, dead (invalid push token), rejected, failed."
            )
        case .notificationsWaiting:
            (
                .gauge, ["provider"],
                "Entries whose notifications are still pending, in up to 2,048 chats per group."
            )
        case .groupLeader: (.gauge, ["group"], "1 if this node leads the group.")
        case .elections: (.counter, ["group"], "Elections in which this node was a candidate.")
        case .replicaLagEntries:
            (.gauge, ["group"], "At the leader, entries that the slowest replica lacks.")
        case .groupTerm: (.gauge, ["group"], "Term of the group.")
        case .groupCommit: (.gauge, ["group"], "Commit index.")
        case .groupApplied: (.gauge, ["group"], "Applied index.")
        case .stateBytes:
            (.gauge, ["group"], "Size of the last snapshot and of the commands since.")
        case .accounts: (.gauge, ["group"], "Accounts in a membership group.")
        case .crossPartitionCommandsWaiting:
            (.gauge, ["group"], "Changes that a membership group has yet to pass to others.")
        case .nodes: (.gauge, ["state"], "Nodes in the node list: active, draining, leaving, gone.")
        case .groupsChanging: (.gauge, ["change"], "Groups of the cluster that move or split.")
        case .replicasToMove: (.gauge, [], "Replicas that leaving nodes still have.")
        case .moveBytesLeft:
            (.gauge, [], "Bytes that the new replicas of moving groups still lack.")
        case .logSegments: (.gauge, [], "Segments of the write-ahead log.")
        case .diskFreeBytes: (.gauge, [], "Free space of the data directory's disk.")
        case .diskUsedBytes: (.gauge, [], "Used or reserved space of the data directory's disk.")
        case .diskFull: (.gauge, [], "1 while the node rejects writes.")
        case .bucketColdBytes:
            (.gauge, ["group"], "At the leader, attachments in the bucket.")
        case .bucketWaitingBytes:
            (.gauge, ["group"], "At the leader, old attachments not yet moved to the bucket.")
        case .bucketDeletions:
            (.gauge, ["group"], "At the leader, objects that have yet to be deleted.")
        case .bucketReads:
            (.counter, ["result"], "Attachment parts wanted from the bucket: read, cached, failed.")
        case .lastBackupSeconds:
            (.gauge, [], "Unix time at which the last backup was completed; 0 if none was.")
        case .cpuSeconds: (.counter, [], "Processor time of all threads.")
        case .residentBytes: (.gauge, [], "Resident memory.")
        case .longestTurnSeconds: (.gauge, [], "Longest iteration of the node's event loop.")
        case .clockOffsetSeconds:
            (
                .gauge, [],
                "How far this clock is ahead of the median of itself and the other nodes' clocks"
                    + " heard in the last 10 s. Of only two clocks, one stands for the median."
            )
        case .dropped: (.counter, ["reason"], "Messages of peers that were dropped, by reason.")
        case .buildInfo: (.gauge, ["version", "commit"], "Always 1.")
        }
    }
}
