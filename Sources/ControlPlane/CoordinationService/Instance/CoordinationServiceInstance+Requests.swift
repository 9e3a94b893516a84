import Coordination
import Base
import Settings
import ZooKeeperWire

// The requests of a connection. Replies leave in the order in which the requests arrived.
//
// A `slot` is a connection's index in `table`. A read barrier is passed when this node has applied
// all that was committed when it asked the leader. A connection's lease is the time in which its
// session is known not to have expired. After the first quarter of the lease, output waits until
// the leader has renewed it (see `SessionLease`).
extension CoordinationServiceInstance {
    mutating func accept(
        _ frame: Bytes, _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        counters.received += 1
        table[slot].counters.received += 1
        do throws(RequestFailure) {
            let decoded = try RequestFrame.decode(frame)
            table[slot].counters.lastXid = decoded.xid
            table[slot].counters.lastOperation = decoded.request.operation
            if case .ping = decoded.request { return ping(slot) }
            enqueue(decoded, bytes: frame.count, slot, into: &directives)
        } catch {
            // The frame cannot be decoded, so its operation is unknown. Its refusal waits in the
            // queue like any request, with `ping` as a stand-in for the operation.
            guard let xid = error.xid else { return drop(slot, into: &directives) }
            append(
                .refusal(error.error, closes: error.closes), xid: xid, for: .ping, bytes: 0, slot)
        }
        advance(slot, machine, into: &directives)
    }

    /// Answers a ping before earlier requests. Clients take the reply as proof that the server
    /// works, so there is none while there is no leader. Like all output, it waits for the lease.
    private mutating func ping(_ slot: Int) {
        let canAnswer = table[slot].isOpen && (hasLeader || table[slot].isReadOnly)
        guard canAnswer else {
            table[slot].isPingPending = true
            return
        }
        let zxid = zxid
        write(slot) { $0.write(reply: ReplyHeader(xid: .ping, zxid: zxid)) }
    }

    /// Answers a ping that waited for a leader.
    mutating func answerPendingPing(_ slot: Int) {
        guard table[slot].isPingPending, table[slot].isOpen else { return }
        table[slot].isPingPending = false
        ping(slot)
    }

    private mutating func enqueue(
        _ frame: RequestFrame, bytes: Int, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        let operation = frame.request.operation
        if table[slot].isReadOnly, operation.isWrite || operation == .sync {
            // A read-only connection may only close a local session, which just this node knows.
            // Closing any other session needs a leader.
            guard operation == .closeSession, Self.isLocal(table[slot].session) else {
                return append(
                    .refusal(.notReadOnly, closes: false), xid: frame.xid, for: operation,
                    bytes: 0, slot)
            }
        }
        let work = work(for: frame.request, slot)
        // Propose the write at once if no earlier request has to be answered first.
        if case .write(let write) = work, table[slot].queue.isAllProposed, canPropose(slot),
            refusal(of: write, slot) == nil
        {
            let sequence = propose(write, slot, into: &directives)
            return append(
                .proposed(sequence: sequence, write), xid: frame.xid, for: operation, bytes: bytes,
                slot)
        }
        append(work, xid: frame.xid, for: operation, bytes: bytes, slot)
    }

    /// The error with which to refuse a write before it is proposed; nil if it may go into the log.
    /// A frame's size and a connection's identities are limited elsewhere. But an ACL entry with
    /// the scheme `auth` expands to all these identities, so the size of the expanded ACLs is
    /// checked here.
    private func refusal(of write: CoordinationOperation, _ slot: Int) -> ZooKeeperError? {
        switch write {
        case .one(let operation): if createsLongPath(operation) { return .badArguments }
        case .multi(let all): if all.contains(where: createsLongPath) { return .badArguments }
        case .setACL: break
        }
        let bytes = write.accessBytes(for: table[slot].identities)
        return bytes <= CoordinationBounds.accessBytesPerEntryMaximum ? nil : .invalidACL
    }

    /// Only new paths are limited, so that existing znodes can always be read, set and deleted.
    private func createsLongPath(_ operation: MultiOperation) -> Bool {
        guard case .create(let request) = operation else { return false }
        let path = request.path.bytes
        guard path.count <= settings.pathBytesMaximum else { return true }
        guard path.count > settings.pathDepthMaximum else { return false }
        let depth = path.withUnsafeBytes { bytes in bytes.count { $0 == UInt8(ascii: "/") } }
        return depth > settings.pathDepthMaximum
    }

    private mutating func append(
        _ work: PendingRequest.Work, xid: Xid, for operation: OperationCode, bytes: Int,
        _ slot: Int
    ) {
        counters.outstanding += 1
        table[slot].queue.append(
            PendingRequest(
                xid: xid, operation: operation, arrivedAt: now.monotonic, bytes: bytes,
                work: work))
    }

