import Admin
import Base
import ClusterRequests
import CoordinationService
import CrossGroup
import Gateway
import Hooks
import MembershipWire
import MessageWire
import NodeReplicas
import Peering
import Placement
import Replication
import Settings

/// Takes requests from this node's components through the router to the leader of a replica group,
/// and their responses back. It also handles the requests that arrive at a leader here.
///
/// A request's `Repetition` says whether the router may retry it when its outcome is unknown.
extension NodeInstance {
    /// Sends a request to the group that can answer it. `finish` gets the response and `purpose`,
    /// at once if the request cannot be sent.
    mutating func submit(_ request: ClusterRequest, for purpose: RequestPurpose, at moment: Moment)
    {
        let now = moment.monotonic
        func route(
            _ payload: Bytes, to group: ReplicaGroupID, _ partition: PartitionID? = nil,
            as kind: RoutedRequest.Kind, _ repetition: Repetition = .harmless
        ) {
            let (place, handling) = ((group, partition), handling(repetition, for: purpose))
            router.submit(payload, to: place, as: kind, handling, for: purpose, at: now)
        }
        func call(_ wanted: AccountCall.Request) {
            accountRequests.begin(wanted, for: purpose, tables.accounts, at: now)
        }
        switch request {
        case .decide(let command): call(.decide(command))
        case .record(let command): call(.record(command))
        case .recordIn(let command, let group):
            route(
                command.encoded(), to: group, as: .command,
                command.isRepeatable ? .harmless : .harmful)
        case .lookUp(let query): call(.lookUp(query))
        case .lookUpIn(let query, let group): route(query.encoded(), to: group, as: .query)
        case .command(let command, let chat):
            submit(command, about: chat, for: purpose, at: moment)
        case .groupCommand(let command, let group):
            route(
                command.encoded(), to: group, as: .command,
                command.isRepeatable ? .harmless : .harmful)
        case .mark(let mark):
            chatRequests.add(CollectedMark(mark), to: group(of: mark.chat), at: now)
            finish(purpose, with: .message(.marked), at: moment)
        case .query(let query, let chat):
            let place = tables.partitions.place(of: chat)
            route(query.encoded(), to: place.group, place.partition, as: .query)
        case .groupQuery(let query, let group): route(query.encoded(), to: group, as: .query)
        case .merged(let query, let partitions):
            let (whole, subrequests) = mergedQueries.begin(
                query, in: partitions, tables.partitions, for: purpose)
            let handling = self.handling(.harmless, for: purpose)
            for (group, payload) in subrequests {
                let part = RequestPurpose.subrequest(of: whole, group)
                router.submit(payload, to: (group, nil), as: .query, handling, for: part, at: now)
            }
        case .list(let wanted):
            guard case .gateway(let number) = purpose else { unreachable("a list for \(purpose)") }
            chatRequests.askList(
                wanted, among: tables.accounts, for: number,
                at: clientTime(at: moment), in: tables.format)
        case .coldBytes(let range): readCold(range, for: purpose, at: moment)
        case .treeIndex: route(Bytes(), to: GroupNumbers.coordination, as: .query)
        }
    }

    mutating func submit(
        _ command: MessageCommand, about chat: ChatID, for purpose: RequestPurpose,
        at moment: Moment
    ) {
        let payload = buffers.commands.encode(command)
        let place = tables.partitions.place(of: chat)
        let repetition: Repetition = command.isRepeatable ? .harmless : .harmful
        let handling = handling(repetition, for: purpose)
        router.submit(
            payload, to: (place.group, place.partition), as: .command, handling, for: purpose,
            at: moment.monotonic)
    }

    /// How the router treats a request. This method changes nothing. Like `origin`, it is mutating
    /// only so that the compiler does not copy the node.
    mutating func handling(_ repetition: Repetition, for purpose: RequestPurpose) -> RequestHandling
    {
        let isDeferrable = mayDefer(purpose)
        var handling = RequestHandling(
            repetition, from: origin(of: purpose), isDeferrable: isDeferrable)
        if case .heads = purpose { handling.callerTimeout = chatRequests.groupTimeout }
        return handling
    }

