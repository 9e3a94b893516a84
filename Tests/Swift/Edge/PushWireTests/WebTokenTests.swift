import Base
import PushWire
import Settings
import Testing

@Suite("Tokens and service accounts")
struct WebTokenTests {
    private func parts(_ token: WebToken) -> [String?] {
        token.signed(with: "signature").split(separator: ".").map { Base64URL.decode($0)?.text }
    }

    @Test func vapidNamesTheOriginAndLastsTwelveHours() {
        #expect(
            parts(.vapid(for: "https://a.test", under: Samples.webPush, at: Samples.now)) == [
                #"{"typ":"JWT","alg":"ES256"}"#,
                #"{"aud":"https://a.test","exp":1800043200,"sub":"mailto:ops@example.org"}"#,
                "signature",
            ])
    }

    @Test func aProviderTokenNamesTheKeyAndTheTeam() {
        #expect(
            parts(.provider(keyID: "KEY", team: "TEAM", at: Samples.now)) == [
                #"{"alg":"ES256","kid":"KEY"}"#, #"{"iss":"TEAM","iat":1800000000}"#, "signature",
            ])
    }

    @Test func anAssertionAsksForMessagingOnly() throws {
        let claims =
            #"{"iss":"node@example.org","#
            + #""scope":"https://www.googleapis.com/auth/firebase.messaging","#
            + #""aud":"https://accounts.example.org/token","iat":1800000000,"exp":1800003600}"#
        #expect(
            parts(.assertion(of: try Samples.account(), at: Samples.now)) == [
                #"{"typ":"JWT","alg":"RS256","kid":"k1"}"#, claims, "signature",
            ])
    }

    @Test(arguments: [
        ("project_id", "a/b"), ("project_id", ""), ("client_email", ""), ("private_key", ""),
        ("token_uri", "ftp://example.org"),
    ])
    func aWrongMemberOfAnAccountIsNamed(key: String, value: String) {
        var file = Samples.accountFile
        file.set(key, to: .text(value))
        let failure = #expect(throws: ServiceAccount.Failure.self) {
            try ServiceAccount(file: JSONValue.object(file).encoded())
        }
        #expect(failure?.text.contains("\"\(key)\"") == true)
    }

    @Test(arguments: [("{", "not JSON"), (#"{"project_info":{}}"#, "google-services.json")])
    func anotherFileIsRefused(file: String, words: String) {
        let failure = #expect(throws: ServiceAccount.Failure.self) {
            try ServiceAccount(file: Bytes(file))
        }
        #expect(failure?.text.contains(words) == true)
    }
}
