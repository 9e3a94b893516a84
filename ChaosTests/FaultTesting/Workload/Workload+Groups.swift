import Base
import ChatTypes
import ChatWire

/// A group chat whose members change only by calls that `RevokedStaysOut` knows.
struct ModeratedGroup: Sendable {
    let chat: ChatID
    /// The roles, as the last answers gave them. They only steer the choice of calls.
    var roles = SortedMap<UserID, ChatRole>()
    var invites: [(number: Int, code: String)] = []
    var invitesCount = 0
    var operationsCount = 0
}

/// Roles, invites, bans and silences, by users with and without the right.
extension Workload {
    /// After this many operations the clients create a new group chat. Each call with an unknown
    /// outcome leaves a fact uncertain for good, so an old chat proves less and less.
    private static let groupOperationsMaximum = 60
    /// In the year 2255, so that no jump of a clock ends a silence.
    private static let silenceEnd = WallTime(milliseconds: 9_000_000_000_000)

    /// What admins do. Frequent operations are listed more often.
    private static let moderations: [AccessOperation] = [
        .createInvite, .createInvite, .createInvite, .revokeInvite, .ban, .ban, .add, .add,
        .promote, .promote, .demote, .demote, .silence, .silence, .unsilence, .remove,
    ]

    mutating func useGroups(_ client: Int, _ world: inout some ClientWorld) {
        let others = users.indices.filter { $0 != client && $0 != awayClient }.compactMap {
            users[$0]
        }
        guard let user = clients[client].user, !others.isEmpty else { return }
        let isWorn = groups.last.map { $0.operationsCount >= Self.groupOperationsMaximum } ?? true
        if isWorn, !isCreatingGroup { return createGroup(client, user, others, at: world.now) }
        guard !groups.isEmpty else { return }
        // Sometimes use an older chat, to test that bans and revocations outlast restarts and
        // snapshots.
        let age = clients[client].random.chance(0.15) ? clients[client].random.below(4) : 0
        let group = max(0, groups.count - 1 - age)
        groups[group].operationsCount += 1
        switch (groups[group].roles[user], clients[client].random.below(100)) {
        case (nil, 0..<60), (.member, 0..<5): ask(.join, in: group, of: nil, client, world.now)
        case (nil, 60..<75): ask(.showInvite, in: group, of: nil, client, world.now)
        case (nil, 75..<85): read(group, client)
        case (.member, 5..<25): ask(.remove, in: group, of: user, client, world.now)
        case (.member, 25..<65), (_, 90..<100): post(client, groups[group].chat, &world)
        case (_, _): moderate(group, others, client, at: world.now)
        }
    }

    private mutating func createGroup(
        _ client: Int, _ user: UserID, _ others: [UserID], at now: WorldTime
    ) {
        let members = clients[client].random.shuffled(others).prefix((others.count + 1) / 2)
            .sorted()
        let title = History.title(ofChange: history.changes.count)
        var request = AccessRequest(
            operation: .createGroup, key: title, subject: groups.count, route: .createChat,
            body: ConversationRequest.group(GroupRequest(title: title, members: members)).encoded(),
            input: ["by": .text(user.digits), "members": .array(members.map { .text($0.digits) })])
        request.change = history.changes.count
        history.changes.append(
            History.Change(client: client, kind: .create, chat: nil, invoked: now))
        isCreatingGroup = true
        clients[client].queuedRequests.append(.access(request))
    }

    private mutating func moderate(
        _ group: Int, _ others: [UserID], _ client: Int, at now: WorldTime
    ) {
        let drawn = clients[client].random.choice(of: Self.moderations)
        let operation = groups[group].invites.isEmpty ? .createInvite : drawn
        let admins = others.filter { groups[group].roles[$0] == .admin }
        let target = clients[client].random.choice(
            of: operation == .demote && !admins.isEmpty ? admins : others)
        let isOfInvite = operation == .createInvite || operation == .revokeInvite
        ask(operation, in: group, of: isOfInvite ? nil : target, client, now)
    }

    private mutating func read(_ group: Int, _ client: Int) {
        let chat = groups[group].chat
        clients[client].queuedRequests.append(
            readsWholeChats ? .readWhole(chat) : .read(chat, after: nil))
    }

    /// Queues a call that affects the user `target`, or an invite if `target` is nil.
    private mutating func ask(
        _ operation: AccessOperation, in group: Int, of target: UserID?, _ client: Int,
        _ now: WorldTime, invite: Int? = nil
    ) {
        guard let user = clients[client].user else { return }
        let chat = groups[group].chat
        var request = AccessRequest(
            operation: operation, key: chat.digits, subject: group,
            route: APIRoute("POST", Bytes("/v1/chats/\(chat.digits)/invites")),
            input: ["by": .text(user.digits)], user: target, invite: invite)
        if let target {
            request.aim(at: target, in: chat, silenceEnd: Self.silenceEnd)
        } else if !chooseInvite(for: &request, client) {
            return
        }
        if let kind = operation.change(of: target ?? user) {
            request.change = history.changes.count
            history.changes.append(
                History.Change(client: client, kind: kind, chat: chat, invoked: now))
        }
        clients[client].queuedRequests.append(.access(request))
    }

