import AdminWire
import Base
import Credentials
import Gateway
import HTTPWire
import HistoryStorage
import Membership
import Messages
import Placement
import Replication
import Settings

/// Requests of operators to this node.
extension NodeInstance {
    private static let pagePolicy =
        "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

    mutating func serveAdmins(at moment: Moment, into directives: inout [NodeDirective]) {
        admin.date.advance(to: moment.wall)
        sendAdminResponses(into: &directives)
        if let (connection, arrival) = admin.takeArrival(at: moment.monotonic) {
            switch arrival {
            case .request(let request):
                answer(connection, request, at: moment, into: &directives)
            case .end: directives.append(.closeClient(connection))
            case .refused(let failure):
                let error = AdminError(code: "malformed", message: "\(failure)")
                respond(connection, failure.status, error.encoded(), into: &directives)
            }
        }
    }

    private mutating func answer(
        _ connection: ConnectionID, _ request: HTTPRequest, at moment: Moment,
        into directives: inout [NodeDirective]
    ) {
        if request.method == .get || request.method == .head,
            let page = monitor.pages.first(where: { $0.path == request.path })
        {
            // The files hold nothing about the cluster, so they need no token.
            let headers: HTTPHeaders = [
                "Content-Type": page.contentType, "Content-Security-Policy": Self.pagePolicy,
            ]
            return respond(connection, 200, page.body, headers, into: &directives)
        }
        let asked: AdminRequest
        do throws(AdminRequest.Refusal) {
            asked = try AdminRequest(
                method: (request.method == .head ? .get : request.method).rawValue,
                target: request.target.text, body: request.body)
        } catch {
            let (status, answer) = error.answer
            var headers = HTTPHeaders()
            if case .otherMethod(let method) = error { headers.append("Allow", method.rawValue) }
            return respond(connection, status, answer.encoded(), headers, into: &directives)
        }
        guard asked.isOpen || admin.admits(request, asked, at: agreed(moment).wall) else {
            let error = AdminError(
                code: "unauthenticated", message: "this request needs the cluster's admin token")
            return respond(
                connection, 401, error.encoded(), ["WWW-Authenticate": "Bearer"], into: &directives)
        }
        carryOut(asked, for: connection, at: moment, into: &directives)
    }

    private mutating func carryOut(
        _ asked: AdminRequest, for connection: ConnectionID, at moment: Moment,
        into directives: inout [NodeDirective]
    ) {
        switch asked {
        case .health: respond(connection, 200, "{\"status\":\"alive\"}", into: &directives)
        case .readiness:
            let isReady = state == .ready
            respond(
                connection, isReady ? 200 : 503, Bytes("{\"status\":\"\(state.rawValue)\"}"),
                into: &directives)
        case .metrics: gather(nil, for: connection, at: moment)
        case .monitor(let request): gather(request, for: connection, at: moment)
        case .app(let request): carryOut(request, for: connection, at: moment)
        case .status: respond(connection, 200, report(at: moment).encoded(), into: &directives)
        case .nodes:
            respond(
                connection, 200, NodeStatus.encodeList([status(at: moment)]), into: &directives)
        case .groups(let digests):
            let list = groups(digests: digests, at: moment.monotonic)
            if digests { monitor.digested = list }
            respond(connection, 200, GroupStatus.encodeList(list), into: &directives)
        case .shards: respond(connection, 200, ShardStatus.encodeList(shards), into: &directives)
        case .storage, .scrub:
            if asked == .scrub { history.beginScrub(at: moment.monotonic) }
            respond(connection, 200, storageStatus.encoded(), into: &directives)
        case .purge: tellEveryGroup(.purge, for: connection, at: moment)
        case .backup(let request): serve(request, for: connection, at: moment, into: &directives)
        case .chat(let chat): read(chat, for: connection, at: moment.monotonic, into: &directives)
        case .user(.id(let user)):
            lookUp(.user(user), for: connection, .describeUser, at: moment)
        case .user(.name(let name)):
            lookUp(.account(name: name), for: connection, .describeUser, at: moment)
        case .userDevices(let user): lookUp(user, for: connection, .listDevices, at: moment)
        case .changeUser(let user, let change):
            lookUp(user, for: connection, .changeUser(change), at: moment)
        case .znode(let question): readTree(.znode(question), for: connection, at: moment)
        case .sessions: readTree(.sessions, for: connection, at: moment)
        case .ring(let runs):
            respond(connection, 200, ringStatus(runs: runs).encoded(), into: &directives)
        case .ringOwner(.id(let user)):
            respond(connection, 200, ringOwner(of: user).encoded(), into: &directives)
        case .ringOwner(.name(let name)):
            lookUp(.account(name: name), for: connection, .findOwner, at: moment)
        case .placement:
            respond(connection, 200, placementStatus.encoded(), into: &directives)
        case .upgrade: respond(connection, 200, upgradeStatus.encoded(), into: &directives)
        case .finishUpgrade: finishUpgrade(for: connection, at: moment)
        case .settings: respond(connection, 200, settingsStatus.encoded(), into: &directives)
        case .changeSetting(let setting): change(setting, for: connection, at: moment)
        case .importUser(let account):
            let command = MembershipCommand.register(
                name: account.name, displayName: account.displayName, email: "",
                hash: Bytes(account.hash))
            decide(command, for: connection, .importUser(name: account.name), at: moment)
        case .changeGroup(let group, let change):
            changeGroup(group, change, for: connection, at: moment)
        case .issueToken(let request):
            lookUp(
                .account(name: request.name), for: connection,
                .issueToken(name: request.name, device: request.device), at: moment)
        }
    }

