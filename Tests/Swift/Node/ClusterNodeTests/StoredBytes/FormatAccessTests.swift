import Base
import ChatTypes
import Credentials
import Membership
import MembershipWire
import Testing

@Suite("Bytes of access to accounts in format 4")
struct FormatAccessTests {
    private static let anna = FormatValues.anna
    private static let time = FormatValues.time
    private static let mark = PasswordMark("hash")
    private static let secret: Bytes = "12345678901234567890"
    private static let logIn = LogInID(device: FormatValues.device, generation: 71)
    private static let terms = LogInTerms(ip: "203.0.113.7", secondsMaximum: 72)
    private static let address = FormatValues.with(RecoveryAddress("a@b", .confirmed)) {
        $0.next = "c@d"
    }
    private static let asserted = FormatValues.with(
        AssertedUser(AppUser(external: "first"), until: FormatValues.laterTime)
    ) {
        ($0.issuer, $0.issued, $0.fingerprint) = ("work", time, "print")
        $0.user.profile.displayName = "Ben"
    }

    private static let changes: [AccessChange] = [
        .account(.delete), .endLogIn(logIn), .endOtherLogIns,
        .setPassword(hash: "new", replacing: mark),
        .resetPassword(hash: "new", replacing: mark, codesEnded: 73), .removePassword,
        .setEmail("a@b"), .confirmEmail("a@b", codesEnded: 74), .beginFactor(secret: secret),
        .enableFactor(.timed(75), recoveryHashes: ["one"]), .removeFactor,
        .link(external: "second", issuer: "work", sameAs: "first"), .unlink(id: "id"),
    ]

    private static let refusals: [AccessRefusal] = [
        .needsProof, .needsCode, .wrongCode, .codesDelayed(milliseconds: 76), .needsRecoveryCode,
        .codeEnded, .assertionUsed, .assertionTooOld, .tooManyAssertions(milliseconds: 77),
        .obstacle(.factorNotBegun),
    ]

    @Test("commands are read and written the same")
    func commands() throws {
        let use = RefreshUse(
            device: FormatValues.device, generation: 78, logIn: 79, serial: 80, issued: Self.time)
        let proof = PasswordProof(Self.mark, code: .recovery(hash: "one"))
        let commands: [AccessCommand] = [
            .register(name: "anna", displayName: "Anna", email: "a@b", hash: "hash"),
            .logIn(Self.anna, FormatValues.device, proof, Self.terms),
            .issueToken(Self.anna, Self.mark),
            .assertion(Self.asserted, FormatValues.device, Self.terms),
            .refresh(Self.anna, use, Self.terms),
            .change(Self.anna, .removeFactor, by: .logIn(Self.logIn, proof, isStrict: true)),
            .change(Self.anna, .removeFactor, by: .trusted),
        ]
        var recording = FormatRecording()
        recording.tags = 0...255
        try recording.add(cases: "accessCommand", commands)
        try recording.add(cases: "accessChange", Self.changes)
        try recording.add(cases: "accessRefusal", Self.refusals)
        recording.tags = 102...255
        try recording.add(cases: "command", [MembershipCommand.access(commands[2])])
        recording.tags = 121...255
        let queries: [MembershipQuery] = [.logIns(of: Self.anna), .ownAccount(Self.anna)]
        try recording.add(cases: "query", except: [232, 233, 235, 250], queries)
        try recording.compare(with: "access-commands.txt", of: .fourth)
    }