    /// - Returns: false if the request needs an invite, and the group has none.
    private mutating func chooseInvite(for request: inout AccessRequest, _ client: Int) -> Bool {
        let group = request.subject
        if request.operation == .createInvite {
            let uses = clients[client].random.choice(of: [nil, 1, 1, 2] as [UInt64?])
            if let uses { request.input.set("uses", to: .integer(Int64(uses))) }
            request.body = InviteRequest(uses: uses).encoded()
            groups[group].invitesCount += 1
            request.invite = groups[group].invitesCount
        } else {
            let known = groups[group].invites.filter { $0.number == request.invite ?? $0.number }
            guard !known.isEmpty else { return false }
            let invite = clients[client].random.choice(of: Array(known.suffix(3)))
            let method =
                request.operation == .join
                ? "POST" : request.operation == .showInvite ? "GET" : "DELETE"
            request.route = APIRoute(method, Bytes("/v1/invites/\(invite.code)"))
            request.invite = invite.number
        }
        request.input.set("invite", to: .integer(Int64(request.invite ?? 0)))
        return true
    }

    // MARK: Answers

    mutating func groupChanged(
        _ request: AccessRequest, _ body: Bytes, _ client: Int, _ world: inout some ClientWorld
    ) throws(FrameFailure) {
        guard let actor = clients[client].user else { return }
        let (group, user) = (request.subject, request.user ?? actor)
        var seq: SequenceNumber?
        switch request.operation {
        case .createGroup:
            return groupCreated(try ConversationAnswer(decoding: body), request, client, world.now)
        case .createInvite:
            groups[group].invites.append(
                (request.invite ?? 0, try InviteAnswer(decoding: body).code))
        case .add, .join:
            groups[group].roles[user] = groups[group].roles[user] ?? .member
            seq =
                request.operation == .add
                ? try MemberAnswer(decoding: body).seq : try ConversationAnswer(decoding: body).seq
        // Their `seq` is not recorded, because it may belong to a join or to a change of the role.
        case .promote: groups[group].roles[user] = .admin
        case .demote: groups[group].roles[user] = .member
        case .remove:
            groups[group].roles[user] = nil
            seq = try MemberAnswer(decoding: body).seq
        case .ban: groups[group].roles[user] = nil
        case .silence, .unsilence, .showInvite, .revokeInvite, .createKey, .revokeKey, .readAsBot,
            .readOnBehalf, .sendOnBehalf:
            break
        }
        if let change = request.change {
            history.changes[change].completed = world.now
            history.changes[change].seq = seq
        }
        tryLostRight(after: request, of: user, &world)
    }

    private mutating func groupCreated(
        _ answer: ConversationAnswer, _ request: AccessRequest, _ client: Int, _ now: WorldTime
    ) {
        guard let change = request.change, let owner = clients[client].user else { return }
        created(answer, change, with: nil, isNew: true, client, at: now)
        var group = ModeratedGroup(chat: answer.chat)
        for member in request.input["members"]?.array ?? [] {
            if let user = member.string.flatMap(UserID.init(digits:)) {
                group.roles[user] = .member
            }
        }
        group.roles[owner] = .owner
        groups.append(group)
    }

    /// Lets the user try a right just after the answer that ended it. That is when a lagging node
    /// would wrongly accept the call.
    private mutating func tryLostRight(
        after request: AccessRequest, of user: UserID, _ world: inout some ClientWorld
    ) {
        let ending: [AccessOperation] = [.ban, .remove, .silence, .demote, .revokeInvite]
        guard ending.contains(request.operation), let client = users.firstIndex(of: user),
            alert(client, &world)
        else { return }
        let (group, now) = (request.subject, world.now)
        if request.operation == .silence { return post(client, groups[group].chat, &world) }
        if request.operation == .demote {
            return ask(.createInvite, in: group, of: nil, client, now)
        }
        if request.operation == .revokeInvite {
            return ask(.showInvite, in: group, of: nil, client, now, invite: request.invite)
        }
        read(group, client)
        if request.operation == .ban { ask(.join, in: group, of: nil, client, now) }
    }
}

extension AccessRequest {
    fileprivate mutating func aim(at user: UserID, in chat: ChatID, silenceEnd: WallTime) {
        input.set("user", to: .text(user.digits))
        if operation == .remove { return route = .removeMember(chat, user) }
        if operation == .ban {
            let target = "/v1/chats/\(chat.digits)/members/\(user.digits)?ban=true"
            return route = APIRoute("DELETE", Bytes(target))
        }
        route = .putMember(chat, user)
        body = MemberRequest(
            role: operation == .promote ? .admin : operation == .demote ? .member : nil,
            silencedUntil: operation == .silence
                ? silenceEnd : operation == .unsilence ? WallTime(milliseconds: 0) : nil
        ).encoded()
    }
}

extension AccessOperation {
    /// The change of members that the history records for this operation. A ban is left out,
    /// because its answer may name any entry.
    fileprivate func change(of user: UserID) -> History.Change.Kind? {
        if self == .remove { return .remove(user) }
        return [.add, .promote, .demote, .join].contains(self) ? .add(user) : nil
    }
}
