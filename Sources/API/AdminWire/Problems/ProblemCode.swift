/// The kinds of problems. They are listed, and shown, with causes before their effects.
public enum ProblemCode: String, CaseIterable, Sendable {
    case nodeSilent = "node_silent"
    case groupLost = "group_lost"
    case groupHalted = "group_halted"
    case groupLeaderless = "group_leaderless"
    case nodeFenced = "node_fenced"
    case replicaDamaged = "replica_damaged"
    case replicasDiffer = "replicas_differ"
    case diskFull = "disk_full"
    case diskStalled = "disk_stalled"
    case historyUnreadable = "history_unreadable"
    case secretsDiffer = "secrets_differ"
    case otherCluster = "other_cluster"
    case linkBroken = "link_broken"
    case nodeUnreported = "node_unreported"
    case restartBlocked = "restart_blocked"
    case nodeNotReady = "node_not_ready"
    case replicaBehind = "replica_behind"
    case votersMissing = "voters_missing"
    case changeStuck = "change_stuck"
    case badlyPlaced = "badly_placed"
    case filesDiffer = "files_differ"
    case diskFullSoon = "disk_full_soon"
    case diskSlow = "disk_slow"
    case linkSlow = "link_slow"
    case nodeOverloaded = "node_overloaded"
    case memoryFullSoon = "memory_full_soon"
    case clockOff = "clock_off"
    case versionsMixed = "versions_mixed"
    case upgradeUnfinished = "upgrade_unfinished"
    case certificateEnds = "certificate_ends"
    case backupOld = "backup_old"
    case bucketFailing = "bucket_failing"
    case checkFailing = "check_failing"
    case clientsRefused = "clients_refused"
    case keySuspended = "key_suspended"
    case hookParked = "hook_parked"
    case pushFailing = "push_failing"
    case mailFailing = "mail_failing"
    case historyKept = "history_kept"
    case purgeWaits = "purge_waits"
    case singlePoint = "single_point"
    case groupLarge = "group_large"
    case nodeDraining = "node_draining"
    case nodeNotice = "node_notice"

    public enum Severity: String, Sendable {
        /// Act now.
        case critical
        /// Act today.
        case warning
        /// Raises no alert.
        case notice
    }

    public var severity: Severity {
        switch self {
        case .nodeSilent, .groupLeaderless, .nodeFenced, .replicaDamaged, .replicasDiffer,
            .diskFull, .diskStalled, .historyUnreadable, .secretsDiffer, .groupLost,
            .groupHalted:
            .critical
        case .linkBroken, .nodeUnreported, .restartBlocked, .backupOld, .nodeNotReady,
            .replicaBehind, .votersMissing, .diskFullSoon, .diskSlow, .linkSlow, .nodeOverloaded,
            .memoryFullSoon, .clockOff, .versionsMixed, .certificateEnds, .clientsRefused,
            .hookParked, .pushFailing, .changeStuck, .filesDiffer, .purgeWaits, .otherCluster,
            .badlyPlaced, .mailFailing, .checkFailing, .historyKept, .bucketFailing,
            .upgradeUnfinished, .keySuspended:
            .warning
        case .groupLarge, .nodeDraining, .nodeNotice, .singlePoint: .notice
        }
    }

    /// How long a problem must last before it counts. Until then it is pending.
    var delaySeconds: UInt32 {
        switch self {
        case .nodeFenced, .replicaDamaged, .replicasDiffer, .diskFull, .votersMissing,
            .nodeOverloaded,
            .diskFullSoon, .memoryFullSoon, .certificateEnds, .hookParked, .nodeNotice,
            .diskStalled, .historyUnreadable, .secretsDiffer, .nodeUnreported, .restartBlocked,
            .backupOld, .pushFailing, .filesDiffer, .groupLarge, .nodeDraining, .purgeWaits,
            .otherCluster, .badlyPlaced, .singlePoint, .mailFailing, .checkFailing, .historyKept,
            .groupHalted, .keySuspended:
            0
        case .groupLeaderless, .groupLost: 2
        case .nodeSilent, .linkBroken, .clockOff: 5
        case .nodeNotReady, .linkSlow, .bucketFailing: 10
        case .replicaBehind: 30
        case .diskSlow, .clientsRefused, .changeStuck: 60
        case .versionsMixed, .upgradeUnfinished: 86_400
        }
    }

