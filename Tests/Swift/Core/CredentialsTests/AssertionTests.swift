import Base
import Credentials
import Testing

@Suite("Assertions of apps")
struct AssertionTests {
    private static let header = #"{"alg":"HS256","kid":"app"}"#
    private static let claims = #"{"sub":"4711","exp":1060}"#

    private static func verifier(_ keys: (String, Bytes)...) -> AssertionVerifier {
        var map = SortedMap<String, Bytes>()
        for (id, key) in keys { map[id] = key }
        return AssertionVerifier(keys: map)
    }

    private static func sign(_ header: String, _ claims: String, key: Bytes = "first") -> String {
        let signed = Base64URL.encode(Bytes(header)) + "." + Base64URL.encode(Bytes(claims))
        return signed + "." + Base64URL.encode(HMAC(key: key).code(for: Bytes(signed)))
    }

    /// At 1,000 seconds after 1970.
    private static func read(_ text: String) throws(AssertionFailure) -> Assertion {
        try Assertion(
            claims: try verifier(("app", "first"), ("web", "second")).claims(of: text),
            at: WallTime(milliseconds: 1_000_000))
    }

    @Test("the example of RFC 7515 A.1 is verified, and no other text of its length near it")
    func example() throws {
        let key = try #require(
            Base64URL.decode(
                "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1"
                    + "Z9CAow"))
        let text =
            "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAs"
            + "DQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ"
            + ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"
        let verifier = Self.verifier(("joe", key))
        let claims = JSONValue.object(try verifier.claims(of: text))
        #expect(claims == ["iss": "joe", "exp": 1_300_819_380, "http://example.com/is_root": true])
        for place in 0..<text.utf8.count {
            var bytes = Array(text.utf8)
            bytes[place] ^= 1
            #expect(throws: AssertionFailure.self) {
                try verifier.claims(of: String(decoding: bytes, as: UTF8.self))
            }
        }
    }

    @Test("the claims name the user and the profile")
    func profile() throws {
        let claims = #"{"sub":"4711","name":"Anna","avatar":"https://a.example/@a?b","exp":4600.5}"#
        let assertion = try Self.read(Self.sign(Self.header, claims))
        #expect(assertion.subject == "4711" && assertion.name == "Anna")
        #expect(assertion.avatar == "https://a.example/@a?b")
    }

    @Test(
        "without a credible iat, an assertion is as old as it can be",
        arguments: ["", #","iat":null"#, #","iat":"990""#, #","iat":990000"#, #","iat":990"#])
    func issueTime(member: String) throws {
        let claims = #"{"sub":"4711","exp":4000\#(member)}"#
        let assertion = try Self.read(Self.sign(Self.header, claims))
        let isCredible = member == #","iat":990"#
        let expected = WallTime(milliseconds: isCredible ? 990_000 : 340_000)
        #expect(assertion.hasIssueTime == isCredible)
        #expect(assertion.issued == expected)
    }

    @Test(
        "other algorithms are refused, with and without a signature",
        arguments: [#""none""#, #""None""#, #""hs256""#, #""HS512""#, #""RS256""#, "null", "256"])
    func algorithms(name: String) {
        let signed = Self.sign(#"{"alg":\#(name),"kid":"app"}"#, Self.claims)
        for text in [signed, String(signed.dropLast(43))] {
            #expect(throws: AssertionFailure.invalid("alg must be HS256")) { try Self.read(text) }
        }
    }

    @Test("only the key that kid names counts")
    func keys() throws {
        let web = #"{"alg":"HS256","kid":"web"}"#
        #expect(try Self.read(Self.sign(web, Self.claims, key: "second")).subject == "4711")
        for text in [
            Self.sign(web, Self.claims), Self.sign(#"{"alg":"HS256"}"#, Self.claims),
            Self.sign(#"{"alg":"HS256","kid":"other"}"#, Self.claims, key: ""),
            String(Self.sign(Self.header, Self.claims).dropLast(43)),
        ] {
            #expect(throws: AssertionFailure.forged) { try Self.read(text) }
        }
        #expect(throws: AssertionFailure.forged) {
            try AssertionVerifier().claims(of: Self.sign(#"{"alg":"HS256"}"#, "{}", key: ""))
        }
    }

    @Test(
        "a claim that does not fit is named",
        arguments: [
            (#"{"sub":"1"}"#, "exp must"), (#"{"sub":"1","exp":"1060"}"#, "exp must"),
            (#"{"sub":"1","exp":1000}"#, "has expired"), (#"{"sub":"1","exp":4661}"#, "exp must"),
            (#"{"sub":"1","exp":2000,"nbf":1100}"#, "nbf must"), (#"{"exp":1060}"#, "sub is"),
            (#"{"sub":"","exp":1060}"#, "sub is"), (#"{"sub":4711,"exp":1060}"#, "sub must"),
            (#"{"sub":"\#(String(repeating: "é", count: 65))","exp":1060}"#, "sub must"),
            (#"{"sub":"1","exp":1060,"name":7}"#, "name must"), ("[]", "the payload must"),
            (#"{"sub":"1","exp":1060,"avatar":"http://a.example"}"#, "avatar must"),
            (#"{"sub":"1","exp":1060,"avatar":"https://"}"#, "avatar must"),
            (#"{"sub":"1","exp":1060,"avatar":"https://u:p@a.example"}"#, "avatar must"),
            (#"{"sub":"1","exp":1060,"avatar":"https://a.example/\"><b>"}"#, "avatar must"),
        ])
    func refused(claims: String, reason: String) {
        let failure = #expect(throws: AssertionFailure.self) {
            try Self.read(Self.sign(Self.header, claims))
        }
        #expect(failure?.description.hasPrefix(reason) == true)
    }

    @Test("other forms are refused")
    func forms() {
        let good = Self.sign(Self.header, Self.claims)
        for text in [
            "", "..", good + ".", good + "=", String(repeating: "a", count: 9_000),
            Self.sign(#"{"alg":"HS256","kid":"app","crit":["b64"]}"#, Self.claims),
            Self.sign(#"{"alg":"none","alg":"HS256","kid":"app"}"#, Self.claims),
        ] {
            #expect(throws: AssertionFailure.self) { try Self.read(text) }
        }
    }
}
