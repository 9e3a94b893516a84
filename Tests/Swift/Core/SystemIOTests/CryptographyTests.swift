import Base
import SystemIO
import Testing

private func bytes(_ digits: String...) throws -> [UInt8] {
    let all = Array(digits.joined())
    return try stride(from: 0, to: all.count, by: 2).map {
        try #require(UInt8(String(all[$0...$0 + 1]), radix: 16))
    }
}

private func failure(_ work: () throws -> Void) -> String {
    #expect(throws: CryptographyFailure.self) { try work() }?.description ?? ""
}

@Suite("Keys and the cipher")
struct CryptographyTests {
    /// The payload of RFC 7515 A.2 and A.3.
    private static let claims =
        "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0"
        + "cnVlfQ"

    private let library: Cryptography

    init() throws { library = try Cryptography() }

    @Test func `the keys of RFC 5903 agree on its secret`() throws {
        let first = try P256Key(
            secret: bytes("C88F01F510D9AC3F70A292DAA2316DE544E9AAB8AFE84049C62A9C57862D1433"),
            using: library)
        let second = try P256Key(
            secret: bytes("C6EF9C5D78AE012A011164ACB397CE2088685D8F06BF9BE0B283AB46476BEE53"),
            using: library)
        let point = try bytes(
            "04", "DAD0B65394221CF9B051E1FECA5787D098DFE637FC90B9EF945D0C3772581180",
            "5271A0461CDB8252D61F1C456FA3E59AB1F45B33ACCF5F58389E0577B8990BB3")
        let shared = try bytes("D6840F6B42F6EDAFD13116E0E12565202FEF8E9ECE7DCE03812464D04B9442DE")
        #expect(first.publicPoint == point)
        #expect(try first.sharedSecret(with: second.publicPoint) == shared)
        #expect(try second.sharedSecret(with: first.publicPoint) == shared)
    }