    @Test("replies, events and answers are read and written the same")
    func answers() throws {
        let (anna, time, later) = (Self.anna, Self.time, FormatValues.laterTime)
        var opened = OpenedLogIn(of: anna, Self.logIn)
        (opened.serial, opened.ends, opened.revokedAt) = (81, later, FormatValues.index)
        var notice = AccountNotice(.email, of: (anna, "anna"), version: 82, to: Self.address)
        notice.ip = "ip"
        var revocation = Revocation(
            user: anna, index: FormatValues.index, newestDevice: DeviceID(83), valid: [Self.logIn],
            isDisabled: false, lastIssued: time)
        revocation.living = [LogInID(device: FormatValues.device, generation: 70)]
        var row = ListedLogIn(Self.logIn, client: ClientDescription(name: "Harbor", version: "2"))
        (row.began, row.refreshed, row.ends, row.ip) = (
            time, later, WallTime(milliseconds: 84), "ip"
        )
        var list = UserChatList(
            position: 85, count: 86, partitions: [],
            updates: UserUpdateList(through: FormatValues.index))
        list.accountVersion = 87
        var identity = OutsideIdentity("second")
        (identity.issuer, identity.linked, identity.isLinkedByUser) = ("work", time, true)
        var account = Account(
            user: anna, name: "anna", displayName: "", email: "", hash: "hash", devices: [])
        account.storedAccess = FormatValues.with(AccessStatus(recovery: Self.address)) {
            ($0.version, $0.codesEnded, $0.recoveryCodesCount, $0.identities) = (
                88, 89, 9, [identity]
            )
        }

        var recording = FormatRecording()
        recording.tags = 100...255
        let replies: [MembershipReply] = [
            .opened(opened), .noticed(notice, .refused(.access(.wrongCode))),
        ]
        try recording.add(cases: "reply", replies)
        recording.tags = 98...255
        let events: [MembershipEvent] = [
            .accountChanged(anna, .identities, except: Self.logIn), .revoked(revocation),
        ]
        try recording.add(cases: "event", events)
        recording.tags = 106...255
        let answers: [MembershipAnswer] = [
            .chatList(list), .logIns([row]), .account(account),
            .ownAccount(account, FormatValues.with(PrivacyChoices()) { $0.isInDirectory = false }),
        ]
        try recording.add(cases: "answer", except: [120, 140, 235, 242, 250, 253], answers)
        try recording.compare(with: "access-answers.txt", of: .fourth)
    }

    /// Anna has every part of an account's access, Ben a used ID token, and Cleo is deleted.
    private static var history: [MembershipCommand] {
        let (device, code) = (DeviceID(1), TOTP.code(of: secret, in: TOTP.step(at: time)))
        let shared = LogInID(device: device, generation: 0)
        let use = RefreshUse(device: device, generation: 0, logIn: 90, serial: 0, issued: time)
        let changes: [AccessChange] = [
            .confirmEmail("a@b", codesEnded: 0), .beginFactor(secret: secret),
            .enableFactor(.timed(code), recoveryHashes: ["one", "two"].map(RecoveryCodes.hash)),
        ]
        let push = AccountCommand.Change.registerPush(
            device, PushTarget(provider: "apns", token: "7"), by: shared)
        let caller = Caller.logIn(shared, nil, isStrict: true)
        let all: [MembershipCommand] = [
            .access(.register(name: "anna", displayName: "Anna", email: "a@b", hash: "hash")),
            .access(.logIn(anna, nil, PasswordProof(mark), terms)),
            .access(
                .change(anna, .link(external: "second", issuer: "work", sameAs: nil), by: caller)),
        ]
        let rest: [MembershipCommand] = [
            .access(.change(anna, .setEmail("c@d"), by: caller)),
            .account(AccountCommand(anna, push)),
            .keyPackages(.store(of: anna, by: shared, oneTime: ["one"], lastResort: nil)),
            .access(.refresh(anna, use, terms)), .access(.assertion(asserted, nil, terms)),
            .app(.logIn(AppUser(external: "third"), nil)),
            .access(.change(FormatValues.cleo, .account(.delete), by: .trusted)),
        ]
        return all + changes.map { .access(.change(anna, $0, by: caller)) } + rest
    }

    @Test("rows are read and written the same")
    func rows() throws {
        var machine = MembershipMachine(group: ReplicaGroupID(1))
        var effects: [MembershipEffect] = []
        var rules = MachineRules(version: MachineRules.newestVersion(in: .third))
        rules.timelines.begin(
            Timeline(
                id: TimelineID(1), cause: .upgrade, era: .first, shared: .zero, time: Self.time))
        machine.follow(rules)
        for (index, command) in zip(UInt64(1)..., Self.history) {
            let position = AppliedPosition(index: LogIndex(index), time: Self.time, rules: rules)
            let reply = machine.apply(command.encoded(), at: position, into: &effects)
            if case .refused(let refusal) = try MembershipReply(decoding: reply) {
                Issue.record("\(command): \(refusal)")
            }
        }
        var recording = FormatRecording()
        try recording.add(snapshot: "whole", of: machine, in: machine.group)
        try recording.compare(with: "access-rows.txt", of: .fourth)
    }
}
