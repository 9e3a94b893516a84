internal import Base
internal import ZooKeeperWire

/// How long a znode exists.
enum ZnodeKind: Hashable, Sendable {
    case persistent
    /// Until its session ends.
    case ephemeral(CoordinationSessionID)
    /// Until it has had children and the last one is deleted.
    case container
    /// Until it has had no children and no change for this long.
    case timeToLive(milliseconds: Int64)

    /// Whether the command `reap` may delete a znode of this kind, once it is empty or has expired.
    var isReapable: Bool {
        switch self {
        case .container, .timeToLive: true
        case .persistent, .ephemeral: false
        }
    }

    var session: CoordinationSessionID? {
        if case .ephemeral(let session) = self { session } else { nil }
    }
}

/// One znode of the tree, with links to its parent, siblings and first child.
///
/// Siblings form a ring in the order of their creation, so that a parent with 100,000 children
/// changes as quickly as one with two.
struct Znode: Sendable {
    /// The links are slots, which are indexes in `ZnodeTree.nodes`. This value means no slot: the
    /// root's parent, or the first child of a znode without children.
    static let none = UInt32.max

    var path: ZnodePath
    var data: Bytes?
    var access: ZnodeAccess
    var kind: ZnodeKind
    /// `czxid`, `mzxid` and `pzxid` in the protocol.
    var createdBy: Zxid
    var setBy: Zxid
    var childrenChangedBy: Zxid
    var createdAt: WallTime
    var setAt: WallTime
    var version: Int32 = 0
    var accessVersion: Int32 = 0
    /// The number of children ever created, which numbers sequential names. It wraps around as
    /// ZooKeeper's does.
    var childrenCreated: Int32 = 0
    var childrenCount: Int32 = 0
    var parent = Znode.none
    var firstChild = Znode.none
    var next = Znode.none
    var previous = Znode.none

    init(
        path: ZnodePath, data: Bytes?, access: ZnodeAccess, kind: ZnodeKind, by zxid: Zxid,
        at time: WallTime
    ) {
        self.path = path
        self.data = data
        self.access = access
        self.kind = kind
        createdBy = zxid
        setBy = zxid
        childrenChangedBy = zxid
        createdAt = time
        setAt = time
    }

    /// The content of a free slot.
    static let vacant = Znode(
        path: ZnodePath(Bytes()), data: nil, access: .open, kind: .persistent, by: .zero,
        at: WallTime(milliseconds: 0))

    /// The stat that clients see. Containers and znodes with a time to live look persistent.
    var stat: ZnodeStat {
        // `cversion` counts the creations and the deletions of children. The deletions are the
        // creations minus the present children.
        ZnodeStat(
            czxid: createdBy, mzxid: setBy, ctime: createdAt, mtime: setAt, version: version,
            cversion: childrenCreated &* 2 &- childrenCount, aversion: accessVersion,
            ephemeralOwner: kind.session ?? .none, dataLength: Int32(data?.count ?? 0),
            numChildren: childrenCount, pzxid: childrenChangedBy)
    }

    /// The bytes of the path and the data.
    var contentBytes: Int { path.bytes.count + (data?.count ?? 0) }

    /// What the znode counts towards `treeBytesMaximum`. An ACL counts for each znode even if its
    /// memory is shared, so that equal trees have equal sizes on all replicas.
    var storedBytes: Int { contentBytes + access.storedBytes }

    /// Returns the version after `version`. It skips -1, which means any version in requests.
    static func version(after version: Int32) -> Int32 {
        let next = version &+ 1
        return next == -1 ? 0 : next
    }
}
