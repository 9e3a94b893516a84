import Base
import ChatTypes
import Membership
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes of sealed chats and key packages in format 4")
struct FormatSealedTests {
    private static let chat = FormatValues.chat
    private static let anna = FormatValues.anna
    private static let ben = FormatValues.ben
    private static let rules = MachineRules(version: MachineRules.newestVersion(in: .fourth))
    private static let devices = DeviceChange(added: [FormatValues.device], removed: [DeviceID(11)])
    private static let label = KeyPackageLabel(suite: 12, expires: FormatValues.laterTime)

    private static func change(_ version: UInt64, _ action: MembershipChange.Action)
        -> MessageCommand
    {
        .change(MembershipChange(chat: chat, version: version, actor: anna, action: action))
    }

    private static func post(
        _ number: UInt64, attachments: [String] = [], _ change: (inout Ciphertext) -> Void
    ) -> MessageCommand {
        var post = Post(
            chat: chat, sender: anna, clientID: FormatValues.clientID(number),
            body: MessageBody(text: "", attachments: attachments))
        post.extras = MessageExtras()
        post.extras?.ciphertext = FormatValues.with(Ciphertext("sealed"), change)
        return .post(post)
    }

    private static let commands = [
        post(1) { $0.inEpoch = 0 }, post(2) { ($0.inEpoch, $0.isProposal) = (0, true) },
        post(3, attachments: [FormatValues.attachment.text]) {
            let device = CommitWelcome.Recipient(user: ben, device: FormatValues.device)
            ($0.epoch, $0.groupInfo) = (0, "info")
            $0.welcomes = [CommitWelcome("welcome", to: [device])]
        },
        change(2, .devices(devices)),
    ]

    @Test("cases are read and written the same, and only format 4 takes the commands")
    func cases() throws {
        let logIn = LogInID(device: FormatValues.device, generation: 13)
        let claim = KeyPackageClaim(
            by: Viewer(Self.anna), on: FormatValues.device, of: [Self.ben], needsConsent: true,
            suite: 14)
        let keys: [KeyPackageCommand] = [
            .store(of: Self.anna, by: logIn, oneTime: ["a"], lastResort: "b", Self.label),
            .claim(claim),
        ]
        let welcome = ReceivedWelcome(
            seq: FormatValues.seq, epoch: 15, bytes: "w", attachments: ["a"])
        var recording = FormatRecording()
        recording.tags = 2...255
        try recording.add(cases: "keyPackages", keys)
        recording.tags = 150...150
        try recording.add(cases: "command", Self.commands)
        try recording.add(cases: "action", [MembershipChange.Action.devices(Self.devices)])
        try recording.add(cases: "entryDetail", [EntryDetail.devices(Self.devices)])
        try recording.add(
            cases: "query", [MessageQuery.groupInfos(chat: Self.chat, user: Self.ben)])
        try recording.add(cases: "answer", [MessageAnswer.welcomes([welcome])])
        try recording.add(cases: "refusal", [MessageRefusal.notInEpoch(commitsCount: 16)])
        try recording.compare(with: "sealed-cases.txt", of: .fourth)
    }

    @Test("rows of a message group are read and written the same")
    func rows() throws {
        let members = [Self.anna, Self.ben].map { ChatMember(user: $0, role: .owner) }
        var replica = RecordedReplica(rules: Self.rules)
        try replica.apply(
            Self.change(
                1, .create(kind: .group, history: .all, title: "", members: members, isSealed: true)
            ))
        for command in Self.commands { try replica.apply(command) }
        try replica.recordSnapshot("open")
        try replica.flush()
        try replica.recording.compare(with: "sealed-rows.txt", of: .fourth)
    }

    /// The user's half of the partitions lacks one of the chats, so a cross-partition command waits
    /// there.
    @Test("stocks, the count of notices and queued commands are read and written the same")
    func accounts() throws {
        var machine = MembershipMachine(group: ReplicaGroupID(1))
        var index: UInt64 = 0
        func apply(_ command: MembershipCommand) throws {
            index += 1
            var effects: [MembershipEffect] = []
            let position = AppliedPosition(
                index: LogIndex(index), time: FormatValues.time, rules: Self.rules)
            let reply = try MembershipReply(
                decoding: machine.apply(command.encoded(), at: position, into: &effects))
            if case .refused = reply { Issue.record("\(command): \(reply)") }
        }
        try apply(.register(name: "anna", displayName: "", email: "", hash: "x"))
        try apply(.account(AccountCommand(Self.anna, .logIn(nil, PasswordMark("x")))))
        let group = FormatValues.with(CreateGroup(actor: Self.anna, title: "", members: [])) {
            $0.isSealed = true
        }
        for _ in 0..<4 { try apply(.createGroup(group)) }
        let isLow = PartitionID.inAccounts(Self.anna).rawValue < 512
        let successor = ReplicaGroupID(100_000)
        machine = machine.successor(
            GroupShare(successor, partitions: isLow ? 0..<512 : 512..<1_024))
        let logIn = LogInID(device: DeviceID(1), generation: 0)
        try apply(
            .keyPackages(
                .store(of: Self.anna, by: logIn, oneTime: ["a"], lastResort: "b", Self.label)))
        #expect((1..<4).contains(machine.queuedCommandsCount))
        var recording = FormatRecording()
        try recording.add(snapshot: "divided", of: machine, in: successor)
        try recording.compare(with: "sealed-accounts.txt", of: .fourth)
    }
}
