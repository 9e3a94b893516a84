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
            "faultSeconds", .number(\.faultSeconds, 1...86_400), "how long the faults last",
            drawn: .always([10, 12, 16])),
        PlanKey(
            "healSeconds", .number(\.healSeconds, 1...3_600),
            "how long the cluster may take to recover", drawn: .always([120])),
        PlanKey(
            "pauseSecondsMaximum", .number(\.pauseSecondsMaximum, 1...3_600),
            "the longest wait while a majority is unharmed", drawn: .never),
        PlanKey(
            "nodes", .count(\.nodes, 1...512), "nodes in all", drawn: .always([3, 3, 4, 4, 5, 6])),
        PlanKey(
            "lateNodes", .count(\.lateNodes, 0...99), "those of them that join later",
            drawn: .sometimes([1, 2])),
        PlanKey(
            "splits", .count(\.splits, 0...64), "splits at random times",
            drawn: .sometimes([1, 2])),
        PlanKey(
            "accountSplits", .count(\.accountSplits, 0...64), "splits of membership groups",
            drawn: .sometimes([1, 2])),
        PlanKey(
            "acquaintances", .count(\.acquaintances, 0...16),
            "further users, who check the effect of each call", drawn: .asUsers([4])),
        PlanKey(
            "correspondents", .flag(\.hasCorrespondents),
            "further users, who try expiry, threads and a sealed chat", drawn: .asUsers()),
        PlanKey(
            "opposites", .flag(\.hasOpposites), "a further user undoes unanswered commands",
            drawn: .asUsers()),
        PlanKey(
            "cursors", .flag(\.hasCursors), "a further device applies only sync",
            drawn: .asUsers()),
        PlanKey(
            "deletions", .flag(\.hasDeletions), "further users, who delete their chats",
            drawn: .asUsers()),
        PlanKey(
            "bucket", .flag(\.hasBucket), "attachments move into a faulty bucket", drawn: .asUsers()
        ),
        PlanKey(
            "addsBucket", .flag(\.addsBucket), "the operator turns on a sound bucket",
            drawn: .sometimes()),
        PlanKey(
            "rollingUpgrade", .flag(\.hasRollingUpgrade), "an upgrade from the previous format",
            drawn: .sometimes()),
        PlanKey(
            "check", .flag(\.hasCheck), "an app checks messages before they are published",
            drawn: .asUsers()),
        PlanKey(
            "thefts", .flag(\.hasThefts), "further users, whose tokens and codes get stolen",
            drawn: .asUsers()),
        PlanKey(
            "revocations", .flag(\.hasRevocations), "further users, who revoke their tokens",
            drawn: .asUsers()),
        PlanKey(
            "readers", .flag(\.hasReaders), "further users, who check what is unread",
            drawn: .asUsers()),
        PlanKey(
            "phones", .flag(\.hasPhones), "further users, who check notifications and badges",
            drawn: .asUsers()),
        PlanKey(
            "newMachines", .flag(\.replacesMachines), "all machines are replaced at the end",
            drawn: .asEnding),
        PlanKey(
            "lastCopies", .flag(\.leavesLastCopies), "one voter alone has some files at the end",
            drawn: .asEnding),
        PlanKey(
            "busyBackups", .flag(\.hasBusyBackups),
            "backups beside uploads and full disks at the end", drawn: .never),
        PlanKey(
            "suppliedRuns", .flag(\.suppliesRuns),
            "runs from other backups after a restore at the end", drawn: .never),
        PlanKey(
            "largePercent", .count(\.largePercent, 0...100),
            "simulated seeds that act as a large cluster", drawn: .sometimes([100])),
        PlanKey(
            "deadNode", .flag(\.hasDeadNode), "one node dies for good at the end",
            drawn: .asEnding),
        PlanKey(
            "badVoter", .flag(\.hasBadVoter), "voters change beside a bad disk at the end",
            drawn: .asEnding),
        PlanKey(
            "interruptedMove", .flag(\.interruptsMove), "a move meets a second event at the end",
            drawn: .asEnding),
        PlanKey(
            "zones", .count(\.zones, 0...100), "zones, of which one is lost at the end",
            drawn: .sometimes([3])),
        PlanKey(
            "hosts", .count(\.hosts, 0...100), "hosts, each in one zone",
            drawn: .sometimes([3, 4])),
        PlanKey(
            "uneven", .flag(\.isUneven), "zones and hosts have different numbers of nodes",
            drawn: .sometimes()),
        PlanKey(
            "nodeChanges", .count(\.nodeChanges, 0...200),
            "drains, removals and moves at random times", drawn: .sometimes([2, 5])),
        PlanKey("shards", .count(\.shards, 1...256), "message groups", drawn: .always([1, 1, 2])),
        PlanKey(
            "replicaGraceSeconds", .number(\.replicaGraceSeconds, 0...3_600),
            "the absence until replicas move; 0 for the default", drawn: .sometimes([3, 8, 14])),
        PlanKey(
            "wrongClockMinutes", .number(\.wrongClockMinutes, -1_000_000...1_000_000),
            "how far the first node's clock is ahead, or behind if negative",
            drawn: .sometimes([10])),
        PlanKey(
            "clients", .count(\.clients, 2...64), "users, with one device each",
            drawn: .always([3, 4])),
        PlanKey(
            "steadyClients", .count(\.steadyClients, 0...1_000),
            "further users, who send five messages a second each", drawn: .never),
        PlanKey(
            "coordinationClients", .count(\.coordinationClients, 0...64), "ZooKeeper clients",
            drawn: .sometimes([2])),
        PlanKey(
            "idleLocks", .flag(\.hasIdleLocks), "they only take locks, and hold them idly",
            drawn: .sometimes()),
        PlanKey(
            "operationIntervalMilliseconds", .number(\.operationIntervalMilliseconds, 1...600_000),
            "the mean time between a client's operations", drawn: .always([200, 400, 800])),
        PlanKey(
            "sendIntervalMilliseconds", .number(\.sendIntervalMilliseconds, 0...600_000),
            "the mean time between a client's further messages; 0 for none", drawn: .always([80])),
        PlanKey(
            "faultIntervalMilliseconds", .number(\.faultIntervalMilliseconds, 1...600_000),
            "the mean time between random faults", drawn: .always([800, 1_500, 3_000])),
        PlanKey(
            "faultLengthPercent", .number(\.faultLengthPercent, 1...10_000),
            "the length of random faults, against the usual one", drawn: .never),
        PlanKey(
            "memberPercent", .count(\.memberPercent, 0...100),
            "further operations that add and remove members", drawn: .sometimes([10, 25])),
        PlanKey(
            "amendPercent", .count(\.amendPercent, 0...100), "edits, deletions, reactions, pins",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "filePercent", .count(\.filePercent, 0...100), "uploads and downloads",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "peoplePercent", .count(\.peoplePercent, 0...100), "log-outs, blocks and own data",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "groupPercent", .count(\.groupPercent, 0...100), "roles, invites, bans and silences",
            drawn: .sometimes([10, 25])),
        PlanKey(
            "keyPercent", .count(\.keyPercent, 0...100),
            "calls with server keys, and their revocation", drawn: .sometimes([10, 25])),
        PlanKey(
            "scenes", .count(\.scenes, 0...200), "short scripts that test privacy rules",
            drawn: .sometimes([2, 4])),
        PlanKey(
            "push", .flag(\.hasPush), "push services, and users who test notifications",
            drawn: .sometimes()),
        PlanKey(
            "live", .flag(\.isLive), "a hook gets all events, and one user is away",
            drawn: .sometimes()),
        PlanKey(
            "wholeChats", .flag(\.readsWholeChats), "short chats, read from their start",
            drawn: .sometimes()),
        PlanKey("tls", .flag(\.usesTLS), "all ports need TLS", drawn: .never),
        PlanKey(
            "brokenLink", .flag(\.hasBrokenLink), "the first two nodes never reach each other",
            drawn: .sometimes()),
        PlanKey(
            "wideRanges", .flag(\.hasWideRanges),
            "slow disks and links take up to 8 s, and last long", drawn: .sometimes()),
        PlanKey(
            "roundTripMilliseconds", .number(\.roundTripMilliseconds, 0...8_000),
            "the one slowness that the simulator draws; 0 for any", drawn: .never),
        PlanKey(
            "regions", .flag(\.hasRegions), "round trips of 70, 150 and 220 ms between zones",
            drawn: .sometimes()),
        PlanKey(
            "goesBack", .flag(\.goesBack), "the run ends with a loss of data, and its repair",
            drawn: .asEnding),
        PlanKey(
            "swarm", .flag(\.isSwarm), "each run uses a random half of the nemeses",
            drawn: .always([0])),
    ]
}
