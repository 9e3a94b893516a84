import Base
import Credentials
import Testing

private let key = Bytes([UInt8](repeating: 7, count: 32))
private let signer = TokenSigner(key: key, keyID: 3)
private let hour: Int64 = 3_600_000

private func access(nonce: UInt64 = 9, generation: UInt32 = 0) -> AccessToken {
    AccessToken(
        user: UserID(17), device: DeviceID(4), generation: generation,
        issued: WallTime(milliseconds: 1_000_000),
        expires: WallTime(milliseconds: 1_000_000 + hour), nonce: TokenNonce(high: 1, low: nonce))
}

private func refresh() -> RefreshToken {
    RefreshToken(
        user: UserID(17), device: DeviceID(4), generation: 5, logIn: .max, serial: 6,
        issued: WallTime(milliseconds: 1_000_000),
        expires: WallTime(milliseconds: 1_000_000 + hour))
}

private let during = WallTime(milliseconds: 1_000_000 + hour - 1)
private let after = WallTime(milliseconds: 1_000_000 + hour)

@Suite struct TokenSignerTests {
    /// Source: OWASP ASVS 5.0 §6.5.3.
    @Test("a secret depends on the nonce and on the key")
    func secrets() {
        let nonce = TokenNonce(high: 1, low: 2)
        let other = TokenSigner(key: Bytes([UInt8](repeating: 8, count: 32)), keyID: 3)
        #expect(signer.secret(from: nonce) != other.secret(from: nonce))
        #expect(signer.secret(from: nonce) != signer.secret(from: TokenNonce(high: 1, low: 3)))
    }

    /// Source: OWASP ASVS 5.0 §7.3.1.
    @Test("a token is valid until the last millisecond")
    func roundTrip() throws {
        let text = signer.issue(access())
        #expect(text.utf8.count == TokenSigner.textBytes)
        #expect(try signer.verify(text, at: during) == access())
        let later = access(generation: .max)
        #expect(try signer.verify(signer.issue(later), at: during) == later)
        #expect(throws: TokenFailure.expired(at: after)) { try signer.verify(text, at: after) }
        #expect(try signer.verifyRefresh(signer.issue(refresh()), at: during) == refresh())
    }

    /// As commit 66b1e09 issues them, computed by another HMAC.
    @Test("tokens of the first release are accepted")
    func firstRelease() throws {
        let first = """
            AQMAAAAAAAAAEQAAAAAAAAAEAAAAAAAPQkAAAAAAAEYwwAAAAAAAAAABAAAAAAAAAAluqNLx3mgn\
            EH1sGapT1MQdxIh3ccjBAxPLGeGVCNIXUQ
            """
        let refresh = """
            gQMAAAAAAAAAEQAAAAAAAAAEAAAAAAAPQkAAAAAAAEYwwAAAAAAAAAABAAAAAAAAAAm6mHLtWya1\
            -AHloMoNzOMvWr2lycbig10hT1mT9rC00w
            """
        #expect(try signer.verify(first, at: during) == access())
        let token = try signer.verifyRefresh(refresh, at: during)
        #expect((token.generation, token.logIn, token.serial) == (0, 1, 0))
    }

    @Test("tokens that differ only in their nonce have different texts")
    func nonce() {
        #expect(signer.issue(access(nonce: 1)) != signer.issue(access(nonce: 2)))
    }

    @Test("one kind of token is not accepted as the other")
    func kinds() {
        #expect(throws: TokenFailure.malformed) {
            try signer.verify(signer.issue(refresh()), at: during)
        }
        #expect(throws: TokenFailure.malformed) {
            try signer.verifyRefresh(signer.issue(access()), at: during)
        }
    }

    @Test("tokens of an unknown key are rejected")
    func otherKey() {
        let other = TokenSigner(key: Bytes([UInt8](repeating: 8, count: 32)), keyID: 3)
        let otherID = TokenSigner(key: key, keyID: 4)
        #expect(throws: TokenFailure.forged) {
            try signer.verify(other.issue(access()), at: during)
        }
        #expect(throws: TokenFailure.forged) {
            try signer.verify(otherID.issue(access()), at: during)
        }
    }

    @Test("tokens of the previous key are accepted while it is valid")
    func rotation() throws {
        let next = TokenSigner(key: Bytes([UInt8](repeating: 8, count: 32)), keyID: 4)
        let old = signer.issue(access())
        #expect(throws: TokenFailure.forged) { try next.verify(old, at: during) }
        let both = next.accepting(key: key, keyID: 3)
        #expect(try both.verify(old, at: during) == access())
        #expect(try next.verify(both.issue(access()), at: during) == access())
        // Keys may have the same id.
        let third = TokenSigner(key: Bytes([UInt8](repeating: 9, count: 32)), keyID: 3)
        #expect(try third.accepting(key: key, keyID: 3).verify(old, at: during) == access())
    }

    /// Source: OWASP ASVS 5.0 §7.2.1.
    @Test("a token with any one bit flipped is rejected")
    func flippedBits() throws {
        let bytes = try #require(Base64URL.decode(signer.issue(access())))
        for bit in 0..<bytes.count * 8 {
            var forged = bytes.array
            forged[bit / 8] ^= 1 << (bit % 8)
            #expect(throws: TokenFailure.forged) {
                try signer.verify(Base64URL.encode(Bytes(forged)), at: during)
            }
        }
    }

    @Test("the signature is checked before the expiry time")
    func order() throws {
        let bytes = try #require(Base64URL.decode(signer.issue(access())))
        var forged = bytes.array
        forged[80] ^= 1
        #expect(throws: TokenFailure.forged) {
            try signer.verify(Base64URL.encode(Bytes(forged)), at: after)
        }
    }

    @Test("truncated and extended tokens and random text are rejected")
    func malformed() {
        let text = signer.issue(access())
        for length in 0..<text.utf8.count {
            #expect(throws: TokenFailure.malformed) {
                try signer.verify(String(text.prefix(length)), at: during)
            }
        }
        #expect(throws: TokenFailure.malformed) { try signer.verify(text + "A", at: during) }
        #expect(throws: TokenFailure.malformed) { try signer.verify(text + "=", at: during) }
        var random = SeededRandom(seed: 11)
        for _ in 0..<500 {
            let noise = Bytes((0..<random.below(200)).map { _ in UInt8(random.below(256)) })
            #expect(throws: TokenFailure.self) {
                try signer.verify(String(decoding: noise.array, as: UTF8.self), at: during)
            }
            #expect(throws: TokenFailure.self) {
                try signer.verify(Base64URL.encode(noise), at: during)
            }
        }
    }
}

@Suite struct ConstantTimeTests {
    @Test(
        "compares bytes",
        arguments: [
            ("", "", true), ("a", "a", true), ("a", "b", false), ("ab", "a", false),
            ("a", "ab", false), ("", "\0", false), ("abcd", "abce", false), ("abcd", "bbcd", false),
        ] as [(String, String, Bool)])
    func equal(left: String, right: String, same: Bool) {
        #expect(ConstantTime.equal(Bytes(left), Bytes(right)) == same)
    }
}
