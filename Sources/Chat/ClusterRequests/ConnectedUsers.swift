public import Base

/// Which users have a socket on which node, as far as this node was told.
///
/// The leaders of message groups stream entries by it. A node numbers the changes among its own
/// users, and the other nodes acknowledge them.
public struct ConnectedUsers: Sendable {
    /// Whether the user has a socket there, or only a session that may be resumed. Only used for
    /// look-ups.
    private var byNode: SortedMap<NodeID, HashTable<UserID, Bool>> = SortedMap()
    /// The number of the last change among this node's own users.
    public private(set) var lastChange: UInt64 = 0
    /// The last change that each linked node has acknowledged.
    private var acknowledged: SortedMap<NodeID, UInt64> = SortedMap()

    public init() {}

    /// Everybody with a session on `node`.
    public func users(on node: NodeID) -> HashTable<UserID, Bool> { byNode[node] ?? HashTable() }

    public func isConnected(_ user: UserID) -> Bool { byNode.values.contains { $0[user] == true } }

    public func isConnected(_ user: UserID, to node: NodeID) -> Bool { byNode[node]?[user] == true }

    public var linkedNodes: [NodeID] { acknowledged.keys }

    public func isLinked(_ node: NodeID) -> Bool { acknowledged[node] != nil }

    /// The last change that every linked node has acknowledged.
    public var knownThrough: UInt64 { acknowledged.values.min() ?? lastChange }

    // MARK: - Users of this node

    /// Returns the number of the change.
    public mutating func changeOwn(_ user: UserID, on node: NodeID, isHere: Bool) -> UInt64 {
        set(user, on: node, isHere: isHere)
        lastChange += 1
        return lastChange
    }

    public mutating func linked(_ node: NodeID) { acknowledged[node] = 0 }

    public mutating func acknowledge(_ change: UInt64, by node: NodeID) {
        let last = lastChange
        acknowledged.update(node) { $0 = max($0, min(change, last)) }
    }

    // MARK: - Users of other nodes

    public mutating func set(_ user: UserID, on node: NodeID, isHere: Bool) {
        byNode[node, default: HashTable()][user] = isHere ? true : nil
    }

    public mutating func set(_ user: UserID, on node: NodeID, hasSocket: Bool) {
        _ = byNode[node]?.update(user) { $0 = hasSocket }
    }

    public mutating func replace(_ users: [UserID], suspended: [UserID], on node: NodeID) {
        var table = HashTable<UserID, Bool>()
        table.reserve(users.count)
        for user in users { table[user] = true }
        for user in suspended { table[user] = false }
        byNode[node] = table
    }

    /// Nobody knows what has become of the node's users.
    public mutating func lost(_ node: NodeID) {
        acknowledged.removeValue(forKey: node)
        byNode.removeValue(forKey: node)
    }
}
