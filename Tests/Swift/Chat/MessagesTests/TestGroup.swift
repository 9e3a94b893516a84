import Base
import ChatTypes
import MessageWire
import Messages

/// A message group with its log: counts indexes, keeps the time, decodes replies.
struct TestGroup {
    static let start: Int64 = 1_700_000_000_000
    static let chat = ChatID(7)

    var rules: MachineRules
    var machine: MessageMachine
    var index: UInt64 = 0
    /// Log time, in milliseconds since 1970.
    var now = TestGroup.start
    /// The events of the last command.
    var effects: [DeliveryEvent] = []
    /// The effects of all commands, for a leader that streams late.
    private(set) var changes: [AppliedChange] = []
    /// The contents of the group's history files, and how often they were read.
    var chunks: [EntryChunk] = []
    private(set) var loadsCount = 0
    private var idsMade: UInt64 = 0

    init(limits: MachineLimits = MachineLimits(), group: ReplicaGroupID = ReplicaGroupID(1)) {
        rules = MachineRules(limits: limits)
        machine = MessageMachine(group: group)
    }

    /// A message group with one chat of `users`, the first of whom is the owner.
    init(
        users: [UInt64], history: HistoryAccess = .all, limits: MachineLimits = MachineLimits()
    ) throws {
        self.init(limits: limits)
        _ = try create(users: users, history: history)
    }

    /// Looks up what the command needs first, as a leader does.
    mutating func apply(_ command: MessageCommand) throws -> MessageReply {
        let lookup = machine.lookUp(before: command.encoded(), at: WallTime(milliseconds: now))
        var loads = 0
        let (result, isRefusal) = resolve(lookup ?? .now(command.encoded()), counting: &loads)
        loadsCount += loads
        var bytes = result
        if case .reading(let reading)? = lookup, !isRefusal {
            bytes = machine.takeCommand(from: result, of: reading)
        }
        return try MessageReply(decoding: isRefusal ? bytes : apply(bytes: bytes))
    }

    func resolve(_ response: MachineResponse, counting loads: inout Int) -> (
        Bytes, isRefusal: Bool
    ) {
        switch response {
        case .now(let bytes): return (bytes, false)
        case .reading(let reading):
            do throws(FlushedPlace) {
                let bytes = try reading.run { (place) throws(FlushedPlace) in
                    loads += 1
                    guard
                        let chunk = chunks.first(where: {
                            $0.chat == place.chat && $0.contains(place.seq)
                        })
                    else { throw place }
                    return [chunk]
                }
                return (bytes, false)
            } catch {
                return (reading.refusal, true)
            }
        }
    }

    mutating func flush() { _ = apply(bytes: machine.flushCommand(stamp: index)) }

    /// Writes the history file of the oldest flush that has none yet; false if there is none.
    @discardableResult
    mutating func writeRun() -> Bool {
        guard var pendingFlush = machine.pendingFlush else { return false }
        while let chunk = pendingFlush.nextChunk() { chunks.append(chunk) }
        _ = machine.adopt(rows: pendingFlush.packRows())
        return true
    }

    var position: AppliedPosition {
        AppliedPosition(
            index: LogIndex(index), time: WallTime(milliseconds: now), rules: rules)
    }

    mutating func apply(bytes: Bytes) -> Bytes {
        index += 1
        effects = []
        var changes: [AppliedChange] = []
        let outcome = machine.apply(bytes, at: position, into: &changes)
        for change in changes { machine.addEvents(of: change, where: { _ in true }, to: &effects) }
        self.changes += changes
        return outcome.encoded()
    }

    mutating func create(
        _ chat: ChatID = TestGroup.chat, users: [UInt64], kind: ChatKind = .group,
        history: HistoryAccess = .all
    ) throws -> MessageReply {
        let members = users.map {
            ChatMember(user: UserID($0), role: $0 == users.first ? .owner : .member)
        }
        return try change(
            1, by: users.first ?? 0,
            .create(kind: kind, history: history, title: "Rooks", members: members), in: chat)
    }

