public import Base
internal import ZooKeeperWire

// Snapshots omit what follows from the rest: full paths, the links between znodes, numbers of
// children, and the ephemeral znodes of each session. A `slot` is a znode's index in `tree`.
extension CoordinationMachine {
    public init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure) {
        self.init(group: group, tree: .empty)
        var reader = ByteReader(bytes)
        let version = try reader.read(UInt8.self)
        let hasJumps: Bool = version == CoordinationSnapshot.jumpsVersion
        try reader.expect(
            hasJumps || version == CoordinationSnapshot.formatVersion, "snapshot format \(version)")
        if hasJumps { jumps = try ZxidJumps(from: &reader) }
        applied = AppliedPosition(index: try reader.read(), time: try reader.read())
        expiryTerm = Term(try reader.read(UInt64.self))
        try restoreSessions(from: &reader)
        try restoreNodes(from: &reader)
        try reader.expectEnd()
    }

    private mutating func restoreSessions(from reader: inout ByteReader) throws(DecodeFailure) {
        var last: CoordinationSessionID?
        let count = try reader.read(UInt32.self)
        for _ in 0..<count {
            let id = CoordinationSessionID(try reader.read(Int64.self))
            try reader.expect(
                id != .none && last.map { $0 < id } ?? true, "session \(id)")
            last = id
            let timeout = try reader.read(Int32.self)
            try reader.expect(timeout >= 0, "a session's timeout")
            sessions[id] = SessionState(
                timeoutMilliseconds: timeout, owner: try reader.read(),
                attachment: Zxid(try reader.read(Int64.self)), openedAt: try reader.read())
        }
        let closingCount = try reader.read(UInt32.self)
        for _ in 0..<closingCount {
            let id = CoordinationSessionID(try reader.read(Int64.self))
            let requester = try reader.readOptional(CoordinationRequester.self)
            let isFound: Void? = sessions.update(id) { state in
                state.closing = SessionState.Closing(requester: requester)
            }
            try reader.expect(isFound != nil && !closing.contains(id), "closing session \(id)")
            closing.append(id)
        }
    }

    private mutating func restoreNodes(from reader: inout ByteReader) throws(DecodeFailure) {
        let count = try reader.read(UInt32.self)
        var previous = Znode.none
        for _ in 0..<count {
            let parent = try reader.read(UInt32.self)
            previous = try restoreNode(from: &reader, under: parent, after: previous)
        }
        for path in ReservedPaths.permanent {
            let exists = tree.slot(at: path) != nil
            try reader.expect(exists, "no \(path)")
        }
    }

    /// Znodes get their slots in the order in which they were written, so `parent`, the parent's
    /// position in the snapshot, is also its slot. Returns the new znode's slot.
    private mutating func restoreNode(
        from reader: inout ByteReader, under parent: UInt32, after previous: UInt32
    ) throws(DecodeFailure) -> UInt32 {
        // Znodes were written in depth-first order, so the parent must be the previous znode or one
        // of its ancestors.
        var above = previous
        while above != parent, above != Znode.none { above = tree[above].parent }
        try reader.expect(above == parent, "a znode's parent")
        try reader.expect((parent == Znode.none) == (previous == Znode.none), "a second root")
        let node: Znode
        if parent == Znode.none {
            node = try Znode(from: &reader, parent: nil, parentAccess: .open)
        } else {
            try reader.expect(tree[parent].kind.session == nil, "child of an ephemeral znode")
            node = try Znode(
                from: &reader, parent: tree[parent].path, parentAccess: tree[parent].access)
        }
        let isNew = tree.slot(at: node.path) == nil
        try reader.expect(isNew, "second znode \(node.path)")
        let slot = tree.insert(node, under: parent)
        if let session = node.kind.session {
            let isFound = addEphemeral(slot, to: session)
            try reader.expect(isFound, "session \(session) of \(node.path)")
        }
        return slot
    }
}
