import AdminWire
import Base
import ChatWire
import FaultTesting
import HTTPWire

/// Three users and a server key, who fill chats and delete them while the faults last. One of them
/// acts at a time, so each call after the answer to a deletion must find the chat gone.
///
/// - *DeletedIsNotServed*: After the answer, each call for the chat, its files and its invite gets
///   404 at any node, also from the key. No answer has one of its markers, and no list its row. A
///   request to the hook that has the chat's `leave` has none of its markers. Pushes that wait lose
///   their texts.
/// - *DeletionIsTold*: The hook gets one `leave` with `chat_deleted` for each deleted chat, and a
///   connected member gets `removed`.
/// - *IdsAreGivenOnce*: The pair or the external id of a deleted chat gets a chat with a new id.
/// - *DeletedLeavesDisks*: Without an operator's order, history files and attachment parts lose all
///   markers of deleted chats. After a further purge of each message group, so do all other files.
///   Once the hook has a deletion, all replicas free the chat.
/// - *NothingIsDestroyedEarly*: The chat that stays has all its texts and files, in answers and on
///   the disks.
/// - *FrozenStaysUnchanged*: The key freezes and opens a further group, while its members write,
///   amend, rename it and change roles. No member's entry lies between a freeze and its end, and a
///   message is refused only then.
///
/// The logs are searched only after the further purge, because a node that restarts during a purge
/// keeps old bytes in its log, and a late copy of a refused call adds some. The runs do not try
/// reports, pictures, sealed chats, restores or recoveries.
struct Deletions: Caller {
    /// Who makes a call.
    enum Party { case person(Int), key }

    /// An attachment. The first person uploads all of them.
    struct File {
        let id: String
        let content: ContentMarker
    }

    /// What the model knows of a chat.
    struct Chat {
        enum Kind: Equatable {
            /// A group chat that the first person owns.
            case group
            /// The direct chat of the first two persons.
            case direct
            /// A chat that the server key has created under this external id.
            case app(String)
        }

        let id: ChatID
        let kind: Kind
        /// The markers of all the chat's texts, including replaced ones.
        var markers: [ContentMarker] = []
        /// Its messages outside threads.
        var messages: [(seq: SequenceNumber, author: Int)] = []
        /// The chat's attachments, without those that another chat has too.
        var files: [File] = []
        var invite: String?

        var path: String { "/v1/chats/\(id.digits)" }
        var membersCount: Int { kind == .direct ? 2 : 3 }
        var contents: [ContentMarker] { markers + files.map(\.content) }
    }

    static let servedLate = "DeletedIsNotServed"
    static let key = Bytes("rk_" + Base64URL.encode(Bytes("the key that deletes other chats")))

    var world: Simulation
    var random: SeededRandom
    var people: [Person] = []
    /// The chats that are not deleted yet. The first one never is.
    var living: [Chat] = []
    var deleted: [Chat] = []
    /// The chat of each marker in `deleted`.
    var gone: [ContentMarker: ChatID] = [:]
    var freezing = FreezingChat()
    private var markersCount = 0

