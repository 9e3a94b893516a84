import Base
import PushSender
import PushWire
import Settings
import SystemIO
import Testing

@Suite("Keys for push services", .enabled(if: TestKeys.hasOpenSSL, "needs openssl"))
struct CredentialsTests {
    private func bytes(_ text: String) throws -> Bytes { try #require(Base64URL.decode(text)) }

    private func failure(_ provider: PushProvider, _ secret: Bytes) -> String {
        var settings = TestKeys.settings
        settings.fcm?.address = nil
        return #expect(throws: PushCredentials.Failure.self) {
            try PushCredentials(provider, settings: settings, secret: secret, path: "a/key")
        }?.description ?? ""
    }

    /// Source: RFC 8291 §5.
    @Test func encryptionGivesTheExampleOfTheRFC() throws {
        let cryptography = try Cryptography()
        let key = try P256Key(
            secret: bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw").array, using: cryptography)
        let encryption = try WebPushEncryption(
            for: #require(WebPushSubscription(token: TestKeys.subscription())), key: key,
            salt: bytes("DGv6ra1nlYgDCS1FRnbzlw"))
        let body = try encryption.encrypt(
            "When I grow up, I want to be a watermelon", using: cryptography)
        let expected =
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml"
            + "mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT"
            + "pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
        #expect(Base64URL.encode(body) == expected)
    }

    @Test func onlyWebPushHasAPublicKey() throws {
        let sizes = try PushProvider.allCases.map {
            try TestKeys.credentials($0).webPushPublicKey?.count
        }
        #expect(sizes == [65, nil, nil])
    }

    @Test func aWrongSecretIsNamedWithItsCause() throws {
        let (p256, rsa) = (try TestKeys.p256.get(), try TestKeys.rsa.get())
        #expect(failure(.webPush, "17") == "a/key must contain 64 hexadecimal digits")
        #expect(
            failure(.webPush, Bytes(String(repeating: "0", count: 64)))
                .hasPrefix("a/key is no private key of P-256: "))
        #expect(failure(.apns, Bytes(rsa)).hasPrefix("a/key must be the .p8 file"))
        #expect(failure(.fcm, Bytes(p256)).hasPrefix("a/key is not JSON"))
        #expect(failure(.fcm, TestKeys.account(key: p256)).hasPrefix("a/key has a \"private_key\""))
        #expect(
            failure(.fcm, TestKeys.account(key: rsa, tokens: "http://accounts.test/"))
                == "a/key has a \"token_uri\" that does not begin with https://")
    }
}
