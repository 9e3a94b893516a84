internal import Base
internal import ZooKeeperWire

/// How to undo one change of the tree when a multi fails. Changes are undone in reverse order, so
/// each undo finds the tree as its change left it.
///
/// A `slot` is a znode's index in `tree`. `parentChangedBy` is the parent's earlier `pzxid`, and
/// `wasFirst` says whether the deleted znode was its parent's first child.
enum TreeUndo: Sendable {
    case created(slot: UInt32, parentChangedBy: Zxid)
    case deleted(Znode, slot: UInt32, wasFirst: Bool, parentChangedBy: Zxid)
    case dataSet(PreviousData, slot: UInt32)
}

/// The fields that setting data overwrites.
struct PreviousData: Sendable {
    let data: Bytes?
    let version: Int32
    /// The znode's `mzxid`. `setAt` is its `mtime`.
    let setBy: Zxid
    let setAt: WallTime

    init(_ node: Znode) {
        data = node.data
        version = node.version
        setBy = node.setBy
        setAt = node.setAt
    }
}

extension CoordinationMachine {
    /// Applies all operations or none. Each operation sees the changes of those before it.
    mutating func carryOut(
        _ operations: [MultiOperation], for context: WriteContext,
        into effects: inout [CoordinationEffect]
    ) -> [MultiResult] {
        let effectsBefore = effects.count
        journal = []
        defer { journal = nil }
        var results: [MultiResult] = []
        results.reserveCapacity(operations.count)
        for (index, operation) in operations.enumerated() {
            do throws(ZooKeeperError) {
                results.append(try carryOut(operation, for: context, into: &effects))
            } catch {
                rollBack()
                effects.removeLast(effects.count - effectsBefore)
                return MultiResult.failure(at: index, of: operations.count, error)
            }
        }
        return results
    }

    private mutating func rollBack() {
        for undo in (journal ?? []).reversed() { carryOut(undo) }
    }

    private mutating func carryOut(_ undo: TreeUndo) {
        switch undo {
        case .created(let slot, let parentChangedBy):
            let node = tree.remove(slot)
            if let session = node.kind.session { removeEphemeral(slot, at: node.path, of: session) }
            tree[node.parent].childrenCreated &-= 1
            tree[node.parent].childrenChangedBy = parentChangedBy
        case .deleted(let node, let slot, let wasFirst, let parentChangedBy):
            tree.restore(node, in: slot, wasFirst: wasFirst)
            if let session = node.kind.session { addEphemeral(slot, to: session) }
            tree[node.parent].childrenChangedBy = parentChangedBy
        case .dataSet(let before, let slot):
            tree.setData(before.data, in: slot)
            tree[slot].version = before.version
            tree[slot].setBy = before.setBy
            tree[slot].setAt = before.setAt
        }
    }

    /// Removes a deleted ephemeral znode from its session.
    mutating func removeEphemeral(
        _ slot: UInt32, at path: ZnodePath, of session: CoordinationSessionID
    ) {
        sessions.update(session) { $0.ephemerals.remove(slot, at: path, in: tree) }
    }

    /// Adds an ephemeral znode of the tree to its session. Returns false if the session is unknown.
    @discardableResult
    mutating func addEphemeral(_ slot: UInt32, to session: CoordinationSessionID) -> Bool {
        let added: Void? = sessions.update(session) { $0.ephemerals.insert(slot, in: tree) }
        return added != nil
    }
}
