public import Coordination
public import Base
import Settings
import ZooKeeperWire

// Requests that are answered from the local tree, and the barriers that make this linearizable. For
// a read barrier, this node asks the leader for its commit index. The barrier is passed when the
// node has applied the log up to that index. A `slot` is a connection's index in `table`.
extension CoordinationServiceInstance {
    /// Takes the leader's answer for a barrier: the log was committed up to `index`.
    public mutating func readReached(
        _ barrier: CoordinationBarrier, at index: LogIndex, machine: CoordinationMachine,
        at moment: Moment, into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        barriers.reach(barrier, at: index)
        passBarriers(machine, into: &directives)
    }

    /// Reports that a barrier was not answered. It is requested again a little later.
    public mutating func readFailed(
        _ barrier: CoordinationBarrier, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        barriers.fail(barrier, at: moment.monotonic)
    }

    /// Answers the reads whose barriers are passed.
    mutating func passBarriers(
        _ machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        guard barriers.advance(through: appliedThrough) else { return }
        finishExpiry(into: &directives)
        tryWaitingHandshakes(into: &directives)
        let waiting = awaitingBarrier
        awaitingBarrier.removeAll(keepingCapacity: true)
        for slot in waiting where table[slot].isLive && table[slot].isAwaitingBarrier {
            table[slot].isAwaitingBarrier = false
            advance(slot, machine, into: &directives)
            resume(slot, machine, into: &directives)
        }
    }

    /// Answers a request from the local tree.
    mutating func read(
        _ request: ZooKeeperRequest, _ xid: Xid, _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        table[slot].counters.lastZxid = zxid
        let header = ReplyHeader(xid: xid, zxid: zxid)
        do throws(ZooKeeperError) {
            if request.setsWatches { try admitWatches(slot, into: &directives) }
            let body = try answer(to: request, slot, machine)
            reply(header, body, slot)
        } catch {
            reply(ReplyHeader(xid: xid, zxid: zxid, error: error), .nothing, slot)
        }
    }

    private mutating func answer(
        to request: ZooKeeperRequest, _ slot: Int, _ machine: CoordinationMachine
    ) throws(ZooKeeperError) -> ReplyBody {
        let identities = table[slot].identities
        switch request {
        case .getData(let read):
            let (data, stat) = try machine.data(at: read.path, for: identities)
            if read.setsWatch { watch(.data, at: read.path, slot) }
            return .data(data, stat)
        case .exists(let read): return .stat(try exists(read, identities, slot, machine))
        case .getChildren(let read):
            let (names, _) = try machine.children(
                at: read.path, for: identities, bytesMaximum: answerBytesMaximum)
            if read.setsWatch { watch(.child, at: read.path, slot) }
            return .children(names)
        case .getChildren2(let read):
            let (names, stat) = try machine.children(
                at: read.path, for: identities, bytesMaximum: answerBytesMaximum)
            if read.setsWatch { watch(.child, at: read.path, slot) }
            return .childrenWithStat(names, stat)
        case .getACL(let path):
            let (entries, stat) = try machine.access(at: path, for: identities)
            return .access(entries, stat)
        case .sync(let path): return .path(path)
        case .multiRead(let operations):
            return .results(
                try machine.results(
                    of: operations, for: identities, bytesMaximum: answerBytesMaximum))
        case .getEphemerals(let prefix):
            let paths = machine.ephemerals(of: table[slot].session, prefix: prefix)
            guard paths.map(\.bytes).encodedBytes <= answerBytesMaximum else {
                throw .marshallingError
            }
            return .ephemerals(paths)
        case .getAllChildrenNumber(let path):
            return .count(Int32(try machine.descendantsCount(at: path, for: identities)))
        case .whoAmI: return .identities(shownIdentities(slot))
        case .addWatch(let add):
            self.add(add, slot)
            return .watchAdded
        case .checkWatches(let selection): try check(selection, slot)
        case .removeWatches(let selection): try remove(selection, slot)
        case .setWatches(let set), .setWatches2(let set): restoreWatches(set, slot, machine)
        case .create, .delete, .setData, .setACL, .multi, .reconfig, .closeSession, .ping, .auth,
            .sasl:
            // Not reads: these are answered on arrival, or when their log entries are applied.
            throw .unimplemented
        }
        return .nothing
    }

    /// Throws if the connection or its host has too many watches. The error `throttledOp` would say
    /// more, but older clients fail on an error code that they do not know.
    private func admitWatches(
        _ slot: Int, into directives: inout [CoordinationServiceDirective]
    ) throws(ZooKeeperError) {
        guard table[slot].watchBytes < Self.watchBytesMaximum else { throw .systemError }
        guard table.usage(ofHostAt: slot).watchBytes < settings.watchBytesPerHostMaximum else {
            directives.append(
                .observe(.hostLimited(host: table[slot].host, setting: "watchBytesPerHostMaximum")))
            throw .systemError
        }
    }

    /// A connection whose watches take this many bytes gets no further watch.
    private static let watchBytesMaximum = 64 << 20

    /// Answers `exists`, and sets its watch whether or not the znode exists.
    private mutating func exists(
        _ read: ReadRequest, _ identities: [AccessIdentity], _ slot: Int,
        _ machine: CoordinationMachine
    ) throws(ZooKeeperError) -> ZnodeStat {
        do throws(ZooKeeperError) {
            let stat = try machine.stat(at: read.path, for: identities)
            if read.setsWatch { watch(.data, at: read.path, slot) }
            return stat
        } catch {
            if read.setsWatch, error == .noNode { watch(.data, at: read.path, slot) }
            throw error
        }
    }

    /// The connection's identities, without the password hashes of `digest`.
    private func shownIdentities(_ slot: Int) -> [AccessIdentity] {
        table[slot].identities.map { identity in
            guard identity.scheme == "digest" else { return identity }
            let id = identity.id.array
            let colon = id.firstIndex(of: UInt8(ascii: ":")) ?? id.count
            return AccessIdentity(scheme: identity.scheme, id: Bytes(Array(id[..<colon])))
        }
    }
}

extension ZooKeeperRequest {
    fileprivate var setsWatches: Bool {
        switch self {
        case .exists(let read), .getData(let read), .getChildren(let read), .getChildren2(let read):
            read.setsWatch
        case .addWatch, .setWatches, .setWatches2: true
        case .create, .delete, .setData, .getACL, .setACL, .sync, .ping, .multi, .multiRead,
            .reconfig, .checkWatches, .removeWatches, .auth, .sasl, .getEphemerals,
            .getAllChildrenNumber, .whoAmI, .closeSession:
            false
        }
    }
}
