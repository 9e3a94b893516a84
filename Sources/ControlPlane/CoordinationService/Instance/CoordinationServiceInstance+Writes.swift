public import Coordination
public import Base
public import ZooKeeperWire

// Requests that go through the log, and their replies.
//
// A `slot` is a connection's index in `table`. A connection numbers its commands (`sequence`), so
// that replies can be matched to them. `leaderEpoch` rises whenever this node learns of a leader. A
// command that is "bound to a term" reaches the log in that Raft term or not at all, so it can
// safely be proposed again in a later one.
extension CoordinationServiceInstance {
    /// Returns whether a command may be proposed now. While commands sent to an earlier leader are
    /// unanswered, none goes to the next one: it could be applied although an earlier command of
    /// the same client is lost.
    func canPropose(_ slot: Int) -> Bool {
        guard hasLeader, table[slot].isOpen, !table[slot].isReadOnly else { return false }
        guard !table[slot].queue.isReconfiguring else { return false }
        return table[slot].queue.proposedCount == 0 || table[slot].leaderEpoch == leaderEpoch
    }

    func requester(_ slot: Int, sequence: Int32) -> CoordinationRequester {
        CoordinationRequester(
            session: table[slot].session, owner: owner(of: slot), xid: Xid(sequence))
    }

    mutating func propose(
        _ operation: CoordinationOperation, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) -> Int32 {
        let sequence = nextSequence(slot)
        propose(operation, as: sequence, slot, into: &directives)
        return sequence
    }

    /// Returns the sequence number for the connection's next command. All its unanswered commands
    /// are bound to the same term, or to none. Format 1 cannot bind them.
    private mutating func nextSequence(_ slot: Int) -> Int32 {
        if table[slot].queue.proposedCount == 0 {
            table[slot].proposalTerm = format.has(.checkedTreeWrites) ? leadership.term : nil
        }
        return table[slot].nextSequence()
    }

    private mutating func propose(
        _ operation: CoordinationOperation, as sequence: Int32, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        var write = CoordinationWrite(
            operation, by: requester(slot, sequence: sequence), as: table[slot].identities)
        write.obeysQuotas = format.has(.checkedTreeWrites)
        propose(
            .write(write), slot, reserving: Self.estimatedBytes(of: operation), into: &directives)
    }

    /// Sends the unanswered commands of a connection to the present leader.
    ///
    /// - Precondition: this node has applied an entry of a later term than the commands are bound
    ///   to, so the first proposals can never be applied.
    mutating func proposeAgain(_ slot: Int, into directives: inout [CoordinationServiceDirective]) {
        table[slot].proposalTerm = leadership.term
        for request in table[slot].queue.proposed {
            guard case .proposed(let sequence, let write) = request.work else { continue }
            // Only a `closeSession` is proposed without an operation.
            if let write {
                propose(write, as: sequence, slot, into: &directives)
            } else {
                propose(.closeSession(requester(slot, sequence: sequence)), slot, into: &directives)
            }
        }
    }

    /// Returns a slightly high estimate of a write's encoded size, so that the buffer need not
    /// grow.
    private static func estimatedBytes(of operation: CoordinationOperation) -> Int {
        let overhead = 192
        switch operation {
        case .one(.create(let create)):
            return overhead + create.path.bytes.count + (create.data?.count ?? 0)
        case .one(.setData(let set)):
            return overhead + set.path.bytes.count + (set.data?.count ?? 0)
        case .one(.delete), .one(.check), .setACL: return overhead + 64
        case .multi(let operations): return overhead + 128 * operations.count
        }
    }

    mutating func propose(
        _ command: CoordinationCommand, _ slot: Int, reserving bytes: Int = 256,
        into directives: inout [CoordinationServiceDirective]
    ) {
        table[slot].leaderEpoch = leaderEpoch
        directives.append(
            .propose(
                Self.bytes(of: command, reserving: bytes), .connection(table[slot].id),
                term: table[slot].proposalTerm))
    }

    static func bytes(of command: CoordinationCommand, reserving bytes: Int = 256) -> Bytes {
        var writer = ByteWriter(reserving: bytes)
        command.encode(into: &writer)
        return writer.take()
    }

    /// Returns false if the request must wait.
    mutating func proposeClosing(
        _ slot: Int, into directives: inout [CoordinationServiceDirective]
    ) -> Bool {
        if table[slot].isReadOnly {
            guard let request = table[slot].queue.popFirst() else { return false }
            counters.outstanding -= 1
            answer(.sessionClosed, zxid: zxid, request, slot, into: &directives)
            return true
        }
        guard canPropose(slot) else { return false }
        let sequence = nextSequence(slot)
        propose(.closeSession(requester(slot, sequence: sequence)), slot, into: &directives)
        table[slot].queue.nextIsProposed(as: sequence)
        return true
    }

    mutating func reconfigure(
        _ request: ReconfigRequest, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        let sequence = table[slot].nextSequence()
        table[slot].leaderEpoch = leaderEpoch
        table[slot].proposalTerm = nil
        table[slot].queue.nextIsProposed(as: sequence)
        directives.append(
            .reconfigure(
                CoordinationReconfiguration(
                    connection: table[slot].id, requester: requester(slot, sequence: sequence),
                    identities: table[slot].identities, request: request)))
    }

