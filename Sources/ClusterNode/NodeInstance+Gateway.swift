import Base
import Gateway
import Membership
import Messages
import Peering
import Placement
import Replication
import Settings

/// What client connections report, and what the gateway wants from the rest of the node.
extension NodeInstance {
    mutating func handleClient(
        _ event: NodeEvent, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        switch event {
        case .clientConnected(let connection, .admin):
            admin.connected(connection, at: moment.monotonic)
        case .clientConnected(let connection, .chat(let client)):
            tellGatewayReadiness()
            gateway.call { $0.clientConnected(connection, from: client, at: moment, into: &$1) }
        case .coordinationClientConnected(let connection, let address):
            guard coordination != nil else { return directives.append(.closeClient(connection)) }
            coordinationConnected(connection, from: address, at: moment)
        case .clientReceived(let connection, let bytes) where isCoordination(connection):
            coordinationReceived(connection, bytes, at: moment)
        case .clientBacklog(let connection, let bytes) where isCoordination(connection):
            coordinationBacklog(connection, bytes, at: moment)
        case .clientClosed(let connection) where isCoordination(connection):
            coordinationClosed(connection)
        case .clientReceived(let connection, let bytes) where admin.has(connection):
            if !admin.received(connection, bytes) { directives.append(.closeClient(connection)) }
        case .clientReceived(let connection, let bytes):
            gateway.call { $0.clientReceived(connection, bytes, at: moment, into: &$1) }
        case .clientBacklog(let connection, let bytes) where !admin.has(connection):
            gateway.call {
                $0.clientBacklogChanged(
                    connection, queuedBytes: bytes, at: moment, into: &$1)
            }
        case .clientClosed(let connection) where admin.has(connection):
            admin.closed(connection)
        case .clientClosed(let connection):
            gateway.call { $0.clientClosed(connection, at: moment, into: &$1) }
        case .clientHalfClosed(let connection) where isCoordination(connection):
            coordinationClosed(connection)
            directives.append(.closeClient(connection))
        case .clientHalfClosed(let connection) where admin.has(connection):
            admin.halfClosed(connection)
        case .clientHalfClosed(let connection):
            gateway.call { $0.clientHalfClosed(connection, at: moment, into: &$1) }
        case .clientBacklog, .peerAccepted, .peerDialled, .peerDialFailed, .peerReceived,
            .peerBacklog, .peerClosed, .storageCompleted, .storageOutOfSpace, .diskMeasured,
            .storageFailed, .workCompleted, .shutdownRequested:
            break
        }
    }

    mutating func tellGatewayReadiness() {
        let isReady = isReadyForClients
        gateway.call { gateway, _ in gateway.isNodeReady = isReady }
    }

    mutating func carryOutGateway(at moment: Moment, into directives: inout [NodeDirective]) {
        let taken = gateway.takeDirectives()
        for directive in taken {
            switch directive {
            case .send(let connection, let bytes):
                directives.append(.sendToClient(connection, bytes))
            case .close(let connection): directives.append(.closeClient(connection))
            case .tell(let node, let message):
                peers.send(
                    PeerSection(
                        kind: .connectedUsers, group: ReplicaGroupID(0),
                        body: message.encoded()),
                    to: node, over: .bulk)
            case .ask(let request, let wanted): submit(wanted, for: request, at: moment)
            case .work(let request, let work):
                startWork(WorkRequest(work), for: .gateway(request), into: &directives)
            case .notePresent(let user): hooks.notePresent(user)
            case .audit(let entry): audit.add(entry)
            case .observe(let observation): observations.append(.gateway(observation))
            }
        }
        gateway.reuse(taken)
    }

    mutating func answer(_ request: RequestID, with response: ClusterResponse, at moment: Moment) {
        guard !HookDispatcher.owns(request) else {
            return hooks.handle(.answered(response), for: request, at: agreed(moment))
        }
        gateway.call { $0.answered(request, response, at: moment, into: &$1) }
    }

