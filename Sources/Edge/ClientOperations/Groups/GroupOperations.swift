import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// The HTTP calls about a group chat's settings, invites and bans.
extension OperationTable {
    static let groupOperations: [any Operation.Type] = [
        EditGroup.self, CreateInvite.self, ListInvites.self, ShowInvite.self, JoinGroup.self,
        RevokeInvite.self, ListBans.self, LiftBan.self,
    ]
}

struct EditGroup: Operation {
    static let endpoint = Endpoint(
        "PATCH /v1/chats/{id}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract(
        "editGroup", query: ["time?": .importTime], body: .groupEditRequest,
        answers: [200: .object("GroupEditAnswer", ["seq": .number, "expire_s?": .expireSeconds])])
    private let command: GroupCommand
    private let expireSeconds: UInt32?
    /// If the new picture is an upload, checks that the user owns it, and keeps it from being
    /// deleted.
    private var claims: AttachmentClaims
    /// Whether the chat's kind must still be looked up. That is needed if a user changes nothing
    /// but the time after which messages expire. Such a change stays out of the audit log if the
    /// chat is a direct chat, where it is no act of moderation.
    private var mayBeDirect: Bool
    /// Whether the call stays out of the audit log: see `mayBeDirect`.
    private(set) var isOwnAffair = false
    private(set) var hasChangedNothing = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        let chat: ChatID = try request.id()
        var edit = try request.body(GroupEditRequest.self).edit
        edit.title = edit.title?.asShownName
        expireSeconds = edit.settings.expireSeconds
        try request.check(edit.settings.data, needing: .members)
        if edit.settings.isFrozen != nil {
            guard request.isKey(with: .members) else {
                throw ErrorReport(
                    .notAllowed, in: "frozen", "needs a server key with the right members")
            }
            guard request.format.has(.frozenChats) else {
                throw .invalidField("frozen", "cannot be set until the upgrade is finished")
            }
        }
        command = request.groupCommand(.edit(edit), in: chat, at: try request.importTime())
        claims = AttachmentClaims(edit.settings.avatar, for: .groupPicture(chat), by: request.user)
        mayBeDirect =
            !request.isFromKey && edit.title == nil && edit.settings.fieldNames == ["expire_s"]
    }

    func start() -> Step {
        // A chat's image is its members and settings, including its kind.
        if mayBeDirect { return .ask(.lookUp(.image(of: command.chat))) }
        return claims.start() ?? .ask(.decide(.group(command)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if mayBeDirect {
            // Ignore a refusal of this look-up. The caller may be no member, and must get only the
            // command's answer.
            if case .found(.image(let chat)) = answer { isOwnAffair = chat.kind == .direct }
            mayBeDirect = false
            return start()
        }
        guard claims.isDone else { return claims.next(answer) ?? start() }
        guard case .membership(.settled(_, _, let seq, _)) = answer else { return nil }
        hasChangedNothing = answer.isSettledAlready
        var body = GroupEditAnswer(seq: seq)
        body.expireSeconds = expireSeconds
        return .end(.body(status: 200, body.encoded()))
    }
}

struct CreateInvite: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/invites", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract(
        "createInvite", headers: ["Idempotency-Key?": .idempotencyKey],
        body: .object("InviteRequest", ["uses?": .number(from: 1), "expires?": .time]),
        answers: [201: .inviteAnswer], errors: [.clientIDConflict])
    private let user: UserID
    private let chat: ChatID
    private let terms: InviteTerms
    /// The header `Idempotency-Key`.
    private let key: Bytes
    /// Whether a server key makes the call, and need not be a member.
    private let isByKey: Bool
    /// A retry with an `Idempotency-Key` gets the first attempt's secret instead of this one.
    private var offered: InviteSecret?
    private(set) var hasChangedNothing = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        // The setting `accounts.reach` can forbid users to contact people outside their chats.
        try request.refuseIfConfined()
        user = request.user
        chat = try request.id()
        let body = try request.body(InviteRequest.self)
        terms = InviteTerms(uses: body.uses, expires: body.expires)
        key = request.idempotencyKey
        isByKey = request.managesChats(with: .members)
    }

    func start() -> Step { .makeSecret }

    mutating func next(_ secret: InviteSecret) -> Step? {
        offered = secret
        let change = GroupCommand.Change.createInvite(
            Invite(secret: secret, terms: terms), key: key)
        var command = GroupCommand(change, in: chat, by: user)
        command.isByKey = isByKey
        return .ask(.decide(.group(command)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.invited(let secret)) = answer else { return nil }
        hasChangedNothing = secret != offered
        let code = InviteCode(chat: chat, secret: secret).text
        return .end(.body(status: 201, InviteAnswer(code: code).encoded()))
    }
}

