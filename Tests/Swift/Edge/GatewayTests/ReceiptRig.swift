import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import MembershipWire
import MessageWire
import Messages
import Testing

/// A gateway behind a real message group. The rig answers for the membership group.
struct ReceiptRig {
    var rig = Rig()
    /// Users who have turned read receipts off.
    var privateReaders: [UserID] = []
    var blocks: [UserBlock] = []
    /// The user ids in all events about positions, and in all questions about receipts.
    private(set) var streamedCount = 0
    private(set) var askedCount = 0
    private let rules: MachineRules
    private var machine = MessageMachine(group: Rig.group)
    private var index: UInt64 = 0
    private var connected: Set<UserID> = []

    init(format: ClusterFormat = .oldestServed) {
        rules = MachineRules(version: MachineRules.newestVersion(in: format))
        rig.link(2)
        machine.follow(rules)
    }

    static func users(_ numbers: ClosedRange<Int>) -> [UserID] {
        numbers.map { UserID(UInt64($0)) }
    }

    mutating func connect(_ user: UserID, _ mode: ReceiptMode) throws -> ConnectionID {
        let connection = try rig.openSocket()
        let extra = mode == .summary ? #","receipts":"summary""# : ""
        rig.text(#"{"op":"hello","id":1,"token":"\#(Rig.token(user))"\#(extra)}"#, on: connection)
        connected.insert(user)
        return connection
    }

    /// Creates a group chat in which the first member has written entries 2 to 4.
    mutating func create(_ chat: ChatID, of users: [UserID]) {
        let members = users.map { ChatMember(user: $0, role: $0 == users[0] ? .owner : .member) }
        let action = MembershipChange.Action.create(
            kind: .group, history: .all, title: "Rooks", members: members)
        apply(.change(MembershipChange(chat: chat, version: 1, actor: users[0], action: action)))
        for _ in 2...4 { post(in: chat, by: users[0]) }
    }

    mutating func post(in chat: ChatID, by user: UserID) {
        let id = ClientMessageID(time: rig.now.wall, random: (index, index))
        apply(.post(Post(chat: chat, sender: user, clientID: id, body: MessageBody(text: "hi"))))
    }

    /// Applies the marks as one command.
    mutating func mark(
        _ chat: ChatID, by users: [UserID], delivered: UInt64? = nil, read: UInt64? = nil,
        in readScopes: ThreadFilter = .everything
    ) {
        let (delivered, read) = (
            delivered.map { SequenceNumber($0) }, read.map { SequenceNumber($0) }
        )
        apply(
            .mark(
                users.map {
                    Mark(chat: chat, user: $0, delivered: delivered, read: read, in: readScopes)
                }))
    }

    /// Delivers the events about positions.
    private mutating func apply(_ command: MessageCommand) {
        index += 1
        let position = AppliedPosition(index: LogIndex(index), time: rig.now.wall, rules: rules)
        var (changes, events) = ([AppliedChange](), [DeliveryEvent]())
        _ = machine.apply(command.encoded(), at: position, into: &changes)
        for change in changes {
            machine.addEvents(of: change, where: connected.contains, to: &events)
        }
        for event in events {
            switch event {
            case .marked(_, _, let others, _): streamedCount += 1 + others.count
            case .receipts(let marks, let readers, let writers, _):
                streamedCount += marks.count + readers.count + (writers?.count ?? 0)
            case .appended, .threadChanged, .threadChangedEarlier, .deleted: continue
            }
            rig.deliver(event)
        }
    }

    /// Answers the open question, if there is one, and lets the gateway ask the next.
    mutating func answer() {
        guard let question = rig.asked.first?.question else { return }
        guard case .lookUp(.privacy(.withheld(let signs))) = question else {
            Issue.record("unexpected question: \(question)")
            return rig.answer(.failed(.timeout))
        }
        askedCount += signs.reduce(0) { $0 + 1 + $1.audience.count }
        let withheld = signs.map { sign in
            blocks.filter { $0.by == sign.user && sign.audience.contains($0.user) }.map(\.user)
        }
        rig.answer(.found(.withheld(withheld, privateReaders: privateReaders)))
        rig.pass(.zero)
    }

    /// Advances the clock, and answers each question within 5 ms.
    mutating func pass(milliseconds: Int) {
        for _ in 0..<milliseconds / 5 {
            rig.pass(.milliseconds(5))
            while !rig.asked.isEmpty { answer() }
        }
    }

    /// The receipts that were sent since the last call.
    mutating func receipts(on connection: ConnectionID) throws -> [Receipt] {
        try rig.frames(on: connection).compactMap {
            if case .receipt(let receipt) = $0 { receipt } else { nil }
        }
    }
}
