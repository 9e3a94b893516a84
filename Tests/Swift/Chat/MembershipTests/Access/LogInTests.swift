import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Log-ins")
struct LogInTests {
    private var scene: AccessScene

    init() throws { scene = try AccessScene() }

    private mutating func equip(_ device: DeviceID, by id: LogInID) throws {
        let target = PushTarget(provider: "apns", token: "740f")
        try scene.decide(
            .account(AccountCommand(scene.anna, .registerPush(device, target, by: id))))
        try scene.decide(
            .keyPackages(.store(of: scene.anna, by: id, oneTime: ["a"], lastResort: nil)))
    }

    /// Whether Anna has a push token, and key packages.
    private mutating func equipment() throws -> [Bool] {
        let answer = try scene.cluster.lookUp(.pushRecipients(among: [scene.anna], at: scene.now))
        guard case .pushRecipients(let found) = answer else { return [] }
        let counts = try scene.chatList().keyPackages.map(\.oneTimeCount)
        return [!found.flatMap(\.devices).isEmpty, counts.contains(1)]
    }

    @Test("are listed with their times and last address, and another one ends nothing")
    mutating func list() throws {
        let began = scene.now
        let first = try scene.logIn()
        let second = try scene.logIn(on: first.device)
        #expect(first.device == second.device && first.generation < second.generation)
        scene.cluster.now += 5_000
        scene.terms.ip = "198.51.100.1"
        try scene.refresh(first)
        let rows = try scene.list()
        #expect(rows.map(\.id) == [first, second] && rows.map(\.began) == [began, began])
        #expect(rows.map(\.refreshed) == [scene.now, nil])
        #expect(rows.map(\.ip) == ["198.51.100.1", "203.0.113.7"])
    }

    @Test("end one by one, and the device goes with its last")
    mutating func end() throws {
        let first = try scene.logIn()
        let second = try scene.logIn(on: first.device)
        #expect(try scene.change(.endLogIn(second), by: .token(first)) == nil)
        #expect(try scene.change(.endLogIn(second), by: .token(first)) == .notFound)
        #expect(try scene.change(.endLogIn(first), by: .token(second)) == .tokenRevoked)
        #expect(try scene.refresh(second) == .refused(.tokenRevoked))
        #expect(try scene.change(.endLogIn(first), by: .token(first)) == nil)
        #expect(try scene.account().devices.isEmpty)
    }

