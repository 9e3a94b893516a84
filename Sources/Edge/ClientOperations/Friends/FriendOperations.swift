import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// The HTTP calls about friends and blocked users.
extension OperationTable {
    static let friendOperations: [any Operation.Type] = [
        ListFriends.self, RequestFriend.self, AcceptFriend.self, DeclineFriend.self,
        RemoveFriend.self, ListBlocks.self, Block.self, Unblock.self,
    ]
}

struct ListFriends: Operation {
    static let endpoint = Endpoint("GET /v1/friends", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listFriends",
        answers: [
            200: .object(
                "FriendsAnswer", ["friends": .list(.friend), "people": .list(.userProfile)])
        ])
    private let user: UserID
    /// The answer so far, while the membership group is asked whose presence the user may see.
    private var list: FriendsAnswer?
    /// Whether the answer omits the profiles of the users whom the caller has only asked. Anybody
    /// can send a friend request to any id.
    private let hidesAsked: Bool

    init(_ request: OperationRequest) {
        user = request.user
        hidesAsked = request.viewerOfIDs.scope != nil
    }

    func start() -> Step { .ask(.lookUp(.friends(of: user))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if let list, case .found(.visible(let visible)) = answer {
            let hidden = Set(list.friends.map(\.user)).subtracting(visible.map(\.user))
            return .showFriends(list, hiding: hidden)
        }
        guard case .found(.friends(let users, let relations, let profiles)) = answer else {
            return nil
        }
        let all = zip(users, relations).map { user, relation in
            FriendsAnswer.Friend(user: user, relation: FriendsAnswer.Relation(relation))
        }
        let asked: Set<UserID> = Set(all.filter { $0.relation == .outgoing }.map(\.user))
        let named: [Profile] = hidesAsked ? profiles.filter { !asked.contains($0.user) } : profiles
        let found = FriendsAnswer(friends: all, people: named.map(UserProfile.init))
        let friends = all.filter { $0.relation == .friend }.map(\.user)
        guard !friends.isEmpty else { return .showFriends(found) }
        list = found
        return .ask(.lookUp(.visible(friends, to: user)))
    }
}

extension FriendsAnswer.Relation {
    fileprivate init(_ relation: FriendRelation) {
        switch relation {
        case .friend: self = .friend
        case .incoming: self = .incoming
        case .outgoing: self = .outgoing
        }
    }
}

struct RequestFriend: Operation {
    static let endpoint = Endpoint(
        "POST /v1/friends", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "requestFriend", body: .object("FriendRequest", ["user": .id]), answers: [204: .nothing],
        errors: [.alreadyFriends])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        // The setting `accounts.reach` can forbid users to contact people outside their chats.
        try request.refuseIfConfined()
        let other = try request.body(FriendRequest.self).user
        guard other != request.user else { throw .invalidField("user", "must be another user") }
        command = AccountCommand(request.user, .requestFriend(other))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct AcceptFriend: Operation {
    static let endpoint = Endpoint(
        "POST /v1/friends/{id}/accept", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("acceptFriend", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .acceptFriend(try request.id()))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct DeclineFriend: Operation {
    static let endpoint = Endpoint(
        "POST /v1/friends/{id}/decline", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("declineFriend", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .declineFriend(try request.id()))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct RemoveFriend: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/friends/{id}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("removeFriend", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .removeFriend(try request.id()))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct ListBlocks: Operation {
    static let endpoint = Endpoint("GET /v1/blocks", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listBlocks",
        answers: [
            200: .object("BlocksAnswer", ["blocks": .list(.id), "people?": .list(.userProfile)])
        ])
    private let user: UserID
    /// Whether the answer has profiles. A block ends the friendship or the request that has let the
    /// caller look them up.
    private let namesUsers: Bool
    /// The answer so far, while the profiles are looked up.
    private var list: BlocksAnswer?

    init(_ request: OperationRequest) {
        user = request.user
        namesUsers = request.viewerOfIDs.scope != nil && !request.isConfined
    }

    func start() -> Step { .ask(.lookUp(.blocked(by: user))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var list {
            list.people = answer.people
            return .end(.body(status: 200, list.encoded()))
        }
        guard case .found(.blocked(let users)) = answer else { return nil }
        let found: BlocksAnswer = BlocksAnswer(blocks: users)
        guard namesUsers, !users.isEmpty else { return .end(.body(status: 200, found.encoded())) }
        list = found
        return .ask(.lookUp(.privacy(.profiles(.blocked(by: user), for: Viewer(user)))))
    }
}

/// Blocks a user. It answers when the blocked user can no longer write in their direct chat.
struct Block: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/blocks/{id}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("blockUser", answers: [204: .nothing])
    private var change: BlockChange

    init(_ request: OperationRequest) throws(ErrorReport) {
        change = try BlockChange(request, blocks: true)
    }

    var hasChangedNothing: Bool { change.wasMadeAlready }
    func start() -> Step { change.nextQuestion }
    mutating func next(_ answer: ClusterResponse) -> Step? { change.next(answer) }
}

struct Unblock: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/blocks/{id}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("unblockUser", answers: [204: .nothing])
    private var change: BlockChange

    init(_ request: OperationRequest) throws(ErrorReport) {
        change = try BlockChange(request, blocks: false)
    }

    var hasChangedNothing: Bool { change.wasMadeAlready }
    func start() -> Step { change.nextQuestion }
    mutating func next(_ answer: ClusterResponse) -> Step? { change.next(answer) }
}

/// The steps of `Block` and `Unblock`. The command's reply comes from the direct chat, and does not
/// say whether the block existed. So a call that is audited looks that up first.
private struct BlockChange: Sendable {
    private let block: UserBlock
    private let blocks: Bool
    private var mustLookUp: Bool
    private(set) var wasMadeAlready = false

    init(_ request: OperationRequest, blocks: Bool) throws(ErrorReport) {
        let other: UserID = try request.id()
        block = UserBlock(by: request.user, user: other)
        self.blocks = blocks
        mustLookUp = request.isFromKey
    }

    var nextQuestion: Step {
        if mustLookUp { return .ask(.lookUp(.blocks(among: [block]))) }
        let command = AccountCommand(block.by, blocks ? .block(block.user) : .unblock(block.user))
        return .ask(.decide(.account(command)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard mustLookUp else { return answer.endIfApplied }
        guard case .found(.blocks(let found)) = answer else { return nil }
        mustLookUp = false
        wasMadeAlready = found.contains(block) == blocks
        return nextQuestion
    }
}
