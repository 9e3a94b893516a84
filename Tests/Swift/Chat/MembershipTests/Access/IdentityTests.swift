import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("Outside identities")
struct IdentityTests {
    private var scene: AccessScene

    init() throws { scene = try AccessScene() }

    private func assertion(_ external: Bytes = "a", once fingerprint: Bytes = Bytes())
        -> AssertedUser
    {
        let end = WallTime(milliseconds: scene.cluster.now + 5 * AccessScene.minute)
        var asserted = AssertedUser(AppUser(external: external), until: end)
        (asserted.issuer, asserted.issued, asserted.fingerprint) = ("work", scene.now, fingerprint)
        return asserted
    }

    @discardableResult
    private mutating func logIn(_ asserted: AssertedUser, on device: DeviceID? = nil) throws
        -> MembershipReply
    {
        try scene.decide(.access(.assertion(asserted, device, scene.terms)))
    }

    @discardableResult
    private mutating func link(
        _ external: Bytes, to user: UserID? = nil, by caller: Caller = .trusted
    )
        throws -> MembershipRefusal?
    {
        try scene.change(
            .link(external: external, issuer: "work", sameAs: nil), of: user, by: caller)
    }

    private mutating func unlink(_ external: Bytes, from user: UserID? = nil) throws
        -> MembershipRefusal?
    {
        try scene.change(.unlink(id: OutsideIdentity(external).id), of: user)
    }

