import AdminWire
import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire

/// Erases again what a restore from a backup has brought back, with the same commands as the
/// original erasure. An erasure here is any deleted chat, account or message, or an erased user.
struct ApplyErasure: AdminOperation {
    static let route = AdminRoutes.applyErasure
    let input: ErasureOrder

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        switch input.erasure {
        case .deletedChat(let chat): return [.run(DeleteChat(chat, isDryRun: input.isDryRun))]
        case .deletedAccount(let user): return [.run(RemoveAccount(user, by: .delete, for: input))]
        case .erasedUser(let user): return [.run(RemoveAccount(user, by: .erase, for: input))]
        case .deletedMessage(let chat, let seq, let time):
            // A deletion needs a `client_id`. The chat and `seq` stand in for its random bits.
            let id = ClientMessageID(time: node.agreedTime, random: (chat.rawValue, seq.rawValue))
            let deletion = DeleteMessage(
                chat: chat, seq: seq, notAfter: time, id: id, isDryRun: input.isDryRun)
            return [.run(deletion)]
        }
    }
}

/// The last step of `ApplyErasure`, which responds with the result.
private struct ShowResult: AdminSteps {
    let result: ErasureResult

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.result(result.outcome, result.detail)]
    }
}

private struct RemoveAccount: AdminSteps {
    private let user: UserID
    private let removal: AccountCommand.Change
    private let isDryRun: Bool
    private var name = ""

    init(_ user: UserID, by removal: AccountCommand.Change, for order: ErasureOrder) {
        (self.user, self.removal, isDryRun) = (user, removal, order.isDryRun)
    }

    private var audited: AuditedChange.Request {
        .account(user, action: removal == .erase ? "erase" : "delete")
    }

    var change: AuditedChange.Request? { isDryRun ? nil : audited }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.lookUp(.id(user))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        let remove = AdminDirective.ask(.decide(.account(AccountCommand(user, removal))))
        switch response {
        case .found(.refused(.notFound)): return [.result(.absent, "the cluster has no such user")]
        case .found(.account(let account)):
            name = account.name
            if account.isDeleted, removal == .delete { return [.result(.unchanged)] }
            return [isDryRun ? .result(.pending, name) : remove]
        // The command has done only a part of its work, and must be sent again.
        case .membership(.unfinished): return [remove]
        // An earlier attempt has already deleted the account.
        case .membership(.refused(.notFound)): return [.result(.unchanged)]
        // The account is removed, which has revoked its tokens. An erasure must also reach the
        // message groups, which have the user's texts.
        case .membership(.revoked) where removal == .erase:
            let last = ShowResult(result: ErasureResult(.applied, name))
            return [.run(TellEveryGroup(.erase(user), as: audited, then: last))]
        case .membership(.revoked): return [.audit, .result(.applied, name)]
        default: return nil
        }
    }
}

/// Deletes a message in the name of its author. It acts like a server key, so the author need not
/// be a member. If the chat refuses that, it tries in the name of each of the chat's admins.
private struct DeleteMessage: AdminSteps {
    let chat: ChatID
    let seq: SequenceNumber
    /// The latest time at which the message can have been written. After a restore, a newer message
    /// can have the same `seq`, and must stay.
    let notAfter: WallTime
    let id: ClientMessageID
    let isDryRun: Bool
    /// Those who may be allowed to delete the message, and were not tried yet.
    var deleters: [UserID] = []

    var change: AuditedChange.Request? { isDryRun ? nil : .deletion(chat, seq) }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let span = ChatSpan(chat: chat, after: SequenceNumber(seq.rawValue - 1), through: seq)
        return [.ask(.query(.entries([span]), chat: chat))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        switch response {
        case .page(.entries(let found)): return [inspect(found.first?.entry)]
        case .page(.description(let description)):
            let admins = description.members.filter { $0.role != .member }
            deleters += admins.map(\.user).filter { !deleters.contains($0) }
            return [tryNextDeleter()]
        case .message(.posted): return [.audit, .result(.applied)]
        // This user has left, or has joined after the message and cannot see it.
        case .message(.refused(.notFound)), .message(.refused(.notAllowed)),
            .message(.refused(.targetMissing)):
            return [tryNextDeleter()]
        case .page(.refused(.unreadable)), .message(.refused(.unreadable)):
            return [.result(.failed, "no replica has an intact history file with this message")]
        default: return nil
        }
    }

    private mutating func inspect(_ entry: ChatEntry?) -> AdminDirective {
        guard let entry else { return .result(.absent, "the cluster has no such message") }
        guard entry.kind == .message, entry.time <= notAfter else {
            return .result(.absent, "the entry with this number is another one, and stays")
        }
        guard entry.body != nil else { return .result(.unchanged) }
        deleters = [entry.from]
        return isDryRun ? .result(.pending) : .ask(.query(.describe(chat: chat), chat: chat))
    }

    private mutating func tryNextDeleter() -> AdminDirective {
        guard !deleters.isEmpty else {
            return .result(.failed, "the chat has refused the deletion")
        }
        var post = Post(
            chat: chat, sender: deleters.removeFirst(), clientID: id,
            body: MessageBody(text: Bytes()))
        post.extras = MessageExtras(amendment: Amendment(.delete, of: seq))
        // With a key's name set, the chat treats the deletion as that of a server key.
        post.extras?.key = "erasures"
        return .ask(.command(.post(post), chat: chat))
    }
}

extension AdminDirective {
    static func result(_ outcome: ErasureResult.Outcome, _ detail: String = "") -> Self {
        .respond(AdminAnswer(status: 200, body: ErasureResult(outcome, detail).encoded()))
    }
}