    mutating func change(
        _ version: UInt64, by actor: UInt64 = 1, _ action: MembershipChange.Action,
        in chat: ChatID = TestGroup.chat
    ) throws -> MessageReply {
        try apply(
            .change(
                MembershipChange(
                    chat: chat, version: version, actor: UserID(actor), action: action)))
    }

    /// A new id with the present log time.
    mutating func freshID(at time: Int64? = nil) -> ClientMessageID {
        idsMade += 1
        return ClientMessageID(
            time: WallTime(milliseconds: time ?? now), random: (idsMade, idsMade))
    }

    mutating func post(
        _ text: Bytes = "hello", by sender: UInt64, id: ClientMessageID? = nil,
        seen: UInt64? = nil, in chat: ChatID = TestGroup.chat
    ) throws -> MessageReply {
        let id = id ?? freshID()
        return try apply(
            .post(
                Post(
                    chat: chat, sender: UserID(sender), clientID: id,
                    body: MessageBody(text: text), seen: seen.map { SequenceNumber($0) })))
    }

    mutating func mark(
        user: UInt64, delivered: UInt64? = nil, read: UInt64? = nil,
        in chat: ChatID = TestGroup.chat
    ) throws {
        _ = try apply(
            .mark([
                Mark(
                    chat: chat, user: UserID(user),
                    delivered: delivered.map { SequenceNumber($0) },
                    read: read.map { SequenceNumber($0) })
            ]))
    }

    func ask(_ query: MessageQuery) throws -> MessageAnswer {
        var loads = 0
        return try MessageAnswer(
            decoding: resolve(machine.respond(to: query.encoded()), counting: &loads).0)
    }

    /// How many blocks the answer to a query loads.
    func loadsCount(of query: MessageQuery) -> Int {
        var loads = 0
        _ = resolve(machine.respond(to: query.encoded()), counting: &loads)
        return loads
    }

    func page(
        of user: UInt64, _ anchor: PageAnchor = .newest, limit: UInt16 = 200,
        in chat: ChatID = TestGroup.chat
    ) throws -> [ChatEntry]? {
        let answer = try ask(
            .page(chat: chat, user: UserID(user), anchor: anchor, limit: limit))
        guard case .page(let entries, _) = answer else { return nil }
        return entries.map(\.decoded)
    }

    func positions(
        of user: UInt64, _ anchor: PageAnchor = .newest, limit: UInt16 = 200
    ) throws -> [UInt64]? {
        try page(of: user, anchor, limit: limit)?.map(\.seq.rawValue)
    }

    func head(of user: UInt64, in chat: ChatID = TestGroup.chat) throws -> ChatHead? {
        try heads(of: user, [chat], since: 0).first
    }

    func heads(of user: UInt64, _ chats: [ChatID], since: UInt64) throws -> [ChatHead] {
        let answer = try ask(
            .heads(user: UserID(user), chats: chats, since: LogIndex(since)))
        guard case .heads(_, let heads) = answer else { return [] }
        return heads
    }

    /// All pages of a user's list, as the newest entries' positions by chat.
    func list(of user: UInt64, since: UInt64 = 0, limit: UInt16) throws -> [ChatHead] {
        var heads: [ChatHead] = []
        while true {
            let query = MessageQuery.list(
                user: UserID(user), since: LogIndex(since), before: heads.last?.place, limit: limit)
            guard case .list(_, let page, let isDone, _) = try ask(query) else { return [] }
            heads += page.map { row in
                var head = row
                head.details = nil
                return head
            }
            if isDone { return heads }
        }
    }

    /// The same state, restored from its snapshot.
    func restored() throws -> TestGroup {
        var copy = self
        copy.machine = try MessageMachine(
            group: ReplicaGroupID(1), restoring: machine.snapshot.encode())
        return copy
    }
}

extension MessageReply {
    /// The position of the new entry; 0 for other replies.
    var seq: UInt64 {
        switch self {
        case .posted(let posted): posted.seq.rawValue
        case .changed(let seq, _): seq.rawValue
        case .marked, .refused, .imported, .stored: 0
        }
    }

    var posted: Posted? {
        if case .posted(let posted) = self { return posted }
        return nil
    }
}