    /// The group's voters cannot be changed as requested.
    public mutating func reconfigurationRefused(
        _ requester: CoordinationRequester, _ error: ZooKeeperError,
        machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        receive(
            CoordinationReply(
                zxid: zxid, requester: requester, outcome: .refused(error)),
            machine, into: &directives)
        advanceReady(machine, into: &directives)
    }

    /// A command will not be applied, or its outcome is unknown. `stream` is the ordered sequence
    /// to which it belongs: the commands of one connection, or the leader's own. No new command of
    /// the stream is proposed while an earlier one is unanswered.
    ///
    /// Commands that are bound to a term wait for the next leader, up to `lostWriteTimeout`.
    /// Otherwise the connection is closed, as ZooKeeper's clients expect. Once they have
    /// reconnected, commands of the old connection that are still under way are refused.
    public mutating func commandFailed(
        _ stream: CoordinationStream, why: CommandFailure, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        switch stream {
        case .housekeeping: break
        case .connection(let id):
            guard let slot = table.slot(of: id) else { return }
            guard table[slot].proposalTerm != nil, why != .overloaded else {
                return drop(slot, into: &directives)
            }
            // Treat the commands as if they had gone to an earlier leader.
            table[slot].leaderEpoch = 0
        }
    }

    // MARK: Replies

    /// Handles the reply of an applied command, if a client of this node requested it.
    mutating func receive(
        _ reply: CoordinationReply, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        guard let requester = reply.requester, requester.owner.node == node,
            requester.owner.incarnation == incarnation,
            let slot = table.slot(of: requester.owner.connection)
        else { return }
        if !table[slot].isOpen, case .opening(let request) = table[slot].stage {
            return finishHandshake(reply, answering: request, slot, into: &directives)
        }
        guard let first = table[slot].queue.first, case .proposed(let sequence, _) = first.work,
            requester.session == table[slot].session
        else { return }
        guard Xid(sequence) == requester.xid else {
            // A lower number is a duplicate. A higher one means that a command is lost.
            if requester.xid.rawValue &- sequence > 0 { drop(slot, into: &directives) }
            return
        }
        // Ephemeral znodes remain to be deleted. Another reply follows when they are gone.
        if case .sessionClosing = reply.outcome { return }
        guard let request = table[slot].queue.popFirst() else { return }
        counters.outstanding -= 1
        recordLatency(of: request, slot)
        if request.operation == .reconfig, case .dataSet(let stat) = reply.outcome {
            return answerReconfiguration(stat, zxid: reply.zxid, request, slot, machine)
        }
        answer(reply.outcome, zxid: reply.zxid, request, slot, into: &directives)
    }

    private mutating func answer(
        _ outcome: CoordinationOutcome, zxid: Zxid, _ request: PendingRequest, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        var header = ReplyHeader(xid: request.xid, zxid: zxid)
        table[slot].counters.lastZxid = zxid
        switch outcome {
        case .created(let path): reply(header, .path(path), slot)
        case .createdWithStat(let path, let stat): reply(header, .created(path, stat), slot)
        case .deleted: reply(header, .nothing, slot)
        case .dataSet(let stat), .accessSet(let stat): reply(header, .stat(stat), slot)
        case .multi(let results):
            if results.contains(.failed(.treeIsFull)) { directives.append(.observe(.treeFull)) }
            reply(header, .results(results), slot)
        case .sessionClosed:
            reply(header, .nothing, slot)
            drop(slot, into: &directives)
        case .refused(.sessionMoved): drop(slot, into: &directives)
        case .refused(let error):
            if error == .treeIsFull, request.operation != .reconfig {
                directives.append(.observe(.treeFull))
            }
            header.error = error
            reply(header, .nothing, slot)
            if error == .sessionExpired { drop(slot, into: &directives) }
        case .sessionOpened, .sessionAttached, .sessionClosing, .sessionsExpired,
            .closingContinued, .reaped:
            // No client request leads to these outcomes.
            drop(slot, into: &directives)
        }
        ready.append(slot)
    }

    @inline(__always)
    mutating func reply(_ header: ReplyHeader, _ body: ReplyBody, _ slot: Int) {
        write(slot) { $0.write(reply: header, body) }
    }

    /// Answers a `reconfig` with the new configuration, as ZooKeeper does. It is read as the
    /// superuser, so that the znode's ACL cannot refuse the read.
    private mutating func answerReconfiguration(
        _ stat: ZnodeStat, zxid: Zxid, _ request: PendingRequest, _ slot: Int,
        _ machine: CoordinationMachine
    ) {
        let header = ReplyHeader(xid: request.xid, zxid: zxid)
        do throws(ZooKeeperError) {
            let found = try machine.data(
                at: "/zookeeper/config", for: [AccessIdentity(scheme: "super", id: Bytes())])
            reply(header, .data(found.data, stat), slot)
        } catch {
            reply(ReplyHeader(xid: request.xid, zxid: zxid, error: error), .nothing, slot)
        }
        ready.append(slot)
    }
}
