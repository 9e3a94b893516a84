import Coordination
import Base
import ZooKeeperWire

// Watches. Their events are sent before any reply that shows the change. A `slot` is a connection's
// index in `table`. Each watch is recorded twice: by path in `watches`, and with its connection.
extension CoordinationServiceInstance {
    /// Sends the events of one change: first to watchers of the znode, then to watchers of its
    /// parent's children. Each connection gets each of the two events once, whatever kinds of
    /// watches it has.
    mutating func fire(_ change: ZnodeChange) {
        let parent = change.path.parent
        let fired = watches.fire(change.kind, at: change.path, parent: parent)
        consume(fired.consumedData, .data, at: change.path)
        consume(fired.consumedChild, .child, at: change.path)
        if let parent { consume(fired.consumedParent, .child, at: parent) }
        if !fired.node.isEmpty {
            let kind: WatchEvent.Kind =
                switch change.kind {
                case .created: .nodeCreated
                case .deleted: .nodeDeleted
                case .dataChanged: .nodeDataChanged
                }
            notify(fired.node, WatchEvent(kind, at: change.path), change.zxid, change.access)
        }
        if let parent, !fired.parent.isEmpty {
            notify(
                fired.parent, WatchEvent(.nodeChildrenChanged, at: parent), change.zxid,
                change.parentAccess)
        }
    }

    /// Encodes an event once and sends it to all watchers that may read the znode.
    private mutating func notify(
        _ list: SlotList, _ event: WatchEvent, _ zxid: Zxid, _ access: ZnodeAccess
    ) {
        var writer = ByteWriter(reserving: 64 + event.path.bytes.count)
        writer.write(event: event, zxid: zxid)
        let bytes = writer.take()
        for slot in list.slots {
            let slot = Int(slot)
            guard table[slot].isLive else { continue }
            if access != .open, !access.allows(.read, for: table[slot].identities) { continue }
            write(slot) { $0.writeRaw(bytes) }
        }
    }

    /// Removes fired one-shot watches from their connections. `watches` has dropped them already.
    private mutating func consume(_ list: SlotList, _ kind: WatchKinds, at path: ZnodePath) {
        for slot in list.slots {
            removeKind(kind, at: path, Int(slot))
        }
    }

    private mutating func removeKind(_ kind: WatchKinds, at path: ZnodePath, _ slot: Int) {
        guard var kinds = table[slot].watches[path] else { return }
        guard kinds.remove(kind) != nil else { return }
        table.addWatchBytes(-Self.bytes(ofWatchAt: path), slot)
        table[slot].watches[path] = kinds == .none ? nil : kinds
    }

    /// Sets a watch, unless the connection already has it.
    mutating func watch(_ kind: WatchKinds, at requestedPath: ZnodePath, _ slot: Int) {
        // The empty path is another name of the root.
        let requestedPath = requestedPath.bytes.isEmpty ? .root : requestedPath
        if let kinds = table[slot].watches[requestedPath], kinds.contains(kind) { return }
        // A slice would keep the whole received buffer in memory.
        let path = requestedPath.detached()
        table[slot].watches[path, default: .none].insert(kind)
        table.addWatchBytes(Self.bytes(ofWatchAt: path), slot)
        watches.insert(kind, at: path, for: Int32(slot))
    }

    /// An estimate of the memory that one watch takes.
    private static func bytes(ofWatchAt path: ZnodePath) -> Int { 128 + path.bytes.count }

    private mutating func unwatch(_ kinds: WatchKinds, at path: ZnodePath, _ slot: Int) {
        for kind in WatchKinds.all
        where kinds.contains(kind) && table[slot].watches[path]?.contains(kind) == true {
            watches.remove(kind, at: path, for: Int32(slot))
            removeKind(kind, at: path, slot)
        }
    }

    // MARK: Closed connections

    /// Up to this many watches are removed at once when their connection closes. More are removed
    /// in steps.
    static var watchesAtOnce: Int { 64 }
    private static var watchesPerTurn: Int { 1_000 }

    /// Removes the next batch of a closed connection's watches. A client may leave hundreds of
    /// thousands behind, and removing them all at once would stall the node.
    mutating func removeLeftWatches() {
        guard let slot = leaving.last else { return }
        if removeWatches(slot, maximum: Self.watchesPerTurn) { leaving.removeLast() }
    }

