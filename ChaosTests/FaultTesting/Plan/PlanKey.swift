/// A key of a plan that has a number or a flag.
public struct PlanKey: Sendable {
    enum Place: Sendable {
        case number(any WritableKeyPath<FaultPlan, Int64> & Sendable, ClosedRange<Int64>)
        case count(any WritableKeyPath<FaultPlan, Int> & Sendable, ClosedRange<Int64>)
        case flag(any WritableKeyPath<FaultPlan, Bool> & Sendable)
    }

    /// When a `MixedPlan` has the key, and the values from which it draws. For a flag, 1 means
    /// true.
    enum Draw: Sendable {
        case never
        case always([Int64])
        case sometimes([Int64] = [1])
        /// The key adds scripted users. A plan has at most one such key.
        case asUsers([Int64] = [1])
        /// The key adds a scenario at the end of the run. A plan has at most one such key.
        case asEnding
    }

    public let name: String
    let place: Place
    /// The key's description in `chaos --list` and in the manual.
    public let meaning: String
    let draw: Draw

    private init(_ name: String, _ place: Place, _ meaning: String, drawn draw: Draw) {
        self.name = name
        self.place = place
        self.meaning = meaning
        self.draw = draw
    }

    func set(_ value: Int64, in plan: inout FaultPlan) {
        switch place {
        case .number(let path, _): plan[keyPath: path] = value
        case .count(let path, _): plan[keyPath: path] = Int(value)
        case .flag(let path): plan[keyPath: path] = value != 0
        }
    }

    /// The value as a plan's file has it.
    public func text(in plan: FaultPlan) -> String {
        switch place {
        case .number(let path, _): "\(plan[keyPath: path])"
        case .count(let path, _): "\(plan[keyPath: path])"
        case .flag(let path): "\(plan[keyPath: path])"
        }
    }

