import AdminWire
import Base
import Configuration
import Settings

/// What a workload needs at given costs. Figures are for the whole cluster, rates for the peak.
struct CapacityPlan {
    enum Limit: String, CaseIterable { case replicas, memory, disks, processors, connections }

    /// Half of memory and of processor time stays free, for snapshots and for the loss of a node.
    private static let reserveFactor = 2.0
    /// A node cannot use more, because its logic runs on one thread.
    private static let coresPerNode = 8.0
    private static let coresPerConnectionThread = 4.0
    private static let daysBetweenLogIns = 30.0
    /// An allowance for a socket in the kernel, which a node's resident memory does not show.
    private static let socketBytes = 4_096.0
    /// An allowance for the log, the newest entries and the directories of runs.
    private static let memoryBytesPerNode = Double(512 << 20)
    /// An allowance for the log, and 12 GiB for trimming the largest run after a split.
    private static let diskBytesPerNode = Double(13 << 30)
    private static let diskBlockBytes = 4_096.0

    /// A membership group splits at so many times `controller.splitStateBytes`.
    private static let membershipSplitFactor = 8.0
    private static let partitions = Double(Limits.partitionsCount)

    let load: Workload
    let costs: PlanCosts

    // MARK: Load

    var messagesPerDay: Double { load[.users] * load[.messagesPerUserAndDay] }
    var messagesPerSecond: Double { messagesPerDay / 86_400 * load[.peakFactor] }
    var connections: Double { load[.users] * load[.onlinePercent] / 100 }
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

    var bucketBytes: Double { coldFiles * load[.fileBytes] }
    var bucketObjects: Double { coldFiles * partsPerFile }

    private var coldFiles: Double {
        let days = BucketSettings().after / .seconds(86_400)
        return load.hasBucket ? max(0, files - filesPerDay * days) : 0
    }

    // MARK: Resources

    /// With a bucket, files leave the disks as fast as new ones arrive.
    var diskBytesPerYear: Double {
        let uploads = load.hasBucket ? 0 : filesPerDay * fileDiskBytes
        let day = messagesPerDay * withText(.messageDisk) + uploads
        return day * 365 * load[.replicas]
    }

    var memoryBytes: Double { stateBytes * Self.reserveFactor + nodes * fixedBytesPerNode }
    var diskBytes: Double { storedBytes + nodes * Self.diskBytesPerNode }

    var networkBytesPerSecond: Double {
        let (replicas, devices) = (load[.replicas], load[.deliveriesPerMessage])
        let message = replicas * withText(.messageNetwork) + devices * withText(.deliveryNetwork)
        // A leader writes each file into the bucket, and reads it back.
        let file = (replicas + devices + (load.hasBucket ? 2 : 0)) * load[.fileBytes]
        return messagesPerSecond * message + filesPerSecond * file
    }

    var busyCores: Double {
        plainCores + tlsCores + logInCores + heartbeatCores(nodes: nodes)
            + nodes * min(overheadShare, NodeOverhead.shareMaximum)
    }

    /// Of one replica. A part of each chat is in a message group, so this is an upper bound.
    private var membershipBytes: Double {
        load[.users] * (costs[.accountMemory] + load[.chatsPerUser] * costs[.chatMemory])
    }

    /// The memory in which one replica lists all files.
    private var fileListBytes: Double {
        (files - coldFiles) * partsPerFile * PlanCosts.filePartMemoryBytes
            + bucketObjects * PlanCosts.coldPartMemoryBytes
    }

    /// The runs and files of one replica.
    private var historyBytes: Double {
        let recent = load.hasBucket ? (files - coldFiles) * fileDiskBytes : 0
        return diskBytesPerYear * load[.years] / load[.replicas] + recent
    }

    private var stateBytes: Double {
        (membershipBytes + fileListBytes) * load[.replicas]
            + connections * (costs[.connectionMemory] + Self.socketBytes)
            + connections * tlsShare * costs[.tlsConnectionMemory]
    }

    /// A new snapshot is written beside the old one.
    private var storedBytes: Double {
        (historyBytes + 2 * (membershipBytes + fileListBytes)) * load[.replicas]
    }

    private var tlsShare: Double { load[.tlsPercent] / 100 }

    private var connectsPerSecond: Double {
        load[.users] * load[.connectsPerUserAndDay] / 86_400 * load[.peakFactor]
    }

