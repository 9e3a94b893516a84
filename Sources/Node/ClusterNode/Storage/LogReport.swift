import Base
import LogStorage
import Settings

/// What a node tells a peer about both their write-ahead logs, so that `RollbackGuard` can detect a
/// rolled-back disk. It is sent when they connect, and then once a second.
package struct LogReport: Equatable, Sendable {
    /// How far the sender's log is durable.
    package var mark: LogMark
    /// How far the sender's log reached when its process began.
    package var began: LogMark
    /// Whether the sender's process has written votes or entries, which it cannot take back.
    package var hasActed: Bool
    /// What the sender remembers of the receiver's log.
    package var ofReceiver: ReportedMark?
    /// The processes of other nodes that the sender is connected to. From them a starting receiver
    /// learns which process to accept, if two claim the same node id.
    package var running: SortedMap<NodeID, Incarnation>
    /// If the sender's disk was rolled back, the groups that may still need its log. The sender
    /// keeps the log, without using it, until their leaders have answered that they no longer need
    /// it (`released`).
    package var keptFor: [ReplicaGroupID] = []
    /// The groups in the receiver's `keptFor` that have a majority without the receiver, and so no
    /// longer need its log.
    package var released: [ReplicaGroupID] = []

    package init(
        mark: LogMark, began: LogMark, hasActed: Bool, ofReceiver: ReportedMark?,
        running: SortedMap<NodeID, Incarnation>
    ) {
        self.mark = mark
        self.began = began
        self.hasActed = hasActed
        self.ofReceiver = ofReceiver
        self.running = running
    }
}

extension LogReport {
    init(
        of node: borrowing NodeInstance, to peer: NodeID, running: SortedMap<NodeID, Incarnation>,
        at moment: Moment
    ) {
        // Only a starting peer reads the list of running processes, and in a large cluster these
        // lists would be most of an idle node's traffic. So in a large cluster, a peer gets the
        // list only while the list lacks that peer's connected process.
        let process = node.peers.process(of: peer)
        let isSmall = running.count < node.plan.settings.peering.smallClusterNodesMaximum
        let isNeeded = isSmall || running[peer] != process
        self = node.rollback.report(
            to: peer, durableFrame: node.storage.durableFrame,
            hasRecorded: node.storage.hasRecorded,
            running: isNeeded ? running : SortedMap())
        released = node.rollback.rolledBackPeers.released(
            for: peer, replicas: node.replicas, tables: node.tables, at: moment.monotonic)
    }
}

extension LogReport: ByteCodable {
    package func encode(into writer: inout ByteWriter) {
        writer.write(mark)
        writer.write(began)
        writer.write(hasActed)
        writer.write(optional: ofReceiver)
        writer.write(UInt32(running.count))
        for (node, incarnation) in running {
            writer.write(node.rawValue)
            writer.write(incarnation.rawValue)
        }
        // The two lists are left out if both are empty.
        guard !keptFor.isEmpty || !released.isEmpty else { return }
        for groups in [keptFor, released] { writer.writeList(groups) { $0.write($1.rawValue) } }
    }

    package init(from reader: inout ByteReader) throws(DecodeFailure) {
        mark = try reader.read()
        began = try reader.read()
        hasActed = try reader.readBool()
        ofReceiver = try reader.readOptional()
        running = SortedMap()
        for _ in 0..<(try reader.read(UInt32.self)) {
            let node = NodeID(try reader.read())
            running[node] = Incarnation(try reader.read())
        }
        guard reader.left > 0 else { return }
        (keptFor, released) = (try Self.groups(in: &reader), try Self.groups(in: &reader))
    }

    private static func groups(in reader: inout ByteReader) throws(DecodeFailure)
        -> [ReplicaGroupID]
    {
        var groups: [ReplicaGroupID] = []
        for _ in 0..<(try reader.read(UInt32.self)) {
            groups.append(ReplicaGroupID(try reader.read(UInt32.self)))
        }
        return groups
    }
}