    public static let all: [PlanKey] = [
        PlanKey(
            "faultSeconds", .number(\.faultSeconds, 1...86_400),
            """
            how long the faults last. The simulator pauses random faults after every 2 s until the \
            cluster serves again, and does not count these pauses
            """,
            drawn: .always([10, 12, 16])),
        PlanKey(
            "healSeconds", .number(\.healSeconds, 1...3_600),
            "how long the cluster may take to recover", drawn: .always([120])),
        PlanKey(
            "pauseSecondsMaximum", .number(\.pauseSecondsMaximum, 1...3_600),
            "only in chaos: how long a client may wait while a majority is unharmed",
            drawn: .never),
        PlanKey(
            "nodes", .count(\.nodes, 1...512),
            "nodes in all; chaos runs up to 9",
            drawn: .always([3, 3, 4, 4, 5, 6])),
        PlanKey(
            "lateNodes", .count(\.lateNodes, 0...99),
            "how many of the nodes join later: those with the highest numbers",
            drawn: .sometimes([1, 2])),
        PlanKey(
            "splits", .count(\.splits, 0...64),
            "splits of message groups at random times; in chaos, not with `steps` or `goesBack`",
            drawn: .sometimes([1, 2])),
        PlanKey(
            "accountSplits", .count(\.accountSplits, 0...64),
            """
            splits of membership groups at random times; in chaos, not with `steps` or `goesBack`
            """,
            drawn: .sometimes([1, 2])),
        PlanKey(
            "acquaintances", .count(\.acquaintances, 0...16),
            """
            scripted users who make friends, block, share chats and log out, and check the effect \
            of each answered call
            """,
            drawn: .asUsers([4])),
        PlanKey(
            "correspondents", .flag(\.hasCorrespondents),
            """
            three scripted users check expiry, threads and a sealed chat, as in the plan `expiry`. \
            No clock may jump except by `oneClockAhead`. In chaos, not with `steadyClients`, \
            `erase` or a loss of data
            """,
            drawn: .asUsers()),
        PlanKey(
            "opposites", .flag(\.hasOpposites),
            """
            during each `loseReplies`, a scripted user turns reactions, pins and the following of \
            threads on or off through the harmed node, and undoes that through another node, as in \
            the plan `lost_replies`. It needs that nemesis, and no clock may jump
            """,
            drawn: .asUsers()),
        PlanKey(
            "cursors", .flag(\.hasCursors),
            """
            a scripted user's device applies only `sync`, while that user is removed and added \
            again, blocks and unblocks another user, clears chats and changes settings, as in the \
            plan `cursors`. No clock may jump
            """,
            drawn: .asUsers()),
        PlanKey(
            "deletions", .flag(\.hasDeletions),
            """
            scripted users and a server key delete chats, which must then be served nowhere and \
            leave the disks, as in the plan `deleted_chats`. It needs `live`, and no clock may \
            jump
            """,
            drawn: .asUsers()),
        PlanKey(
            "bucket", .flag(\.hasBucket),
            """
            attachments move into a faulty bucket and scripted users check theirs, as in the \
            plans `buckets` and `bucket_backups`. It needs three nodes and `splits`, and no \
            clock may jump. It has endings of its own, and allows no others but `goesBack` and \
            `newMachines`. Not with `scenes`
            """,
            drawn: .asUsers()
        ),
        PlanKey(
            "addsBucket", .flag(\.addsBucket),
            """
            the operator turns on a bucket without faults, beside any other users. Not with \
            `bucket` or an ending that loses data
            """,
            drawn: .sometimes()),
        PlanKey(
            "rollingUpgrade", .flag(\.hasRollingUpgrade),
            """
            the cluster begins in the previous format, and is upgraded during the faults. Not with \
            `readers` or `phones`
            """,
            drawn: .sometimes()),
        PlanKey(
            "check", .flag(\.hasCheck),
            """
            an app accepts, changes, refuses or fails to check the messages of scripted users, as \
            in the plan `checks`. No clock may jump. Not with `scenes`
            """,
            drawn: .asUsers()),
        PlanKey(
            "thefts", .flag(\.hasThefts),
            """
            scripted users end log-ins, thieves try their tokens, and both race for codes, \
            identities and addresses, as in the plan `stolen_tokens`. No clock may jump. Not with \
            `scenes`
            """,
            drawn: .asUsers()),
        PlanKey(
            "revocations", .flag(\.hasRevocations),
            """
            scripted users revoke tokens and keys, retry these calls, and then try the tokens at \
            every node, as in the plans `lagging_link` and `repeated_revocations`. No clock may \
            jump. Not with `scenes`
            """,
            drawn: .asUsers()),
        PlanKey(
            "readers", .flag(\.hasReaders),
            """
            four scripted users check unread counts, previews and notifications, also across an \
            upgrade, as in the plan `unread`. It needs `live`, and no clock may jump or drift. Not \
            with `scenes`
            """,
            drawn: .asUsers()),
        PlanKey(
            "phones", .flag(\.hasPhones),
            """
            four scripted users check their notifications, badges and receipts, also across an \
            upgrade, as in the plan `phones`. It needs `live`, and no clock may jump or drift. Not \
            with `scenes`
            """,
            drawn: .asUsers()),
        PlanKey(
            "newMachines", .flag(\.replacesMachines),
            """
            at the end, each node gets an empty disk as soon as the previous one passes \
            `/readyz?replicas=whole`, as in the plan `new_machines`
            """,
            drawn: .asEnding),
        PlanKey(
            "lastCopies", .flag(\.leavesLastCopies),
            """
            at the end, voters change while one node has the last copies of some files, as in the \
            plan `last_copies`. It needs at least four nodes, `shards: 1` and no `splits`
            """,
            drawn: .asEnding),
        PlanKey(
            "busyBackups", .flag(\.hasBusyBackups),
            """
            at the end, the operator makes two backups while users send files, one of them while \
            all disks are full, and restores each, as in the plan `busy_backups`. It needs three \
            nodes and `smallLimitsProbability: 0`, and no `lateNodes`, `nodeChanges` or `splits`
            """,
            drawn: .never),
        PlanKey(
            "suppliedRuns", .flag(\.suppliesRuns),
            """
            at the end, a restored cluster lacks a history file. The operator supplies files of \
            the history that the restore gave up, and then the right ones, as in the plan \
            `supplied_runs`. It needs three nodes, `shards: 1` and `smallLimitsProbability: 1`, \
            and no `lateNodes`, `nodeChanges` or `splits`
            """,
            drawn: .never),
        PlanKey(
            "returnsToCopies", .flag(\.returnsToCopies),
            """
            at the end, all nodes return to snapshots of their volumes, and no command tells them, \
            as in the plan `volume_snapshots`. It needs three nodes and no `lateNodes`, \
            `nodeChanges` or `splits`, and no clock may be wrong
            """,
            drawn: .never),
        PlanKey(
            "largePercent", .count(\.largePercent, 0...100),
            """
            the share of simulated seeds in which three nodes already behave like a cluster of \
            more than 16; chaos ignores it
            """,
            drawn: .sometimes([100])),
        PlanKey(
            "deadNode", .flag(\.hasDeadNode),
            """
            at the end, a node dies for good, and its replicas must be replaced, as in \
            `ChaosTests/LargePlans`. It needs at least six nodes and `replicaGraceSeconds`
            """,
            drawn: .asEnding),
        PlanKey(
            "badVoter", .flag(\.hasBadVoter),
            """
            at the end, one disk stays full or hangs while an operator changes `replicas`, demotes \
            voters and removes nodes, as in the plan `bad_voters`. All groups must go on serving. \
            It needs at least three nodes
            """,
            drawn: .asEnding),
        PlanKey(
            "interruptedMove", .flag(\.interruptsMove),
            """
            at the end, another event interrupts the move of a replica, as in the plan \
            `interrupted_moves`. For example, its target dies just after it has become a voter, \
            and must not be removed while the group needs it. It needs at least four nodes
            """,
            drawn: .asEnding),
        PlanKey(
            "zones", .count(\.zones, 0...100),
            """
            the nodes are spread over this many zones, at least 3, and the run ends with the loss \
            of one
            """,
            drawn: .sometimes([3])),
        PlanKey(
            "hosts", .count(\.hosts, 0...100),
            """
            the nodes are spread over this many hosts, each in one zone; chaos gives them the \
            addresses 127.0.0.1 to 127.0.0.9. With 0, each node has its own in a plan with \
            `zones`, and otherwise all share 127.0.0.1
            """,
            drawn: .sometimes([3, 4])),
        PlanKey(
            "uneven", .flag(\.isUneven),
            "the seed draws how many nodes each host has, and how many hosts each zone",
            drawn: .sometimes()),
        PlanKey(
            "nodeChanges", .count(\.nodeChanges, 0...200),
            "drains and removals of nodes, and moves of replicas, at random times",
            drawn: .sometimes([2, 5])),
        PlanKey(
            "shards", .count(\.shards, 1...256),
            "message groups; each begins with three replicas",
            drawn: .always([1, 1, 2])),
        PlanKey(
            "replicaGraceSeconds", .number(\.replicaGraceSeconds, 0...3_600),
            "how long a node may be absent before its replicas move; 0 for the default",
            drawn: .sometimes([3, 8, 14])),
        PlanKey(
            "wrongClockMinutes", .number(\.wrongClockMinutes, -1_000_000...1_000_000),
            "how far the first node's clock is ahead for the whole run, or behind if negative",
            drawn: .sometimes([10])),
        PlanKey(
            "clients", .count(\.clients, 2...64),
            """
            users with one device each, who send, retry, read, create chats and change members \
            over WebSocket and HTTP
            """,
            drawn: .always([3, 4])),
        PlanKey(
            "steadyClients", .count(\.steadyClients, 0...1_000),
            """
            only in chaos: further users, at least 6, who send five messages a second each over \
            WebSockets. Not with `tls` or `rotateSecrets`
            """,
            drawn: .never),
        PlanKey(
            "coordinationClients", .count(\.coordinationClients, 0...64),
            "ZooKeeper clients, which read and write znodes and take a lock",
            drawn: .sometimes([2])),
        PlanKey(
            "idleLocks", .flag(\.hasIdleLocks),
            """
            the ZooKeeper clients compete for locks in pairs, and a holder only pings, as in the \
            plan `idle_locks`. It needs `coordinationClients`
            """,
            drawn: .sometimes()),
        PlanKey(
            "operationIntervalMilliseconds", .number(\.operationIntervalMilliseconds, 1...600_000),
            "the mean time between a client's operations", drawn: .always([200, 400, 800])),
        PlanKey(
            "sendIntervalMilliseconds", .number(\.sendIntervalMilliseconds, 0...600_000),
            """
            the mean time between a client's further messages, which wait for none of its \
            requests; 0 for none
            """,
            drawn: .always([80])),
        PlanKey(
            "faultIntervalMilliseconds", .number(\.faultIntervalMilliseconds, 1...600_000),
            "the mean time between random faults", drawn: .always([800, 1_500, 3_000])),
        PlanKey(
            "faultLengthPercent", .number(\.faultLengthPercent, 1...10_000),
            "the length of random faults, in percent of their usual length",
            drawn: .never),
        PlanKey(
            "memberPercent", .count(\.memberPercent, 0...100),
            "the share of further operations that add and remove members",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "amendPercent", .count(\.amendPercent, 0...100),
            "the share of edits, deletions, reactions and pins",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "filePercent", .count(\.filePercent, 0...100),
            "the share of uploads and downloads",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "peoplePercent", .count(\.peoplePercent, 0...100),
            "the share of log-outs, blocks and changes of a user's own data",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "groupPercent", .count(\.groupPercent, 0...100),
            "the share of operations on roles, invites, bans and silences",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "keyPercent", .count(\.keyPercent, 0...100),
            "the share of calls with server keys, and of their revocations",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "scenes", .count(\.scenes, 0...200),
            """
            short scripts with users of their own, in which `PrivacyHolds` checks who sees their \
            texts, files and activity. It needs `live`, and `nemeses` without `weekPasses` and \
            `clocksAhead`
            """,
            drawn: .sometimes([2, 4])),
        PlanKey(
            "push", .flag(\.hasPush),
            """
            nodes send to simulated push services, and the scenes test notifications instead of \
            privacy, as in the plan `notifications`. `NotificationsAreRight` judges them. It needs \
            `scenes`
            """,
            drawn: .sometimes()),
        PlanKey(
            "live", .flag(\.isLive),
            "a hook gets all events, messages have mentions, and one user never connects",
            drawn: .sometimes()),
        PlanKey(
            "wholeChats", .flag(\.readsWholeChats),
            "chats stay short, and each read returns a whole chat",
            drawn: .sometimes()),
        PlanKey(
            "tls", .flag(\.usesTLS),
            "only in chaos: all clients connect with TLS. It needs the program `openssl`",
            drawn: .never),
        PlanKey(
            "brokenLink", .flag(\.hasBrokenLink), "the first two nodes never reach each other",
            drawn: .sometimes()),
        PlanKey(
            "wideRanges", .flag(\.hasWideRanges),
            """
            random slow disks, slow links and pauses range from barely noticeable to several \
            seconds
            """,
            drawn: .sometimes()),
        PlanKey(
            "roundTripMilliseconds", .number(\.roundTripMilliseconds, 0...8_000),
            """
            each slowness that `wideRanges` draws is a round trip of this length, as in the plans \
            `long_round_trips` and `very_long_round_trips`; 0 for any slowness. It needs \
            `wideRanges`
            """,
            drawn: .never),
        PlanKey(
            "regions", .flag(\.hasRegions),
            "the three `zones` have round trips of 70, 150 and 220 ms between them",
            drawn: .sometimes()),
        PlanKey(
            "goesBack", .flag(\.goesBack),
            """
            the run ends with a loss of data, and a restore or recovery that the seed chooses. It \
            needs five nodes
            """,
            drawn: .asEnding),
        PlanKey(
            "swarm", .flag(\.isSwarm),
            """
            each run uses a random half of the nemeses. With false, each of them must take effect, \
            and the run goes on for a while until they have
            """,
            drawn: .always([0])),
    ]
}
