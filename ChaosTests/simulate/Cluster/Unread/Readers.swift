import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// Four users who write, reply, mark, follow, block and clear in three chats. One of them acts at a
/// time, so a `CountedChat` can judge each count at once.
///
/// They check (`CountsAreExact`, and `ListsAreWhole` for the order of a list):
///
/// - counts: A row, a thread in `GET /v1/threads` and a first message in a page have the unread
///   messages and mentions that the log gives. `recount` is the earliest time at which one of them
///   expires.
/// - totals: `unread_total` and `unread_chats` are the sums of the rows. A list that a node has
///   cached agrees with a single row that it computes afresh.
/// - marks: A mark of the whole chat at its head leaves nothing unread. Nor do marks of the main
///   conversation and of each thread that the lists name.
/// - positions: Rows and read receipts have the positions of the member's own calls. A join gives
///   no read receipt, and an import moves no position past an unread message.
/// - archiving: A chat that is archived with `until_message` returns with the next message, and is
///   then in the totals.
/// - rows: The preview is the newest message that is relevant to the member, or would be if it were
///   not the member's own or imported. `active` ignores a blocked author and the threads of others.
/// - notifications: Only an unread message causes a notification. If it stays unread, it or a later
///   one of its chat must cause one, even if the position in the main conversation has passed it.
///
/// They do not check the counts in `chat` frames about threads, erased users, a retention, or edits
/// that change mentions. The readers have no sockets, because a user who is present gets no
/// notifications.
struct Readers: Caller {
    struct Answer {
        let response: HTTPResponse
        /// The true times of the attempt that was answered, and of the answer.
        let times: ClosedRange<WallTime>
        /// Whether an earlier attempt may still take effect.
        let isUncertain: Bool
    }

    /// A setting that is never changed again after an unanswered attempt, because a late copy of
    /// that attempt could undo the next change.
    enum Setting: Hashable {
        case block(by: Int, of: Int)
        case membership(of: Int, chat: Int)
        case clearing(by: Int, chat: Int)
    }

    static let count = 4
    static let recentMessagesCount = 4
    static let threadPositionsMaximum = 2
    /// The reader who creates all chats and never leaves. The model reads the logs as this reader.
    static let owner = 0

    var world: Simulation
    var random: SeededRandom
    var people: [Person] = []
    var chats: [CountedChat] = []
    /// Whether a reader has blocked another.
    var blocks = [[Certainty]](repeating: .init(repeating: .no, count: count), count: count)
    /// The settings that have had an unanswered attempt.
    var frozen: Set<Setting> = []
    var rings = RingLedger()
    var importKey = Bytes()
    private var attemptBegan: WallTime