    // MARK: Through the membership group

    private mutating func lookUp(
        _ user: AdminRequest.UserReference, for connection: ConnectionID,
        _ operation: AdminOperation, at moment: Moment
    ) {
        switch user {
        case .id(let id): lookUp(.user(id), for: connection, operation, at: moment)
        case .name(let name):
            lookUp(.account(name: name), for: connection, operation, at: moment)
        }
    }

    mutating func lookUp(
        _ query: MembershipQuery, for connection: ConnectionID, _ operation: AdminOperation,
        at moment: Moment
    ) {
        guard let group = plan.membershipGroup?.id else { return }
        submit(
            query.encoded(), to: group, as: .query, .harmless, for: .admin(connection, operation),
            at: moment)
    }

    mutating func decide(
        _ command: MembershipCommand, for connection: ConnectionID, _ operation: AdminOperation,
        at moment: Moment
    ) {
        guard let group = plan.membershipGroup?.id else { return }
        guard let command = command.command(in: tables.format) else {
            return admin.respond(.formatIsTooOld, to: connection)
        }
        submit(
            command.encoded(), to: group, as: .decision, command.repetition,
            for: .admin(connection, operation), at: moment)
    }

    mutating func adminRequestFinished(
        _ connection: ConnectionID, _ operation: AdminOperation, _ result: RequestResult,
        at moment: Moment
    ) {
        if let change = AuditedChange(operation, result) { observations.append(.audit(change)) }
        guard admin.has(connection) else { return }
        let answer: AdminAnswer
        switch operation {
        case .app(let request): answer = AdminAnswer(to: request, result)
        case .describeUser: answer = describeUser(ClusterResponse(result, .membershipAnswer))
        case .listDevices:
            switch ClusterResponse(result, .membershipAnswer) {
            case .found(.account(let account)):
                return lookUp(
                    .devices(of: account.user), for: connection, .listDevices, at: moment)
            case .found(.devices(let devices)):
                let list = DeviceList(devices: devices.map(DeviceStatus.init))
                answer = AdminAnswer(status: 200, body: list.encoded())
            case let other: answer = AdminAnswer(failing: other)
            }
        case .changeUser(let change):
            switch ClusterResponse(result, .membershipAnswer) {
            case .found(.account(let account)):
                let command = AccountCommand(account.user, AccountCommand.Change(change))
                return decide(
                    .account(command), for: connection,
                    .userChanged(account.user, change.action), at: moment)
            case let other: answer = AdminAnswer(failing: other)
            }
        case .userChanged(let user, let action):
            let reply = ClusterResponse(result, .membershipReply)
            return userChanged(user, by: action, reply, for: connection, at: moment)
        case .everyGroup(let command, let left):
            let reply = ClusterResponse(result, .messageReply)
            return groupAnswered(command, left: left, reply, for: connection, at: moment)
        case .findOwner: answer = ringOwner(ClusterResponse(result, .membershipAnswer))
        case .readTree(let subject):
            return treeReadBarrierEnded(subject, for: connection, result, at: moment)
        case .importUser: answer = imported(ClusterResponse(result, .membershipReply))
        case .issueToken(_, let device):
            switch ClusterResponse(result, .membershipAnswer) {
            case .found(.account(let account)):
                let logIn = AccountCommand.Change.logIn(nil, PasswordMark(account.hash))
                return decide(
                    .account(AccountCommand(account.user, logIn)), for: connection,
                    .tokenDevice(account.user, label: device), at: moment)
            case let other: answer = AdminAnswer(failing: other)
            }
        case .tokenDevice(let user, let label):
            answer = issueToken(user, label, ClusterResponse(result, .membershipReply), at: moment)
        }
        admin.respond(answer, to: connection)
    }

