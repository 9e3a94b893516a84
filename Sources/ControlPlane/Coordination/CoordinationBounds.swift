public import ZooKeeperWire

/// Limits on the work of one log entry, so that no entry keeps the replicas busy for long. All
/// replicas must use the same limits, so a change needs a new version of `MachineRules`.
public enum CoordinationBounds {
    /// Ephemeral znodes deleted by one entry. A session with more is closed by several entries, see
    /// `CoordinationCommand.continueClosing`.
    public static let ephemeralsDeletedPerEntryMaximum = 5_000
    /// Sessions expired by one entry. Further ones in its list are ignored.
    public static let sessionsExpiredPerEntryMaximum = 1_000
    /// Empty containers and expired znodes that one entry deletes ("reaps"). Further ones in its
    /// list are ignored.
    public static let pathsReapedPerEntryMaximum = 1_000
    /// Bytes of the paths reaped by one entry. The last one may exceed it.
    public static let reapedPathBytesPerEntryMaximum = 1 << 20
    /// Bytes that the ACLs of one write may take in the tree. Each entry of scheme `auth` becomes
    /// all identities of the requester.
    public static let accessBytesPerEntryMaximum = 4 << 20
    /// The longest time to live of a znode in milliseconds: 40 bits, as in ZooKeeper.
    public static let timeToLiveMillisecondsMaximum: Int64 = 0xFF_FFFF_FFFF
}

extension ZooKeeperError {
    /// The write would make the tree larger than the rules allow.
    ///
    /// `quotaExceeded` would say more, but kazoo and ZooKeeper's own clients before 3.7 fail on an
    /// error code that they do not know.
    public static let treeIsFull = ZooKeeperError.systemError
}
