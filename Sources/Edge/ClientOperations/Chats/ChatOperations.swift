import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// The HTTP calls that create and delete chats, and those about members and how far they have read.
extension OperationTable {
    static let chatOperations: [any Operation.Type] = [
        CreateChat.self, ListMembers.self, PutMember.self, RemoveMember.self, PutMarks.self,
        ListReceipts.self, DeleteChat.self,
    ]
}

struct ListMembers: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/members", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listMembers",
        answers: [
            200: .object("MembersAnswer", ["members": .list(.member), "members_version": .number])
        ])
    private let reader: ChatReader
    private let chat: ChatID
    private let now: WallTime
    /// Whether the answer includes the app's own ids of the users, which only server keys may see.
    private let showsExternal: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        showsExternal = request.seesExternalIDs
        now = request.time
        reader = request.chatReader
        chat = try request.id()
    }

    func start() -> Step { reader.ask(.members(chat: chat, user: reader.user), about: chat) }

    func next(_ answer: ClusterResponse) -> Step? {
        var list: MembersAnswer
        switch answer {
        case .page(.members(let version, let members)):
            list = MembersAnswer(members: members, membersVersion: version)
        // The answer has this form if some members are silenced: forbidden to write until a time.
        case .page(.silencedMembers(let found)):
            list = MembersAnswer(members: found.members, membersVersion: found.version)
            list.silences = found.silences
            list.silences.removeAll { _, end in end <= now }
        default: return nil
        }
        return .show(list, withExternalIDs: showsExternal)
    }
}

struct PutMember: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/chats/{id}/members/{id}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract(
        "putMember", query: ["time?": .importTime],
        body: .object("MemberRequest", ["role?": .role, "silenced_until?": .time]),
        answers: [200: .memberAnswer], errors: [.notMember])
    private let command: MembershipCommand
    private(set) var hasChangedNothing = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        let (chat, user): (ChatID, UserID) = (try request.id(0), try request.id(1))
        let body = try request.body(MemberRequest.self)
        // An import can backdate the change. Only a `GroupCommand` can carry that time, or act for
        // a server key that is not a member (`managesChats`).
        let time = try request.importTime()
        if let end = body.silencedUntil {
            let change = GroupCommand.Change.silence(user, until: end, role: body.role)
            command = .group(request.groupCommand(change, in: chat, at: time))
        } else if request.managesChats(with: .members) || time != nil {
            let change = GroupCommand.Change.setMember(user, role: body.role)
            command = .group(request.groupCommand(change, in: chat, at: time))
        } else if request.asksForConsent {
            // The user may have to accept the chat first. A caller who may reach only the people in
            // their own chats (`isConfined`, by the setting `accounts.reach`) cannot add anybody.
            command = .privacy(
                .setMember(
                    actor: request.user, chat: chat, user: user, role: body.role,
                    mayAdd: !request.isConfined))
        } else {
            command = .setMember(actor: request.user, chat: chat, user: user, role: body.role)
        }
    }

    func start() -> Step { .ask(.decide(command)) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        hasChangedNothing = answer.isSettledAlready
        return answer.changedMembers
    }
}

struct RemoveMember: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/chats/{id}/members/{id}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract(
        "removeMember", query: ["ban?": .flag, "time?": .importTime],
        answers: [200: .memberAnswer], errors: [.notMember])
    private let command: MembershipCommand
    /// If the owner leaves or a server key removes the owner, another member becomes owner. Only an
    /// admin inherits a channel. This delays the answer until that has happened.
    private var settlement: Settlement?
    /// The final answer, while `settlement` delays it.
    private var end: Step?
    /// Whether the caller is leaving the chat. That is no moderation, and stays out of the audit
    /// log.
    let isOwnAffair: Bool
    private let isBan: Bool
    /// Only a ban can succeed without a change. Removing somebody who is no member is refused.
    private(set) var hasChangedNothing = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        let (chat, user): (ChatID, UserID) = (try request.id(0), try request.id(1))
        let isByKey = request.managesChats(with: .members)
        let time = try request.importTime()
        isOwnAffair = user == request.user
        isBan = try request.query.flag("ban")
        if isBan {
            command = .group(request.groupCommand(.ban(user), in: chat, at: time))
        } else if isByKey || time != nil {
            command = .group(request.groupCommand(.removeMember(user), in: chat, at: time))
        } else {
            command = .removeMember(actor: request.user, chat: chat, user: user)
        }
        if isOwnAffair || isByKey { settlement = Settlement(of: request.user, in: chat) }
    }

    func start() -> Step { .ask(.decide(command)) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if let end { return settlement?.next(answer) ?? end }
        hasChangedNothing = isBan && answer.isSettledAlready
        end = answer.changedMembers
        return end.map { settlement?.start() ?? $0 }
    }
}

