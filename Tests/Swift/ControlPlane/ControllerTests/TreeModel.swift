import Controller
import Placement
import Base
import ZooKeeperWire

/// A tree that does as ZooKeeper does with a multi: all or nothing, versions checked.
struct TreeModel {
    private(set) var facts = ControllerFacts()
    private(set) var changesCount: Int64 = 0

    mutating func stall(_ node: NodeID) { facts.stalledNodes.append(node) }

    mutating func apply(_ operations: [MultiOperation]) -> ZooKeeperError? {
        let before = facts
        changesCount += 1
        for operation in operations {
            if let error = apply(operation) {
                facts = before
                return error
            }
        }
        return nil
    }

    private mutating func apply(_ operation: MultiOperation) -> ZooKeeperError? {
        let path = operation.path
        let found = facts.znodes[path]
        switch operation {
        case .create(let request):
            guard found == nil else { return .nodeExists }
            guard let parent = path.parent, parent.isRoot || facts.znodes[parent] != nil else {
                return .noNode
            }
            facts.znodes[path] = ControllerFacts.Znode(
                data: request.data ?? Bytes(), version: 0, created: Zxid(changesCount))
        case .delete(let request):
            guard let found else { return .noNode }
            guard request.version == -1 || request.version == found.version else {
                return .badVersion
            }
            guard !facts.znodes.keys.contains(where: { $0.parent == path }) else {
                return .notEmpty
            }
            facts.znodes[path] = nil
        case .setData(let request):
            guard var found else { return .noNode }
            guard request.version == -1 || request.version == found.version else {
                return .badVersion
            }
            found.data = request.data ?? Bytes()
            found.version += 1
            facts.znodes[path] = found
        case .check(let request):
            guard let found else { return .noNode }
            guard request.version == -1 || request.version == found.version else {
                return .badVersion
            }
        }
        return nil
    }

    // MARK: What nodes do

    mutating func register(_ id: UInt16, _ registration: NodeRegistration) {
        let path = RookeryPaths.node(NodeID(id))
        if facts.znodes[path] == nil {
            _ = apply([
                .create(
                    CreateRequest(path: path, data: registration.encoded(), mode: .ephemeral))
            ])
        } else {
            set(path, registration.encoded())
        }
    }

    mutating func remove(_ id: UInt16) {
        _ = apply([.delete(DeleteRequest(path: RookeryPaths.node(NodeID(id))))])
    }

    mutating func set(_ path: ZnodePath, _ data: Bytes) {
        _ = apply([.setData(SetDataRequest(path: path, data: data))])
    }

    /// Creates the znode, or replaces its data.
    mutating func put(_ path: ZnodePath, _ data: Bytes) {
        guard facts.znodes[path] == nil else { return set(path, data) }
        _ = apply([.create(CreateRequest(path: path, data: data, mode: .persistent))])
    }

    /// As the group's leader does. Without `voters` it has the assigned ones, and confirms them.
    mutating func reportVoters(of id: UInt32, _ voters: [NodeID]? = nil) {
        facts.votersInForce[ReplicaGroupID(id)] = voters ?? group(id)?.voters
        guard voters == nil, var assignment = group(id), !assignment.formerVoters.isEmpty else {
            return
        }
        assignment.formerVoters = []
        set(RookeryPaths.group(ReplicaGroupID(id)), assignment.encoded())
    }

    /// What the controller's node knows of the cluster's id and format.
    mutating func offer(_ id: ClusterID, isInUse: Bool, format: ClusterFormat = .first) {
        facts.formatInUse = format
        (facts.clusterID, facts.isClusterIDInUse) = (id, isInUse)
    }

    // MARK: What is in it

    /// Ascending.
    var groups: [UInt32] {
        facts.znodes.keys.filter { $0.parent == RookeryPaths.groups }
            .compactMap { $0.name.text.flatMap { UInt32($0) } }.sorted()
    }

    var settings: SettingsTable? {
        read(RookeryPaths.settings) { data throws(DecodeFailure) in
            try SettingsTable(decoding: data)
        }
    }

    func record(_ id: UInt16) -> NodeRecord? {
        read(RookeryPaths.record(of: NodeID(id))) { data throws(DecodeFailure) in
            try NodeRecord(decoding: data)
        }
    }

    var ring: Ring? {
        read(RookeryPaths.ring) { data throws(DecodeFailure) in try Ring(decoding: data) }
    }

    var partitions: PartitionMap? {
        read(RookeryPaths.partitions) { data throws(DecodeFailure) in
            try PartitionMap(decoding: data)
        }
    }

    var accounts: PartitionMap? {
        read(RookeryPaths.accounts) { data throws(DecodeFailure) in
            try PartitionMap(decoding: data)
        }
    }

    func group(_ id: UInt32) -> GroupAssignment? {
        read(RookeryPaths.group(ReplicaGroupID(id))) { data throws(DecodeFailure) in
            try GroupAssignment(decoding: data)
        }
    }

    /// Ascending.
    var registered: [NodeID] {
        facts.znodes.keys.filter { $0.parent == RookeryPaths.nodes }
            .compactMap { $0.name.text.flatMap { NodeID(digits: $0) } }.sorted()
    }

    private func read<Value>(
        _ path: ZnodePath, _ decode: (Bytes) throws(DecodeFailure) -> Value
    ) -> Value? {
        guard let data = facts.znodes[path]?.data else { return nil }
        do throws(DecodeFailure) { return try decode(data) } catch { return nil }
    }
}
