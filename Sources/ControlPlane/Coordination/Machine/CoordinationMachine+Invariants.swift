internal import Base
internal import ZooKeeperWire

// Rules that hold between two commands:
//
// - Each znode is reached from the root, and found by its path. Its path continues its parent's.
// - The counts and sizes of the tree and of each subtree equal what the znodes add up to.
// - An ephemeral znode has no children. Its session lists it in the order of paths, and sessions
//   list nothing else.
// - `closing` has exactly the sessions that have ended, but are still in `sessions` while their
//   ephemeral znodes are being deleted.
// - No multi (a transaction of several operations) is half applied.
//
// A `slot` is a znode's index in `tree`.
extension CoordinationMachine {
    /// Stops the process if one of the rules above is broken. Slow; for simulations and tests.
    public func checkInvariants() {
        invariant(journal == nil, "a multi is open")
        let slots = tree.reachableSlots
        for slot in slots { tree.checkZnode(in: slot) }
        tree.checkTotals(of: slots)
        checkSessions()
    }

    private func checkSessions() {
        var ephemeralsCount = 0
        var ended: [CoordinationSessionID] = []
        for id in sessions.ids {
            guard let state = sessions[id] else { unreachable("\(id) is listed but not found") }
            if state.closing != nil { ended.append(id) }
            let slots = state.ephemerals.slots
            invariant(slots.count == state.ephemerals.count, "\(id) miscounts its znodes")
            invariant(
                zip(slots, slots.dropFirst()).allSatisfy { tree[$0].path < tree[$1].path },
                "the znodes of \(id) are out of order")
            for slot in slots {
                invariant(tree[slot].kind.session == id, "\(id) lists \(tree[slot].path)")
            }
            ephemeralsCount += slots.count
        }
        invariant(
            ephemeralsCount == tree.ephemeralsCount,
            "sessions list \(ephemeralsCount) of \(tree.ephemeralsCount) ephemeral znodes")
        invariant(ended == closing.sorted(), "\(ended) have ended, \(closing) are being closed")
    }
}

extension ZnodeTree {
    fileprivate var reachableSlots: [UInt32] {
        var (slots, next) = ([Self.root], 0)
        while next < slots.count {
            slots += children(of: slots[next])
            next += 1
        }
        return slots
    }

    fileprivate func checkZnode(in slot: UInt32) {
        let (node, children) = (self[slot], children(of: slot))
        invariant(self.slot(at: node.path) == slot, "\(node.path) is not found by its path")
        invariant(
            children.count == node.childrenCount,
            "\(node.path) counts \(node.childrenCount) of \(children.count) children")
        invariant(
            node.kind.session == nil || children.isEmpty, "the ephemeral \(node.path) has children")
        var size = SubtreeSize(count: 1, bytes: node.data?.count ?? 0)
        for child in children {
            invariant(
                self[child].parent == slot && self[child].path.parent == node.path,
                "\(self[child].path) is a child of \(node.path)")
            invariant(
                self[self[child].next].previous == child,
                "the ring of siblings is broken after \(self[child].path)")
            size.count += subtrees.size(of: child).count
            size.bytes += subtrees.size(of: child).bytes
        }
        invariant(
            subtrees.size(of: slot) == size,
            "\(node.path) counts \(subtrees.size(of: slot)) and has \(size)")
    }

    fileprivate func checkTotals(of slots: [UInt32]) {
        let all = slots.map { self[$0] }
        invariant(count == all.count, "the tree counts \(count) of \(all.count) znodes")
        invariant(
            contentBytes == all.reduce(0) { $0 + $1.contentBytes }
                && storedBytes == all.reduce(0) { $0 + $1.storedBytes },
            "the tree's size of \(contentBytes) or \(storedBytes) bytes is wrong")
        invariant(
            ephemeralsCount == all.count { $0.kind.session != nil },
            "the count of \(ephemeralsCount) ephemeral znodes is wrong")
        invariant(
            reapable.slots == slots.filter { self[$0].kind.isReapable }.sorted(),
            "the list of containers and znodes with a time to live is wrong")
    }
}
