internal import Base
internal import ZooKeeperWire

// Creates znodes. A `slot` is a znode's index in `tree`.
extension CoordinationMachine {
    /// Creates a znode and returns its slot.
    mutating func create(
        _ request: CreateRequest, for context: WriteContext,
        into effects: inout [CoordinationEffect]
    ) throws(ZooKeeperError) -> UInt32 {
        let kind = try Self.kind(of: request, for: context.session)
        guard request.path.hasSlash, !request.path.containsNull else { throw .badArguments }
        var access = try ZnodeAccess.validated(
            request.access, requestedBy: context.identities)
        // The path "/" has no parent, but is a valid beginning of a sequential name in the root.
        let parentPath = request.path.parent ?? .root
        let parent = try self.parent(at: parentPath)
        let isSequential = request.mode?.isSequential ?? false
        try require(
            .create, on: parent, writing: isSequential ? parentPath : request.path, for: context)
        let path =
            isSequential
            ? request.path.appending(counter: tree[parent].childrenCreated)
            : request.path.detached()
        // The path is validated only now, with the counter of a sequential name.
        guard path.fault == nil else { throw .badArguments }
        let hash = PathIndex.hash(path.bytes)
        guard tree.slot(at: path, hash: hash) == nil else { throw .nodeExists }
        guard tree[parent].kind.session == nil else { throw .noChildrenForEphemerals }
        // Most znodes have their parent's ACL, so share its memory.
        if access != .open, access == tree[parent].access { access = tree[parent].access }
        let node = Znode(
            path: path, data: request.data?.detached(), access: access, kind: kind,
            by: context.zxid, at: context.time)
        try requireQuota(
            for: SubtreeSize(count: 1, bytes: node.data?.count ?? 0), at: parent, context)
        try requireSpace(for: node.storedBytes, znodes: 1, at: path)
        return insert(node, under: parent, hash: hash, into: &effects)
    }

    private mutating func insert(
        _ node: Znode, under parent: UInt32, hash: UInt64,
        into effects: inout [CoordinationEffect]
    ) -> UInt32 {
        let slot = tree.insert(node, under: parent, hash: hash)
        // Inside a multi, record how to undo the change.
        journal?.append(
            .created(slot: slot, parentChangedBy: tree[parent].childrenChangedBy))
        tree[parent].childrenCreated &+= 1
        tree[parent].childrenChangedBy = node.createdBy
        if let session = node.kind.session { addEphemeral(slot, to: session) }
        effects.append(
            .changed(
                ZnodeChange(
                    .created, at: node.path, by: node.createdBy, access: node.access,
                    parentAccess: tree[parent].access)))
        return slot
    }

    private func parent(at path: ZnodePath) throws(ZooKeeperError) -> UInt32 {
        if let slot = tree.slot(at: path) { return slot }
        throw .noNode
    }

    /// Returns the kind of znode to create, or throws if the flags do not fit the operation.
    static func kind(
        of request: CreateRequest, for session: CoordinationSessionID
    ) throws(ZooKeeperError) -> ZnodeKind {
        guard let mode = request.mode else { throw .badArguments }
        switch request.variant {
        case .timeToLive:
            let maximum = CoordinationBounds.timeToLiveMillisecondsMaximum
            guard mode.hasTimeToLive, (1...maximum).contains(request.timeToLiveMilliseconds)
            else { throw .badArguments }
            return .timeToLive(milliseconds: request.timeToLiveMilliseconds)
        case .container:
            guard mode == .container else { throw .badArguments }
            return .container
        case .create, .create2:
            guard !mode.hasTimeToLive else { throw .badArguments }
            if mode == .container { return .container }
            guard mode.isEphemeral else { return .persistent }
            guard session != .none else { throw .ephemeralOnLocalSession }
            return .ephemeral(session)
        }
    }
}
