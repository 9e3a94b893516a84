import AdminWire
import Base
import Configuration
import Settings

/// Estimates the nodes, memory, disks and bandwidth that a workload needs at given costs. Figures
/// are for the whole cluster, and rates for the peak. A node's "first thread" runs all its logic,
/// and `NodeOverhead` is the work that grows with the cluster's size.
struct CapacityPlan {
    /// What can determine the number of nodes.
    enum Limit: String, CaseIterable { case replicas, memory, disks, processors, connections }

    /// Half of memory and of processor time stays free, for snapshots and for the loss of a node.
    private static let reserveFactor = 2.0
    /// One thread runs all of a node's logic, so further cores need further nodes. A node gets one
    /// core for that thread, and one for all its other threads.
    private static let coresPerNode = 2.0
    /// Each user is assumed to log in with a password this often.
    private static let daysBetweenLogIns = 30.0
    /// An allowance for a socket in the kernel, which a node's resident memory does not show.
    private static let socketBytes = 4_096.0
    /// An allowance for the log, the newest entries and the indexes of history files.
    private static let memoryBytesPerNode = Double(512 << 20)
    /// An allowance for the log, and 12 GiB for rewriting the largest history file after a split.
    private static let diskBytesPerNode = Double(13 << 30)
    private static let diskBlockBytes = 4_096.0

    /// A membership group splits when its state is this many times `controller.splitStateBytes`.
    private static let membershipSplitFactor = 8.0
    private static let partitions = Double(Limits.partitionsCount)

    let load: Workload
    let costs: PlanCosts
    /// The processor time of a message in `costs`, as a multiple of that in `PlanCosts.measured`.
    /// It scales the other built-in times to this machine.
    private let slowness: Double
    /// The number of nodes for which all other figures hold.
    private(set) var nodes: Double

    /// Finds the smallest cluster that is enough, unless the workload names a size.
    ///
    /// Each further node changes the overhead and the time of each operation, so every size up to
    /// the largest possible cluster is tried. Beyond that, the search takes long steps. It ends
    /// because the overhead counts only up to its maximum, and both the groups and a user's chats
    /// are bounded.
    init(load: Workload, costs: PlanCosts) {
        (self.load, self.costs, nodes) = (load, costs, max(1, load[.nodes]))
        slowness = costs[.messageTime] / PlanCosts.measured[.messageTime]
        while load[.nodes] == 0, case let needed = nodesNeeded, needed > nodes {
            nodes = nodes < Double(ClusterConfiguration.nodesMaximum) ? nodes + 1 : needed
        }
        if load[.nodes] == 0 { evenOutMachines() }
    }

    /// Adds nodes until all machines have equally many, if a cluster can have that many. A machine
    /// with more nodes than the others would get more than its share of the replicas.
    private mutating func evenOutMachines() {
        let fewest = nodes
        while nodes <= Double(ClusterConfiguration.nodesMaximum) {
            if nodes == machines * nodesPerMachine, nodesNeeded <= nodes { return }
            nodes += 1
        }
        nodes = fewest
    }

    // MARK: Load

    var messagesPerDay: Double { load[.users] * load[.messagesPerUserAndDay] }
    var messagesPerSecond: Double { messagesPerDay / 86_400 * load[.peakFactor] }
    var connections: Double { load[.users] * load[.onlinePercent] / 100 }
    var notificationsPerSecond: Double { messagesPerSecond * load[.notifiedPercent] / 100 }
    var textBytesPerDay: Double { messagesPerDay * load[.textBytes] }
    var textBytes: Double { textBytesPerDay * 365 * load[.years] }
    var filesPerDay: Double { load[.users] * load[.filesPerUserAndDay] }
    var fileBytes: Double { files * load[.fileBytes] }

    private var files: Double { filesPerDay * 365 * load[.years] }
    private var filesPerSecond: Double { filesPerDay / 86_400 * load[.peakFactor] }

    private var partsPerFile: Double {
        (load[.fileBytes] / Double(AttachmentPart.bytesMaximum)).rounded(.up)
    }

    private var fileDiskBytes: Double {
        (load[.fileBytes] / Self.diskBlockBytes).rounded(.up) * Self.diskBlockBytes
    }

    // MARK: The bucket

    /// The size of the old attachments that are only in the S3 bucket. They are called cold.
    var bucketBytes: Double { coldFiles * load[.fileBytes] }
    var bucketObjects: Double { coldFiles * partsPerFile }

