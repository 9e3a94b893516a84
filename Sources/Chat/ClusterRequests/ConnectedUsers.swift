public import Base

/// Which users have a socket on which node, as far as this node was told.
///
/// The leaders of message groups stream entries by it. A node numbers the changes among its own
/// users, and the other nodes acknowledge them.
public struct ConnectedUsers: Sendable {
    private enum Location: Equatable, Sendable {
        case only(NodeID)
        case several
    }

    /// The index has many tables, because a table of millions would stop the node while it grows.
    /// The number is a prime, so that it spreads the ids of any range of partitions.
    private static let indexTablesCount = 251

    /// Where to look for each user, in place of a look-up for each node. Empty until the cluster is
    /// large. It covers each session of `byNode`, but may name a node that no longer has the user:
    /// removing the users of a lost zone would take too long. Their next session corrects that.
    private var index: [HashTable<UserID, Location>] = []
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

    /// Whether this node has had as many links at once as only a large cluster has.
    public var isLarge: Bool { !index.isEmpty }

    /// The memory of all tables.
    public var allocatedBytes: Int {
        (byNode.values.map(\.allocatedBytes) + index.map(\.allocatedBytes)).reduce(0, +)
    }

    public func isConnected(_ user: UserID) -> Bool {
        switch location(of: user) {
        case nil: false
        case .only(let node): isConnected(user, to: node)
        case .several: byNode.values.contains { $0[user] == true }
        }
    }

    /// The nodes on which the user has a session, ascending.
    public func nodes(of user: UserID) -> [NodeID] {
        switch location(of: user) {
        case nil: []
        case .only(let node): byNode[node]?[user] == nil ? [] : [node]
        case .several: byNode.compactMap { $0.value[user] == nil ? nil : $0.key }
        }
    }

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

    public mutating func linked(_ node: NodeID) {
        acknowledged[node] = 0
        guard !isLarge, acknowledged.count >= Limits.smallClusterNodesMaximum else { return }
        index = Array(repeating: HashTable(), count: Self.indexTablesCount)
        for (node, users) in byNode {
            for user in users.sortedKeys() { addToIndex(user, on: node) }
        }
    }

    public mutating func acknowledge(_ change: UInt64, by node: NodeID) {
        let last = lastChange
        acknowledged.update(node) { $0 = max($0, min(change, last)) }
    }

    // MARK: - Users of other nodes

    public mutating func set(_ user: UserID, on node: NodeID, isHere: Bool) {
        byNode[node, default: HashTable()][user] = isHere ? true : nil
        guard isLarge else { return }
        if isHere { addToIndex(user, on: node) } else { narrowIndex(of: user) }
    }

    public mutating func set(_ user: UserID, on node: NodeID, hasSocket: Bool) {
        byNode.update(node) { users in _ = users.update(user) { $0 = hasSocket } }
    }

    public mutating func replace(_ users: [UserID], suspended: [UserID], on node: NodeID) {
        var table = HashTable<UserID, Bool>()
        table.reserve(users.count)
        for user in users { table[user] = true }
        for user in suspended { table[user] = false }
        byNode[node] = table
        guard isLarge else { return }
        for user in users + suspended { addToIndex(user, on: node) }
    }

    /// Nobody knows what has become of the node's users.
    public mutating func lost(_ node: NodeID) {
        acknowledged.removeValue(forKey: node)
        byNode.removeValue(forKey: node)
    }

    // MARK: - The index

    private static func table(of user: UserID) -> Int {
        Int(user.rawValue % UInt64(indexTablesCount))
    }

    private func location(of user: UserID) -> Location? {
        isLarge ? index[Self.table(of: user)][user] : .several
    }

    private mutating func addToIndex(_ user: UserID, on node: NodeID) {
        let isAlone = nodes(of: user).allSatisfy { $0 == node }
        index[Self.table(of: user)][user] = isAlone ? .only(node) : .several
    }

    private mutating func narrowIndex(of user: UserID) {
        let left = nodes(of: user)
        index[Self.table(of: user)][user] = left.count > 1 ? .several : left.first.map { .only($0) }
    }
}
