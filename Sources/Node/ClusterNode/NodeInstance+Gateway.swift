import Admin
import Base
import ClusterRequests
import CrossGroup
import Gateway
import Hooks
import MembershipWire
import MessageWire
import NodeReplicas
import Peering
import Settings

/// What client connections report, and what the gateway, which serves the chat clients, wants from
/// the rest of the node.
extension NodeInstance {
    mutating func handleClient(
        _ event: NodeEvent, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        switch event {
        case .clientConnected(let connection, .admin):
            admin.call { $0.connected(connection, at: moment.monotonic) }
        case .clientConnected(let connection, .chat(let client)):
            tellGatewayReadiness()
            gateway.call { $0.clientConnected(connection, from: client, at: moment, into: &$1) }
        case .clientDistrusted(let connection, let client) where admin.read({ $0.has(connection) }):
            admin.call { $0.distrust(connection, client) }
        case .clientDistrusted(let connection, let client):
            gateway.call { $0.clientDistrusted(connection, client, at: moment, into: &$1) }
        case .coordinationClientConnected(let connection, let address):
            coordinationConnected(connection, from: address, at: moment)
        case .clientReceived(let connection, let bytes) where coordination?.has(connection) == true:
            coordination?.received(bytes, on: connection, machine: replicas.tree, at: moment)
        case .clientBacklog(let connection, let bytes) where coordination?.has(connection) == true:
            coordination?.backlogChanged(
                connection, bytes: bytes, machine: replicas.tree, at: moment)
        case .clientClosed(let connection) where coordination?.has(connection) == true:
            coordination?.closed(connection)
        case .clientReceived(let connection, let bytes) where admin.read({ $0.has(connection) }):
            if !admin.call({ $0.received(connection, bytes) }) {
                directives.append(.closeClient(connection))
            }
        case .clientReceived(let connection, let bytes):
            gateway.call { $0.clientReceived(connection, bytes, at: moment, into: &$1) }
        case .overdueClientReceived(let connection, let bytes):
            // An overloaded node has left these bytes unread for too long. It refuses the chat
            // messages in them, and serves the other requests.
            gateway.call { gateway, _ in gateway.refusesMessages = true }
            handleClient(.clientReceived(connection, bytes), at: moment, into: &directives)
            gateway.call { gateway, _ in gateway.refusesMessages = false }
        case .overloadChanged(let isOverloaded):
            gateway.call { gateway, _ in gateway.setOverloaded(isOverloaded) }
        case .clientBacklog(let connection, let bytes) where !admin.read({ $0.has(connection) }):
            gateway.call {
                $0.clientBacklogChanged(
                    connection, queuedBytes: bytes, at: moment, into: &$1)
            }
        case .clientClosed(let connection) where admin.read({ $0.has(connection) }):
            admin.call { $0.closed(connection) }
        case .clientClosed(let connection):
            gateway.call { $0.clientClosed(connection, at: moment, into: &$1) }
        case .clientHalfClosed(let connection) where coordination?.has(connection) == true:
            coordination?.closed(connection)
            directives.append(.closeClient(connection))
        case .clientHalfClosed(let connection) where admin.read({ $0.has(connection) }):
            admin.call { $0.halfClosed(connection) }
        case .clientHalfClosed(let connection):
            gateway.call { $0.clientHalfClosed(connection, at: moment, into: &$1) }
        case .clientBacklog, .peerAccepted, .peerDialled, .peerDialFailed, .peerReceived,
            .peerBacklog, .peerClosed, .storageCompleted, .storageOutOfSpace, .diskMeasured,
            .peerFailedTLS, .peerRefusedKey, .settingsReloaded, .vitalsMeasured, .sampleRequested,
            .diskProgressed, .storageFailed, .workCompleted, .shutdownRequested, .seedResolved:
            break
        }
    }

    /// Recomputes the time on which the nodes' clocks agree, and gives it to the gateway for
    /// clients, because this node's own clock may be wrong.
    mutating func followClocks(at moment: Moment) {
        // If only two clocks are known, log time decides between them. In older formats the earlier
        // clock must always count, so they pass no log time.
        let logTime = diskFormat.has(.laterClockMayCount) ? replicas.lastLogTime : nil
        peers.followClocks(logTime: logTime, at: moment)
        if isPlanted(.clientsToldOwnTime) { return }
        let offset = peers.agreedOffset(at: moment)
        gateway.call { gateway, _ in gateway.clockOffsetMilliseconds = offset }
    }

    mutating func tellGatewayReadiness() {
        let isReady = isReadyForClients && !tables.isDrained(plan.node)
        gateway.call { gateway, _ in gateway.isNodeReady = isReady }
    }

    mutating func carryOutGateway(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(gateway.takeDirectives())
        while !taken.isEmpty { carryOut(taken.removeFirst(), at: moment, into: &directives) }
        gateway.reuse(taken.finish())
    }

