import Placement
import Base
import ZooKeeperWire

/// The znodes below `/rookery`, which the controller gets in `ControllerFacts`, decoded into
/// tables. Znodes that cannot be decoded are listed in `undecodable`.
struct DecodedTables: Sendable {
    /// A running node, as its ephemeral znode below `/rookery/nodes` shows it.
    struct Member: Hashable, Sendable {
        /// Nil if it does not decode: the node is there, with unknown properties.
        let registration: NodeRegistration?
        let version: Int32
        let created: Zxid
    }

    private(set) var facts: ControllerFacts
    /// Nil if the znode is missing, is empty, or cannot be decoded.
    private(set) var ring: Ring?
    /// The message group of each partition.
    private(set) var partitions: PartitionMap?
    /// The membership group of each partition. If the znode is missing or empty, this map gives all
    /// partitions to `g1`. Nil if the znode cannot be decoded.
    private(set) var accounts: PartitionMap?
    private(set) var formatTable: FormatTable?
    private(set) var settings: SettingsTable?
    /// The node list. Empty in a format without `Feature.roster`.
    private(set) var roster = SortedMap<NodeID, NodeRecord>()
    /// The running nodes.
    private(set) var members = SortedMap<NodeID, Member>()
    /// The assignments: which nodes should vote in each group, and which should lead.
    private(set) var groups = SortedMap<ReplicaGroupID, GroupAssignment>()
    /// How large each group's state and history are, as its leader reports.
    private(set) var sizes = SortedMap<ReplicaGroupID, GroupSize>()
    /// The free disk space that each node reports.
    private(set) var spaces = SortedMap<NodeID, NodeSpace>()
    /// The moves of replicas whose targets have reported that they receive nothing.
    private(set) var stalls = SortedMap<ReplicaGroupID, StalledMove>()
    /// The ring epochs whose changes the tree stores, ascending.
    private(set) var deltas: [RingEpoch] = []
    private(set) var undecodable = SortedMap<ZnodePath, DecodeFailure>()

    /// - Parameter earlier: the previous tables. Their values are reused for unchanged znodes, to
    ///   save the decoding.
    init(_ facts: ControllerFacts, after earlier: DecodedTables?) {
        self.facts = facts
        ring = take(RookeryPaths.ring, earlier?.ring, from: earlier) {
            bytes throws(DecodeFailure) in
            try Ring(decoding: bytes)
        }
        partitions = take(RookeryPaths.partitions, earlier?.partitions, from: earlier) {
            bytes throws(DecodeFailure) in try PartitionMap(decoding: bytes)
        }
        accounts = take(RookeryPaths.accounts, earlier?.accounts, from: earlier) {
            bytes throws(DecodeFailure) in try PartitionMap(decoding: bytes)
        }
        if isVacant(RookeryPaths.accounts) { accounts = .firstAccounts }
        formatTable = take(RookeryPaths.format, earlier?.formatTable, from: earlier) {
            bytes throws(DecodeFailure) in try FormatTable(decoding: bytes)
        }
        settings = take(RookeryPaths.settings, earlier?.settings, from: earlier) {
            bytes throws(DecodeFailure) in try SettingsTable(decoding: bytes)
        }
        for (path, znode) in facts.znodes {
            if let id: NodeID = RookeryPaths.number(path, below: RookeryPaths.nodes) {
                let read = take(path, earlier?.members[id]?.registration, from: earlier) {
                    bytes throws(DecodeFailure) in try NodeRegistration(decoding: bytes)
                }
                members[id] = Member(
                    registration: read, version: znode.version, created: znode.created)
            } else if let id: NodeID = RookeryPaths.number(path, below: RookeryPaths.roster) {
                roster[id] = take(path, earlier?.roster[id], from: earlier) {
                    bytes throws(DecodeFailure) in try NodeRecord(decoding: bytes)
                }
                spaces[id] = take(RookeryPaths.space(of: id), earlier?.spaces[id], from: earlier) {
                    bytes throws(DecodeFailure) in try NodeSpace(decoding: bytes)
                }
            } else if let id: ReplicaGroupID = RookeryPaths.number(
                path, below: RookeryPaths.groups)
            {
                groups[id] = take(path, earlier?.groups[id], from: earlier) {
                    bytes throws(DecodeFailure) in try GroupAssignment(decoding: bytes)
                }
                sizes[id] = take(RookeryPaths.size(of: id), earlier?.sizes[id], from: earlier) {
                    bytes throws(DecodeFailure) in try GroupSize(decoding: bytes)
                }
                stalls[id] = take(RookeryPaths.stalled(id), earlier?.stalls[id], from: earlier) {
                    bytes throws(DecodeFailure) in try StalledMove(decoding: bytes)
                }
            } else if let epoch: RingEpoch = RookeryPaths.number(
                path, below: RookeryPaths.deltas)
            {
                deltas.append(epoch)
            }
        }
        deltas.sort()
    }