    /// Sends the responses that became ready while directives were carried out.
    private mutating func sendAdminResponses(into directives: inout [NodeDirective]) {
        for (connection, answer) in admin.takeResponses() {
            respond(connection, answer.status, answer.body, answer.headers, into: &directives)
        }
    }

    private func describeUser(_ answer: ClusterResponse) -> AdminAnswer {
        guard case .found(.account(let account)) = answer else {
            return AdminAnswer(failing: answer)
        }
        var status = UserStatus(
            user: account.user, name: account.name, displayName: account.displayName,
            devices: account.devices, chats: chatsCount(of: account.user),
            home: ring.owner(of: account.user))
        status.isDisabled = account.isDisabled
        return AdminAnswer(status: 200, body: status.encoded())
    }

    private func chatsCount(of user: UserID) -> UInt64 {
        guard let group = plan.membershipGroup?.id,
            let bytes = replicas.answer(
                MembershipQuery.chatList(user: user, since: LogIndex(.max)).encoded(), of: group)
        else { return 0 }
        guard
            case .found(.chatList(let list)) = ClusterResponse(.done(bytes), .membershipAnswer)
        else { return 0 }
        return list.count
    }

    private func imported(_ answer: ClusterResponse) -> AdminAnswer {
        guard case .membership(.registered(let user)) = answer else {
            return AdminAnswer(failing: answer)
        }
        return AdminAnswer(status: 201, body: UserImported(user: user).encoded())
    }

    private mutating func issueToken(
        _ user: UserID, _ label: String, _ answer: ClusterResponse, at moment: Moment
    ) -> AdminAnswer {
        let device: DeviceID
        switch answer {
        case .membership(.deviceOpened(let opened)): device = opened
        case .membership(.loggedIn(let opened, _, _)):
            device = opened
            name(device, of: user, label, at: moment)
        default: return AdminAnswer(failing: answer)
        }
        let lifetime = plan.settings.gateway.tokenLifetime
        let expires = WallTime(
            milliseconds: moment.wall.milliseconds + lifetime.nanoseconds / 1_000_000)
        let token = plan.secrets.signer.issue(
            AccessToken(
                user: user, device: device, issued: moment.wall, expires: expires,
                nonce: TokenNonce(high: random.next(), low: random.next())))
        return AdminAnswer(
            status: 201,
            body: IssuedToken(token: token, user: user, device: device, expires: expires)
                .encoded())
    }