    /// The condition under which the problem is reported. `clusterctl explain` and the manual show
    /// this text, `means` and `todo`.
    public var when: String {
        switch self {
        case .nodeSilent: "A node has not answered for 5 s."
        case .groupLost: "All voters of a group answer, and no node that answers has its data."
        case .otherCluster:
            "A node with the cluster's name and secret, but another cluster id, was heard in the last 30 s."
        case .badlyPlaced:
            "A group depends on one node, host or zone, although another choice of voters would avoid that."
        case .singlePoint:
            "A group or the clients depend on one node, host or zone although the cluster has several, and no other choice of voters would help. It also appears if pods in Kubernetes do not know their zones."
        case .groupHalted:
            "A node was started with `--halt`, because an entry of a group crashes it."
        case .groupLeaderless: "A group has had no leader for 2 s."
        case .nodeFenced: "A node cannot confirm its registration."
        case .replicaDamaged:
            "A replica has stopped, or a node's log does not fit those of the others."
        case .replicasDiffer:
            "The last `clusterctl groups --digests` found different states at the same index."
        case .diskFull: "A node rejects writes because its disk has no space or no inodes left."
        case .diskStalled: "Reads or writes on a node's disk do not return."
        case .historyKept:
            "A node still has files of a replica that it no longer runs. The group lacks these files, or for an hour no leader has confirmed that they may be deleted."
        case .historyUnreadable:
            "A history file or an attachment is damaged, and no replica supplies it."
        case .secretsDiffer:
            "Two nodes have different secrets, so that one does not accept what the other signs."
        case .linkBroken: "Two running nodes have had no working link of their own for 5 s."
        case .nodeUnreported: "A node answers, but sends no report that can be read."
        case .restartBlocked:
            "A node could not start or join again with its present configuration, secrets or certificates."
        case .nodeNotReady: "A node has been starting or stopping for 10 s."
        case .replicaBehind:
            "A voter is not in step with its leader, and its lag has not shrunk for 30 s."
        case .votersMissing: "A group has fewer voters than the setting `replicas` asks for."
        case .changeStuck:
            "A move, a removal or a split has made no progress for a minute. It is critical while a split leaves partitions without a serving group."
        case .filesDiffer:
            "The nodes' configuration files differ in `hooks`, or in `appKeys`, `issuers`, `openRegistration`, `reach` or `directory` of `accounts`."
        case .groupLarge:
            "A group's snapshot is over twice the size at which `controller.splitStateBytes` splits it."
        case .nodeDraining: "An operator has drained a node, or removes it."
        case .diskFullSoon:
            "A disk is nearly full, or will be in 24 hours at the rate of the last hour. It is critical below two segments of the log, and while uploads are refused."
        case .diskSlow:
            "Syncs of the log have taken over 20 ms on average for a minute, or over 200 ms for 10 s. It is critical above 2 s. It also appears if reads of old messages or attachments have taken over 200 ms for 10 s."
        case .linkSlow:
            "A node's round trips have taken over 200 ms for 10 s. Between zones they must also be 200 ms above the shortest one, and twice as long. It is critical if two round trips and a sync take over 2 s."
        case .nodeOverloaded:
            "A node has shed load in 10 of the last 30 seconds, because it or the leaders of groups cannot keep up. It ends after 5 s without shedding."
        case .memoryFullSoon:
            "A node uses over 80% of its control group's memory, or of its share of the machine's."
        case .clockOff:
            "For 5 s, a node's clock has been more than 1 s from the median of its own clock and those that it has heard in the last 10 s. If there are only two clocks, one of them stands for the median. `clusterctl status` also compares the clocks of nodes that have no link."
        case .versionsMixed: "Nodes have run different versions or commits for 24 hours."
        case .upgradeUnfinished:
            "For 24 hours, all running nodes have supported a newer format than the cluster writes."
        case .certificateEnds:
            "A certificate of a node, of its chain or of an authority is in the last quarter of its validity, and ends within 14 days. It is critical from its end on."
        case .backupOld:
            "The last complete backup is older than `backup.ageSecondsMaximum`. A cluster"
                + " without any backup counts from the first attempt at one, or from its first"
                + " start if a configuration file sets that key."
        case .clientsRefused:
            "A node has answered over 1 in 100 requests with status 429 or 5xx for a minute."
        case .checkFailing:
            "A node's request to the app's check of messages has failed in the last 10 s, or in the last hour with no answer since."
        case .bucketFailing:
            "A request to the bucket for old attachments has failed, or found an object missing or wrong, with no success for 10 s. It also appears if a lifecycle rule of the bucket deletes objects, if copying stands still for a day, or if only some groups use the bucket. It is critical if files that have left the disks are missing, wrong or expiring."
        case .hookParked:
            "A hook has failed, or has refused one event, for 10 minutes, or it is that far behind."
        case .pushFailing:
            "A push service is out of reach, fails, or refuses a node's key or its notifications."
        case .mailFailing:
            "The mail server is out of reach, or has refused a node's last mail in the last hour."
        case .keySuspended:
            "A restore or a recovery has suspended a server key, because it may have lost the key's revocation."
        case .purgeWaits:
            "A group's time has jumped by over a day, because most clocks did or the group got no commands for that long."
        case .nodeNotice:
            "A node ignores a limit in its configuration file, has left out an event that a hook refused, or waits for the upgrade of old data."
        }
    }

