// The ids. Each kind is a type of its own, so that two kinds cannot be confused.

/// A node of the cluster, with its number in the configuration.
public struct NodeID: Identifier {
    public static let symbol = "n"
    public let rawValue: UInt16
    @inlinable public init(rawValue: UInt16) { self.rawValue = rawValue }
}

/// A replica group: the replicas of one state machine. Group 0 is the coordination service.
public struct ReplicaGroupID: Identifier {
    public static let symbol = "g"
    public let rawValue: UInt32
    @inlinable public init(rawValue: UInt32) { self.rawValue = rawValue }
}

/// The number of a message group, counted from 0: shard 4 is the replica group g104.
public struct ShardID: Identifier {
    public static let symbol = "s"
    public let rawValue: UInt16
    @inlinable public init(rawValue: UInt16) { self.rawValue = rawValue }
}

/// One of the `Limits.partitionsCount` sets into which a hash divides all chats, or all accounts.
/// Each message group or membership group stores a range of partitions.
public struct PartitionID: Identifier {
    public static let symbol = "p"
    public let rawValue: UInt16
    @inlinable public init(rawValue: UInt16) { self.rawValue = rawValue }
}

/// One of the `Limits.arcsCount` equal parts of the ring of users.
public struct ArcID: Identifier {
    public static let symbol = "a"
    public let rawValue: UInt16
    @inlinable public init(rawValue: UInt16) { self.rawValue = rawValue }
}

/// A person with an account.
public struct UserID: Identifier {
    public static let symbol = "u"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A direct chat or a group chat.
public struct ChatID: Identifier {
    public static let symbol = "c"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// One of a user's devices. A log-in creates a new device, unless it names an existing one.
public struct DeviceID: Identifier {
    public static let symbol = "d"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A session of a device.
public struct ClientSessionID: Identifier {
    public static let symbol = "k"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A socket of this node, from a client or a peer. Ids are never reused.
public struct ConnectionID: Identifier {
    public static let symbol = "x"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A request that waits for an answer, on the node that sent it.
public struct RequestID: Identifier {
    public static let symbol = "r"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A version of the ring.
public struct RingEpoch: Identifier {
    public static let symbol = "e"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// One lifetime of a node's process, from its start to its exit. A node never uses a number twice.
public struct Incarnation: Identifier {
    public static let symbol = "i"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A replica, which is a group's state on one node. The id is drawn at random when the replica is
/// created, and never reused: a replica whose disk was wiped or damaged returns with a new id. 0
/// means none.
public struct ReplicaID: Identifier {
    public static let symbol = "y"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }

    public static let none = ReplicaID(0)
}