    /// Removes up to `maximum` watches. Returns true if none is left, and then frees the slot.
    @discardableResult
    mutating func removeWatches(_ slot: Int, maximum: Int) -> Bool {
        for (path, kinds) in Array(table[slot].watches.prefix(maximum)) {
            for kind in WatchKinds.all where kinds.contains(kind) {
                watches.remove(kind, at: path, for: Int32(slot))
            }
            table[slot].watches[path] = nil
        }
        guard table[slot].watches.isEmpty else { return false }
        table.vacate(slot)
        return true
    }

    // MARK: Requests

    mutating func add(_ request: AddWatchRequest, _ slot: Int) {
        switch request.mode {
        case .persistent: watch(.persistent, at: request.path, slot)
        case .persistentRecursive: watch(.recursive, at: request.path, slot)
        }
    }

    func check(_ request: WatchSelectionRequest, _ slot: Int) throws(ZooKeeperError) {
        guard has(request, slot) else { throw .noWatcher }
    }

    mutating func remove(
        _ request: WatchSelectionRequest, _ slot: Int
    ) throws(ZooKeeperError) {
        try check(request, slot)
        unwatch(Self.kinds(of: request.selection), at: request.path, slot)
    }

    private func has(_ request: WatchSelectionRequest, _ slot: Int) -> Bool {
        guard let kinds = table[slot].watches[request.path] else { return false }
        return !kinds.isDisjoint(with: Self.kinds(of: request.selection))
    }

    private static func kinds(of selection: WatchSelection) -> WatchKinds {
        switch selection {
        case .children: .child
        case .data: .data
        case .any: [.data, .child, .persistent, .recursive]
        case .persistent: .persistent
        case .persistentRecursive: .recursive
        }
    }

    /// Sets the watches of a client that has reconnected. Changes since its last connection are
    /// reported at once.
    ///
    /// Source: Apache ZooKeeper, DataTree.setWatches.
    mutating func restoreWatches(
        _ set: SetWatchesRequest, _ slot: Int, _ machine: CoordinationMachine
    ) {
        for path in set.data {
            switch change(machine, path, slot, since: set.relativeZxid, of: \.mzxid) {
            case .gone: sendEvent(.nodeDeleted, path, slot)
            case .changed: sendEvent(.nodeDataChanged, path, slot)
            case .nothing, .hidden: watch(.data, at: path, slot)
            }
        }
        for path in set.exist {
            switch change(machine, path, slot, since: set.relativeZxid, of: \.mzxid) {
            case .gone, .hidden: watch(.data, at: path, slot)
            case .changed, .nothing: sendEvent(.nodeCreated, path, slot)
            }
        }
        for path in set.child {
            switch change(machine, path, slot, since: set.relativeZxid, of: \.pzxid) {
            case .gone: sendEvent(.nodeDeleted, path, slot)
            case .changed: sendEvent(.nodeChildrenChanged, path, slot)
            case .nothing, .hidden: watch(.child, at: path, slot)
            }
        }
        for path in set.persistent { watch(.persistent, at: path, slot) }
        for path in set.persistentRecursive { watch(.recursive, at: path, slot) }
    }

    private enum ChangeSince {
        case gone
        case changed
        case nothing
        /// The client may not read the znode. It gets the watch, since `notify` checks each event.
        case hidden
    }

    private func change(
        _ machine: CoordinationMachine, _ path: ZnodePath, _ slot: Int, since zxid: Zxid,
        of field: KeyPath<ZnodeStat, Zxid>
    ) -> ChangeSince {
        do throws(ZooKeeperError) {
            // Read with the connection's permissions. A client can name any path and zxid here, and
            // could otherwise find out when a protected znode was written.
            //
            // The Java, C and Go clients send their credentials before they restore watches.
            let stat = try machine.stat(at: path, for: table[slot].identities)
            return stat[keyPath: field] > zxid ? .changed : .nothing
        } catch {
            return error == .noAuth ? .hidden : .gone
        }
    }

    private mutating func sendEvent(_ kind: WatchEvent.Kind, _ path: ZnodePath, _ slot: Int) {
        let zxid = zxid
        write(slot) { $0.write(event: WatchEvent(kind, at: path), zxid: zxid) }
    }
}
