import Base
import Credentials
import Testing

@Suite("The profile in an issuer's assertion")
struct IssuerProfileTests {
    private func read(_ members: String) throws -> Assertion {
        let json = try JSONValue.parse(Bytes(#"{"sub":"1","exp":1060,\#(members)}"#))
        return try Assertion(
            claims: try #require(json.object), from: .issuer, nameClaim: "meta.name",
            at: WallTime(milliseconds: 1_000_000))
    }

    private static let names: [(String, String?)] = [
        (#""meta":{"name":"Oda"},"name":"Other""#, "Oda"),
        (#""meta":{"name":"oda@id.example"},"name":"Oda","given_name":"Other""#, "Oda"),
        (#""name":"oda@id.example","given_name":"Oda","family_name":"Berg""#, "Oda Berg"),
        (#""name":7,"family_name":"Berg","preferred_username":"oda""#, "Berg"),
        (#""name":" ","preferred_username":"oda""#, "oda"),
        (#""name":"\u3164\u200b","preferred_username":"oda""#, "oda"),
        (#""name":"oda@id.example","preferred_username":"oda@id.example""#, nil),
        (#""name":"Oda\r\n\u0000Berg""#, "Oda Berg"),
        (#""name":"\#(String(repeating: "日", count: 90))""#, String(repeating: "日", count: 85)),
    ]

    @Test("the name is the first usable claim, and never an address", arguments: names)
    func name(members: String, name: String?) throws { #expect(try read(members).name == name) }

    private static let pictures: [(String, String?)] = [
        (#""picture":"https://a.example/p""#, "https://a.example/p"),
        (#""avatar":"https://a.example/a","picture":"https://a.example/p""#, "https://a.example/a"),
        (#""avatar":"http://a.example/a","picture":"https://a.example/p""#, "https://a.example/p"),
        (#""avatar":"","picture":"https://a.example/p""#, ""),
        (#""avatar":7,"picture":"""#, nil),
        (#""picture":"https://a.example/\#(String(repeating: "p", count: 1_024))""#, nil),
    ]

    @Test("a bad picture is ignored", arguments: pictures)
    func picture(members: String, address: String?) throws {
        #expect(try read(members).avatar == address)
    }

    @Test("a claim with dots in its name comes before a path")
    func paths() {
        let claims: JSONObject = [
            "a.b": 1, "a": ["b": 2, "c": 3], "https://x.example/m": ["r": 4],
        ]
        let paths = ["a.b", "a.c", "https://x.example/m.r", "a.c.d", "a.", "."]
        #expect(paths.map { claims.claim(at: $0)?.integer } == [1, 3, 4, nil, nil, nil])
    }

    @Test("an issuer's token may have 16 KiB, and an app's 8 KiB")
    func sizes() throws {
        func text(_ count: Int) -> String { "e30.\(String(repeating: "A", count: count - 5))." }
        for (signer, maximum) in [(Assertion.Signer.app, 8_192), (.issuer, 16_384)] {
            #expect(try SignedClaims(text(maximum), from: signer).signature.isEmpty)
            #expect(throws: AssertionFailure.invalid("must have \(maximum) bytes at most")) {
                try SignedClaims(text(maximum + 1), from: signer)
            }
        }
    }
}
