internal import Base

/// Names one version of a node of a chat's `AmendmentTree`. Thrown as an error, it says that this
/// node is not in memory.
struct NodePlace: Hashable, Comparable, Error {
    /// The number of the last amendment below the node.
    let number: UInt64
    let level: Int

    static func < (left: Self, right: Self) -> Bool {
        (left.number, left.level) < (right.number, right.level)
    }
}

/// A node of the tree that leads from a message's `seq` to its `AmendmentSummary`, the combined
/// effect of its amendments. An amendment is an edit, a deletion, a reaction or a pin. A chat
/// numbers its amendments from 1.
///
/// History files never change, so the tree is copy-on-write. Each amendment makes new versions of
/// the nodes on its path, and gives them its number. So the current root's number is the chat's
/// count of amendments. The nodes that have changed since the last flush are in memory. Of the
/// others, only the number is known until they are loaded from a history file.
///
/// - Level 4 is the root, with a child for each 262,144 entries.
/// - A node of level 3, 2 or 1 has up to 64 children.
/// - Level 0 is the summary of one message.
///
/// Old versions stay on the disk: about 1 KiB for each chat and flush with amendments, and the
/// summaries. They have no texts.
struct AmendmentTree: Hashable, Sendable {
    static let rootLevel = 4
    /// Each level below the root uses this many bits of a message's `seq` as the key of a child.
    private static let keyBits = 6

    /// Tells this node from the other children of its parent.
    private var key: UInt64 = 0
    /// The number of the last amendment below this node.
    private(set) var number: UInt64
    /// Ascending by key.
    private var children: [AmendmentTree] = []
    @OnHeap private(set) var summary: AmendmentSummary?

    /// A node that is not loaded.
    init(number: UInt64) { self.number = number }

    var isLoaded: Bool { !children.isEmpty || summary != nil }

    /// Roughly its size in memory, without the nodes below.
    var bytesEstimate: Int {
        MemoryLayout<Self>.stride * children.count + (summary?.bytesEstimate ?? 0)
    }

    /// - Parameter level: the level of this node, at least 1.
    func child(toward target: SequenceNumber, at level: Int) -> AmendmentTree? {
        let (key, index) = place(of: target, at: level)
        return index < children.count && children[index].key == key ? children[index] : nil
    }

    /// Whether this node of level 1 has a summary of the message.
    func hasLeaf(for target: SequenceNumber) -> Bool {
        let (key, index) = place(of: target, at: 1)
        return index < children.count && children[index].key == key
    }

    /// Whether the summaries of two messages belong to the same node of level 1.
    static func areSiblings(_ one: SequenceNumber, _ other: SequenceNumber) -> Bool {
        one.rawValue >> keyBits == other.rawValue >> keyBits
    }

    @inline(__always)
    private func place(of target: SequenceNumber, at level: Int) -> (key: UInt64, index: Int) {
        let high = target.rawValue >> (Self.keyBits * (level - 1))
        let key = level == Self.rootLevel ? high : high & (1 << Self.keyBits - 1)
        return (key, children.indices.lowerBound { children[$0].key < key })
    }

    /// The node on the path from this root to `target`, as far as that is loaded.
    func node(at level: Int, toward target: SequenceNumber) -> AmendmentTree? {
        (level..<Self.rootLevel).reversed().reduce(Optional(self)) {
            $0?.child(toward: target, at: $1 + 1)
        }
    }

    /// Follows the path from this root. Nil if the tree does not have the message. It throws the
    /// place of a node that is neither loaded nor among the nodes that the leader has read for this
    /// command (`flushed`).
    func summary(
        of target: SequenceNumber, knowing flushed: FlushedAmendments?
    ) throws(NodePlace) -> AmendmentSummary? {
        var node = self
        for level in (0...Self.rootLevel).reversed() {
            if !node.isLoaded {
                let place = NodePlace(number: node.number, level: level)
                guard let found = flushed?.nodes[place] else { throw place }
                node = found
            }
            guard level > 0, let child = node.child(toward: target, at: level) else { break }
            node = child
        }
        return node.summary
    }

    /// Makes the new versions of this node and of those below it on the path to `target`.
    ///
    /// - Precondition: `summary(of:knowing:)` has found the path.
    /// - Returns: roughly the memory of the nodes that it has loaded.
    mutating func set(
        _ new: AmendmentSummary, of target: SequenceNumber, at place: NodePlace,
        knowing flushed: FlushedAmendments?
    ) -> Int {
        var bytes = 0
        if !isLoaded {
            let found = flushed?.nodes[NodePlace(number: number, level: place.level)]
            children = found?.children ?? []
            bytes = found?.bytesEstimate ?? MemoryLayout<Self>.stride
        }
        number = place.number
        guard place.level > 0 else {
            summary = new
            return bytes + MemoryLayout<AmendmentSummary>.stride * (bytes > 0 ? 1 : 0)
        }
        let (key, index) = self.place(of: target, at: place.level)
        if index == children.count || children[index].key != key {
            children.insert(AmendmentTree(number: 0), at: index)
            children[index].key = key
        }
        let below = NodePlace(number: place.number, level: place.level - 1)
        return bytes + children[index].set(new, of: target, at: below, knowing: flushed)
    }

    /// This root and the loaded nodes below it, ascending by place.
    var loadedNodes: [(place: NodePlace, node: AmendmentTree)] {
        var all: [(place: NodePlace, node: AmendmentTree)] = []
        var nodes = [self]
        for level in (0...Self.rootLevel).reversed() {
            all += nodes.map { (NodePlace(number: $0.number, level: level), $0) }
            nodes = nodes.flatMap(\.children).filter(\.isLoaded)
        }
        return all.sorted { $0.place < $1.place }
    }
}

/// The bytes of a node.
///
///     level 0    the summary
///     others     the count of children, and two varints for each child:
///                - its key minus the previous child's key
///                - this node's number minus the child's number, shifted left; the lowest bit says
///                  whether the child's own bytes follow
extension AmendmentTree {
    /// - Parameter base: children with a higher number are written inline. It is the count of
    ///   amendments at the last flush, to include the nodes that no history file has. By default no
    ///   child is written inline.
    func encode(at level: Int, above base: UInt64 = .max, into writer: inout ByteWriter) {
        if let summary { return writer.write(summary) }
        writer.writeVarint(count: children.count)
        var previous: UInt64 = 0
        for child in children {
            writer.writeVarint(child.key - previous)
            writer.writeVarint((number - child.number) << 1 | (child.number > base ? 1 : 0))
            if child.number > base { child.encode(at: level - 1, above: base, into: &writer) }
            previous = child.key
        }
    }

    init(
        at place: NodePlace, above base: UInt64 = .max, from reader: inout ByteReader
    ) throws(DecodeFailure) {
        self.init(number: place.number)
        guard place.level > 0 else {
            summary = try AmendmentSummary(from: &reader)
            return
        }
        for _ in 0..<(try reader.readVarintCount()) {
            let previous = children.last?.key
            let key = (previous ?? 0) + (try reader.readVarint(upTo: .max - (previous ?? 0)))
            let word = try reader.readVarint()
            try reader.expect(key != previous && word >> 1 < number, "a child of a tree node")
            let below = NodePlace(number: number - word >> 1, level: place.level - 1)
            try reader.expect((word & 1 == 1) == (below.number > base), "a child of a tree node")
            var child = AmendmentTree(number: below.number)
            if word & 1 == 1 { child = try AmendmentTree(at: below, above: base, from: &reader) }
            child.key = key
            children.append(child)
        }
        try reader.expect(isLoaded, "a tree node without children")
    }
}
