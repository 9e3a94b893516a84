import Base
import ChatTypes
import Credentials
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("The second factor")
struct SecondFactorTests {
    private static let hashes = ["one", "two"].map(RecoveryCodes.hash)
    private static let wrong = OneTimeCode.timed(1_000_000)
    private var scene: AccessScene
    private let own: LogInID

    /// The factor is on, and the code of the present step is unused.
    init() throws {
        scene = try AccessScene()
        try scene.logIn()
        own = try scene.oldLogIn()
        let caller = try scene.withPassword(own)
        try scene.change(.beginFactor(secret: AccessScene.secret), by: caller)
        try scene.change(.enableFactor(code(), recoveryHashes: Self.hashes), by: caller)
        scene.cluster.now += 30_000
    }

    private func code(steps: Int64 = 0) -> OneTimeCode {
        let time = WallTime(milliseconds: scene.cluster.now + steps * 30_000)
        return .timed(TOTP.code(of: AccessScene.secret, in: TOTP.step(at: time)))
    }

    private mutating func refusal(of code: OneTimeCode?) throws -> MembershipRefusal? {
        try scene.tryLogIn(code: code).refusal
    }

    @Test("ends the other log-ins when it is turned on, and cannot be replaced while it is")
    mutating func turnedOn() throws {
        #expect(try scene.living() == [own] && scene.access().recoveryCodesCount == 2)
        #expect(scene.notices.last?.event == .secondFactor)
        #expect(
            try scene.change(.beginFactor(secret: AccessScene.secret))
                == .access(.obstacle(.factorIsOn)))
    }

    @Test("counts only once a code of its secret was shown")
    mutating func begun() throws {
        try scene.change(.removeFactor)
        let enable = AccessChange.enableFactor(code(), recoveryHashes: [])
        #expect(try scene.change(enable) == .access(.obstacle(.factorNotBegun)))
        try scene.change(.beginFactor(secret: AccessScene.secret))
        #expect(
            try scene.change(.enableFactor(Self.wrong, recoveryHashes: [])) == .access(.wrongCode))
        #expect(try refusal(of: nil) == nil)
        // A thief with the old password may know the secret.
        try scene.reset()
        #expect(try scene.change(enable) == .access(.obstacle(.factorNotBegun)))
    }

    @Test("stores no secret and no hash of another size")
    mutating func sizes() throws {
        try scene.change(.removeFactor)
        let long = Bytes([UInt8](repeating: 1, count: 65))
        #expect(try scene.change(.beginFactor(secret: long)) == .undecodable)
        try scene.change(.beginFactor(secret: AccessScene.secret))
        #expect(try scene.change(.enableFactor(code(), recoveryHashes: [long])) == .undecodable)
    }

    @Test("accepts each step and each recovery code once")
    mutating func once() throws {
        #expect(try refusal(of: nil) == .access(.needsCode))
        #expect(try refusal(of: code(steps: -1)) == .access(.wrongCode))
        #expect(try refusal(of: code(steps: 2)) == .access(.wrongCode))
        for code in [code(), code(steps: 1), .recovery(hash: Self.hashes[1])] {
            #expect(try refusal(of: code) == nil)
            #expect(try refusal(of: code) == .access(.wrongCode))
        }
        #expect(try scene.access().recoveryCodesCount == 1)
    }

    @Test("is part of the proof, and of a log-in of format 3")
    mutating func proof() throws {
        #expect(try scene.change(.removeFactor, by: scene.withPassword(own)) == .access(.needsCode))
        #expect(try scene.setPassword(by: own) == .access(.needsCode))
        let earlier = AccountCommand(scene.anna, .logIn(nil, try scene.mark()))
        #expect(try scene.decide(.account(earlier)) == .refused(.wrongPassword))
        #expect(try scene.change(.removeFactor, by: scene.withPassword(own, code: code())) == nil)
        #expect(try refusal(of: nil) == nil)
    }

    @Test("stays after a reset of the password, which logs nobody in")
    mutating func reset() throws {
        #expect(try scene.reset() == nil && scene.living().isEmpty)
        #expect(try refusal(of: nil) == .access(.needsCode))
    }

    @Test("counts no code that comes with a wrong password")
    mutating func wrongPassword() throws {
        let proof = PasswordProof(PasswordMark("y"), code: Self.wrong)
        for _ in 0..<6 { try scene.decide(.access(.logIn(scene.anna, nil, proof, scene.terms))) }
        #expect(try refusal(of: code()) == nil)
    }

    @Test("tells the user of the fifth wrong code, and delays the next, also after a reset")
    mutating func fifth() throws {
        scene.notices = []
        for _ in 0..<5 { #expect(try refusal(of: Self.wrong) == .access(.wrongCode)) }
        #expect(scene.notices.map(\.event) == [.wrongCodes])
        try scene.reset()
        #expect(try refusal(of: code()) == .access(.codesDelayed(milliseconds: 1_000)))
        scene.cluster.now += 1_000
        #expect(try refusal(of: code()) == nil)
        #expect(try refusal(of: Self.wrong) == .access(.wrongCode))
    }

    @Test(
        "doubles the delay up to an hour, and takes only recovery codes after 100", .needsOptimizer)
    mutating func hundred() throws {
        for count in 1..<100 {
            #expect(try refusal(of: Self.wrong) == .access(.wrongCode))
            guard count >= 5 else { continue }
            let wait = min(UInt32(1_000) << min(count - 5, 12), 3_600_000)
            #expect(try refusal(of: code()) == .access(.codesDelayed(milliseconds: wait)))
            scene.cluster.now += Int64(wait)
        }
        #expect(try refusal(of: Self.wrong) == .access(.wrongCode))
        scene.cluster.now += AccessScene.day
        #expect(try refusal(of: code()) == .access(.needsRecoveryCode))
        #expect(try refusal(of: .recovery(hash: Self.hashes[0])) == nil)
        #expect(try refusal(of: code()) == nil)
    }
}