    /// What the problem means for users and for the cluster.
    public var means: String {
        switch self {
        case .nodeSilent: "Its users move to other nodes. Each of its groups has one replica fewer."
        case .groupLost:
            "Nobody can use the chats or accounts of that group. It does not begin anew by itself."
        case .otherCluster:
            "That node gets no link and no data, so it does no harm. Clients that reach it see other data."
        case .badlyPlaced: "If that node, host or zone fails, the groups lose their majority."
        case .singlePoint:
            "If that node, host or zone fails, the groups lose their majority, or no node serves clients."
        case .groupHalted:
            "The halted replicas take no part in their group. They have lost nothing."
        case .groupLeaderless: "The group takes no writes and answers no reads."
        case .nodeFenced: "The node rejects clients until it reaches the leader of g0 again."
        case .replicaDamaged:
            "The node takes no part in some groups or in all. It does not recover by itself."
        case .replicasDiffer: "Users may read different data after a change of leader."
        case .diskFull:
            "The node serves reads. Groups need a majority of nodes with space to take writes."
        case .diskStalled: "The node leads no groups. Its groups have one replica fewer."
        case .historyKept:
            "The files may be the last copies, so the node keeps them. Purges do not remove deleted texts from them."
        case .historyUnreadable: "Users cannot read the messages or the attachment in that file."
        case .secretsDiffer: "Tokens work on some nodes only, so users must log in again and again."
        case .linkBroken:
            "A third node relays their messages, if one reaches both. Then they depend on it."
        case .nodeUnreported: "The node's problems are missing from this list."
        case .restartBlocked: "The node works now, but would stay away after a stop or a crash."
        case .nodeNotReady: "Load balancers send it no clients."
        case .replicaBehind: "The group may stall if it loses another voter."
        case .votersMissing: "The group survives fewer failures than planned."
        case .changeStuck:
            "A node cannot leave, or other moves and splits wait. While partitions wait, nobody serves their chats or accounts."
        case .filesDiffer:
            "A hook's events may wait until the nodes agree, a key works on some nodes only, and clients can use the node with the laxest rules."
        case .groupLarge: "The controller does not split it, since its users would wait for long."
        case .nodeDraining:
            "Other nodes take over its users and lead its groups. Load balancers send it no clients."
        case .diskFullSoon:
            "On a full disk the node rejects writes. Uploads stop earlier."
        case .diskSlow:
            "Messages wait longer if a majority needs this node. While the problem is critical, the node may be too slow for an election. Slow reads delay old messages and attachments if no other voter can lead."
        case .linkSlow:
            "Messages wait longer if a majority needs this node. While the problem is critical, the node may be too slow for an election."
        case .nodeOverloaded:
            "Some requests get `overloaded`. Clients retry them, so users see delays."
        case .memoryFullSoon: "The kernel ends a node that runs out of memory."
        case .clockOff:
            "The times in its log are wrong, and it may refuse valid certificates. If most clocks"
                + " are off, the times of messages are wrong too."
        case .versionsMixed: "What needs the new version stays off."
        case .upgradeUnfinished:
            "The features and protections that need the new format stay off."
        case .certificateEnds: "From its end on, apps and browsers cannot connect with TLS."
        case .backupOld: "A restore would lose everything since then."
        case .clientsRefused: "Clients wait and try again, so users see delays."
        case .checkFailing:
            "Users' messages wait, or with `onFailure: \"accept\"` are stored unchecked."
        case .bucketFailing:
            "Downloads of old attachments, backups and exports may fail. Files stay on the disks, and erased ones in the bucket. Messages and uploads go on."
        case .hookParked: "Its events wait, and its notifications are late."
        case .pushFailing: "Its notifications are late, and those that it rejects are lost."
        case .mailFailing:
            "Users get their codes and notices late, and never those that it rejects."
        case .keySuspended:
            "The key is refused, so the app's server or the bot that uses it does not work."
        case .purgeWaits: "Expired messages are hidden, but stay on the disks and in backups."
        case .nodeNotice:
            "The cluster works, but perhaps not as you expect. A node that waits serves no clients."
        }
    }

