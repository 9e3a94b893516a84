import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("E-mail addresses")
struct AddressTests {
    private static let home = "Anna@home.example"
    private static let work = "anna@work.example"
    private var scene: AccessScene

    init() throws { scene = try AccessScene() }

    @Test(
        "may have letters of all scripts",
        arguments: [
            "a@b", "a.b+c@d.example", "o'hara@a.example", "Jörg@bücher.example", "用户@例子.广告",
        ])
    func valid(text: String) { #expect(EmailAddress(text)?.text == text) }

    @Test(
        "cannot end a line or name a second recipient",
        arguments: ["", "a", "@b", "a@", "a@b@c", "a@" + String(repeating: "b", count: 253)]
            + " \t\r\n\0<>()[],;:\\\"\u{7F}\u{85}\u{A0}\u{2028}\u{202E}".unicodeScalars.map {
                "a\($0)b@c"
            })
    func invalid(text: String) { #expect(EmailAddress(text) == nil) }

    @Test("are compared without the case of ASCII letters, and of no others")
    func compared() {
        let bytes = { (text: String) in EmailAddress(text)?.comparedBytes }
        #expect(bytes("Anna@HOME") == Array("anna@home".utf8))
        #expect(bytes("Ö@a") != bytes("ö@a") && bytes("\u{212A}@a") != bytes("k@a"))
    }

    @Test("get codes only if they were entered with proof, and the old one is told")
    mutating func follows() throws {
        let profile = ProfileChange(email: Self.home)
        try scene.decide(.account(AccountCommand(scene.anna, .editProfile(profile))))
        let id = try scene.oldLogIn()
        scene.notices = []
        #expect(try scene.change(.setEmail("thief@a"), by: .token(id)) == nil)
        #expect(try scene.account().email == "thief@a")
        #expect(try scene.access().recovery == RecoveryAddress(Self.home, .vouched))
        #expect(try scene.confirm("thief@a") == .access(.codeEnded))
        // Her client sends the whole profile back after a log-in.
        try scene.change(.setEmail("thief@a"), by: .token(scene.logIn()))
        #expect(try scene.access().recovery.text == Self.home)
        try scene.change(.setEmail(Self.work), by: scene.withPassword(id))
        #expect(try scene.access().recovery == RecoveryAddress(Self.work, .entered))
        let told = scene.notices.filter { $0.event == .email }.map(\.address.recipient?.text)
        #expect(told == [Self.home, Self.home])
    }

    @Test("from a registration get no mail but the confirmation")
    mutating func registered() throws {
        try scene.decide(
            .access(.register(name: "cleo", displayName: "", email: Self.home, hash: "x")))
        let recovery = try scene.find(.account(name: "cleo"))?.access.recovery
        #expect(recovery?.recipient == nil && recovery?.unconfirmed?.text == Self.home)
    }

    @Test(
        "stay confirmed until the next is confirmed, unless a key replaces them", arguments: [1, 4])
    mutating func replaced(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        let caller = try scene.withPassword(scene.logIn())
        try scene.change(.setEmail(Self.home), by: caller)
        #expect(try scene.confirm(Self.home) == nil)
        try scene.change(.setEmail(Self.work), by: caller)
        #expect(try scene.access().recovery.recipient?.text == Self.home)
        #expect(try scene.confirm(Self.work) == nil)
        #expect(scene.notices.last?.address.text == Self.home)
        #expect(try scene.find(.account(name: Self.home)) == nil)
        #expect(try scene.find(.account(name: Self.work))?.user == scene.anna)
        try scene.change(.setEmail(Self.home))
        #expect(try scene.access().recovery == RecoveryAddress(Self.home, .vouched))
        #expect(try scene.find(.account(name: Self.work)) == nil)
    }

    @Test(
        "belong to one account once they are confirmed, until it is deleted", arguments: [1, 4],
        ["a@a.example", "b@b.example", "c@c.example"])
    mutating func unique(groupsCount: Int, address: String) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        let upper = address.uppercased()
        try scene.change(.setEmail(upper), of: scene.ben)
        try scene.change(.setEmail(address))
        #expect(try scene.find(.account(name: address)) == nil)
        #expect(try scene.confirm(address) == nil)
        #expect(try scene.confirm(upper, of: scene.ben) == .nameTaken)
        try scene.cluster.split(0)
        #expect(try scene.find(.account(name: upper))?.user == scene.anna)
        try scene.change(.account(.delete))
        #expect(try scene.confirm(upper, of: scene.ben) == nil)
    }

    @Test("do not find their account for other users", arguments: [1, 4])
    mutating func hidden(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        try scene.change(.setEmail(Self.home))
        #expect(try scene.confirm(Self.home) == nil)
        let query = PrivacyQuery.profiles(.account(name: Self.home), for: Viewer(scene.ben))
        #expect(try scene.cluster.lookUp(.privacy(query)) == .refused(.notFound))
    }

    @Test(
        "lose their mailed codes for good",
        arguments: [
            [AccessChange.setEmail(work), .setEmail(home)], [.account(.removeDevices)],
            [.account(.setDisabled(true)), .account(.setDisabled(false))],
            [.setPassword(hash: "x", replacing: PasswordMark("x"))],
        ])
    mutating func codes(changes: [AccessChange]) throws {
        try scene.change(.setEmail(Self.home))
        let count = try scene.access().codesEnded
        for change in changes { #expect(try scene.change(change) == nil) }
        let uses: [AccessChange] = [
            .resetPassword(hash: "new", replacing: PasswordMark("x"), codesEnded: count),
            .confirmEmail(Self.home, codesEnded: count),
        ]
        for use in uses { #expect(try scene.change(use) == .access(.codeEnded)) }
    }

    @Test("can still be confirmed after the log-in that entered them has changed the password")
    mutating func ownPasswordChange() throws {
        try scene.change(.setEmail(Self.home))
        try scene.confirm(Self.home)
        let id = try scene.logIn()
        try scene.change(.setEmail(Self.work), by: scene.withPassword(id))
        let count = try scene.access().codesEnded
        try scene.setPassword(by: id)
        #expect(try scene.change(.confirmEmail(Self.work, codesEnded: count)) == nil)
    }

    @Test("that a thief with the password has entered end with that password")
    mutating func pendingAddress() throws {
        try scene.change(.setEmail(Self.home))
        try scene.confirm(Self.home)
        try scene.change(.setEmail("thief@a"), by: scene.withPassword(scene.logIn()))
        try scene.reset()
        #expect(try scene.access().recovery == RecoveryAddress(Self.home, .confirmed))
    }

    @Test("leave no trace of an erased account, nor do its log-ins and secrets", arguments: [1, 4])
    mutating func erased(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        let caller = try scene.withPassword(scene.logIn())
        try scene.change(.setEmail(Self.home), by: caller)
        try scene.confirm(Self.home)
        try scene.change(.setEmail(Self.work), by: caller)
        try scene.change(.link(external: "anna-at-work", issuer: "", sameAs: nil))
        try scene.change(.beginFactor(secret: AccessScene.secret))
        let traces = ["home.example", Self.work, "203.0.113.7", "anna-at-work", "1234567890123"]
        func found() -> [String] {
            let texts = scene.cluster.machines.map { $0.snapshot.encode().array }
            return traces.filter { trace in texts.contains { $0.firstRange(of: trace.utf8) != nil }
            }
        }
        #expect(found() == traces)
        try scene.change(.account(.erase))
        #expect(found().isEmpty)
    }
}
