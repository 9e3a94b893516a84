import Base
import ChatWire
import FaultTesting
import HTTPWire

/// Users who make friends, block each other, share chats and log out while the faults last. Only
/// one of them acts at a time, so each answered call has one right effect, which the others look
/// for at once. They lie in different membership groups, so most effects need a cross-partition
/// command.
///
/// - *AnsweredIsInForce*: all users and nodes see the effect of a call that is answered.
/// - *KeysAreUnique*: of two calls at one moment, one gets a name, and both get one direct chat.
/// - *CursorsMissNothing*: a list tells each change of the user since its cursor.
/// - *UpdatesAreToldOnce*: a session hears of no more changes of a friendship than there were.
/// - *RevokedTokensAreRefused*: see `RevokedTokens`.
///
/// They skip a pair of users that a call without an answer may still change.
struct Acquaintances: Caller {
    /// Two users in either order, or a user and a group chat.
    enum Subject: Hashable {
        case users(UserID, UserID)
        case member(UserID, ChatID)

        static func pair(_ one: Person, _ other: Person) -> Subject {
            .users(min(one.user, other.user), max(one.user, other.user))
        }
    }

    var world: Simulation
    var random: SeededRandom
    var people: [Person] = []
    /// The users whose accounts are deleted.
    var gone: [UserID] = []
    var groups: [(chat: ChatID, owner: UserID)] = []
    // Never iterate over these four collections, because their order differs between runs.
    var cursors: [UserID: Bytes] = [:]
    var directs: [Subject: ChatID] = [:]
    /// How many calls have tried to change each subject.
    var callsCounts: [Subject: Int] = [:]
    /// The subjects that an unanswered attempt may still change at any time.
    var uncertain: Set<Subject> = []

    /// Shorter than the timeout of other clients, because one slow call holds up all acquaintances.
    let answerTimeout = 2 * Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 4)
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        while world.phase == .faults, step() {
            if people.count < max(2, cluster.plan.acquaintances) {
                try welcome()
                continue
            }
            aimAtCrossPartitionCommands()
            people = random.shuffled(people)
            try act()
            pass(nanoseconds: random.delay(around: 30 * Nanoseconds.millisecond))
        }
    }

    mutating func chooseNode() -> Int { chooseServingNode() }

    /// The first of `people` acts, and the second is the other user.
    private mutating func act() throws(Violation) {
        switch random.below(40) {
        case 0..<6: try changeFriendship(begins: true)
        case 6..<9: try waver()
        case 9..<12: try changeFriendship(begins: false)
        case 12..<15: try block()
        case 15..<20: try openDirectChat()
        case 20..<22: try createGroup()
        case 22..<28: try changeMember()
        case 28..<35: try synchronize()
        case 35..<39: try logOut()
        default: try deleteAccount()
        }
    }

    /// Calls as `people[index]`, who logs in again if the token has expired.
    ///
    /// - Parameter subject: what the call changes.
    mutating func call(
        _ request: Request, by index: Int, changing subject: Subject? = nil
    ) throws(Violation) -> HTTPResponse {
        var (response, isUncertain) = try callUntilAnswered(
            request.with(people[index].session.token))
        for attempt in 0..<4 where response.status == 401 {
            // After clocks have jumped, nodes need a second to agree on the time again.
            if attempt > 0 { pass(seconds: 1) }
            people[index] = try logIn(people[index].name)
            let next = try callUntilAnswered(request.with(people[index].session.token))
            (response, isUncertain) = (next.response, isUncertain || next.isUncertain)
        }
        if isUncertain, let subject { uncertain.insert(subject) }
        return response
    }

    mutating func read<Answer: Body>(_ request: Request, by index: Int) throws(Violation) -> Answer
    {
        try decode(try call(request, by: index), Answer.init(decoding:))
    }

    // MARK: Accounts

    /// Adds a user, whose name is registered at two nodes at once. Only one call may succeed.
    private mutating func welcome() throws(Violation) {
        let name = "acquaintance-\(cluster.operatorsCount)"
        let request = Request(.register, name: name)
        let statuses = attempt([(request, chooseNode()), (request, chooseNode())]).map {
            $0?.status
        }
        cluster.tally.count("KeysAreUnique")
        if statuses == [201, 201] {
            throw Violation("KeysAreUnique", "two accounts get the name \(name)")
        }
        people.append(statuses.contains(201) ? try logIn(name) : try register(name))
        _ = try list(of: people.count - 1, continuing: true)
    }

    private mutating func logOut() throws(Violation) {
        let old = people[0]
        if try call(Request(.logOut), as: old).status == 204 {
            cluster.revoked.add(old.session.token, of: old.user)
            cluster.offerRevokedTokens(to: chooseNode())
        }
        people[0] = try logIn(old.name)
    }

    /// Deletes the first user's account. `FinalAudit` later checks that nothing of it is left.
    private mutating func deleteAccount() throws(Violation) {
        let old = people.removeFirst()
        groups.removeAll { $0.owner == old.user }
        let request = Request("DELETE", "/v1/users/me", ["password": .string(Person.password)])
        guard try call(request, as: old).status < 300 else { return }
        gone.append(old.user)
    }

    // MARK: Lists

    /// Reads a user's chat list to its end. `chats` is nil if a message group did not answer.
    ///
    /// - Parameter continuing: whether to begin at the user's cursor, and to advance that cursor.
    mutating func list(
        of index: Int, continuing: Bool = false
    ) throws(Violation) -> (chats: [ChatID]?, changes: [UserChange], isReset: Bool) {
        var cursor = continuing ? cursors[people[index].user] : nil
        var pages: [ConversationPage] = []
        while pages.last?.isDone != true {
            pages.append(try read(Request(.chats(cursor: cursor, limit: 100)), by: index))
            cursor = pages.last?.cursor
        }
        if continuing { cursors[people[index].user] = cursor }
        let isWhole = pages.count == 1 && pages[0].unreadTotal != nil
        return (
            isWhole ? pages[0].chats.map(\.chat) : nil, pages.flatMap(\.changes),
            pages.contains(where: \.isReset)
        )
    }

    /// Changes the user's data, and checks that the chat list tells the change. The user's cursor
    /// may be from before a split of the membership group.
    private mutating func synchronize() throws(Violation) {
        let (user, key) = (people[0].user, "k\(random.below(8))")
        let value = Request(.putValue(key: key, cluster.now.nanoseconds / 1_000))
        guard try call(value, by: 0).status < 300 else { return }
        let (_, changes, isReset) = try list(of: 0, continuing: true)
        let isTold = changes.contains { if case .data(key, _) = $0 { true } else { false } }
        if !isReset { cluster.tally.count("CursorsMissNothing") }
        guard isTold || isReset else {
            throw Violation("CursorsMissNothing", "the list of \(user) lacks the change of \(key)")
        }
    }
}
