import Base
import Credentials
import Testing

@Suite("One-time codes")
struct OneTimeCodeTests {
    private let secret: Bytes = "12345678901234567890"

    @Test("are those of RFC 4226, appendix D")
    func counted() {
        let codes: [UInt32] = [
            755_224, 287_082, 359_152, 969_429, 338_314, 254_676, 287_922, 162_583, 399_871,
            520_489,
        ]
        #expect((0..<10).map { TOTP.code(of: secret, in: $0) } == codes)
    }

    @Test(
        "are the last six digits of those of RFC 6238, appendix B",
        arguments: [
            (59, 94_287_082), (1_111_111_109, 7_081_804), (1_111_111_111, 14_050_471),
            (1_234_567_890, 89_005_924), (2_000_000_000, 69_279_037), (20_000_000_000, 65_353_130),
        ] as [(Int64, UInt32)])
    func timed(seconds: Int64, digits: UInt32) {
        let step = TOTP.step(at: WallTime(milliseconds: seconds * 1_000))
        #expect(TOTP.code(of: secret, in: step) == digits % 1_000_000)
    }

    @Test("may be one step early or late")
    func window() {
        let now = WallTime(milliseconds: 5 * 30_000)
        let steps = (3...7).map {
            TOTP.step(of: TOTP.code(of: secret, in: $0), for: secret, at: now)
        }
        #expect(steps == [nil, 4, 5, 6, nil])
    }

    @Test("can be checked at any time", arguments: [Int64.min, -1, 0, .max])
    func extremes(milliseconds: Int64) {
        let now = WallTime(milliseconds: milliseconds)
        let step = TOTP.step(at: now)
        #expect(TOTP.step(of: TOTP.code(of: secret, in: step), for: secret, at: now) == step)
    }

    @Test("show their secret in the base32 of RFC 4648 §10, without padding")
    func base32() {
        let texts = (0...6).map { Base32.encode(Bytes(String("foobar".prefix($0)))) }
        #expect(texts == ["", "MY", "MZXQ", "MZXW6", "MZXW6YQ", "MZXW6YTB", "MZXW6YTBOI"])
    }

    @Test("for recovery all differ, and may be typed in any case and grouping")
    func recovery() {
        let codes = RecoveryCodes.make(from: secret)
        #expect(Set(codes + RecoveryCodes.make(from: "another seed")).count == 20)
        for code in codes {
            let groups = code.split(separator: "-")
            #expect(groups.map(\.count) == [4, 4, 4, 4, 4, 4])
            let typed = groups.joined(separator: " ").uppercased()
            #expect(RecoveryCodes.hash(of: typed) == RecoveryCodes.hash(of: code))
        }
        #expect(Set(codes.map(RecoveryCodes.hash)).count == 10)
    }

    @Test("by mail hold for one purpose and one state, until they expire")
    func mailed() throws {
        let signer = TokenSigner(key: Bytes([UInt8](repeating: 7, count: 32)), keyID: 1)
        let (now, end) = (WallTime(milliseconds: 1_000), WallTime(milliseconds: 2_000))
        let text = AccountCode(.emailConfirmation, for: "state", until: end, by: signer).text
        let code = try #require(AccountCode(text: text))
        #expect(code.isValid(as: .emailConfirmation, for: "state", by: signer, at: now))
        #expect(!code.isValid(as: .passwordReset, for: "state", by: signer, at: now))
        #expect(!code.isValid(as: .emailConfirmation, for: "other", by: signer, at: now))
        #expect(!code.isValid(as: .emailConfirmation, for: "state", by: signer, at: end))
    }
}
