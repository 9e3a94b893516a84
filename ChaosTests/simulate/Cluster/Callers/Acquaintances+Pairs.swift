import ChatTypes
import Base
import ChatWire
import FaultTesting
import HTTPWire

/// Calls of `people[0]` that affect `people[1]`.
extension Acquaintances {
    private var pair: Subject { .pair(people[0], people[1]) }

    /// Makes a call. Returns whether it has succeeded, and no unanswered earlier call can undo it.
    private mutating func change(
        _ subject: Subject, by request: Request, of index: Int = 0
    ) throws(Violation) -> Bool {
        let isCertain = !uncertain.contains(subject)
        callsCounts[subject, default: 0] += 1
        return try call(request, by: index, changing: subject).status < 300 && isCertain
    }

    private func notInForce(_ request: Request, _ what: String) -> Violation {
        Violation("AnsweredIsInForce", "\(request.route) was answered, but \(what)")
    }

    // MARK: Friends and blocks

    mutating func changeFriendship(begins: Bool) throws(Violation) {
        let request: Request = begins ? .befriend(people[1].user) : .unfriend(people[1].user)
        if try change(pair, by: request) { try expectRelation(begins, after: request) }
    }

    /// Asks for a friendship and withdraws the request, many times and without waiting.
    ///
    /// The calls overlap, so a batch of cross-partition commands includes again those that the
    /// sender has not removed yet. A receiver that applied them twice would go back and forth, and
    /// tell its user of changes that never happened.
    mutating func waver() throws(Violation) {
        guard !uncertain.contains(pair) else { return }
        // The partition of the user with the smaller id decides. It sends cross-partition commands
        // to the other user's partition, so that user must be the one who listens.
        if people[0].user > people[1].user { people.swapAt(0, 1) }
        let (other, node) = (people[1].user, chooseNode())
        guard let session = beginPolling(as: people[1], at: node) else { return }
        let requests = (0..<24).map {
            ($0.isMultiple(of: 2) ? Request.befriend(other) : .unfriend(other))
                .with(people[0].session.token)
        }
        callsCounts[pair, default: 0] += requests.count
        let spacing = random.delay(around: cluster.syncMean / 2)
        let responses = world.attempt(
            requests.map { ($0, node) }, within: answerTimeout, spacing: spacing)
        if !responses.allSatisfy({ $0?.isDefinite == true }) { uncertain.insert(pair) }
        let changes = try endPolling(session, as: people[1], at: node).compactMap { frame in
            frame["op"]?.string == "friend" && frame["user"]?.string == "\(people[0].user.rawValue)"
                ? frame["change"]?.string : nil
        }
        // After an interruption of its stream, a node may repeat the last change.
        let count = zip(changes, changes.dropFirst()).count { $0 != $1 }
        cluster.tally.count("UpdatesAreToldOnce", changes.count)
        guard let calls = callsCounts[pair], count > calls else { return }
        throw Violation(
            "UpdatesAreToldOnce",
            "\(other) is told of \(count) changes of a friendship after \(calls) calls")
    }