    @Test func `random keys differ, and agree`() throws {
        let (first, second) = (try P256Key(randomUsing: library), try P256Key(randomUsing: library))
        #expect(first.publicPoint != second.publicPoint)
        #expect(
            try first.sharedSecret(with: second.publicPoint)
                == second.sharedSecret(with: first.publicPoint))
    }

    @Test func `only an uncompressed point on the curve is a peer's key`() throws {
        let key = try P256Key(randomUsing: library)
        let (good, zeros) = (key.publicPoint, [UInt8](repeating: 0, count: 64))
        var moved = good
        moved[64] ^= 1
        for point in [moved, [4] + zeros, [4] + zeros.map { ~$0 }] {
            #expect(failure { _ = try key.sharedSecret(with: point) }.contains("not on the curve"))
        }
        let parity = good[64] & 1
        let others: [[UInt8]] = [[], [0], [2 + parity] + good[1...32], [6 + parity] + good[1...]]
        for point in others {
            #expect(failure { _ = try key.sharedSecret(with: point) }.contains("uncompressed"))
        }
    }

    @Test func `a secret lies between zero and the order`() throws {
        let order = try bytes("FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551")
        let zero = [UInt8](repeating: 0, count: 32)
        for secret in [zero, order, zero.map { ~$0 }] {
            #expect(failure { _ = try P256Key(secret: secret, using: library) }.contains("order"))
        }
        #expect(failure { _ = try P256Key(secret: [1], using: library) }.contains("not 1"))
        // 1 and -1 give points with the same x.
        let lowest = try P256Key(secret: zero.dropLast() + [1], using: library)
        let highest = try P256Key(secret: order.dropLast() + [0x50], using: library)
        #expect(lowest.publicPoint[...32] == highest.publicPoint[...32])
    }

    @Test func `signatures have the form of RFC 7515 for ES256`() throws {
        let key = try P256Key(pem: Array(SampleKeys.p256.utf8), using: library)
        let message = Array("eyJhbGciOiJFUzI1NiJ9.\(Self.claims)".utf8)
        let known = try bytes(SampleKeys.p256Signature)
        #expect(key.isSignature(known, of: message))
        #expect(!key.isSignature(known, of: message + [0]))
        #expect(!key.isSignature(known + [0], of: message))
        // In one of 128 signatures a half begins with a zero, which must stay.
        for _ in 0..<1_000 { try #require(key.isSignature(key.sign(message), of: message)) }
    }

    @Test func `the RSA key of RFC 7515 makes its signature`() throws {
        let key = try RSAKey(pem: Array(SampleKeys.rsa.utf8), using: library)
        let message = Array("eyJhbGciOiJSUzI1NiJ9.\(Self.claims)".utf8)
        #expect(try key.sign(message) == bytes(SampleKeys.rsaSignature))
    }

    @Test func `a key is read however it was saved`() throws {
        let plain = Array(SampleKeys.p256.utf8)
        let parameters =
            "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
        let forms: [[UInt8]] = [
            plain, [0xEF, 0xBB, 0xBF] + plain, plain.flatMap { $0 == 10 ? [13, 10] : [$0] },
            [0xFF, 0xFE] + plain.flatMap { [$0, 0] }, Array("Zo".utf8) + [0xEB, 10] + plain,
            plain.filter { $0 != 10 }, Array((parameters + SampleKeys.p256InSEC1).utf8),
        ]
        let point = try bytes("04", SampleKeys.p256Coordinates)
        for form in forms { #expect(try P256Key(pem: form, using: library).publicPoint == point) }
    }

    @Test func `a wrong key is refused with the cause`() {
        let damaged = String(SampleKeys.p256.prefix(40) + SampleKeys.p256.dropFirst(60))
        for (pem, cause) in [
            (SampleKeys.rsa, "is an RSA key"), (SampleKeys.ed25519, "another kind"),
            (SampleKeys.secp256k1, "another curve"), (SampleKeys.encrypted, "encrypted"),
            (SampleKeys.encryptedInSEC1, "encrypted"), ("", "no line BEGIN"),
            (String(SampleKeys.p256.prefix(100)), "cut off"), (damaged, "damaged"),
        ] {
            #expect(
                failure { _ = try P256Key(pem: Array(pem.utf8), using: library) }.contains(cause))
        }
        for (pem, cause) in [(SampleKeys.p256, "must be an RSA"), (SampleKeys.shortRSA, "1024")] {
            #expect(
                failure { _ = try RSAKey(pem: Array(pem.utf8), using: library) }.contains(cause))
        }
    }

    @Test func `the cipher gives the first three test cases of GCM`() throws {
        let (zeros, nonce) = ([UInt8](repeating: 0, count: 16), [UInt8](repeating: 0, count: 12))
        #expect(
            try library.encrypt([], key: zeros, nonce: nonce)
                == bytes("58e2fccefa7e3061367f1d57a4e7455a"))
        #expect(
            try library.encrypt(zeros, key: zeros, nonce: nonce)
                == bytes("0388dace60b6a392f328c2b971b2fe78", "ab6e47d42cec13bdf53a67b21257bddf"))
        let encrypted = try library.encrypt(
            bytes(
                "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72",
                "1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b391aafd255"),
            key: bytes("feffe9928665731c6d6a8f9467308308"), nonce: bytes("cafebabefacedbaddecaf888")
        )
        let expected = try bytes(
            "42831ec2217774244b7221b784d0d49ce3aa212f2c02a4e035c17e2329aca12e",
            "21d514b25466931c7d8f6a5aac84aa051ba30b396a0aac973d58e091473f5985",
            "4d5c2af327cd64a62cf35abd2ba6fab4")
        #expect(encrypted == expected)
        #expect(failure { _ = try library.encrypt([], key: nonce, nonce: nonce) }.contains("16"))
    }

    @Test func `a missing library is named with its package`() {
        #expect(failure { _ = try Cryptography(library: "libcrypto-none.so") }.contains("libssl3"))
        #expect(failure { _ = try Cryptography(library: "libm.so.6") }.contains("lacks"))
    }
}