    /// Whether the request may wait briefly to share a frame or a sync with other work: see
    /// `RoutedRequest.isDeferrable`.
    private mutating func mayDefer(_ purpose: RequestPurpose) -> Bool {
        switch purpose {
        case .deferrable, .marks: true
        case .hook(let request): hooks.isDeferrable(request)
        case .list(let list): chatRequests.mayDeferLookUp(for: list)
        case .heads(let list, _): chatRequests.mayDeferQuery(for: list)
        case .gateway, .post, .subrequest, .step, .crossPartition, .blocks, .applyChange,
            .removeRecord, .revocations, .audit, .registrations, .admin, .treeRead, .backup,
            .barrier, .renewal, .sweep, .maintenance, .reconciliation, .attachmentHold, .unawaited:
            false
        }
    }

    /// Whether a request counts as a user's, which the router may refuse under overload (shed), or
    /// as the node's own.
    ///
    /// Only the requests that clients make directly are unlimited in number. Marks are merged into
    /// a few commands, and the rest has a limit of its own or follows from commands that were
    /// carried out. A chat list counts as the node's own if an operator has asked for it.
    private mutating func origin(of purpose: RequestPurpose) -> RequestHandling.Origin {
        switch purpose {
        case .gateway, .deferrable, .post, .attachmentHold, .subrequest, .step: .user
        case .list(let list), .heads(let list, _):
            admin.read { $0.awaitsList(list) } ? .node : .user
        case .hook, .crossPartition, .blocks, .marks, .applyChange, .removeRecord, .revocations,
            .audit, .registrations, .admin, .treeRead, .backup, .barrier, .renewal, .sweep,
            .maintenance, .reconciliation, .unawaited:
            .node
        }
    }

    func group(of chat: ChatID) -> ReplicaGroupID { tables.partitions.group(of: chat) }

    mutating func carryOutRouter(at moment: Moment) {
        var taken = Drain(router.takeDirectives())
        while !taken.isEmpty { carryOut(taken.removeFirst(), at: moment) }
        router.reuse(taken.finish())
    }

    private mutating func carryOut(
        _ directive: RequestRouter<RequestPurpose>.Directive, at moment: Moment
    ) {
        switch directive {
        case .send(var request, let node):
            if node == plan.node {
                handleRequest(request, from: node, at: moment)
            } else if peers.isOpen(node, .bulk) {
                // The read has begun by now, so the replica's present state counts for it.
                if request.kind == .query, tables.format.has(.confirmingQueries), takesPart {
                    request.confirmation = replicas.confirmation(of: node, in: request.group)
                }
                peers.send(request, to: node)
            } else {
                // There is no link to that node. Treat that as its answer that it does not lead.
                router.received(
                    .notLeader(leader: nil), for: request.request, to: request.group,
                    from: node, at: moment.monotonic)
            }
        case .reply(let result, let requester, let group):
            peers.send(result, to: requester, of: group)
        case .handedOver(_, let successors):
            // A split group has answered all its requests, so new ones go to its successors.
            tables.route(to: successors)
            router.follow(tables, replicas: replicas, at: moment.monotonic)
        case .finished(let purpose, let result, let request):
            requestFinished(purpose, result, request, at: moment)
        }
    }