    /// Shorter than the timeout of other clients, because one slow call holds up all readers.
    let answerTimeout = Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 21)
        attemptBegan = world.wall
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        try openChats()
        if needsUpgrade {
            try act(times: random.within(10...60))
            try upgrade { readers throws(Violation) in try readers.act(times: 5) }
            for reader in people.indices { try checkList(of: reader) }
        }
        while world.phase == .faults, step() { try act(times: 1) }
        // Actions after the faults, so that each run checks something even if the faults let
        // nothing through.
        try act(times: 60)
        try ringInReadChat()
        try awaitRings()
        for reader in people.indices {
            try checkList(of: reader)
            for chat in chats.indices where chats[chat].members[reader] != nil {
                try readEachScope(of: chat, by: reader)
            }
        }
        try returnFromArchive()
    }

    private mutating func openChats() throws(Violation) {
        for number in 0..<Self.count {
            people.append(try register("reader-\(number)"))
            let push = "/v1/devices/\(people[number].session.device.digits)/push"
            let token: JSONValue = ["provider": "apns", "token": .text("a0b\(number)")]
            try expect(Request("PUT", push, token), by: number)
        }
        let ids: [JSONValue] = people.map { .text($0.user.digits) }
        let kinds: [(CountedChat.Kind, JSONValue)] = [
            (.group, ["kind": "group", "members": [ids[1], ids[2]], "history": "joined"]),
            (.direct, ["kind": "direct", "user": ids[1]]),
            (
                .sealed,
                [
                    "kind": "group", "members": [ids[1], ids[2]], "history": "joined",
                    "sealed": true,
                ]
            ),
        ]
        for (kind, body) in kinds {
            let created: ConversationAnswer = try read(
                try ask(Request("POST", "/v1/chats", body), by: Self.owner))
            chats.append(CountedChat(created.chat, kind, users: people.map(\.user)))
            if cluster.plan.wrongClockMinutes != 0 {
                chats[chats.count - 1].leadMilliseconds = 1_000
            }
            try catchUp(with: chats.count - 1)
            for reader in chats[chats.count - 1].readers.dropFirst() {
                try accept(chats.count - 1, by: reader)
            }
        }
        try createImportKey()
    }

    mutating func act(times: Int) throws(Violation) {
        for _ in 0..<times {
            // Most actions happen in one group chat, so that its members fall behind and have many
            // threads.
            let chat = random.chance(0.5) ? 0 : random.below(chats.count)
            try act(in: chat, as: random.choice(of: chats[chat].readers))
            try checkRings()
            pass(nanoseconds: random.delay(around: 10 * Nanoseconds.millisecond))
            if random.chance(0.7) { try check(chat, for: random.choice(of: chats[chat].readers)) }
        }
    }

    private mutating func act(in chat: Int, as reader: Int) throws(Violation) {
        switch random.below(100) {
        case 0..<2: try awaitRecount(of: reader)
        case 2..<22: try send(to: chat, by: reader)
        case 22..<54: try reply(in: chat, by: reader)
        case 54..<61: try deleteMessage(in: chat)
        case 61..<73: try mark(chat, by: reader)
        case 73..<75: try readAtOnce(chat, by: reader)
        case 75..<77: try readEachScope(of: chat, by: reader)
        case 77..<82: try changeFollowing(in: chat, by: reader)
        case 82..<88: try changeBlock(by: reader)
        case 88..<91: try setTimer(of: chat, to: random.choice(of: [0, 0, 0, 1, 1, 2]))
        case 91..<93: try clear(chat, by: reader)
        case 93..<95: try changeMembers(of: chat)
        default:
            try chats[chat].kind == .sealed
                ? commit(in: chat, by: reader) : importMessage(into: chat, by: reader)
        }
    }

    /// Brings the model to the end of the chat's log.
    mutating func catchUp(with chat: Int) throws(Violation) {
        let target = chats[chat].path + "/messages?after=\(chats[chat].head.rawValue)"
        let page: EntryPage = try read(try ask(Request("GET", target), by: Self.owner))
        for entry in page.entries { try chats[chat].append(entry) }
    }

    // MARK: Calls

    mutating func chooseNode() -> Int {
        let node: Int = awaitServingNode()
        attemptBegan = world.wall
        return node
    }

    mutating func ask(_ request: Request, by reader: Int) throws(Violation) -> Answer {
        let (response, isUncertain) = try callUntilAnswered(
            request.with(people[reader].session.token))
        world.recordLine(
            "reader \(reader) \(request.body.text ?? "") gets \(response.body.text?.prefix(2_000) ?? "")"
        )
        return Answer(
            response: response, times: attemptBegan...world.wall, isUncertain: isUncertain)
    }

    /// For a call that must succeed. Returns whether a copy of it may take effect later.
    @discardableResult
    mutating func expect(_ request: Request, by reader: Int) throws(Violation) -> Bool {
        let answer = try ask(request, by: reader)
        _ = try decode(answer.response) { $0 }
        return answer.isUncertain
    }

    func read<Value: Body>(_ answer: Answer) throws(Violation) -> Value {
        try decode(answer.response, Value.init(decoding:))
    }

    func view(of reader: Int, during times: ClosedRange<WallTime>) -> CountedChat.View {
        CountedChat.View(reader: reader, blocks: blocks[reader], times: times)
    }
}