    /// Messages, files and connections, without TLS.
    private var plainCores: Double {
        // One delivery goes to the sender, who marks nothing.
        let readers = max(0, load[.deliveriesPerMessage] - 1) * load[.receiptsPercent] / 100
        let message =
            load[.replicas] * costs[.messageTime]
            + load[.deliveriesPerMessage] * costs[.deliveryTime] + readers * costs[.receiptTime]
        let sockets =
            connections * costs[.connectionTime] + connectsPerSecond * costs[.connectTime]
        // An upload has one entry in the log for its beginning, and one for each part.
        let file = (1 + partsPerFile) * load[.replicas] * costs[.messageTime]
        return (messagesPerSecond * message + filesPerSecond * file + sockets) / 1e6
    }

    private var tlsCores: Double {
        let deliveries = messagesPerSecond * load[.deliveriesPerMessage] * costs[.tlsDeliveryTime]
        return tlsShare * (deliveries + connectsPerSecond * costs[.tlsConnectTime]) / 1e6
    }

    /// The nodes whose first threads, or else whose other threads, would be fully used.
    private func busyNodes(inClusterOf nodes: Double) -> Double {
        let first = plainCores * min(1, costs[.firstThreadPercent] / 100)
        let cores = min(load[.machineCores], Self.coresPerNode)
        let others = max(1, (cores / Self.coresPerConnectionThread).rounded(.down))
        let available = 1 - min(overheadShare(nodes: nodes), NodeOverhead.shareMaximum)
        return max(
            (first + heartbeatCores(nodes: nodes)) / available,
            (plainCores + tlsCores + logInCores - first) / others)
    }

    private var logInCores: Double {
        load[.users] / Self.daysBetweenLogIns / 86_400 * load[.peakFactor] * costs[.logInTime] / 1e6
    }

    private func withText(_ cost: PlanCosts.Cost) -> Double { costs[cost] + load[.textBytes] }

    // MARK: Overhead

    var overhead: NodeOverhead {
        NodeOverhead(connections: connections, connectsPerSecond: connectsPerSecond)
    }

    /// The share of each node's first thread that the overhead takes. It can exceed 1.
    var overheadShare: Double { overheadShare(nodes: nodes) }

    private func overheadShare(nodes: Double) -> Double {
        overhead.firstThreadShare(nodes: nodes, groups: allGroups(nodes: nodes))
    }

    private func heartbeatCores(nodes: Double) -> Double {
        allGroups(nodes: nodes) * load[.replicas] * PlanCosts.Overhead.replica / 1e6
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
            case .disks: storedBytes / usableDiskBytes
            case .processors: nodesForProcessors
            case .connections: connections / Double(NewCluster.connectionsMaximum)
            }
        return count.rounded(.up)
    }

    /// More nodes raise the overhead, which may call for more nodes again. The loop ends because
    /// the overhead counts only up to its maximum, and the number of groups is bounded.
    private var nodesForProcessors: Double {
        var count = Limit.allCases.filter { $0 != .processors }.map { nodes(for: $0) }.max() ?? 1
        while true {
            let needed = (busyNodes(inClusterOf: count) * Self.reserveFactor).rounded(.up)
            guard needed > count else { return needed }
            count = needed
        }
    }

    var limit: Limit { Limit.allCases.max { nodes(for: $0) < nodes(for: $1) } ?? .replicas }
    var nodes: Double { nodes(for: limit) }

    var machines: Double {
        let nodesPerMachine = max(1, (load[.machineCores] / Self.coresPerNode).rounded(.down))
        let filled = max(memoryBytes / machineBytes, diskBytes / machineDiskBytes)
        return max(load[.replicas], filled, nodes / nodesPerMachine).rounded(.up)
    }

    // MARK: Groups

    var messageGroups: Double { messageGroups(nodes: nodes) }

    private func allGroups(nodes: Double) -> Double {
        messageGroups(nodes: nodes) + membershipGroups
    }

    /// At least two for each node: all get the same share, and the cluster can grow.
    private func messageGroups(nodes: Double) -> Double {
        let limits = ControllerSettings()
        let chats = load[.users] * load[.chatsPerUser] * PlanCosts.Snapshot.chatInMessageGroup
        let snapshots = chats + files * partsPerFile * PlanCosts.Snapshot.filePart
        let bySize = max(
            snapshots / Double(limits.splitStateBytes),
            historyBytes / Double(limits.splitHistoryBytes))
        return min(max(2 * nodes, Self.groups(atLeast: bySize)), Self.partitions)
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

    /// Why today's product cannot serve the workload.
    var obstacles: [String] {
        var found: [String] = []
        if nodes > Double(ClusterConfiguration.nodesMaximum) {
            found.append("A cluster has at most \(ClusterConfiguration.nodesMaximum) nodes.")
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

    private var usableBytes: Double {
        (machineBytes - fixedBytesPerNode) / Self.reserveFactor
    }
}
