package import Base
package import Placement
internal import Peering
internal import Settings

/// The node list: the records of all nodes that the cluster has or had.
package typealias Roster = SortedMap<NodeID, NodeRecord>

/// A node's answer to a caller: another node that describes itself with a `NodeRegistration`, and
/// asks whether it belongs to the cluster.
package enum Admission: Equatable, Sendable {
    /// The node list has the caller, with its present addresses and roles.
    case admitted(Roster)
    /// Ask again: the caller's record is being written, or this node cannot tell now. The node list
    /// may be outdated.
    case later(Roster)
    /// The caller was removed from the cluster.
    case removed
    /// Another process with the caller's node id is running at this address.
    case alive(Incarnation, at: String)
    /// The cluster writes this format, in which the caller cannot join.
    case format(ClusterFormat)
    /// The caller is new, and its configuration or secrets differ from the cluster's, which have
    /// these hashes.
    case otherFiles(FileHashes)
    /// The cluster has as many nodes as it can have.
    case full
    /// The caller's disk has the data of another cluster with the same name and secret.
    case otherClusterID
}

/// What a node knows when another node asks for admission, and the decision that follows from it.
package struct AdmissionFacts: Sendable {
    /// The node list as this node knows it, which may be outdated.
    package var known: Roster
    package var format: ClusterFormat
    /// Hashes of this node's settings and secrets, which all nodes must share.
    package var files: FileHashes
    /// The node list in the tree; nil unless this node is registered and has read all tables.
    package var current: Roster?
    /// The process with the caller's node id from which this node currently hears. If that id is
    /// this node's own, it is this process.
    package var running: Incarnation?
    /// The process that is registered in the tree under the caller's node id.
    package var registered: Incarnation?
    /// Whether this node's replica of the tree has any entry.
    package var hasTree = false
    /// The cluster ids of this node and of the caller.
    package var ids = (own: ClusterID.unknown, caller: ClusterID.unknown)

    package init(known: Roster, format: ClusterFormat, files: FileHashes) {
        self.known = known
        self.format = format
        self.files = files
    }

    /// Returns the answer to the caller, and the record to write to the tree if the caller's record
    /// is missing or outdated.
    package func decide(
        on caller: NodeRegistration, of node: NodeID
    ) -> (answer: Admission, write: NodeRecord?) {
        var fits = ids.caller.fits(ids.own)
        if isPlanted(.callSkipsClusterID) { fits = true }
        if fits, known[node]?.isGone == true { return (.removed, nil) }
        // A cluster that waits for its upgrade has tables in an older format than the one that
        // nodes speak to each other.
        let linkFormat: ClusterFormat = max(format, .oldestServed)
        // The cluster has an id that the caller's program is too old to store.
        if ids.own.mustBeStored, !caller.formats.upperBound.has(.clusterID) {
            return (.format(linkFormat), nil)
        }
        guard fits else { return (.otherClusterID, nil) }
        if let record = known[node], record.peerAddress != caller.peerAddress {
            if let running, running != caller.incarnation {
                return (.alive(running, at: record.peerAddress), nil)
            }
            // Another process is registered under this id, and may be alive although this node does
            // not hear it. If it is dead, its session soon ends, so the caller should ask again.
            if current != nil, let registered, registered != caller.incarnation {
                return (.later(known), nil)
            }
        }
        guard let current else { return (.later(known), nil) }
        guard caller.formats.contains(linkFormat) else { return (.format(linkFormat), nil) }
        // In a format without a node list, only the configuration files name the nodes.
        guard format.has(.roster) else { return (.format(format), nil) }
        let record = current[node]
        if let record, !record.isReserved {
            if record.describes(caller) { return (.admitted(known), nil) }
            return (.later(known), NodeRecord(caller, state: record.state))
        }
        // The controller writes the records of the cluster's first nodes, so the caller waits for
        // that. It also waits if it has a link already: it is then in this node's configuration
        // file, and will register by itself.
        if record == nil, current.isEmpty || running == caller.incarnation {
            return (.later(known), nil)
        }
        // A caller that has data but no nonce in its cluster id is from before cluster ids. This
        // cluster has no record of that node, so the data is another cluster's.
        guard ids.own.nonce == nil || ids.caller.nonce != nil || ids.caller.origin == nil else {
            return (.otherClusterID, nil)
        }
        guard caller.files == files else { return (.otherFiles(files), nil) }
        if record == nil,
            current.values.count(where: { !$0.isGone }) >= Limits.nodesMaximum(in: format)
        {
            return (.full, nil)
        }
        return (.later(known), NodeRecord(caller, state: record?.state ?? .active))
    }
}

