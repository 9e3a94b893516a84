import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Proof")
struct ProofTests {
    private static let handovers: [AccessChange] = [
        .setPassword(hash: "new", replacing: PasswordMark("x")),
        .resetPassword(hash: "new", replacing: PasswordMark("x"), codesEnded: 0), .removePassword,
        .beginFactor(secret: AccessScene.secret), .enableFactor(.timed(0), recoveryHashes: []),
        .removeFactor, .link(external: "a", issuer: "", sameAs: nil), .unlink(id: "a"),
    ]

    private var scene: AccessScene

    init() throws { scene = try AccessScene() }

    @Test("is always needed for a new way into the account", arguments: handovers)
    mutating func always(change: AccessChange) throws {
        let id = try scene.oldLogIn()
        let before = try scene.account()
        for isStrict in [false, true] {
            #expect(
                try scene.change(change, by: .token(id, isStrict: isStrict)) == .access(.needsProof)
            )
        }
        let wrong = Caller.logIn(id, PasswordProof(PasswordMark("y")), isStrict: false)
        #expect(try scene.change(change, by: wrong) == .wrongPassword)
        #expect(try scene.account() == before)
        #expect(try scene.change(change, by: scene.withPassword(id)) != .access(.needsProof))
    }

    @Test("is needed to lock the user out only with strict accounts", arguments: [false, true])
    mutating func strictly(isStrict: Bool) throws {
        let (own, other) = (try scene.oldLogIn(), try scene.logIn())
        let changes: [AccessChange] = [
            .setEmail("a@b"), .account(.delete), .account(.removeDevice(other.device)),
            .endLogIn(other), .endOtherLogIns,
        ]
        for change in changes {
            var copy = scene
            let refusal = try copy.change(change, by: .token(own, isStrict: isStrict))
            #expect(refusal == (isStrict ? .access(.needsProof) : nil), "\(change)")
            copy = scene
            #expect(try copy.change(change, by: copy.withPassword(own)) == nil)
        }
        for change in [AccessChange.endLogIn(own), .account(.removeDevice(own.device))] {
            var copy = scene
            #expect(try copy.change(change, by: .token(own, isStrict: isStrict)) == nil)
        }
    }

    @Test("is a log-in under ten minutes old that was never refreshed")
    mutating func fresh() throws {
        let (fresh, refreshed) = (try scene.logIn(), try scene.oldLogIn())
        let earlier = try scene.logInEarlier()
        scene.cluster.now += 10 * AccessScene.minute - 1
        #expect(try scene.change(.removeFactor, by: .token(fresh)) == nil)
        for id in [refreshed, earlier] {
            #expect(try scene.change(.removeFactor, by: .token(id)) == .access(.needsProof))
        }
        scene.cluster.now += 1
        #expect(try scene.change(.removeFactor, by: .token(fresh)) == .access(.needsProof))
    }

    @Test("does not pass from a fresh log-in to an old one of the same device")
    mutating func sameDevice() throws {
        let thief = try scene.oldLogIn()
        try scene.logIn(on: thief.device)
        #expect(try scene.change(.removeFactor, by: .token(thief)) == .access(.needsProof))
    }

    @Test("cannot be skipped by a plain change inside a change of access", arguments: [1, 4])
    mutating func wrapped(groupsCount: Int) throws {
        scene = try AccessScene(groupsCount: groupsCount)
        let id = try scene.oldLogIn()
        let before = try scene.account()
        let password = AccountCommand.Change.setPassword(hash: "new", replacing: nil, keeping: nil)
        for change in [password, .setDisabled(true), .erase, .logIn(nil, PasswordMark("x"))] {
            #expect(try scene.change(.account(change), by: .token(id)) == .undecodable)
        }
        for change in [AccountCommand.Change.requestFriend(scene.ben), .block(scene.ben)] {
            #expect(try scene.change(.account(change)) == .undecodable)
        }
        #expect(try scene.account() == before)
    }
}
