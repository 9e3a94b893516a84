/// A kind of fault. Each seed draws the kinds that its run contains.
public enum NemesisKind: String, CaseIterable, Sendable {
    /// SIGKILL to one node, which restarts soon.
    case killOne
    /// SIGKILL to a node that leads a group.
    case killLeader
    case killSeveral
    case killAll
    /// Power loss of one machine, which loses unsynced data.
    case powerOffOne
    case powerOffAll
    /// The process ends between two disk operations of one iteration of its event loop.
    case killMidWrite
    /// Ends the next process that requests or grants a vote, at that moment.
    case killVoter
    /// The process ends while it executes the directives of its recovery.
    case killInRecovery
    case gracefulRestart
    /// SIGSTOP for longer than an election takes.
    case pause
    /// The nodes form two groups that cannot reach each other.
    case partition
    /// One node cannot reach any other.
    case isolate
    case isolateLeader
    /// The next new leader is isolated at once.
    case isolateNextLeader
    /// One node can send but not receive, or the reverse.
    case oneWay
    /// Two nodes cannot reach each other, but both reach all others.
    case partialPartition
    /// Frames are lost, delayed, duplicated and reordered.
    case noise
    case slowLinks
    /// Streams break at any byte.
    case breakConnections
    /// Streams transfer nothing for a while.
    case stallConnections
    case clockDrift
    /// One wall clock jumps by up to an hour.
    case wallJump
    /// All wall clocks advance by seven days, plus or minus a minute.
    case weekPasses
    /// No sync of one node completes for a while.
    case diskStall
    case slowDisk
    /// One node's sync fails. Its data may or may not be durable.
    case failSync
    /// One node's disk has no space or no inodes for a while. The process goes on, also after a
    /// restart.
    case diskFull
    /// An operator changes a group's configuration.
    case changeMembers
    case transferLeader
    /// One node restarts with an empty disk.
    case wipe
    /// One node restarts with an older image of its disk.
    case rollBack
    /// Synced data of one node is damaged, and the node must detect it: a flipped bit, a zeroed
    /// sector, a lost or misdirected write.
    case damage
    /// An operator changes a limit of all groups.
    case setLimit
    /// One node restarts with other limits in its configuration file, which the cluster must
    /// ignore.
    case otherLimits
    /// One node starts with another number of shards in its configuration file. The cluster must
    /// ignore that number.
    case otherShards
    /// Some or all wall clocks are weeks ahead, and are set right later.
    case clocksAhead
    /// No sync of one node's log completes for a while; its other files are not affected.
    case logStall
    /// One node ends and starts again after 10 to 25 seconds.
    case stayAway
    /// Two voters of a message group are down for 10 to 25 s, while the coordination and membership
    /// groups keep their majorities. It needs at least five nodes.
    case loseQuorum
    /// Like `loseQuorum`, but afterwards clients only log in again and send nothing. So no later
    /// message can hide that a new session has missed a chat.
    case logInWithoutQuorum
    /// A node is killed while it records a snapshot, and loses power during its recovery.
    case crashTwice
    /// A second machine runs with the id of a node, on a copy of its disk or an empty one. Another
    /// node may restart meanwhile.
    case secondProcess
    /// One node's data directory is copied. All copies are put back at the end of the run.
    case backUp
    /// A bit flips in a history file of one node, or the file is lost. Groups must keep their
    /// voters.
    case harmRun
    /// For 40 s, one node's reads of history files and attachment parts do not return.
    case readsHang
    /// For 40 s, one node's writes of history files, attachment parts and snapshots hang.
    case filesHang
    /// For 40 s, one node's writes to its write-ahead log hang.
    case logHangs
    /// Each read of one node's history files and attachment parts takes seconds, but none hangs.
    case slowDiskReads
    /// For 40 s, one node cannot write history files and attachment parts, although its disk
    /// reports free space.
    case filesRefused
    /// The open connections between one node and the others pass nothing any more. New ones work.
    case linksStick
    /// The connections of one node, or of one link, pass nothing from their first large frame on,
    /// as with a wrong MTU.
    case largeFramesLost
    /// One node stays away, and must then catch up over slow links while clients write.
    case fallBehind
    /// One wall clock is seconds to days ahead for a while. It is the same one throughout a run.
    case oneClockAhead
    /// All nodes of a host or a zone end, at times for longer than `replicaGrace`.
    case loseDomain
    /// A node from before a restore, or of a restored copy, runs at an address of the cluster.
    case otherLife
    /// The disks of all voters of one group are replaced by empty ones.
    case wipeGroup
    /// One node's disk becomes too small for further replicas, or for those that it has.
    case smallDisk
    /// `clusterctl set replicas`.
    case setReplicas
    /// `clusterctl group move`, and `clusterctl group cancel` while it runs.
    case cancelMove
    /// Nodes start again at other addresses.
    case addresses
    /// A leader lives on, but its connections with the other nodes are reset, and new ones are
    /// refused. Its followers take it for dead.
    case refusingPartition
    /// One node restarts with much longer Raft timeouts, as during a rolling change. The next time
    /// it gets the usual ones back.
    case otherTimeouts
    /// A pause during which the node's monotonic clock stands still, as in a suspended machine.
    case suspend
    /// One link holds back what it carries until two elections have passed, and then delivers it.
    case holdLink
    /// One node's requests reach their leaders, but the replies are lost. Then its connections are
    /// reset.
    case loseReplies
    /// One link falls up to 30 seconds behind, and is never silent.
    case laggingLink
    /// Many times more requests than the cluster can take.
    case overload
    /// ZooKeeper clients send many large reads at once, and take the answers slowly.
    case slowReader
    /// One node restarts with other values of the settings that may differ from node to node.
    case otherSettings