    /// Shorter than the timeout of other clients, because one slow call holds up all these users.
    let answerTimeout = Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 22)
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        try prepare()
        while world.phase == .faults, step() {
            aimAtCrossPartitionCommands()
            try act()
            pass(nanoseconds: random.delay(around: 20 * Nanoseconds.millisecond))
        }
        repeat { pass(nanoseconds: 130 * Nanoseconds.millisecond) } while !world.isSettled && step()
        // A deletion after the faults, so that each run checks each kind of content even if the
        // faults let nothing through.
        try deleteFullChat()
        try checkFreezes()
        try checkDisks()
        try checkLastingChat()
        try checkHook()
    }

    mutating func chooseNode() -> Int { chooseServingNode() }

    private mutating func prepare() throws(Violation) {
        for number in 0..<3 { people.append(try register("deleter-\(number)")) }
        let key: JSONValue = [
            "name": "janitor", "hash": .text(HexDigits.encode(SHA256.hash(Self.key))),
            "may": ["chats", "read", "write", "members"],
        ]
        _ = try decode(try call(Request("POST", "/admin/v1/keys", key).toAdminPort())) { $0 }
        // Waits until the hook reads the groups, because it gets no earlier entries.
        while cluster.hook.record.since == nil, step() {}
        try open(.group)
        try write(in: 0)
        try openFreezingChat()
    }

    private mutating func act() throws(Violation) {
        guard living.count > 2 else { return try open(someFreeKind()) }
        let chat = 1 + random.below(living.count - 1)
        switch random.below(28) {
        case 0..<3: try write(in: chat)
        case 3..<5: try reply(in: chat)
        case 5: try edit(in: chat)
        case 6..<8: try react(in: chat)
        case 8..<10: try describe(chat)
        case 10..<12: try sendFile(to: chat)
        case 12: try sendFile(to: chat, alsoTo: 0)
        case 13: try invite(to: chat)
        case 14: try write(in: 0)
        case 15..<20: try delete(chat)
        case 20..<23: if !deleted.isEmpty { try probe(random.choice(of: deleted), callsCount: 3) }
        case 23..<27: try toggleFreeze()
        default: send(Request(AdminRoutes.purge()))
        }
    }

    private mutating func someFreeKind() -> Chat.Kind {
        let kinds: [Chat.Kind] = [.direct, .app("order-1"), .app("order/2")]
        let free = kinds.filter { kind in !living.contains { $0.kind == kind } }
        return random.choice(of: free + [.group])
    }

    // MARK: Deleting

    mutating func delete(_ place: Int) throws(Violation) {
        let chat = living.remove(at: place)
        var last = chat
        if random.chance(0.5) {
            // This message races with the deletion, and may still be queued for the hook then.
            last.markers.append(newMarker())
            send(post(last.markers[last.markers.count - 1].bytes, to: chat.id).with(token(of: 0)))
        }
        var request = Request("DELETE", chat.path)
        switch random.below(chat.kind == .group ? 4 : 2) {
        case 0:
            request = Request(AdminRoutes.deleteChat(chat.id))
            cluster.count(.deletedByOperator)
        case 1:
            request = request.with(Self.key)
            cluster.count(.deletedByKey)
        default:
            request = request.with(token(of: 0))
            cluster.count(.deletedByOwner)
        }
        let (response, isUncertain) = try callUntilAnswered(request)
        let outcome = request.isAdmin ? try parse(response)["outcome"] : nil
        let isRepeat = response.status == 404 || outcome == "unchanged"
        guard response.status == 204 || outcome == "applied" || isRepeat && isUncertain else {
            let text = "\(request) gets \(response.status) \(response.body.text ?? "")"
            throw Violation("NothingIsRefusedWrongly", text)
        }
        if isRepeat { cluster.count(.deletionsRepeated) }
        deleted.append(last)
        for marker in last.contents { gone[marker] = chat.id }
        try probe(last, callsCount: world.phase == .faults ? 4 : 1)
    }

    // MARK: Calls

    func token(of person: Int) -> Bytes { people[person].session.token }

    /// Makes a call, whose answer must have nothing of a deleted chat.
    mutating func ask(_ request: Request, by party: Party) throws(Violation) -> (
        response: HTTPResponse, isUncertain: Bool
    ) {
        let token = if case .person(let person) = party { token(of: person) } else { Self.key }
        let answer = try callUntilAnswered(request.with(token))
        for marker in ContentMarker.all(in: answer.response.body) {
            guard let chat = gone[marker] else { continue }
            throw Violation(Self.servedLate, "\(request) has \(marker) of the deleted \(chat)")
        }
        return answer
    }

    /// Makes a call that must succeed, and returns its answer.
    @discardableResult
    mutating func perform(_ request: Request, by party: Party) throws(Violation) -> JSONValue {
        try parse(try ask(request, by: party).response)
    }

    func parse(_ response: HTTPResponse) throws(Violation) -> JSONValue {
        let body = try decode(response) { $0 }
        do throws(JSONFailure) {
            return try JSONValue.parse(body)
        } catch {
            throw Violation("AnswersAreWellFormed", "\(body.text ?? ""): \(error)")
        }
    }

    mutating func newMarker() -> ContentMarker {
        markersCount += 1
        return ContentMarker(number: markersCount)
    }
}