struct ListInvites: Operation {
    // An invite's code lets anybody join, so a server key needs `members` and not only `read`.
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/invites", .user, onBehalf: .needs(.members), audit: .never)
    static let contract = Contract(
        "listInvites", answers: [200: .object("InvitesAnswer", ["invites": .list(.inviteAnswer)])])
    private var query: InviteQuery

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.refuseIfConfined()
        query = InviteQuery(
            chat: try request.id(), user: request.user, secret: nil, time: request.time)
        query.isByKey = request.managesChats(with: .members)
    }

    func start() -> Step { .ask(.lookUp(.invites(query))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.invites(let found)) = answer else { return nil }
        let invites = found.map { invite in
            InviteAnswer(
                code: InviteCode(chat: query.chat, secret: invite.secret).text,
                uses: invite.terms.uses, expires: invite.terms.expires)
        }
        return .end(.body(status: 200, InvitesAnswer(invites: invites).encoded()))
    }
}

struct ShowInvite: Operation {
    static let endpoint = Endpoint(
        "GET /v1/invites/{key}", .user, onBehalf: .needs(.members), audit: .never)
    static let contract = Contract(
        "showInvite",
        answers: [
            200: .object(
                "InvitedGroupAnswer",
                ["chat": .id, "title?": .text, "avatar?": .text, "members_count": .number])
        ])
    private let query: InviteQuery

    init(_ request: OperationRequest) throws(ErrorReport) {
        let code = try InviteCode(request.ids[0])
        query = InviteQuery(
            chat: code.chat, user: request.user, secret: code.secret, time: request.time)
    }

    func start() -> Step { .ask(.lookUp(.invites(query))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.preview(let group)) = answer else { return answer.unknownInvite }
        let shown = InvitedGroupAnswer(
            chat: query.chat, title: group.title.isEmpty ? nil : group.title,
            avatar: group.avatar.isEmpty ? nil : group.avatar,
            membersCount: UInt64(group.membersCount))
        return .end(.body(status: 200, shown.encoded()))
    }
}

struct JoinGroup: Operation {
    static let endpoint = Endpoint(
        "POST /v1/invites/{key}", .user, onBehalf: .needs(.members), audit: .forKeys)
    static let contract = Contract("joinGroup", answers: [200: .conversationAnswer])
    private let command: GroupCommand
    private(set) var hasChangedNothing = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        let code = try InviteCode(request.ids[0])
        command = GroupCommand(.join(code.secret), in: code.chat, by: request.user)
    }

    func start() -> Step { .ask(.decide(.group(command))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.settled(let chat, _, let seq, _)) = answer else {
            return answer.unknownInvite
        }
        hasChangedNothing = answer.isSettledAlready
        return .end(.body(status: 200, ConversationAnswer(chat: chat, seq: seq).encoded()))
    }
}

struct RevokeInvite: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/invites/{key}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract("revokeInvite", answers: [204: .nothing])
    private let command: GroupCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        let code = try InviteCode(request.ids[0])
        command = request.groupCommand(.revokeInvite(code.secret), in: code.chat)
    }

    func start() -> Step { .ask(.decide(.group(command))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.recorded) = answer else { return answer.unknownInvite }
        return .end(.noContent)
    }
}

struct ListBans: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/bans", .user, onBehalf: .needs(.members), audit: .never)
    static let contract = Contract(
        "listBans",
        answers: [
            200: .object(
                "BansAnswer",
                [
                    "bans": .list(.object("Ban", ["user": .id, "time": .time])),
                    "people": .list(.userProfile),
                ])
        ])
    /// The most profiles in the answer.
    private static let peopleMaximum = 1_000
    private let query: PrivacyQuery
    private let chat: ChatID
    private let viewer: Viewer
    /// The answer so far, while the profiles of the banned users are looked up.
    private var list: BansAnswer?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let chat: ChatID = try request.id()
        self.chat = chat
        let isByKey = request.managesChats(with: .read) || request.managesChats(with: .members)
        query = isByKey ? .bansForKey(of: chat) : .bans(of: chat, for: request.user)
        viewer = request.viewerOfIDs
    }

    func start() -> Step { .ask(.lookUp(.privacy(query))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var list {
            list.people = answer.people
            return .end(.body(status: 200, list.encoded()))
        }
        guard case .found(.bans(let found)) = answer else { return nil }
        let bans = found.all.map(BansAnswer.Ban.init(user:time:)).sorted { $0.time > $1.time }
        list = BansAnswer(bans: bans)
        // An admin can ban any id. That must not reveal the profile of a user who has never agreed
        // to be in the chat.
        let banned: [UserID] = bans.prefix(Self.peopleMaximum).map(\.user)
        guard viewer.scope != nil else {
            return .ask(.lookUp(.privacy(.profiles(.people(banned), for: viewer))))
        }
        return .ask(.lookUp(.people(actors: [], others: banned, in: [chat], for: viewer)))
    }
}

struct LiftBan: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/chats/{id}/bans/{id}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract("liftBan", answers: [204: .nothing])
    private let command: GroupCommand
    private(set) var hasChangedNothing = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = request.groupCommand(.unban(try request.id(1)), in: try request.id(0))
    }

    func start() -> Step { .ask(.decide(.group(command))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        hasChangedNothing = answer.isSettledAlready
        return hasChangedNothing ? .end(.noContent) : answer.endIfApplied
    }
}

extension ClusterResponse {
    fileprivate var unknownInvite: Step? {
        switch self {
        case .membership(.refused(.notFound)), .found(.refused(.notFound)):
            .end(.refused(InviteCode.unknown))
        default: nil
        }
    }
}
