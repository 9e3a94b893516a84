/// A key of a plan that has a number or a flag.
public struct PlanKey: Sendable {
    enum Place: Sendable {
        case number(any WritableKeyPath<FaultPlan, Int64> & Sendable, ClosedRange<Int64>)
        case count(any WritableKeyPath<FaultPlan, Int> & Sendable, ClosedRange<Int64>)
        case flag(any WritableKeyPath<FaultPlan, Bool> & Sendable)
    }

    public let name: String
    let place: Place
    public let meaning: String

    private init(_ name: String, _ place: Place, _ meaning: String) {
        self.name = name
        self.place = place
        self.meaning = meaning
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
        PlanKey("faultSeconds", .number(\.faultSeconds, 1...86_400), "how long the faults last"),
        PlanKey(
            "healSeconds", .number(\.healSeconds, 1...3_600),
            "how long the cluster may take to recover"),
        PlanKey(
            "pauseSecondsMaximum", .number(\.pauseSecondsMaximum, 1...3_600),
            "the longest wait while a majority is unharmed"),
        PlanKey("nodes", .count(\.nodes, 1...256), "nodes in all"),
        PlanKey("lateNodes", .count(\.lateNodes, 0...99), "those of them that join later"),
        PlanKey("splits", .count(\.splits, 0...64), "splits at random times"),
        PlanKey("accountSplits", .count(\.accountSplits, 0...64), "splits of membership groups"),
        PlanKey(
            "acquaintances", .count(\.acquaintances, 0...16),
            "further users, who check the effect of each call"),
        PlanKey(
            "correspondents", .flag(\.hasCorrespondents),
            "further users, who try expiry, threads and a sealed chat"),
        PlanKey("opposites", .flag(\.hasOpposites), "a further user undoes unanswered commands"),
        PlanKey("cursors", .flag(\.hasCursors), "a further device applies only sync"),
        PlanKey("deletions", .flag(\.hasDeletions), "further users, who delete their chats"),
        PlanKey("bucket", .flag(\.hasBucket), "attachments move into a faulty bucket"),
        PlanKey("check", .flag(\.hasCheck), "an app checks messages before they are published"),
        PlanKey("thefts", .flag(\.hasThefts), "further users, whose tokens and codes get stolen"),
        PlanKey("revocations", .flag(\.hasRevocations), "further users, who revoke their tokens"),
        PlanKey("readers", .flag(\.hasReaders), "further users, who check what is unread"),
        PlanKey("phones", .flag(\.hasPhones), "further users, who check notifications and badges"),
        PlanKey("newMachines", .flag(\.replacesMachines), "all machines are replaced at the end"),
        PlanKey(
            "lastCopies", .flag(\.leavesLastCopies), "one voter alone has some files at the end"),
        PlanKey(
            "largePercent", .count(\.largePercent, 0...100),
            "simulated seeds that act as a large cluster"),
        PlanKey("deadNode", .flag(\.hasDeadNode), "one node dies for good at the end"),
        PlanKey("zones", .count(\.zones, 0...100), "zones, of which one is lost at the end"),
        PlanKey("hosts", .count(\.hosts, 0...100), "hosts, each in one zone"),
        PlanKey("uneven", .flag(\.isUneven), "zones and hosts have different numbers of nodes"),
        PlanKey(
            "nodeChanges", .count(\.nodeChanges, 0...200),
            "drains, removals and moves at random times"),
        PlanKey("shards", .count(\.shards, 1...256), "message groups"),
        PlanKey(
            "replicaGraceSeconds", .number(\.replicaGraceSeconds, 0...3_600),
            "the absence until replicas move; 0 for the default"),
        PlanKey(
            "wrongClockMinutes", .number(\.wrongClockMinutes, 0...1_000_000),
            "how far the first node's clock is ahead"),
        PlanKey("clients", .count(\.clients, 2...64), "users, with one device each"),
        PlanKey(
            "steadyClients", .count(\.steadyClients, 0...1_000),
            "further users, who send five messages a second each"),
        PlanKey("coordinationClients", .count(\.coordinationClients, 0...64), "ZooKeeper clients"),
        PlanKey("idleLocks", .flag(\.hasIdleLocks), "they only take locks, and hold them idly"),
        PlanKey(
            "operationIntervalMilliseconds", .number(\.operationIntervalMilliseconds, 1...600_000),
            "the mean time between a client's operations"),
        PlanKey(
            "faultIntervalMilliseconds", .number(\.faultIntervalMilliseconds, 1...600_000),
            "the mean time between random faults"),
        PlanKey(
            "faultLengthPercent", .number(\.faultLengthPercent, 1...10_000),
            "the length of random faults, against the usual one"),
        PlanKey(
            "memberPercent", .count(\.memberPercent, 0...100),
            "further operations that add and remove members"),
        PlanKey(
            "amendPercent", .count(\.amendPercent, 0...100), "edits, deletions, reactions, pins"),
        PlanKey("filePercent", .count(\.filePercent, 0...100), "uploads and downloads"),
        PlanKey("peoplePercent", .count(\.peoplePercent, 0...100), "log-outs, blocks and own data"),
        PlanKey(
            "groupPercent", .count(\.groupPercent, 0...100), "roles, invites, bans and silences"),
        PlanKey(
            "keyPercent", .count(\.keyPercent, 0...100),
            "calls with server keys, and their revocation"),
        PlanKey("scenes", .count(\.scenes, 0...200), "short scripts that test privacy rules"),
        PlanKey("push", .flag(\.hasPush), "push services, and users who test notifications"),
        PlanKey("live", .flag(\.isLive), "a hook gets all events, and one user is away"),
        PlanKey("wholeChats", .flag(\.readsWholeChats), "short chats, read from their start"),
        PlanKey("tls", .flag(\.usesTLS), "all ports need TLS"),
        PlanKey("brokenLink", .flag(\.hasBrokenLink), "the first two nodes never reach each other"),
        PlanKey(
            "wideRanges", .flag(\.hasWideRanges),
            "slow disks and links take up to 8 s, and last long"),
        PlanKey(
            "regions", .flag(\.hasRegions), "round trips of 70, 150 and 220 ms between zones"),
        PlanKey("goesBack", .flag(\.goesBack), "the run ends with a loss of data, and its repair"),
        PlanKey("swarm", .flag(\.isSwarm), "each run uses a random half of the nemeses"),
    ]
}