    // MARK: Only on real processes

    /// Nobody reads the pipe into which one node logs.
    case blockedLog
    /// Links are cut and restored in quick succession.
    case flap
    /// The links of one node carry few bytes a second.
    case narrowLinks
    /// A byte changes on its way between two nodes.
    case flippedByte
    /// Reads of one node's files do not return for a while.
    case readStall
    /// Reads of one node's files fail.
    case readError
    /// One node's syncs report success and store nothing. Then it loses power.
    case lyingSync
    /// Connections that send malformed requests, or none.
    case badClients
    case addNode
    case removeNode
    /// Late nodes start with files that name only themselves and seeds.
    case joinNodes
    /// `clusterctl group split`, until the cluster has a number of message groups.
    case splitGroups
    /// The same for membership groups.
    case splitAccounts
    /// `clusterctl node remove`.
    case dismissNodes
    /// Nodes restart with the programs under test, one after the other.
    case upgrade
    /// Nodes go back to the earlier programs.
    case downgrade
    /// `clusterctl upgrade finish`.
    case finishUpgrade
    /// `clusterctl backup`.
    case backup
    /// All data directories are lost, and made anew from the last backup.
    case restore
    /// A group loses its majority for good, and `clusterctl group recover` brings it back.
    case recover
    /// An account is erased and purged.
    case erase
    case rotateSecrets
    case renewCertificate
    /// Runs a program that the plan names.
    case command

    /// The nemeses that the simulator has.
    public static let simulated = Array(allCases.prefix { $0 != .blockedLog })

    /// The nemeses of plans that name none: all except those that need a plan of their own.
    public static let ordinary = simulated.filter {
        ![
            .logStall, .stayAway, .loseQuorum, .logInWithoutQuorum, .crashTwice, .secondProcess,
            .backUp, .harmRun, .overload, .slowDiskReads,
            .readsHang, .filesHang, .logHangs, .filesRefused, .linksStick, .largeFramesLost,
            .fallBehind, .oneClockAhead, .loseDomain, .otherLife, .wipeGroup, .smallDisk,
            .setReplicas, .cancelMove, .addresses, .refusingPartition, .otherTimeouts, .suspend,
            .holdLink, .loseReplies, .laggingLink, .slowReader, .otherSettings,
        ].contains($0)
    }
}