    /// Shows the operator's name for the device in its list. Nobody waits for this.
    private mutating func name(
        _ device: DeviceID, of user: UserID, _ label: String, at moment: Moment
    ) {
        guard let group = plan.membershipGroup?.id else { return }
        let client = ClientDescription(name: label, version: "")
        let command = AccountCommand(user, .describeDevice(device, client))
        submit(
            MembershipCommand.account(command).encoded(), to: group, as: .command, .harmless,
            for: .marks, at: moment)
    }

    // MARK: Responding

    private mutating func respond(
        _ connection: ConnectionID, _ status: Int, _ body: Bytes,
        _ headers: HTTPHeaders = [:], into directives: inout [NodeDirective]
    ) {
        guard let (method, keepsAlive) = admin.finish(connection) else { return }
        var response = HTTPResponse(status: status, headers: headers, body: body)
        if headers["Content-Type"] == nil {
            response.headers.append("Content-Type", "application/json")
        }
        response.headers.append("Date", admin.date.text)
        response.headers.append("Cache-Control", "no-store")
        response.headers.append("X-Content-Type-Options", "nosniff")
        if !keepsAlive { response.headers.append("Connection", "close") }
        directives.append(.sendToClient(connection, response.encoded(answering: method)))
        if !keepsAlive { directives.append(.closeClient(connection)) }
    }

    private mutating func read(
        _ chat: ChatID, for connection: ConnectionID, at now: Instant,
        into directives: inout [NodeDirective]
    ) {
        let (answer, group) = (describe(chat), group(of: chat))
        if answer.status == 404, replicas.hasReplica(of: group), !replicas.isLeader(of: group) {
            return admin.readAgain(chat, for: connection, at: now)
        }
        respond(connection, answer.status, answer.body, into: &directives)
    }

    mutating func readChatsAgain(at now: Instant) {
        while let (connection, chat) = admin.takeChatRead(at: now) {
            let answer = describe(chat)
            admin.respond(answer, to: connection)
        }
    }

    /// A chat as this node's own replica has it. To compare replicas, operators ask each node.
    private func describe(_ chat: ChatID) -> AdminAnswer {
        let group = group(of: chat)
        guard let bytes = replicas.answer(MessageQuery.describe(chat: chat).encoded(), of: group),
            case .page(.description(let found)) = ClusterResponse(.done(bytes), .messageAnswer)
        else {
            let error = AdminError(
                code: "not_found", message: "no replica of chat \(chat.digits) on this node")
            return AdminAnswer(status: 404, body: error.encoded())
        }
        var status = ChatStatus(
            chat: chat, kind: found.kind, title: found.title,
            shard: tables.partitions.shard(of: chat), group: group, node: plan.node)
        status.head = found.head
        status.ord = found.ord
        status.digest = found.digest
        status.membersVersion = found.membersVersion
        status.members = found.members
        return AdminAnswer(status: 200, body: status.encoded())
    }
}

extension AccountCommand.Change {
    fileprivate init(_ change: AccountChange) {
        switch change.action {
        case .disable: self = .setDisabled(true)
        case .enable: self = .setDisabled(false)
        case .resetPassword:
            self = .setPassword(hash: Bytes(change.hash ?? ""), replacing: nil, keeping: nil)
        case .erase: self = .erase
        case .revoke: self = change.device.map { .removeDevice($0) } ?? .removeDevices
        }
    }
}

extension DeviceStatus {
    fileprivate init(_ device: DeviceDescription) {
        let client = device.client.map { [$0.name, $0.version].filter { !$0.isEmpty } } ?? []
        self.init(
            device: device.device, client: client.joined(separator: " "),
            lastSeen: device.lastSeen ?? WallTime(milliseconds: 0), hasPush: device.hasPush)
    }
}

extension NodeSecrets {
    /// Signs with one key and accepts the tokens of all.
    var signer: TokenSigner {
        otherTokens.reduce(TokenSigner(key: tokens, keyID: 1)) { signer, key in
            signer.accepting(key: key, keyID: 1)
        }
    }
}