extension ClusterResponse {
    /// The profiles in this response. Empty after a failure: a page of results is useful without
    /// its users' profiles, and clients can ask for them separately.
    var people: [UserProfile] {
        if case .found(.profiles(let profiles)) = self {
            profiles.map(UserProfile.init)
        } else {
            []
        }
    }

    /// Whether a command about a chat has found its change made already.
    var isSettledAlready: Bool {
        if case .membership(.settled(_, _, _, let isNew)) = self { !isNew } else { false }
    }

    /// The last step if the change of members has taken effect; otherwise nil.
    fileprivate var changedMembers: Step? {
        guard case .membership(.settled(_, let version, let seq, _)) = self else { return nil }
        return .end(
            .body(status: 200, MemberAnswer(seq: seq, membersVersion: version).encoded()))
    }
}

/// Moves the user's delivered and read positions in a chat, like a `mark` frame. It answers when
/// the change is committed.
struct PutMarks: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/chats/{id}/marks", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract("putMarks", body: .marksRequest, answers: [204: .nothing])
    let mark: Mark

    init(_ request: OperationRequest) throws(ErrorReport) {
        let positions = try request.body(MarksRequest.self)
        mark = Mark(
            chat: try request.id(), user: request.user, delivered: positions.delivered,
            read: positions.read, in: positions.threads)
    }

    func start() -> Step { .ask(.command(.mark([mark]), chat: mark.chat)) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .message(.marked) = answer else { return nil }
        return .end(.noContent)
    }
}

/// How far the other members have received and read the chat.
struct ListReceipts: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/receipts", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listReceipts", query: ["thread?": .thread],
        answers: [200: .object("ReceiptsAnswer", ["receipts": .list(.positions)])])
    private let reader: ChatReader
    private var user: UserID { reader.user }
    private let chat: ChatID
    private let thread: SequenceNumber?
    /// Whether the query asks about all members' delivery receipts, after their read receipts.
    private let asksForDeliveries: Bool
    private var positions: [MemberPositions] = []

    init(_ request: OperationRequest) throws(ErrorReport) {
        reader = request.chatReader
        chat = try request.id()
        thread = try request.query.sequence("thread")
        asksForDeliveries = request.format.has(.presenceInRequests)
    }

    func start() -> Step {
        let query = thread.map { MessageQuery.threadPositions(chat: chat, user: user, thread: $0) }
        return reader.ask(query ?? .positions(chat: chat, user: user), about: chat)
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if case .page(.positions(let found)) = answer {
            positions = found
            // Ask whose receipts the caller may not see, because of blocks or privacy settings.
            let kinds: [SignOfLife.Kind] = asksForDeliveries ? [.receipt, .delivery] : [.receipt]
            let signs = kinds.flatMap { kind in
                found.map { SignOfLife(kind, of: $0.user, in: chat, to: [user]) }
            }
            return .ask(.lookUp(.privacy(.withheld(signs))))
        }
        guard let rights = ReceiptRights(answer) else { return nil }
        var receipts: [ReceiptsAnswer.Member] = []
        for (number, member) in positions.enumerated()
        where !rights.recipients(of: number, among: [user]).isEmpty {
            let isShared = rights.sharesReads(user) && rights.sharesReads(member.user)
            let read = isShared ? member.read : nil
            // Without delivery receipts, the caller knows only that what was read was delivered.
            let isHidden =
                asksForDeliveries
                && rights.recipients(of: positions.count + number, among: [user]).isEmpty
            receipts.append(
                ReceiptsAnswer.Member(
                    user: member.user, delivered: isHidden ? read ?? .zero : member.delivered,
                    read: read))
        }
        return .end(.body(status: 200, ReceiptsAnswer(receipts: receipts).encoded()))
    }
}