    var format: ClusterFormat? { formatTable?.format }

    func isDiskLow(on node: NodeID) -> Bool { version(of: RookeryPaths.lowDisk(of: node)) != nil }

    /// Whether the znode is missing or empty. Emptying a table asks the controller to create it
    /// again.
    func isVacant(_ path: ZnodePath) -> Bool { facts.znodes[path]?.data.isEmpty ?? true }

    func version(of path: ZnodePath) -> Int32? { facts.znodes[path]?.version }

    /// The partitions of a group; nil if its assignment does not list them. `g1` has all by
    /// default.
    func share(of group: ReplicaGroupID) -> GroupShare? {
        let whole: PartitionRange? = group == GroupNumbers.membership ? .allPartitions : nil
        return (groups[group]?.partitions ?? whole).map { GroupShare(group, partitions: $0) }
    }

    /// False while the cluster waits for its upgrade from an old format.
    var isFormatServed: Bool { format ?? facts.formatInUse >= .oldestServed }

    /// A node that is missing from the node list counts as active.
    func state(of node: NodeID) -> NodeRecord.State { roster[node]?.state ?? .active }

    /// Whether the node must give up its replicas.
    func isLeaving(_ node: NodeID) -> Bool { [.leaving, .gone].contains(state(of: node)) }

    /// An operation that creates the znode, or overwrites it if it still has the version seen here.
    func writing(_ data: Bytes, to path: ZnodePath) -> MultiOperation {
        version(of: path).map { .setData(SetDataRequest(path: path, data: data, version: $0)) }
            ?? .create(CreateRequest(path: path, data: data, mode: .persistent))
    }

    /// An operation that replaces a group's assignment. Every change of voters must be written with
    /// this method, because it records the dropped voters in `formerVoters`. They may still vote
    /// until the group has carried out the change.
    func assigning(_ next: GroupAssignment, to group: ReplicaGroupID) -> MultiOperation {
        let stored = next.superseding(groups[group])
        return writing(stored.encoded(), to: RookeryPaths.group(group))
    }

    /// An operation that makes a multi fail if the znode has changed since these tables were
    /// decoded; nil if the znode is missing.
    func checking(_ path: ZnodePath) -> MultiOperation? {
        version(of: path).map { .check(CheckRequest(path: path, version: $0)) }
    }

    /// Decodes a znode, or returns `known` if its data has not changed. Nil if it is missing, empty
    /// or cannot be decoded; a failure is recorded in `undecodable`.
    private mutating func take<Value>(
        _ path: ZnodePath, _ known: Value?, from earlier: DecodedTables?,
        _ read: (Bytes) throws(DecodeFailure) -> Value
    ) -> Value? {
        guard let znode = facts.znodes[path], !znode.data.isEmpty else { return nil }
        if let known, earlier?.facts.znodes[path]?.data == znode.data { return known }
        do throws(DecodeFailure) {
            return try read(znode.data)
        } catch {
            undecodable[path] = error
            return nil
        }
    }
}
