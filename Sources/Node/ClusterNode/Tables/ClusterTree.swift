import Base
import Controller
import Coordination
import NodeReplicas
import Placement
import Replication
import ZooKeeperWire

// Reads those znodes below `/rookery` that a node looks up when it needs them, and does not keep in
// `ClusterTables`.

extension ReplicaSet {
    /// The registered nodes; nil without a replica of the tree. Leaves out what does not decode.
    var registrations: SortedMap<NodeID, NodeRegistration>? {
        guard let machine = tree else { return nil }
        var found = SortedMap<NodeID, NodeRegistration>()
        do throws(ZooKeeperError) {
            for name in try machine.children(at: RookeryPaths.nodes, for: ClusterTables.reader)
                .names
            {
                guard let node = name.text.flatMap({ NodeID(digits: $0) }) else { continue }
                found[node] = registration(of: node)
            }
        } catch {
            // No node has registered yet.
        }
        return found
    }

    /// Nil if the node is not registered, or its registration does not decode.
    func registration(of node: NodeID) -> NodeRegistration? {
        guard let machine = tree else { return nil }
        do {
            let data = try machine.data(at: RookeryPaths.node(node), for: ClusterTables.reader).data
            return try data.map { try NodeRegistration(decoding: $0) }
        } catch {
            return nil
        }
    }
}

extension ControllerFacts {
    /// What the controller plans from: this node's replica of the tree.
    ///
    /// - Parameters:
    ///   - id: the cluster id, as far as this node knows it.
    ///   - newClusterNonce: the random nonce that completes `id` if that has none yet.
    init(replicas: ReplicaSet, tables: ClusterTables, of id: ClusterID, newClusterNonce: UInt64) {
        self.init()
        clusterID = id.completed(by: ClusterID(origin: 0, nonce: newClusterNonce))
        isClusterIDInUse = id.nonce != nil
        formatInUse = replicas.groups.reduce(tables.format) {
            max($0, replicas.loggedRules(of: $1)?.format ?? .first)
        }
        if let machine = replicas.tree {
            collect(RookeryPaths.root, from: machine)
        }
        votersInForce = tables.voters
        rules = replicas.readCoordination { $0.loggedRules }
    }

    /// Copies the znode and all that are below it into `znodes`.
    private mutating func collect(_ path: ZnodePath, from machine: CoordinationMachine) {
        do throws(ZooKeeperError) {
            let (data, stat) = try machine.data(at: path, for: ClusterTables.reader)
            znodes[path] = Znode(data: data ?? Bytes(), version: stat.version, created: stat.czxid)
            guard stat.numChildren > 0 else { return }
            for name in try machine.children(at: path, for: ClusterTables.reader).names {
                collect(path.child(named: name), from: machine)
            }
        } catch {
            // The znode does not exist. The controller creates what is missing.
        }
    }
}

extension CoordinationMachine {
    /// The decoded data of a znode, and its version. Nil if the znode is missing. The value is nil
    /// if the data does not decode.
    func table<Value>(
        at path: ZnodePath, _ decode: (Bytes) throws(DecodeFailure) -> Value
    ) -> (value: Value?, version: Int32)? {
        do throws(ZooKeeperError) {
            let (bytes, stat) = try data(at: path, for: ClusterTables.reader)
            do throws(DecodeFailure) {
                return (try decode(bytes ?? Bytes()), stat.version)
            } catch {
                return (nil, stat.version)
            }
        } catch {
            return nil
        }
    }

    func size(of group: ReplicaGroupID) -> GroupSize? {
        table(at: RookeryPaths.size(of: group), GroupSize.init(decoding:))?.value
    }

    func space(of node: NodeID) -> NodeSpace? {
        table(at: RookeryPaths.space(of: node), NodeSpace.init(decoding:))?.value
    }

    func has(_ path: ZnodePath) -> Bool { table(at: path) { $0 } != nil }

    /// An operation that makes a transaction fail if the znode has changed or is deleted by then;
    /// nil if it is missing now.
    func checking(_ path: ZnodePath) -> MultiOperation? {
        table(at: path) { $0 }.map { .check(CheckRequest(path: path, version: $0.version)) }
    }

    /// Creates the znode, or replaces its present version.
    func writing(_ data: Bytes, to path: ZnodePath) -> MultiOperation {
        guard let version = table(at: path, { $0 })?.version else {
            return .create(CreateRequest(path: path, data: data, mode: .persistent))
        }
        return .setData(SetDataRequest(path: path, data: data, version: version))
    }
}
