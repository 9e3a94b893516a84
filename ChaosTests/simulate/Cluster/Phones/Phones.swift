import Base
import ChatTypes
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// Four users with a phone and a laptop each, who act at random in four chats, one at a time. At
/// rest their notifications, badges and read receipts must agree with the model, `PhoneChat`.
///
/// An attempt without an answer may take effect later. So nobody acts in its chat, or changes that
/// user's blocks, until the cluster is calm. A late copy then changes nothing, and the model knows
/// each count exactly.
///
/// - *PhonesRing*: A message that has stayed unread and unmuted has caused a notification ("has
///   rung"), or a later one of its chat has. If its recipient was present, it may ring up to a
///   minute after that presence ends, when the node checks again. That case is judged at the end of
///   the run. Only a message that is relevant to a user rings.
/// - *BadgesAreTrue*: `unread_total` is the model's total. The phone's badge is that total, but may
///   lack what has come since the total of its last push was counted. No silent update has a `read`
///   beyond the user's position.
/// - *ReceiptsAreTrue*: A delivery or read receipt, also in a thread, is the position of the
///   member's own mark or unfollowing. Without either, the receipt covers no message.
///
/// A total may be up to 200 ms older than its push. With `regions`, two of the longest round trips
/// are added, because the push waits for the answer of the farthest message group.
///
/// A fault can cost a silent update. So after a fault or an election, a badge is judged again from
/// its next push on. The other rules hold across all faults.
///
/// It does not check expiry, counts beyond the limits of a chat, chat requests, push services,
/// failing devices, edits, erasures, or the bound of ten minutes on a postponement.
struct Phones: Caller {
    struct User {
        /// The log-in that has the push token. It makes all calls, over HTTP, which does not make
        /// the user present.
        let phone: Person
        let laptop: Person
        var tab: BrowserTab?
        /// The latest time at which a node may take the user for present.
        var presentUntil = WorldTime.start
        var blocks = [Bool](repeating: false, count: Phones.count)
        /// Whether a late copy of a call may still repeat the last change of `blocks`.
        var hasFrozenBlocks = false
        var checkedPushesCount = 0

        var id: String { phone.user.digits }
    }

    static let count = 4
    /// The user who creates the group chats, adds their members, and never leaves.
    static let owner = 0
    private static let roundsCount = 14

    var world: Simulation
    var random: SeededRandom
    var users: [User] = []
    var chats: [PhoneChat] = []
    /// When the cluster was last seen with a fault or a new leader.
    var disturbedAt = WorldTime.start
    private var calmAt: WorldTime?
    private var electionsCount = 0
    private var fallbackNode = 0

    /// Shorter than the timeout of other clients, because one slow call holds up all users.
    let answerTimeout = Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 22)
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        try openChats()
        try wait(for: "the hook's positions") { $0.cluster.hook.record.since != nil }
        try act(times: 20)
        if random.chance(0.5) { try upgradeIfNeeded() }
        while world.phase == .faults, step() {
            try act(times: random.within(1...6))
            idle(milliseconds: random.within(0...1_000))
        }
        for round in 0..<Self.roundsCount {
            world.renewTimeLimit()
            if round == 4 { try upgradeIfNeeded() }
            try awaitCalm()
            // Any push corrects the badge, and so would hide a missing update. Every second round
            // is therefore quiet.
            if round % 2 == 0 { try act(times: 16) } else { try tidyUp() }
            try checkAtRest(isFinal: false)
        }
        try checkAtRest(isFinal: true)
        for user in users.indices { closeLaptop(of: user) }
    }

    private mutating func openChats() throws(Violation) {
        for user in 0..<Self.count {
            let phone = try register("phone-\(user)")
            users.append(User(phone: phone, laptop: try logIn(phone.name)))
            let token: JSONValue = ["provider": "apns", "token": .text("f0e\(user)")]
            try expect(
                Request("PUT", "/v1/devices/\(phone.session.device.digits)/push", token), by: user)
        }
        for members in [[0, 1, 2], [0, 2, 3], [0, 1], [1, 3]] {
            let others: [JSONValue] = members.dropFirst().map { .text(users[$0].id) }
            let body: JSONValue =
                others.count == 1
                ? ["kind": "direct", "user": others[0]]
                : ["kind": "group", "members": .array(others), "history": "joined"]
            let created: ConversationAnswer = try ask(
                Request("POST", "/v1/chats", body), by: members[0])
            var chat = PhoneChat(id: created.chat, isDirect: others.count == 1)
            for user in members { chat.members[user] = PhoneChat.Member(joined: chat.head) }
            for user in members.dropFirst() {
                try expect(Request("POST", chat.path + "/accept"), by: user)
            }
            chats.append(chat)
        }
    }

    private mutating func upgradeIfNeeded() throws(Violation) {
        guard needsUpgrade else { return }
        try upgrade { phones throws(Violation) in try phones.act(times: 5) }
        disturbedAt = world.now
    }

    // MARK: Time

    /// Lets time pass, while the tabs keep their connections.
    mutating func idle(milliseconds: Int64) {
        pass(nanoseconds: milliseconds * Nanoseconds.millisecond)
        recordPresence()
        let elections = cluster.raft.elections.electionsCount
        if world.phase == .faults || elections != electionsCount { disturbedAt = world.now }
        electionsCount = elections
        // Attempts to connect go to one node after the other.
        fallbackNode = (fallbackNode + 1) % cluster.nodes.count
        for user in users.indices {
            users[user].tab?.advance(in: &world.cluster, fallingBackOn: fallbackNode)
        }
    }

    private mutating func wait(for what: String, until isThere: (Phones) -> Bool) throws(Violation)
    {
        for _ in 0..<900 {
            if isThere(self) { return }
            idle(milliseconds: 100)
        }
        throw Violation("WorkCompletes", "the phones wait for \(what):" + world.unfinished)
    }

    /// Waits until the cluster is calm, so that no late copy of a call is under way any more.
    private mutating func awaitCalm() throws(Violation) {
        guard calmAt != disturbedAt else { return }
        for _ in 0..<2 {
            idle(milliseconds: 1_000)
            try wait(for: "a calm cluster") { phones in
                phones.world.isSettled
                    && phones.cluster.members.allSatisfy(phones.world.serves)
            }
        }
        (disturbedAt, calmAt) = (world.now, world.now)
        for chat in chats.indices { chats[chat].isFrozen = false }
        for user in users.indices { users[user].hasFrozenBlocks = false }
    }

    // MARK: Calls

    mutating func chooseNode() -> Int { awaitServingNode() }

    mutating func perform(
        _ request: Request, by user: Int
    ) throws(Violation) -> (response: HTTPResponse, isUncertain: Bool) {
        world.recordLine("phone of \(users[user].id): \(request) \(request.body.text ?? "")")
        let answer = try callUntilAnswered(request.with(users[user].phone.session.token))
        if answer.isUncertain { disturbedAt = world.now }
        return answer
    }

    /// For a call that must succeed. Returns whether a copy of it may take effect later.
    @discardableResult
    mutating func expect(_ request: Request, by user: Int) throws(Violation) -> Bool {
        let (response, isUncertain) = try perform(request, by: user)
        _ = try decode(response) { $0 }
        return isUncertain
    }

    mutating func ask<Value: Body>(_ request: Request, by user: Int) throws(Violation) -> Value {
        try decode(try perform(request, by: user).response, Value.init(decoding:))
    }
}
