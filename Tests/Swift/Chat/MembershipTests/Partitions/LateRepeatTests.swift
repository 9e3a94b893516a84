import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import Testing

/// Each test runs a call and its opposite. Then the groups get all commands of the call again that
/// a node may retry after a lost reply.
@Suite("A late repeat in the membership groups")
struct LateRepeatTests {
    private var cluster = SplitRegistry()
    private let users: [UserID]
    private var sent: [SplitRegistry.Exchange] = []

    init() throws {
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fourth)
        users = try cluster.register(0..<4)
    }

    @discardableResult
    private mutating func call(_ command: MembershipCommand) throws -> MembershipReply {
        cluster.exchanges = []
        defer { sent = cluster.exchanges.filter(\.isCommand) }
        return try cluster.decide(command)
    }

    private mutating func expectRepeatKeeps(_ query: MembershipQuery) throws {
        let before = try cluster.lookUp(query)
        for exchange in sent {
            let command = try MembershipCommand(decoding: exchange.request)
            guard command.isRepeatable else { continue }
            try cluster.apply(command, at: try #require(cluster.place(of: exchange.group)))
        }
        try cluster.settle()
        #expect(try cluster.lookUp(query) == before)
    }

    private func account(_ change: AccountCommand.Change) -> MembershipCommand {
        .account(AccountCommand(users[0], change))
    }

    private mutating func logIn(on device: DeviceID? = nil) throws -> OpenedLogIn {
        let proof = PasswordProof(PasswordMark("x"))
        let reply = try cluster.decide(.access(.logIn(users[0], device, proof, LogInTerms())))
        switch reply {
        case .opened(let logIn), .noticed(_, .opened(let logIn)): return logIn
        default: throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
    }

    @Test mutating func `ends no log-in that follows a log-out`() throws {
        let device = try logIn().id.device
        try #require(account(.logOut(device)).isRepeatable)
        try call(account(.logOut(device)))
        _ = try logIn(on: device)
        try expectRepeatKeeps(.devices(of: users[0]))
    }

    // MARK: Creations

    @Test(arguments: [0, 3])
    mutating func `brings back no deleted chat`(splitsCount: Int) throws {
        for _ in 0..<splitsCount {
            for place in cluster.groups.indices.reversed() { try cluster.split(place) }
        }
        let (actor, other) = (users[3], users[0])
        func group(reuses: Bool = false, key: Bytes = Bytes()) -> CreateGroup {
            CreateGroup(actor: actor, title: "", members: [other], reuses: reuses, key: key)
        }
        var withData = AppChat(.group(group()), external: "order-3")
        withData.data = .empty
        let creations: [MembershipCommand] = [
            .createGroup(group(key: "first")), .createGroup(group(reuses: true, key: "second")),
            .app(.createGroup(group(), external: "order-1")), .app(withData.command),
            .createDirect(actor: actor, other: other),
            .privacy(.createDirect(actor: actor, other: other)),
            .app(.createDirect(actor: actor, other: other, external: "order-2")),
        ]
        try #require(creations[0].isRepeatable)
        for creation in creations {
            let reply = try call(creation)
            guard case .settled(let chat, _, _, _) = reply else {
                throw SplitRegistry.Unexpected(outcome: .reply(reply))
            }
            var deletion = GroupCommand(.delete, in: chat, by: users[2])
            deletion.isByKey = true
            try cluster.decide(.group(deletion))
            try expectRepeatKeeps(.partition(.chats(of: other)))
        }
    }

    @Test mutating func `brings back no deleted user`() throws {
        let reply = try call(.app(.createUser(AppUser(external: "4711"), name: "", hash: Bytes())))
        guard case .app(.user(let user, _)) = reply else {
            throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
        try cluster.decide(.account(AccountCommand(user, .delete)))
        try expectRepeatKeeps(.app(.user(external: "4711")))
    }

    // MARK: Descriptions

    @Test mutating func `keeps a later description of a device`() throws {
        let device = try logIn().id.device
        try call(account(.describeDevice(device, ClientDescription(name: "app", version: "1"))))
        try cluster.decide(
            account(.describeDevice(device, ClientDescription(name: "app", version: "2"))))
        try expectRepeatKeeps(.devices(of: users[0]))
    }

    // MARK: Refreshes

    @Test mutating func `ends no log-in that was refreshed again`() throws {
        let (id, issued) = (try logIn().id, WallTime(milliseconds: cluster.now))
        let refreshes = (0..<2).map { serial in
            let use = RefreshUse(
                device: id.device, generation: id.generation, logIn: 5, serial: UInt32(serial),
                issued: issued)
            return MembershipCommand.access(.refresh(users[0], use, LogInTerms()))
        }
        try call(refreshes[0])
        for refresh in refreshes { try cluster.decide(refresh) }
        try expectRepeatKeeps(.logIns(of: users[0]))
    }

    // MARK: Reports

    @Test mutating func `brings back no reported message of an erased user`() throws {
        var report = Report(from: users[1], user: users[0], reason: "abuse", text: "")
        report.message = ReportedMessage(
            chat: ChatID(1), seq: SequenceNumber(2), entry: #"{"text":"fool"}"#)
        try call(.app(.report(report)))
        try cluster.decide(account(.erase))
        try expectRepeatKeeps(.app(.reports(before: ReportID(.max), limit: 10)))
    }
}