extension NodeRecord {
    /// Keeps an id for a node that has not started yet. The record has no roles, so neither the
    /// placement of replicas nor a safety check counts on that node. When the node asks for
    /// admission, it is checked like any new node.
    package static var reserved: NodeRecord {
        var record = NodeRecord()
        record.roles = []
        return record
    }

    var isReserved: Bool { roles.isEmpty }

    package var isGone: Bool {
        if isPlanted(.goneNodeLetIn) { return false }
        return state == .gone
    }

    /// Whether the record has the addresses, host, zone and roles of the registration.
    func describes(_ registration: NodeRegistration) -> Bool {
        var other = NodeRecord(registration, state: state)
        other.formats = formats
        return other == self
    }
}

// MARK: Bytes

extension Admission {
    package func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 64)
        switch self {
        case .admitted(let roster):
            writer.write(UInt8(1))
            writer.writeCounted(Self.encode(roster))
        case .later(let roster):
            writer.write(UInt8(2))
            writer.writeCounted(Self.encode(roster))
        case .removed: writer.write(UInt8(3))
        case .alive(let process, let address):
            writer.write(UInt8(4))
            writer.write(process.rawValue)
            writer.writeCounted(Bytes(address))
        case .format(let format):
            writer.write(UInt8(5))
            writer.write(format.rawValue)
        case .otherFiles(let files):
            writer.write(UInt8(6))
            for hash in [files.hooks, files.appKeys, files.tokens] { writer.write(hash) }
        case .full: writer.write(UInt8(7))
        case .otherClusterID: writer.write(UInt8(8))
        }
        return writer.take()
    }

    package init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        switch try reader.read(UInt8.self) {
        case 1: self = .admitted(try Self.roster(in: try reader.readCounted()))
        case 2: self = .later(try Self.roster(in: try reader.readCounted()))
        case 3: self = .removed
        case 4:
            let process = Incarnation(try reader.read())
            guard let address = try reader.readCounted().text else {
                throw .invalid(what: "an address", offset: reader.offset)
            }
            self = .alive(process, at: address)
        case 5: self = .format(ClusterFormat(try reader.read(UInt8.self)))
        case 6:
            self = .otherFiles(
                FileHashes(
                    hooks: try reader.read(), appKeys: try reader.read(), tokens: try reader.read())
            )
        case 7: self = .full
        case 8: self = .otherClusterID
        case let tag: throw .invalid(what: "admission \(tag)", offset: 0)
        }
        try reader.expectEnd()
    }

    /// Writes for each node its id, and then the length and the bytes of its record in the tree.
    package static func encode(_ roster: Roster) -> Bytes {
        var writer = ByteWriter(reserving: roster.count * 256)
        for (node, record) in roster {
            writer.write(node.rawValue)
            writer.writeCounted(record.encoded())
        }
        return writer.take()
    }

    package static func roster(in bytes: Bytes) throws(DecodeFailure) -> Roster {
        var reader = ByteReader(bytes)
        var roster = Roster()
        while reader.offset < bytes.count {
            let node = NodeID(try reader.read())
            roster[node] = try NodeRecord(decoding: try reader.readCounted())
        }
        return roster
    }
}