    private var coldFiles: Double {
        let days = BucketSettings().after / .seconds(86_400)
        return load.hasBucket ? max(0, files - filesPerDay * days) : 0
    }

    // MARK: Resources

    var diskBytesPerYear: Double { (historyBytesPerYear + indexBytesPerYear) * load[.replicas] }

    var memoryBytes: Double { stateBytes * Self.reserveFactor + nodes * fixedBytesPerNode }
    var diskBytes: Double { filledDiskBytes + spareDiskBytes }

    /// The room in which the other machines rebuild the replicas of a lost one.
    var spareDiskBytes: Double { rebuildsReplicas(among: nodes) ? storedBytes / (machines - 1) : 0 }

    /// How long a node with an empty disk takes to copy each group from the group's other voters.
    /// It is done sooner if its groups have different voters. It builds its search indexes by
    /// itself.
    var replacementSeconds: Double {
        let rate = Double(ReplicaSettings().snapshotBytesPerSecondMaximum)
        let bytes = (historyBytes + membershipBytes + fileListBytes) * load[.replicas] / nodes
        return bytes / (max(1, load[.replicas] - 1) * rate)
    }

    /// Each full purge rewrites all history files, and backups must copy them all before the next
    /// purge.
    var backupBytesPerSecond: Double {
        let purgeSeconds = HistorySettings().purgeDelay / .seconds(1)
        return runBytesPerYear * load[.years] / purgeSeconds
            + filesPerDay * load[.fileBytes] / 86_400
    }

    var networkBytesPerSecond: Double {
        let (replicas, devices) = (load[.replicas], load[.deliveriesPerMessage])
        let message = replicas * withText(.messageNetwork) + devices * withText(.deliveryNetwork)
        // A leader writes each file into the bucket, and reads it back.
        let file = (replicas + devices + (load.hasBucket ? 2 : 0)) * load[.fileBytes]
        return messagesPerSecond * message + filesPerSecond * file
    }

    var busyCores: Double {
        plainCores + countedCores + tlsCores + logInCores + pushCores + heartbeatCores
            + nodes * min(overheadShare, NodeOverhead.shareMaximum)
    }

    /// The memory of accounts and chats on one replica. Some of each chat's memory is in a message
    /// group, so this is an upper bound.
    private var membershipBytes: Double {
        load[.users] * (costs[.accountMemory] + load[.chatsPerUser] * costs[.chatMemory])
    }

    /// The memory that one replica needs for the metadata of all attachments.
    private var fileListBytes: Double {
        (files - coldFiles) * partsPerFile * PlanCosts.filePartMemoryBytes
            + bucketObjects * PlanCosts.coldPartMemoryBytes
    }

    /// How much the history files (runs) grow in a year, counting one replica of each group.
    private var runBytesPerYear: Double { messagesPerDay * 365 * withText(.messageDisk) }
    private var indexBytesPerYear: Double { runBytesPerYear * PlanCosts.searchIndexShare }

    /// With a bucket, files leave the disks as fast as new ones arrive.
    private var historyBytesPerYear: Double {
        runBytesPerYear + (load.hasBucket ? 0 : filesPerDay * 365 * fileDiskBytes)
    }

    /// The history files and attachments of one replica.
    private var historyBytes: Double {
        let recent = load.hasBucket ? (files - coldFiles) * fileDiskBytes : 0
        return historyBytesPerYear * load[.years] + recent
    }

    /// The memory for accounts, chats, attachments and connections, without any reserve.
    private var stateBytes: Double {
        (membershipBytes + fileListBytes) * load[.replicas]
            + connections * (costs[.connectionMemory] + Self.socketBytes)
            + connections * tlsShare * costs[.tlsConnectionMemory]
    }

    /// The history, search indexes and snapshots of all replicas. The state counts twice, because a
    /// new snapshot is written beside the old one.
    private var storedBytes: Double {
        let indexBytes = indexBytesPerYear * load[.years]
        return (historyBytes + indexBytes + 2 * (membershipBytes + fileListBytes)) * load[.replicas]
    }

    /// The disk space in use, without the room for rebuilding replicas.
    private var filledDiskBytes: Double { storedBytes + nodes * Self.diskBytesPerNode }

    /// Whether a lost replica can be rebuilt. That takes a surviving majority of the group, and a
    /// node without a replica of it.
    private func rebuildsReplicas(among nodes: Double) -> Bool {
        load[.replicas] >= 3 && nodes > load[.replicas]
    }

    // MARK: Processors