    /// A request for the leader of a group arrives here.
    mutating func handleRequest(_ request: RoutedRequest, from node: NodeID, at moment: Moment) {
        let requester = Requester(
            node: node, request: request.request, isDeferrable: request.isDeferrable)
        // If the group was split, name its successors. A replica applies only a committed split, so
        // it may answer even if it does not lead.
        var end = replicas.end(of: request.group)
        if isPlanted(.endedGroupAnswersRead) { end = nil }
        if let end {
            let result = RequestResult.ended(successors: end.successors)
            return refuse(requester, with: result, in: request.group, at: moment)
        }
        // A stopping node still serves its own queries to the coordination group, because its
        // ZooKeeper session can close only after those reads.
        let isOwnTreeRead: Bool =
            node == plan.node && request.group == GroupNumbers.coordination
            && request.kind == .query
        let isLeader =
            takesPart && (stopping == nil || isOwnTreeRead) && replicas.isLeader(of: request.group)
            && mayLead(request.group)
        let refusal =
            isLeader && request.kind != .query
            ? refusalOfCommands(in: request.group) ?? refusalOfVoters(for: request, at: moment)
                ?? storage.refusalOfLongCommand(bytes: request.payload.count, at: moment.monotonic)
            : nil
        // The sender retries a request that is refused as overloaded. Its later requests must be
        // refused too, or they would overtake that one.
        guard router.accept(request, from: node, isLeader: isLeader && refusal != .overloaded)
        else {
            if refusal == .overloaded {
                return refuse(requester, with: .overloaded, in: request.group, at: moment)
            }
            // Name only a leader that this node's own replica follows. Passing on what other nodes
            // have said could send a request in circles without a delay.
            let leader = replicas.leader(of: request.group)
            let hint = leader == plan.node ? nil : leader
            return refuse(requester, with: .notLeader(leader: hint), in: request.group, at: moment)
        }
        if let refusal { return refuse(requester, with: refusal, in: request.group, at: moment) }
        switch request.kind {
        case .query:
            replicas.ask(
                request.payload, for: requester, in: request.group,
                confirmedBy: request.confirmation)
        case .decision:
            outboxes.proposed(by: requester, in: request.group)
            replicas.propose(request.payload, for: requester, in: request.group)
        case .command:
            if !hooks.isEmpty { proposeNewHooks(in: request.group) }
            replicas.propose(request.payload, for: requester, in: request.group)
        }
    }

    /// Refuses a request that has not reached a replica. This must not go through the node's
    /// `reply`, where the outbox holds back the result of a change of members until the message
    /// group has applied it. The outbox would take the refusal of a retry for the result of the
    /// original, and would then not hold back the original's real result.
    private mutating func refuse(
        _ requester: Requester, with result: RequestResult, in group: ReplicaGroupID,
        at moment: Moment
    ) {
        if case .overloaded = result { replicas.isOverloaded = true }
        router.reply(result, to: requester, in: group, at: moment.monotonic)
    }

    /// Whether this node may take requests for the group. Until the tables exist, the rules for a
    /// group's first commands are unknown. The coordination group is exempt, because it creates the
    /// tables.
    private func mayLead(_ group: ReplicaGroupID) -> Bool {
        tables.areComplete || group == GroupNumbers.coordination
    }

    /// Decodes the router's result and passes it on. The acknowledgement of a message that was not
    /// retried takes a shorter path. If the router has retried a message, its first attempt may
    /// have stored it. `excuseRepeat` then corrects the answer, so that the client is not told of a
    /// duplicate or a refusal that only the retry has caused.
    private mutating func requestFinished(
        _ purpose: RequestPurpose, _ result: RequestResult, _ submitted: SubmittedRequest,
        at moment: Moment
    ) {
        if case .post(let request, let sender, let chat) = purpose, submitted.repeatedSince == nil,
            case .done(let reply) = result,
            var posted = Posted(reply: reply, reusing: &buffers.recipients)
        {
            answer(request, of: sender, in: chat, with: &posted, at: moment)
            buffers.recipients = posted.recipients
            return
        }
        if case .overloaded = result { countShed(purpose) }
        var response = decode(result, from: submitted.group, as: submitted.kind)
        if isPlanted(.ownRepeatCalledDuplicate) {
            return finish(purpose, with: response, at: moment)
        }
        if case .post = purpose, let since = submitted.repeatedSince {
            let clock = peers.clock(for: router.voters(of: submitted.group), at: moment)
            response.excuseRepeat(at: clock.time, after: moment.monotonic - since)
        }
        finish(purpose, with: response, at: moment)
    }

