public import Base

/// Which users have a socket on which node, as far as this node was told.
///
/// The leaders of message groups use it to stream entries only to the nodes of their readers. Each
/// node numbers the changes among its own users, and the other nodes acknowledge these numbers.
/// Until a node has acknowledged a new session, its streams may leave out that user's entries.
///
/// A session that has lost its socket is suspended: it stays for a while, so that its client can
/// resume it. A node is linked while this node has a connection to it.
public struct ConnectedUsers: Sendable {
    /// The users with a session on one node.
    public struct OnNode: Sendable {
        /// Whether each user has a socket. Only a small cluster has this table. In a large one,
        /// `hasTable` is false, and `locations` is asked instead.
        @usableFromInline let table: HashTable<UserID, Bool>
        @usableFromInline let hasTable: Bool
        let node: NodeID
        let locations: Boxed<SessionLocations>

        /// Always false in a large cluster, where sessions are not counted for each node.
        @inlinable public var isEmpty: Bool { hasTable && table.isEmpty }

        /// True if the user has a socket, false if the user only has a session that may be resumed,
        /// and nil without a session.
        @inlinable public subscript(user: UserID) -> Bool? { hasTable ? table[user] : lookUp(user) }

        @usableFromInline @inline(never)
        func lookUp(_ user: UserID) -> Bool? {
            locations.read { $0.hasSocket(user, on: node) }
        }
    }

    /// The nodes of each user's sessions. Boxed, so that the copy which the delivery streams get in
    /// each iteration of the event loop costs only one reference.
    private var locations: Boxed<SessionLocations> = Boxed(SessionLocations())
    /// A small cluster also keeps a table for each node, which is quicker to ask about each reader
    /// of an entry. Used only for lookups, so its order does not matter.
    private var byNode: SortedMap<NodeID, HashTable<UserID, Bool>> = SortedMap()
    private let smallClusterNodesMaximum: Int
    /// Whether this node has ever had so many links at once that the cluster counts as large.
    public private(set) var isLarge = false
    /// The number of the last change among this node's own users.
    public private(set) var lastChange: UInt64 = 0
    /// The last change that each linked node has acknowledged.
    private var acknowledged: SortedMap<NodeID, UInt64> = SortedMap()
    /// The lowest number in `acknowledged`, and how many nodes are at that number.
    private var slowest: (change: UInt64?, count: Int) = (nil, 0)

    public init(smallClusterNodesMaximum: Int = Limits.smallClusterNodesMaximum) {
        self.smallClusterNodesMaximum = smallClusterNodesMaximum
    }

    public func users(on node: NodeID) -> OnNode {
        OnNode(
            table: byNode[node] ?? HashTable(), hasTable: !isLarge, node: node, locations: locations
        )
    }

    /// The memory that `locations` and `byNode` take.
    public var allocatedBytes: Int {
        byNode.values.reduce(locations.read { $0.allocatedBytes }) { $0 + $1.allocatedBytes }
    }

    public func isConnected(_ user: UserID) -> Bool {
        locations.read { $0.hasSocket(user, countingLostNodes: false) }
    }

    public func isConnected(_ user: UserID, to node: NodeID) -> Bool {
        locations.read { $0.hasSocket(user, on: node) } == true
    }

    /// The nodes on which the user has a session, ascending.
    public func nodes(of user: UserID) -> [NodeID] { locations.read { $0.nodes(of: user) } }

    /// Speeds up the next accesses to these users, if the table exceeds the processor's cache.
    public mutating func prefetch(_ users: [UserID]) { locations.call { $0.prefetch(users) } }

    public var linkedNodes: [NodeID] { acknowledged.keys }

    public func isLinked(_ node: NodeID) -> Bool { acknowledged[node] != nil }

    // MARK: - Users of this node

    /// The last change that every linked node has acknowledged.
    public var knownThrough: UInt64 { slowest.change ?? lastChange }

    /// Whether the node has acknowledged this change among this node's users.
    public func isKnown(_ change: UInt64, to node: NodeID) -> Bool {
        change <= acknowledged[node] ?? 0
    }

    /// Begins or ends the session of a user on this node, which is `node`. Returns the number of
    /// the change.
    public mutating func changeOwn(_ user: UserID, on node: NodeID, isHere: Bool) -> UInt64 {
        set(user, on: node, isHere: isHere)
        lastChange += 1
        return lastChange
    }

    public mutating func linked(_ node: NodeID) {
        acknowledged[node] = 0
        findSlowest()
        if acknowledged.count >= smallClusterNodesMaximum {
            (isLarge, byNode) = (true, SortedMap())
        }
    }

    public mutating func acknowledge(_ change: UInt64, by node: NodeID) {
        let change = min(change, lastChange)
        guard let before = acknowledged[node], before < change else { return }
        acknowledged[node] = change
        if before == slowest.change { slowest.count -= 1 }
        if slowest.count == 0 { findSlowest() }
    }

    private mutating func findSlowest() {
        let lowest = acknowledged.values.min()
        slowest = (lowest, acknowledged.values.count { $0 == lowest })
    }

    // MARK: - Users of other nodes

    /// Begins or ends a session. Returns whether the user had a socket on the node before.
    @discardableResult
    public mutating func set(_ user: UserID, on node: NodeID, isHere: Bool) -> Bool {
        update(user, on: node) { _ in isHere ? true : nil }
    }

    /// Records that a session has lost or regained its socket; does nothing if there is no session.
    /// Returns whether the user had a socket on the node before.
    @discardableResult
    public mutating func set(_ user: UserID, on node: NodeID, hasSocket: Bool) -> Bool {
        update(user, on: node) { $0 == nil ? nil : hasSocket }
    }

    /// Replaces all that is known of the node's sessions. `users` have a socket.
    public mutating func replace(_ users: [UserID], suspended: [UserID], on node: NodeID) {
        locations.call { $0.removeAll(on: node) }
        byNode.removeValue(forKey: node)
        for user in users { update(user, on: node) { _ in true } }
        for user in suspended { update(user, on: node) { _ in false } }
    }

    /// Each node runs this for every session change in the cluster, so it searches the table only
    /// once.
    @inline(__always) @discardableResult
    private mutating func update(
        _ user: UserID, on node: NodeID, _ change: (_ hasSocket: Bool?) -> Bool?
    ) -> Bool {
        let old = locations.call { $0.update(user, on: node, change) }
        if !isLarge { byNode[node, default: HashTable()][user] = change(old) }
        return old == true
    }

    // MARK: - Lost nodes

    /// Call it when the link to a node breaks. It is then unknown whether that node's users are
    /// still connected.
    public mutating func lost(_ node: NodeID, at now: Moment) {
        acknowledged.removeValue(forKey: node)
        findSlowest()
        byNode.removeValue(forKey: node)
        locations.call { $0.lost(node, at: now) }
    }

    /// Whether the user has a socket, or had one on a lost node and may still come back.
    public func mayBeConnected(_ user: UserID) -> Bool {
        locations.read { $0.hasSocket(user, countingLostNodes: true) }
    }

    /// When `takeLostUsers` has work.
    public var nextDeadline: Instant? { locations.read { $0.nextSweep } }

    /// Removes and returns some users of lost nodes who have not reconnected in time, each with the
    /// time at which the node was lost.
    public mutating func takeLostUsers(at now: Instant) -> HashTable<UserID, WallTime> {
        locations.call { $0.sweepSegment(at: now) }
    }
}