    /// The first threads' time for each operation. A connect, which opens a session, includes the
    /// time in which each node records that session.
    var firstThreadTimes: OperationTimes {
        var times = countedTimes
        times.connect += costs[.connectTime] * firstThreadShare + nodes * PlanCosts.Overhead.session
        times.message += messageMicroseconds * firstThreadShare
        return times
    }

    private var firstThreadShare: Double { min(1, costs[.firstThreadPercent] / 100) }

    /// The times that the measurements on three nodes leave out. They are derived from those of
    /// clusters of several sizes (`PlanCosts.counted`), and are scaled to this machine.
    private var countedTimes: OperationTimes {
        // A direct chat has two members.
        let size = ClusterSize(
            nodes: nodes, messageGroups: messageGroups, memberships: 2 * load[.chatsPerUser])
        let times = size.countedTimes
        return OperationTimes(
            connect: times.connect * slowness, sync: times.sync * slowness,
            message: times.message * slowness, notification: times.notification * slowness)
    }

    /// The cores for `countedTimes`. Each connect counts with a sync, because an app then syncs its
    /// chat list.
    private var countedCores: Double {
        let times = countedTimes
        let messages =
            messagesPerSecond * times.message + notificationsPerSecond * times.notification
        return (connectsPerSecond * (times.connect + times.sync) + messages) / 1e6
    }

    private var pushCores: Double {
        notificationsPerSecond * PlanCosts.pushMicroseconds * slowness / 1e6
    }

    private var tlsShare: Double { load[.tlsPercent] / 100 }

    var connectsPerSecond: Double {
        load[.users] * load[.connectsPerUserAndDay] / 86_400 * load[.peakFactor]
    }

    private var messageMicroseconds: Double {
        // One delivery goes to the sender, who causes no receipt.
        let readers = max(0, load[.deliveriesPerMessage] - 1) * load[.receiptsPercent] / 100
        return load[.replicas] * costs[.messageTime]
            + load[.deliveriesPerMessage] * costs[.deliveryTime] + readers * costs[.receiptTime]
    }

    /// The cores for messages, files and connections without TLS, at the costs measured on three
    /// nodes.
    private var plainCores: Double {
        // Nearly all the time of an idle connection goes to its pings.
        let idle = costs[.connectionTime] * PlanCosts.heartbeatSeconds / load[.heartbeatSeconds]
        let sockets = connections * idle + connectsPerSecond * costs[.connectTime]
        // An upload has one entry in the log for its beginning, and one for each attachment part.
        let file = (1 + partsPerFile) * load[.replicas] * costs[.messageTime]
        return (messagesPerSecond * messageMicroseconds + filesPerSecond * file + sockets) / 1e6
    }

    private var tlsCores: Double {
        let deliveries = messagesPerSecond * load[.deliveriesPerMessage] * costs[.tlsDeliveryTime]
        return tlsShare * (deliveries + connectsPerSecond * costs[.tlsConnectTime]) / 1e6
    }

    /// The number of nodes at which the first threads or the other threads would be fully used,
    /// whichever is larger.
    private var busyNodes: Double {
        let first = plainCores * firstThreadShare
        let available = 1 - min(overheadShare, NodeOverhead.shareMaximum)
        // TLS handshakes, encryption, writes and log-ins share the node's second core.
        let others = plainCores + tlsCores + logInCores - first
        return max((first + countedCores + heartbeatCores) / available, others)
    }

    private var logInCores: Double {
        load[.users] / Self.daysBetweenLogIns / 86_400 * load[.peakFactor] * costs[.logInTime] / 1e6
    }

    /// A cost in bytes, plus the bytes of an average text.
    private func withText(_ cost: PlanCosts.Cost) -> Double { costs[cost] + load[.textBytes] }

    // MARK: Overhead

    var overhead: NodeOverhead {
        NodeOverhead(connections: connections, connectsPerSecond: connectsPerSecond)
    }

    /// The share of each node's first thread that the overhead takes. It can exceed 1.
    var overheadShare: Double { overhead.firstThreadShare(nodes: nodes, groups: allGroups) }

    /// The cores for the work that each replica does every second, whatever the load is.
    private var heartbeatCores: Double {
        allGroups * load[.replicas] * PlanCosts.Overhead.replica / 1e6
    }

    private var overheadBytesMaximum: Double {
        (machineBytes - Self.memoryBytesPerNode) * NodeOverhead.shareMaximum
    }

    private var fixedBytesPerNode: Double {
        Self.memoryBytesPerNode + min(overhead.memoryBytes, overheadBytesMaximum)
    }