    private mutating func carryOut(
        _ directive: GatewayDirective, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        switch directive {
        case .send(let connection, let bytes):
            directives.append(.sendToClient(connection, bytes))
        case .close(let connection): directives.append(.closeClient(connection))
        case .tell(let node, let message):
            peers.sendBulk(.connectedUsers, message.encoded(), of: ReplicaGroupID(0), to: node)
        case .tellSoon(let node, let message):
            peers.sendBulk(
                .connectedUsers, message.encoded(), of: ReplicaGroupID(0), to: node,
                isDeferrable: true)
        case .ask(let request, let wanted): ask(wanted, for: request, at: moment)
        case .hurryMarks(let user): chatRequests.hurryMarks(of: user, at: moment.monotonic)
        case .work(let request, let work):
            startWork(WorkRequest(work), for: .gateway(request), into: &directives)
        case .recordPresence(let user): hooks.recordPresence(user, at: moment.monotonic)
        case .audit(let entry): audit.call { $0.add(entry) }
        case .observe(let observation): observations.append(.gateway(observation))
        }
    }

    /// Submits a request of the gateway. Some kinds are treated specially:
    ///
    /// - The answer to a sent message is filtered for the recipients' privacy.
    /// - A call reserves an attachment before it uses it. A backup may delay the answer to that.
    /// - Marks are collected, so that many share one command.
    /// - An attachment part is read from this node's own replica, if it can be.
    private mutating func ask(_ wanted: ClusterRequest, for request: RequestID, at moment: Moment) {
        if case .command(let command, let chat) = wanted, case .post(let post) = command {
            let purpose = RequestPurpose.post(request, sender: post.sender, chat: chat)
            return submit(command, about: chat, for: purpose, at: moment)
        }
        if case .command(.attachment(let command), _) = wanted, command.precedesUse {
            return submit(wanted, for: .attachmentHold(request), at: moment)
        }
        if case .mark = wanted { return submit(wanted, for: .gateway(request), at: moment) }
        if case .command(.mark(let marks), let chat) = wanted, marks.count == 1 {
            let collected = CollectedMark(marks[0], calls: [request])
            return chatRequests.add(collected, to: group(of: chat), at: moment.monotonic)
        }
        if case .query(let query, let chat) = wanted,
            readOwnPart(query, of: group(of: chat), for: request, at: moment)
        {
            return
        }
        let isDeferrable = gateway.read { $0.isDeferrable(request) }
        submit(wanted, for: isDeferrable ? .deferrable(request) : .gateway(request), at: moment)
    }

    mutating func answer(_ request: RequestID, with response: ClusterResponse, at moment: Moment) {
        gateway.call { $0.answered(request, response, at: moment, into: &$1) }
    }

    mutating func carryOutChatRequests(at moment: Moment) {
        var taken = Drain(chatRequests.takeDirectives())
        while !taken.isEmpty {
            switch taken.removeFirst() {
            case .lookUp(let query, let request):
                submit(.lookUp(query), for: .list(request), at: moment)
            case .query(let query, let group, let request):
                submit(.groupQuery(query, group), for: .heads(request, group), at: moment)
            case .propose(let marks, let group):
                let command = MessageCommand.mark(marks.map(\.mark))
                submit(.groupCommand(command, group), for: .marks(marks, group), at: moment)
            case .answer(let request, let response):
                if let connection = admin.call({ $0.endList(request) }) {
                    continueOperation(of: connection, with: response, at: moment)
                } else {
                    answer(request, with: response, at: moment)
                }
            }
        }
        chatRequests.reuse(taken.finish())
    }

    // MARK: Blocks

    /// Acknowledges a send. The sender learns which recipients are offline, except for those who
    /// hide that from the sender. If this node's replicas cannot tell who hides it, `BlockChecks`
    /// holds the answer and asks the recipients' membership groups first.
    mutating func answer(
        _ request: RequestID, of sender: UserID, in chat: ChatID, with posted: inout Posted,
        at moment: Moment
    ) {
        posted.isFiltered = !posted.recipients.isEmpty
        let unsure = replicas.removeBlockers(
            of: sender, in: chat, from: &posted.recipients, tables.accounts)
        // Check connected recipients too, or the delay would tell when they are online.
        guard unsure.isEmpty else {
            return blockChecks.hold(
                posted, from: (sender, chat), for: request, unchecked: unsure, tables.accounts,
                at: moment.monotonic)
        }
        answer(request, with: .message(.posted(posted)), at: moment)
    }

    /// Sends the queries that `BlockChecks` has collected.
    mutating func askForBlocks(at moment: Moment) {
        for (group, query) in blockChecks.takeQueries(in: tables.format) {
            submit(.lookUp(query), for: .blocks(group), at: moment)
        }
    }

    /// Sends acknowledgements that `BlockChecks` has held back.
    mutating func release(_ answers: [BlockChecks.Held], at moment: Moment) {
        for held in answers {
            answer(held.request, with: .message(.posted(held.posted)), at: moment)
        }
    }
}