    @Test("all end with a new password but the caller's, also on her device", arguments: [1, 4])
    mutating func newPassword(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        let own = try scene.oldLogIn()
        let thieves = [try scene.logIn(on: own.device), try scene.logIn()]
        #expect(try scene.setPassword(by: own) == nil)
        #expect(try scene.living() == [own])
        for thief in thieves { #expect(try scene.refresh(thief) == .refused(.tokenRevoked)) }
        #expect(try scene.refresh(own, serial: 1).opened?.id == own)
        let next = try scene.logIn(on: own.device)
        #expect(!thieves.contains(next))
    }

    @Test("cannot begin with a password that was replaced after its check")
    mutating func lateLogIn() throws {
        let proof = PasswordProof(try scene.mark())
        try scene.reset()
        let reply = try scene.decide(.access(.logIn(scene.anna, nil, proof, scene.terms)))
        #expect(reply == .refused(.wrongPassword))
    }

    @Test("of a device are eight, and the least recently used one makes room")
    mutating func ninth() throws {
        let first = try scene.logIn()
        let others = try (0..<7).map { _ in try scene.logIn(on: first.device) }
        try equip(first.device, by: others[0])
        try scene.refresh(first)
        #expect(try scene.tryLogIn(on: first.device).revocation != nil)
        let living = try scene.living()
        #expect(living.count == 8 && living.contains(first) && !living.contains(others[0]))
        // An app may log in at each start, and register its push token only once.
        #expect(try equipment() == [true, true])
        try scene.setPassword(by: first)
        #expect(try equipment() == [false, false])
    }

    @Test("take their push token and key packages with them", arguments: [false, true])
    mutating func equipmentEnds(isThiefs: Bool) throws {
        let own = try scene.logIn()
        let thief = try scene.logIn(on: own.device)
        try equip(own.device, by: isThiefs ? thief : own)
        #expect(try equipment() == [true, true])
        try scene.change(.endOtherLogIns, by: .token(own))
        #expect(try equipment() == [!isThiefs, !isThiefs])
    }

    @Test("take a push token with them that they have registered for another device")
    mutating func foreignPush() throws {
        let (own, other) = (try scene.logIn(), try scene.logIn())
        let thief = try scene.logIn(on: other.device)
        try equip(own.device, by: thief)
        try scene.change(.endLogIn(thief), by: .token(own))
        #expect(try equipment() == [false, false])
    }

    @Test("end alone when a refresh token was copied, and survive a lost answer")
    mutating func reuse() throws {
        let own = try scene.logIn()
        let copied = try scene.logIn(on: own.device)
        let serials = try [0, 0, 1].map { try scene.refresh(copied, serial: $0).opened?.serial }
        #expect(serials == [1, 1, 2])
        #expect(try scene.refresh(copied, serial: 0).opened == nil)
        #expect(try scene.living() == [own])
    }

    @Test("of format 3 share a generation until their next refresh")
    mutating func shared() throws {
        let shared = try scene.logInEarlier()
        #expect(try scene.logInEarlier(on: shared.device) == shared)
        #expect(try scene.list().map(\.began) == [nil])
        let own = try #require(try scene.refresh(shared, chain: 1).opened).id
        #expect(try own != shared && scene.refresh(shared, chain: 1).opened?.id == own)
        #expect(try scene.change(.removeFactor, by: .token(own)) == .access(.needsProof))
        try scene.setPassword(by: own)
        #expect(try scene.living() == [own])
        #expect(try scene.refresh(shared, chain: 2) == .refused(.tokenRevoked))
    }

    @Test("of format 3 all end when one of them sets a password")
    mutating func sharedPassword() throws {
        let shared = try scene.logInEarlier()
        #expect(try scene.setPassword(by: shared) == nil)
        #expect(try scene.living().isEmpty && scene.refresh(shared) == .refused(.tokenRevoked))
    }

    @Test("of format 3 do not come back by an old token after their own generation has ended")
    mutating func retired() throws {
        let shared = try scene.logInEarlier()
        let thief = try #require(try scene.refresh(shared).opened).id
        try scene.change(.endLogIn(thief))
        for serial: UInt32 in [1, 0] {
            #expect(try scene.refresh(shared, serial: serial).opened == nil)
        }
    }

    @Test("end at the age limit, however often they are refreshed")
    mutating func age() throws {
        scene.terms.secondsMaximum = 60
        let end = WallTime(milliseconds: scene.cluster.now + 60_000)
        let id = try scene.logIn()
        try equip(id.device, by: id)
        scene.cluster.now += 59_999
        #expect(try scene.refresh(id).opened?.ends == end && equipment() == [true, true])
        scene.cluster.now += 1
        #expect(try scene.refresh(id, serial: 1) == .refused(.tokenRevoked))
        #expect(try equipment().first == false)
        let next = try scene.logIn(on: id.device)
        #expect(try scene.living() == [next] && equipment() == [false, false])
    }

    @Test("that a recovered group has lost are revoked too")
    mutating func lost() throws {
        let own = try scene.logIn()
        var lostTimeline = scene
        let thief = try lostTimeline.logIn(on: own.device)
        scene.cluster.now += 5_000
        try scene.setPassword(by: own)
        let revocation = scene.cluster.effects.compactMap { effect in
            if case .revoked(let revocation) = effect { revocation } else { nil }
        }.last
        #expect(revocation?.accepts(thief.device, generation: thief.generation) == false)
    }

    @Test("are announced to the others, and raise the account's version")
    mutating func announced() throws {
        #expect(try scene.chatList().accountVersion == 0)
        let id = try scene.oldLogIn()
        try scene.setPassword(by: id)
        #expect(scene.notices.map(\.event) == [.logIn, .password])
        #expect(scene.notices.map(\.ip) == ["203.0.113.7", ""])
        #expect(try scene.notices.map(\.version) == [1, 2] && scene.chatList().accountVersion == 2)
        for event in [AccountEvent.logIn, .password] {
            #expect(scene.cluster.effects.contains(.accountChanged(scene.anna, event, except: id)))
        }
    }

    @Test("leave the list when all tokens are voided")
    mutating func voided() throws {
        try scene.logIn()
        #expect(try scene.cluster.apply(.timeline(.voidTokens), at: 0).revocation != nil)
        #expect(try scene.living().isEmpty)
    }
}
