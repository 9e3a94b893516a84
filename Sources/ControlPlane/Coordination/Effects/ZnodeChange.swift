internal import Base
public import ZooKeeperWire

/// One change of one znode. A creation or a deletion also fires the watches on the parent's
/// children.
public struct ZnodeChange: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case created
        case deleted
        case dataChanged
    }

    public let kind: Kind
    public let path: ZnodePath
    /// The log index of the change. All changes of a multi share it, and so do all deletions that
    /// one entry makes for ended sessions.
    public let zxid: Zxid
    /// The znode's ACL, or the last one of a deleted znode. Only watchers that may read it are
    /// notified.
    public let access: ZnodeAccess
    /// The parent's ACL, which decides who is notified that the parent's children changed.
    public let parentAccess: ZnodeAccess

    public init(
        _ kind: Kind, at path: ZnodePath, by zxid: Zxid, access: ZnodeAccess,
        parentAccess: ZnodeAccess
    ) {
        self.kind = kind
        self.path = path
        self.zxid = zxid
        self.access = access
        self.parentAccess = parentAccess
    }
}