    private mutating func work(
        for request: ZooKeeperRequest, _ slot: Int
    ) -> PendingRequest.Work {
        switch request {
        case .create(let create): return .write(.one(.create(create)))
        case .delete(let delete): return .write(.one(.delete(delete)))
        case .setData(let set): return .write(.one(.setData(set)))
        case .setACL(let set): return .write(.setACL(set))
        case .multi(let operations): return .write(.multi(operations))
        case .closeSession: return .closeSession
        case .reconfig(let request): return .reconfigure(request)
        case .exists, .getData, .getACL, .getChildren, .getChildren2, .getEphemerals,
            .getAllChildrenNumber, .multiRead:
            let isLocal = table[slot].readsLocally || table[slot].isReadOnly
            return .read(request, barrier: isLocal ? .none : barriers.join())
        case .sync: return .read(request, barrier: barriers.join())
        case .ping, .checkWatches, .removeWatches, .auth, .setWatches, .setWatches2, .addWatch,
            .sasl, .whoAmI:
            return .read(request, barrier: .none)
        }
    }

    /// Answers and proposes requests from the front of the queue until one has to wait.
    mutating func advance(
        _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        let id = table[slot].id
        while table[slot].isLive, table[slot].id == id, table[slot].isOpen,
            let next = table[slot].queue.next
        {
            switch next.work {
            case .write(let operation):
                if let error = refusal(of: operation, slot) {
                    table[slot].queue.refuseNext(error)
                    continue
                }
                guard canPropose(slot) else { return }
                let sequence = propose(operation, slot, into: &directives)
                table[slot].queue.nextIsProposed(as: sequence, operation)
            case .closeSession:
                guard proposeClosing(slot, into: &directives) else { return }
            case .reconfigure(let request):
                // Wait for earlier writes. A refused `reconfig` is not answered through the log, so
                // its reply could overtake theirs.
                guard canPropose(slot), table[slot].queue.proposedCount == 0 else { return }
                reconfigure(request, slot, into: &directives)
            case .proposed: return
            case .read, .refusal:
                guard canServe(next, slot) else { return }
                finish(next, slot)
                serve(next, slot, machine, into: &directives)
            }
        }
    }

    /// Returns whether a read can be answered: every earlier request is answered, and its barrier
    /// is passed.
    private mutating func canServe(_ request: PendingRequest, _ slot: Int) -> Bool {
        var awaitsWrite = table[slot].queue.proposedCount != 0
        if isPlanted(.readBeforeEarlierWrite) { awaitsWrite = false }
        guard !awaitsWrite else { return false }
        guard !table[slot].isBacklogged else { return false }
        guard !table[slot].isDirty || table[slot].output.count < settings.backlogBytesPausing
        else {
            // Too much output is unsent, so go on in the next iteration. But if that output waits
            // for the lease, `holdOutput` calls `awaitTurn` once it can be sent.
            if table[slot].lease?.heldSince == nil { awaitTurn(slot) }
            return false
        }
        guard case .read(_, let barrier) = request.work, barrier > barriers.passed else {
            return true
        }
        if !table[slot].isAwaitingBarrier {
            table[slot].isAwaitingBarrier = true
            awaitingBarrier.append(slot)
        }
        return false
    }

    /// Answers no more requests of this connection in this iteration of the event loop, so that a
    /// client that asks for much data does not delay the others.
    mutating func awaitTurn(_ slot: Int) {
        guard !table[slot].isAwaitingTurn else { return }
        table[slot].isAwaitingTurn = true
        awaitingTurn.append(slot)
    }

    /// Continues with the connections whose replies `awaitTurn` has postponed.
    mutating func continueAnswers(
        _ machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        let waiting = awaitingTurn
        awaitingTurn.removeAll(keepingCapacity: true)
        for slot in waiting where table[slot].isLive && table[slot].isAwaitingTurn {
            table[slot].isAwaitingTurn = false
            advance(slot, machine, into: &directives)
            resume(slot, machine, into: &directives)
        }
    }

    /// Removes a request that is answered now.
    private mutating func finish(_ request: PendingRequest, _ slot: Int) {
        if isPlanted(.readBeforeEarlierWrite) {
            table[slot].queue.removeNext()
            counters.outstanding -= 1
            return
        }
        _ = table[slot].queue.popFirst()
        counters.outstanding -= 1
        recordLatency(of: request, slot)
    }

    /// Adds the latency of an answered request to the statistics.
    mutating func recordLatency(of request: PendingRequest, _ slot: Int) {
        let nanoseconds = max(now.monotonic.nanoseconds - request.arrivedAt.nanoseconds, 0)
        table[slot].counters.latency.add(nanoseconds: nanoseconds)
        counters.latency.add(nanoseconds: nanoseconds)
    }

    private mutating func serve(
        _ request: PendingRequest, _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        switch request.work {
        case .read(let read, _):
            switch read {
            case .auth(let proof): authenticate(proof, request.xid, slot, into: &directives)
            case .sasl(let token): exchange(token, request.xid, slot, into: &directives)
            default: self.read(read, request.xid, slot, machine, into: &directives)
            }
        case .refusal(let error, let closes):
            let header = ReplyHeader(xid: request.xid, zxid: zxid, error: error)
            write(slot) { $0.write(reply: header) }
            if closes { drop(slot, into: &directives) }
        case .write, .closeSession, .reconfigure, .proposed: break
        }
    }
}