    @Test(
        "open one account each, until they are unlinked", arguments: [1, 4],
        ["a", "b", "c"] as [Bytes])
    mutating func unique(groupsCount: Int, external: Bytes) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        #expect(try link(external) == nil && link(external) == nil)
        #expect(try link(external, to: scene.ben) == .nameTaken)
        try scene.cluster.split(0)
        #expect(try logIn(assertion(external)).opened?.user == scene.anna)
        #expect(try unlink(external) == nil && link(external, to: scene.ben) == nil)
        #expect(try logIn(assertion(external)).opened?.user == scene.ben)
    }

    @Test("are free again after a refused link", arguments: ["a", "b", "c"] as [Bytes])
    mutating func claim(external: Bytes) throws {
        scene = try AccessScene(groupsCount: 4)
        #expect(try link(external, by: .token(scene.oldLogIn())) == .access(.needsProof))
        #expect(try link(external, to: scene.ben) == nil)
    }

    @Test("are eight at most, and the first is the external id")
    mutating func eight() throws {
        for number in 0..<8 { #expect(try link(Bytes("id\(number)")) == nil) }
        #expect(try link("id8") == .limitReached && scene.account().app.external == "id0")
        #expect(scene.notices.map(\.event) == Array(repeating: .identities, count: 8))
    }

    @Test("and the password cannot all be removed")
    mutating func lastWay() throws {
        let last = MembershipRefusal.access(.obstacle(.lastWayToLogIn))
        #expect(try scene.change(.removePassword) == last)
        try link("a")
        #expect(try scene.change(.removePassword) == nil && scene.account().hash.isEmpty)
        #expect(try unlink("a") == last)
        let created = try #require(try logIn(assertion("b")).opened).user
        #expect(try unlink("b", from: created) == last)
        try link("c", to: created)
        #expect(try unlink("b", from: created) == nil && scene.account(created).app.external == "c")
    }

    /// Source: OWASP ASVS 5.0 §6.8.4.
    @Test("are proof only if their issuer has just asked the user")
    mutating func authenticationTime() throws {
        try link("a")
        var refusals: [MembershipRefusal?] = []
        for minutes in [10, 9] as [Int64] {
            scene.terms.authenticated = WallTime(
                milliseconds: scene.cluster.now - minutes * AccessScene.minute)
            let id = try #require(try logIn(assertion()).opened).id
            refusals.append(try link("b", by: .token(id)))
        }
        #expect(refusals == [.access(.needsProof), nil])
    }

    @Test("that an import gave are no way in, and their user cannot unlink them")
    mutating func imported() throws {
        let created = try scene.decide(
            .app(.createUser(AppUser(external: "import"), name: "cleo", hash: "x")))
        guard case .app(.user(let cleo, _)) = created else {
            throw SplitRegistry.Unexpected(outcome: .reply(created))
        }
        let proof = PasswordProof(PasswordMark("x"))
        let opened = try scene.decide(.access(.logIn(cleo, nil, proof, scene.terms))).opened
        let own = Caller.token(try #require(opened).id)
        func unlinking(_ external: Bytes) -> AccessChange {
            .unlink(id: OutsideIdentity(external).id)
        }
        let last = MembershipRefusal.access(.obstacle(.lastWayToLogIn))
        #expect(try scene.change(.removePassword, of: cleo, by: own) == last)
        try link("provider", to: cleo, by: own)
        #expect(try scene.change(.removePassword, of: cleo, by: own) == nil)
        #expect(try scene.change(unlinking("provider"), of: cleo, by: own) == last)
        #expect(
            try scene.change(unlinking("import"), of: cleo, by: own)
                == .access(.obstacle(.appsIdentity)))
        try logIn(assertion("import"))
        #expect(try scene.change(unlinking("provider"), of: cleo, by: own) == nil)
    }

    @Test("leave no notice with an address behind when their account is erased")
    mutating func erased() throws {
        scene = try AccessScene(groupsCount: 4)
        try scene.change(.setEmail("private@home.example"))
        for external in ["a", "b", "c"] as [Bytes] { try link(external) }
        #expect(try scene.change(.account(.erase)) == nil)
        for machine in scene.cluster.machines {
            let text = String(decoding: machine.snapshot.encode().array, as: UTF8.self)
            #expect(text.firstRange(of: "private@home") == nil)
        }
    }

    @Test("that tokens have linked in the last 30 days end with a reset", arguments: [1, 4])
    mutating func reset(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        try link("old", by: .token(scene.logIn()))
        scene.cluster.now += 30 * AccessScene.day
        try link("thief", by: .token(scene.logIn()))
        try scene.change(.link(external: "twin", issuer: "work", sameAs: "thief"))
        try link("app")
        try scene.reset()
        #expect(try scene.access().identities.map(\.external) == ["old", "app"])
        #expect(try scene.find(.app(.user(external: "thief"))) == nil)
    }

    @Test("make a notice only on a new device")
    mutating func knownDevice() throws {
        let first = try #require(try logIn(assertion()).opened)
        #expect(try logIn(assertion(), on: first.id.device).opened?.id != first.id)
        #expect(scene.notices.map(\.event) == [.logIn])
    }

    @Test(
        "open one log-in with each ID token, which a repeat gets for a minute", arguments: [1, 4])
    mutating func once(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        let used = MembershipReply.refused(.access(.assertionUsed))
        let token = assertion(once: "1")
        let first = try #require(try logIn(token).opened)
        scene.cluster.now += AccessScene.minute
        #expect(try logIn(token).opened == first)
        let before = scene
        try scene.change(.endLogIn(first.id), of: first.user)
        #expect(try logIn(token) == used)
        for wait in [1, AccessScene.day] {
            scene = before
            scene.cluster.now += wait
            #expect(try logIn(token) == used)
        }
    }

    @Test("remember 64 ID tokens until they expire", .needsOptimizer)
    mutating func many() throws {
        for number in 0..<64 {
            #expect(try logIn(assertion(once: Bytes("\(number)"))).opened != nil)
        }
        #expect(
            try logIn(assertion(once: "64"))
                == .refused(.access(.tooManyAssertions(milliseconds: 300_000))))
        scene.cluster.now += 300_000
        #expect(try logIn(assertion(once: "64")).opened != nil)
    }

    @Test(
        "refuse assertions from before the user was locked out", arguments: [1, 4],
        [
            [AccessChange.account(.removeDevices)], [.endOtherLogIns], [.account(.delete)],
            [.account(.setDisabled(true)), .account(.setDisabled(false))],
            [.setPassword(hash: "new", replacing: PasswordMark("x"))],
        ])
    mutating func tooOld(groupsCount: Int, changes: [AccessChange]) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        try link("a")
        var stolen = assertion()
        scene.cluster.now += 1_000
        for change in changes { #expect(try scene.change(change) == nil) }
        #expect(try logIn(stolen) == .refused(.access(.assertionTooOld)))
        #expect(try logIn(assertion()).opened != nil)
        stolen.issued = nil
        #expect(try logIn(stolen).opened != nil)
    }

    @Test("bring the issuer's name until the user has chosen one")
    mutating func names() throws {
        var asserted = assertion()
        var names: [String] = []
        for name in ["First", "Second", "Third"] {
            asserted.user.profile.displayName = name
            let user = try #require(try logIn(asserted).opened).user
            names.append(try scene.account(user).displayName)
            guard name == "Second" else { continue }
            try scene.decide(
                .account(AccountCommand(user, .editProfile(ProfileChange(displayName: "Own")))))
        }
        #expect(names == ["First", "Second", "Own"])
    }
}