    /// Sends a request of the gateway or the hooks to the group that can answer it.
    mutating func submit(
        _ wanted: ClusterRequest, for request: RequestID, at moment: Moment
    ) {
        guard let membership = plan.membershipGroup?.id else {
            unreachable("a cluster without a membership group")
        }
        switch wanted {
        case .decide(let wanted):
            guard let command = wanted.command(in: tables.format) else {
                return answer(request, with: .failed(.notReady), at: moment)
            }
            let bytes = command.encoded()
            guard bytes.count <= Limits.commandBytesMaximum else {
                // Only texts and lists that every rule forbids are so long.
                return answer(request, with: .membership(.refused(.limitReached)), at: moment)
            }
            submit(
                bytes, to: membership, as: .decision, command.repetition,
                for: .gateway(request, .membershipReply), at: moment)
        case .lookUp(let query):
            submit(
                query.encoded(), to: membership, as: .query, .harmless,
                for: .gateway(request, .membershipAnswer), at: moment)
        case .mark(let mark):
            chatRequests.add(mark, to: group(of: mark.chat), at: moment.monotonic)
            gateway.call { $0.answered(request, .message(.marked), at: moment, into: &$1) }
        case .command(let command, let chat):
            guard tables.format >= .rules || command.isOfFirstFormat else {
                return answer(request, with: .failed(.notReady), at: moment)
            }
            var purpose = RequestPurpose.gateway(request, .messageReply)
            if case .post(let post) = command { purpose = .post(request, sender: post.sender) }
            submit(
                command.encoded(), to: group(of: chat), as: .command, .harmless, for: purpose,
                at: moment)
        case .query(let query, let chat):
            if readOwnPart(query, of: group(of: chat), for: request, at: moment) { return }
            submit(
                query.encoded(), to: group(of: chat), as: .query, .harmless,
                for: .gateway(request, .messageAnswer), at: moment)
        case .groupQuery(let query, let group):
            submit(
                query.encoded(), to: group, as: .query, .harmless,
                for: .gateway(request, .messageAnswer), at: moment)
        case .everywhere(let query):
            let (groups, bytes) = (tables.partitions.messageGroups, query.encoded())
            mergedQueries.begin(request, groupsCount: groups.count)
            for group in groups {
                submit(bytes, to: group, as: .query, .harmless, for: .part(of: request), at: moment)
            }
        case .list(let wanted):
            chatRequests.askList(
                wanted, in: tables.format, for: request, at: clientTime(at: moment))
        }
    }

    mutating func carryOutChatRequests(at moment: Moment) {
        let taken = chatRequests.takeDirectives()
        for directive in taken {
            switch directive {
            case .lookUp(let query, let request):
                guard let membership = plan.membershipGroup?.id else {
                    unreachable("a cluster without a membership group")
                }
                submit(
                    query.encoded(), to: membership, as: .query, .harmless, for: .list(request),
                    at: moment)
            case .query(let query, let group, let request):
                submit(
                    query.encoded(), to: group, as: .query, .harmless, for: .heads(request, group),
                    at: moment)
            case .propose(let command, let group):
                submit(
                    command.encoded(), to: group, as: .command, .harmless, for: .marks, at: moment)
            case .answer(let request, let answer):
                gateway.call { $0.answered(request, answer, at: moment, into: &$1) }
            }
        }
        chatRequests.reuse(taken)
    }
}

extension WorkRequest {
    init(_ work: GatewayWork) {
        switch work {
        case .hash(let password): self = .hash(password: password)
        case .verify(let password, let hash): self = .verify(password: password, hash: hash)
        }
    }
}

extension MessageCommand {
    fileprivate var isOfFirstFormat: Bool {
        switch self {
        case .post(let post): post.follows == nil && !post.body.mentionsAll && post.extras == nil
        case .importEntries, .attachment, .erase, .purge: false
        case .change, .mark, .moveHook: true
        }
    }
}

extension MembershipCommand {
    /// The command in a format that all nodes read; nil if they cannot read it.
    func command(in format: ClusterFormat) -> MembershipCommand? {
        guard format < .rules else { return self }
        if case .group = self { return nil }
        if case .app = self { return nil }
        if case .seen = self { return nil }
        guard case .account(let command) = self else { return self }
        guard case .logIn(let device, _) = command.change else { return nil }
        return .openDevice(user: command.user, device: device, label: "")
    }

    /// Whether a second execution would change nothing.
    var repetition: Repetition {
        switch self {
        case .app(let command): command.isRepeatable ? .harmless : .harmful
        case .createDirect, .delivered: .harmless
        case .createGroup(let creation): creation.key.isEmpty ? .harmful : .harmless
        case .group(let command):
            if case .createInvite(_, let key) = command.change, !key.isEmpty {
                .harmless
            } else {
                .harmful
            }
        // A late repeat of an addition would bring back a member who was removed since.
        case .register, .openDevice, .setMember, .removeMember, .seen: .harmful
        case .account(let command):
            switch command.change {
            case .refresh, .describeDevice, .logOut, .delete, .erase: .harmless
            // A late repeat would undo a change that was made since.
            default: .harmful
            }
        }
    }
}