    /// What the operator should do.
    public var todo: String {
        switch self {
        case .nodeSilent: "Check its process, its machine and its network, and start it again."
        case .groupLost:
            "Put its voters' disks back. If such a node then reports `replica_damaged`, leave the"
                + " other nodes running, and restart it with the `--keep-log` that it names."
                + " Without these disks, use `clusterctl group recover` with"
                + " `--backup` or `--empty`."
        case .otherCluster:
            "Find out which of the two clusters has the data that you need. Stop the nodes of the other,"
                + " or correct their addresses. Keep their data directories: neither cluster has a"
                + " copy of the other's data."
        case .badlyPlaced:
            "Remove the obstacle that the message names. The controller then moves the voters by itself."
        case .singlePoint: "Do what the message says, or accept the risk."
        case .groupHalted:
            "Start the nodes with a corrected program and without `--halt`. If that takes too long,"
                + " `clusterctl group recover` gives up the entry and all later ones. For g0, add"
                + " `--recover-coordination` on one node instead."
        case .groupLeaderless:
            "Start a majority of its voters. If their disks are lost, use `clusterctl group"
                + " recover`."
        case .nodeFenced: "Check that g0 has a leader, then the network between the nodes."
        case .replicaDamaged:
            "Do what the message says, or read the errors in the node's log. If the other nodes"
                + " have all its data, stop it, move its data directory away and start it. Keep"
                + " that directory until a backup into a new folder succeeds."
        case .replicasDiffer:
            "Stop the node that differs from the majority, move its data directory away and"
                + " start it. Keep that directory until a backup into a new folder succeeds. Check"
                + " the node's memory and disk."
        case .diskFull: "Free or add space or inodes. The node notices it within about ten seconds."
        case .diskStalled:
            "Check the disk and the kernel's log. The node goes on when its disk answers again."
        case .historyKept:
            "Keep the node running, and solve `history_unreadable`. To give up the named files,"
                + " move them out of its data directory and restart it."
        case .historyUnreadable:
            "Start the group's other nodes. If all copies are damaged, copy the file from a backup into one data directory. If no backup has it, its contents are lost: save the rest with `clusterctl backup --accept-loss`."
        case .secretsDiffer:
            "Copy the secrets of the majority to the other nodes, and restart those."
        case .linkBroken:
            "Check the network between them: firewall, tunnel and MTU. The nodes keep dialling."
        case .nodeUnreported: "Check that it runs the same version and has the same admin token."
        case .restartBlocked:
            "Repair the file that the message names, and check it with `clusterctl config check`."
        case .nodeNotReady: "Check that a membership group has a leader, then read the node's log."
        case .replicaBehind:
            "Wait if the node receives a snapshot. Otherwise check its disk and network."
        case .votersMissing:
            "Wait for the controller, or use `clusterctl group add-learner` and `group"
                + " promote`."
        case .changeStuck:
            "Remove the obstacle that the message names. The change then goes on by itself."
                + " `clusterctl node undrain` ends a removal, and `clusterctl group cancel` a move."
        case .filesDiffer:
            "Make the configuration files agree, and restart the nodes whose files changed. For `openRegistration`, `reach` and `directory`, SIGHUP is enough."
        case .groupLarge: "Split it at a quiet hour with `clusterctl group split`."
        case .nodeDraining: "When the node should serve again, use `clusterctl node undrain`."
        case .diskFullSoon:
            "Free or add space. Deleting uploads frees it too, as `clusterctl user erase` does."
        case .diskSlow: "Stop other work on that disk, or move the data directory to a faster one."
        case .linkSlow:
            "Check the node's network and processor for overload. If the nodes are just far apart, give them different zones."
        case .nodeOverloaded:
            "Stop a program that sends too much, or lower the limits in `gateway`. If the load is normal, add nodes or faster processors, and split busy groups."
        case .memoryFullSoon: "Add memory or raise the limit."
        case .clockOff: "Repair the time service of its machine."
        case .versionsMixed: "Install the same build on all nodes, then see `clusterctl upgrade`."
        case .upgradeUnfinished:
            "When you are sure that you will not go back, run `clusterctl upgrade finish`."
        case .certificateEnds:
            "Replace the file that the message names. The node reads it within a second."
        case .backupOld: "Repair the job that makes backups, or run `clusterctl backup`."
        case .clientsRefused:
            "Solve other problems first. Then raise the limits in `gateway`, or add nodes."
        case .checkFailing:
            "Repair the service at the URL of the hook with the event `check`, or remove the hook."
        case .bucketFailing:
            "Check the service, its lifecycle rules, the secret `bucket` and the node's firewall."
                + " Then run `clusterctl bucket check`."
        case .hookParked:
            "Repair the service at the hook's URL, or make it faster. The node keeps trying."
                + " To give up an event that the problem names, let the service answer 2xx to it."
        case .pushFailing:
            "Check the section `push`, the service's secret, and the node's clock and firewall."
                + " Then try `clusterctl push test`."
        case .mailFailing:
            "Check the section `mail`, its secret and the node's firewall."
                + " Then try `clusterctl mail test`."
        case .keySuspended:
            "Run `clusterctl key confirm` for each key that is in use, and `clusterctl key revoke`"
                + " for the others."
        case .purgeWaits:
            "If the clocks are wrong, set them right. Otherwise run `clusterctl storage purge"
                + " --accept-time`."
        case .nodeNotice:
            "Make the configuration file agree with `clusterctl settings`, or repair the hook."
                + " Then restart the node. A node that waits names what is missing."
        }
    }
}