    private mutating func countShed(_ purpose: RequestPurpose) {
        if case .post = purpose {
            gateway.call { gateway, _ in gateway.countShedMessage() }
        } else {
            gateway.call { gateway, _ in gateway.countShedRequest() }
        }
    }

    /// Decodes a leader's result. One that does not decode is logged, and becomes a failure.
    mutating func decode(
        _ result: RequestResult, from group: ReplicaGroupID, as kind: RoutedRequest.Kind
    ) -> ClusterResponse {
        do throws(DecodeFailure) {
            return try ClusterResponse(result, from: group, as: kind)
        } catch {
            observations.append(.answerUndecodable(group, error))
            return .failed(.undecodable)
        }
    }

    /// Gives a response to the component that asked.
    mutating func finish(
        _ purpose: RequestPurpose, with response: ClusterResponse, at moment: Moment
    ) {
        let now = moment.monotonic
        switch purpose {
        case .gateway(let request), .deferrable(let request):
            answer(request, with: response, at: moment)
        case .post(let request, let sender, let chat):
            guard case .message(.posted(var posted)) = response else {
                return answer(request, with: response, at: moment)
            }
            answer(request, of: sender, in: chat, with: &posted, at: moment)
        case .attachmentHold(let request): passOn(.attachmentHold(request, response), at: moment)
        case .hook(let request): hooks.handle(response, for: request, at: agreed(moment))
        case .subrequest(let whole, let group):
            switch mergedQueries.received(response, from: group, tables.partitions, for: whole) {
            case .answer(let merged, let caller): finish(caller, with: merged, at: moment)
            case .again(let request, let caller): submit(request, for: caller, at: moment)
            case nil: break
            }
        case .step(let step):
            accountRequests.received(response, for: step, tables.accounts, at: now)
        case .crossPartition(let request):
            crossPartitionDispatcher.answered(response, to: request, tables.accounts, at: now)
        case .blocks(let group):
            release(blockChecks.takeChecked(by: response, of: group), at: moment)
        case .list(let request):
            chatRequests.found(response, tables.partitions, for: request, at: now)
        case .heads(let request, let group):
            chatRequests.received(response, from: group, tables.partitions, for: request)
        case .marks(let marks, let group):
            chatRequests.proposed(marks, to: group, response, tables.partitions, at: now)
        case .applyChange(let chat, let version):
            outboxes.changeApplied(response, to: chat, version: version, at: now)
        case .removeRecord(let chat, let version):
            outboxes.recordRemoved(response, of: chat, version: version, at: now)
        case .admin(let connection): continueOperation(of: connection, with: response, at: moment)
        case .sweep: passOn(.sweep(response), at: moment)
        case .maintenance(let ticket):
            continueBucket(
                ticket, with: .proposed(isApplied: response == .message(.marked)), at: moment)
        case .reconciliation(let group):
            let next = chatReconciler.answered(response, for: group, replicas, tables.forReconciler)
            if let next { submit(next, for: purpose, at: moment) }
        case .audit: audit.call { $0.finished(response, at: now) }
        case .revocations(let group):
            let list: MembershipAnswer? =
                if case .found(let found) = response { found } else { nil }
            revocations.read(list, of: group, at: now)
        case .registrations(let requester):
            revocations.mustApply(response.treeIndex, for: requester)
        case .backup(let number, let group):
            backup.confirmed(group, backup: number, by: response, history, replicas)
        case .barrier(let barrier): barrierEnded(barrier, response.treeIndex, at: moment)
        case .renewal(let sentAt, let epoch):
            coordination?.renewalAnswered(
                sentAt: sentAt, epoch: epoch, index: response.treeIndex, at: moment.monotonic)
            coordination?.countRenewals(replicas, at: moment.monotonic)
        case .treeRead(let connection, let subject):
            treeReadBarrierEnded(subject, for: connection, response, at: moment)
        case .unawaited: break
        }
    }
}