    // MARK: Nodes and machines

    func nodes(for limit: Limit) -> Double {
        let count =
            switch limit {
            case .replicas: load[.replicas]
            case .memory: stateBytes / usableBytes
            case .disks: nodesForDisks
            case .processors: busyNodes * Self.reserveFactor
            case .connections: connections / Double(NewCluster.connectionsMaximum)
            }
        return count.rounded(.up)
    }

    private var nodesForDisks: Double {
        storedBytes / usableDiskBytes + (rebuildsReplicas(among: nodes) ? 1 : 0)
    }

    /// The limit that needs the most nodes.
    var limit: Limit { Limit.allCases.max { nodes(for: $0) < nodes(for: $1) } ?? .replicas }
    private var nodesNeeded: Double { Limit.allCases.map { nodes(for: $0) }.max() ?? 1 }

    var machines: Double {
        let byCores = nodes / max(1, (load[.machineCores] / Self.coresPerNode).rounded(.down))
        let byDisks = filledDiskBytes / machineDiskBytes + (rebuildsReplicas(among: nodes) ? 1 : 0)
        let needed = max(load[.replicas], memoryBytes / machineBytes, byDisks, byCores)
        return min(nodes, needed.rounded(.up))
    }

    var nodesPerMachine: Double { (nodes / machines).rounded(.up) }

    // MARK: Groups

    private var allGroups: Double { messageGroups + membershipGroups }

    /// The number of message groups. By default there are at least two for each node, so that all
    /// nodes get the same share, and the cluster can grow.
    var messageGroups: Double {
        let limits = ControllerSettings()
        let chats = load[.users] * load[.chatsPerUser] * PlanCosts.Snapshot.chatInMessageGroup
        let snapshots = chats + files * partsPerFile * PlanCosts.Snapshot.filePart
        let bySize = max(
            snapshots / Double(limits.splitStateBytes),
            historyBytes / Double(limits.splitHistoryBytes))
        let first = load[.messageGroups] > 0 ? load[.messageGroups] : 2 * nodes
        return min(max(first, Self.groups(atLeast: bySize)), Self.partitions)
    }

    var membershipGroups: Double {
        let user =
            PlanCosts.Snapshot.account
            + load[.chatsPerUser] * PlanCosts.Snapshot.chatInMembershipGroup
        let limit = Double(ControllerSettings().splitStateBytes) * Self.membershipSplitFactor
        return Self.groups(atLeast: load[.users] * user / limit)
    }

    /// Groups grow alike and split in the middle, so their number doubles.
    private static func groups(atLeast least: Double) -> Double {
        var count = 1.0
        while count < min(least, partitions) { count *= 2 }
        return count
    }

    // MARK: Limits

    /// Why Rookery cannot serve the workload; empty if it can.
    var obstacles: [String] {
        var found: [String] = []
        if nodes > Double(ClusterConfiguration.nodesMaximum) {
            found.append("A cluster has at most \(ClusterConfiguration.nodesMaximum) nodes.")
        }
        if nodesNeeded > nodes {
            found.append("The \(limit) would need more nodes than --nodes gives.")
        }
        if load[.messageGroups] > 0, messageGroups < nodes(for: .processors) {
            found.append("With so few --shards, too few nodes would lead a message group.")
        }
        if overheadShare > NodeOverhead.shareMaximum {
            found.append("Tracking all nodes, groups and sessions takes most of each first thread.")
        }
        if overhead.memoryBytes > overheadBytesMaximum {
            found.append("Tracking all sessions takes most of each machine's memory.")
        }
        let needs = [
            ("accounts and members", membershipBytes / Self.partitions, usableBytes),
            ("file records", fileListBytes / Self.partitions, usableBytes),
            ("history", historyBytes / Self.partitions, usableDiskBytes),
        ]
        for (content, bytes, room) in needs where bytes > room {
            found.append(
                "One partition has \(Quantity.bytes(estimated: bytes)) of \(content), and cannot"
                    + " be split. A machine can hold \(Quantity.bytes(estimated: room)).")
        }
        return found
    }

    private var machineBytes: Double { load[.machineGibibytes] * Double(1 << 30) }
    private var machineDiskBytes: Double { load[.machineDiskGibibytes] * Double(1 << 30) }

    private var usableDiskBytes: Double { machineDiskBytes - Self.diskBytesPerNode }

    /// The memory of one machine that `stateBytes` may fill.
    private var usableBytes: Double {
        (machineBytes - fixedBytesPerNode) / Self.reserveFactor
    }
}