    /// Begins a long-polling session and returns its path; nil if the node has begun none.
    private mutating func beginPolling(as person: Person, at node: Int) -> String? {
        let hello = Request(APIRoute("POST", "/v1/poll"), body: #"{"op":"hello"}"#)
        guard let response = attempt([(hello.with(person.session.token), node)])[0],
            response.status < 300
        else { return nil }
        return objects(in: [response.body]).first?["session"]?.string.map { "/v1/poll/" + $0 }
    }

    /// Ends the session, and returns the frames that it has got.
    private mutating func endPolling(
        _ path: String, as person: Person, at node: Int
    ) throws(Violation) -> [JSONObject] {
        pass(nanoseconds: 50 * Nanoseconds.millisecond)
        let routes = [
            APIRoute("GET", Bytes(path + "?ack=0&wait_ms=1")), APIRoute("DELETE", Bytes(path)),
        ]
        let responses = routes.map { attempt([(Request($0).with(person.session.token), node)])[0] }
        guard let polled = responses[0], polled.status == 200 else { return [] }
        return objects(in: try decode(polled, PolledFrames.init(decoding:)).frames)
    }

    private mutating func objects(in frames: [Bytes]) -> [JSONObject] {
        do throws(JSONFailure) {
            return try frames.map(JSONValue.parse).compactMap(\.object)
        } catch {
            cluster.violations.append(Violation("AnswersAreWellFormed", "a polled frame: \(error)"))
            return []
        }
    }

    /// Checks that both users see the same friendship or friend request, or that neither does.
    private mutating func expectRelation(_ exists: Bool, after request: Request) throws(Violation) {
        let theirs = (try read(.friends, by: 1) as FriendsAnswer).relation(to: people[0].user)
        let own = (try read(.friends, by: 0) as FriendsAnswer).relation(to: people[1].user)
        cluster.tally.count("AnsweredIsInForce")
        guard (own != nil) != exists || theirs != own?.mirrored else { return }
        throw notInForce(
            request,
            "\(people[0].user) sees \(own?.rawValue ?? "nothing"),"
                + " and \(people[1].user) sees \(theirs?.rawValue ?? "nothing")")
    }

    /// Blocks the other user. Most blocks are lifted at once, so that the pair can go on acting.
    mutating func block() throws(Violation) {
        let (block, unblock) = (Request(.block(people[1].user)), Request(.unblock(people[1].user)))
        if try change(pair, by: block) {
            if let chat = directs[pair], try call(post("blocked", to: chat), by: 1).status < 300 {
                throw notInForce(block, "\(people[1].user) wrote into \(chat)")
            }
            try expectBlock(true, after: block)
            try expectRelation(false, after: block)
        }
        guard random.chance(0.8), try change(pair, by: unblock) else { return }
        try expectBlock(false, after: unblock)
    }

    private mutating func expectBlock(_ exists: Bool, after request: Request) throws(Violation) {
        let blocks = (try read(.blocks, by: 0) as BlocksAnswer).blocks
        cluster.tally.count("AnsweredIsInForce")
        guard blocks.contains(people[1].user) != exists else { return }
        throw notInForce(request, "\(people[0].user) has blocked \(blocks)")
    }

    // MARK: Chats

    /// Both users open their direct chat at once, and must get the same chat.
    mutating func openDirectChat() throws(Violation) {
        let requests = [0, 1].map {
            Request.openChat(with: people[1 - $0].user).with(people[$0].session.token)
        }
        let responses = attempt([(requests[0], chooseNode()), (requests[1], chooseNode())])
        var isAnswered = false
        for case let response? in responses where response.status < 300 {
            let chat = try decode(response, ConversationAnswer.init(decoding:)).chat
            if directs[pair] != nil { cluster.tally.count("KeysAreUnique") }
            if let known = directs.updateValue(chat, forKey: pair), known != chat {
                throw Violation("KeysAreUnique", "\(pair) have \(known) and \(chat)")
            }
            isAnswered = true
        }
        guard isAnswered, let chat = directs[pair] else { return }
        for index in [1, 0] { try expect(chat, isListed: true, for: index, after: requests[0]) }
    }

    mutating func createGroup() throws(Violation) {
        let members = Array(people.indices.dropFirst().prefix(3))
        let request = Request.createGroup(with: members.map { people[$0].user })
        let response = try call(request, by: 0)
        // The call may be refused, because a member may have blocked the creator.
        guard response.status < 300 else { return }
        let chat = try decode(response, ConversationAnswer.init(decoding:)).chat
        groups.append((chat, people[0].user))
        let told = (try read(Request(.members(chat)), by: 0) as MembersAnswer).members.map(\.user)
        for index in members where told.contains(people[index].user) {
            try expect(chat, isListed: true, for: index, after: request)
        }
    }

    mutating func changeMember() throws(Violation) {
        guard let (chat, user) = groups.isEmpty ? nil : random.choice(of: groups),
            let owner = people.firstIndex(where: { $0.user == user })
        else { return try createGroup() }
        let index = owner == 0 ? 1 : 0
        let (member, adds) = (people[index].user, random.chance(0.6))
        let request =
            adds ? Request(.add(member, to: chat, change: 0)) : Request(.removeMember(chat, member))
        guard try change(.member(member, chat), by: request, of: owner) else { return }
        try expect(chat, isListed: adds, for: index, after: request)
    }

    private mutating func expect(
        _ chat: ChatID, isListed: Bool, for index: Int, after request: Request
    ) throws(Violation) {
        guard let chats = try list(of: index).chats else { return }
        cluster.tally.count("AnsweredIsInForce")
        guard chats.contains(chat) != isListed else { return }
        throw notInForce(
            request, "the list of \(people[index].user) \(isListed ? "lacks" : "has") \(chat)")
    }
}

extension FriendsAnswer {
    func relation(to user: UserID) -> Relation? { friends.first { $0.user == user }?.relation }
}

extension FriendsAnswer.Relation {
    /// What the other user must see.
    var mirrored: Self {
        switch self {
        case .friend: .friend
        case .incoming: .outgoing
        case .outgoing: .incoming
        }
    }
}
