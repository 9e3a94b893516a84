import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Settings
import Testing

@Suite("Log-ins at issuers")
struct IssuerTests {
    private static let verifier = String(repeating: "v", count: 43)
    private static let code: JSONObject = [
        "issuer": "work", "code": "c", "verifier": .text(verifier), "redirect_uri": "app:/back",
    ]

    private func rig(_ change: (inout IssuerSettings) -> Void = { _ in })
        -> Rig
    {
        var issuer = IssuerSettings(
            name: "work", identifier: "id", audiences: ["chat", "phone"], keys: .file("keys"))
        issuer.web = IssuerSettings.Web(
            title: "Work", scope: "openid", authorizationEndpoint: "a", tokenEndpoint: "t")
        issuer.web?.exchangesCodes = true
        change(&issuer)
        var rig = Rig()
        rig.gateway.issuers = [issuer]
        return rig
    }

    private func token(_ own: JSONObject = [:], type: String = "JWT") -> String {
        var claims: JSONObject = [
            "iss": "id", "aud": "chat", "sub": "7", "exp": .integer(Rig.wallStart / 1_000 + 300),
        ]
        for member in own.members { claims.set(member.key.text ?? "", to: member.value) }
        let parts: [JSONValue] = [["alg": "ES384", "typ": .text(type)], .object(claims)]
        return parts.map { Base64URL.encode($0.encoded()) + "." }.joined()
    }

    private func post(_ body: JSONObject, to rig: inout Rig, from host: String = "127.0.0.1") throws
        -> ConnectionID
    {
        let connection = rig.connect(from: host)
        let text = try #require(JSONValue.object(body).encoded().text)
        try rig.request(.post, "/v1/sessions", body: text, on: connection)
        return connection
    }

    /// The external id that logs in, or the error's code and message.
    private func outcome(_ rig: inout Rig, on connection: ConnectionID) throws -> String {
        // With `subjectClaim`, the gateway first looks for an account under either id.
        while case .lookUp? = rig.asked.first?.question { rig.answer(.found(.refused(.notFound))) }
        if case .decide(.access(.assertion(let asserted, _, _)))? = rig.asked.popLast()?.question {
            return try #require(asserted.user.external.text)
        }
        let error = try JSONValue.parse(try #require(try rig.response(on: connection)).body)
        return "\(error["code"]?.string ?? "") \(error["message"]?.string ?? "")"
    }

    private func logIn(_ token: String, at rig: Rig) throws -> String {
        var rig = rig
        let connection = try post(["assertion": .text(token)], to: &rig)
        rig.finishWork(.checked(.signature(.valid)))
        return try outcome(&rig, on: connection)
    }

    private func logIn(after exchange: CodeExchange.Outcome) throws -> String {
        var (rig, body) = (rig(), Self.code)
        body.set("nonce", to: "n")
        let connection = try post(body, to: &rig)
        let asked = CodeExchange(
            issuer: "work", code: "c", verifier: Self.verifier, redirectURI: "app:/back")
        #expect(rig.works.map(\.work) == [.check(.code(asked))])
        rig.finishWork(.checked(.code(exchange)))
        #expect(rig.asked.isEmpty)
        if !rig.works.isEmpty { rig.finishWork(.checked(.signature(.valid))) }
        return try outcome(&rig, on: connection)
    }

    private var seven: String { "issuer:" + HexDigits.encode(SHA256.hash("id\07")) }

    /// Source: OWASP ASVS 5.0 §10.5.4.
    @Test("only several audiences with a foreign azp are refused")
    func audiences() throws {
        let own: [JSONObject] = [
            ["azp": "android"], ["aud": ["chat"], "azp": "android"], ["aud": ["chat", "x"]],
            ["aud": ["chat", "x"], "azp": "phone"],
        ]
        for claims in own { #expect(try logIn(token(claims), at: rig()) == seven) }
        let foreign = token(["aud": ["chat", "x"], "azp": "canteen"])
        let answer = try logIn(foreign, at: rig { $0.allowsAccessTokens = true })
        #expect(answer.hasPrefix("wrong_credentials assertion: has several audiences"))
    }

    @Test("a token for a log-out never logs in")
    func logOuts() throws {
        for text in [token(["events": ["logout": [:]]]), token(type: "logout+JWT")] {
            #expect(try logIn(text, at: rig()).contains("reports a log-out"))
        }
    }

    @Test("access tokens are refused, unless the issuer allows them")
    func accessTokens() throws {
        for text in [
            token(type: "at+jwt"), token(type: "application/AT+JWT"), token(["typ": "Bearer"]),
            token(["token_use": "access"]),
        ] {
            #expect(try logIn(text, at: rig()).contains("is an access token"))
            let lenient = rig { $0.allowsAccessTokens = true }
            #expect(try logIn(text, at: lenient) == seven)
        }
        #expect(
            try logIn(token(["typ": "ID", "token_use": "id"]), at: rig()) == seven)
    }

    @Test("subjectClaim names the user, and cannot imitate the sub of another")
    func subjects() throws {
        let byClaim = rig { $0.subjectClaim = "ids.oid" }
        let first = try logIn(token(["ids": ["oid": "7"]]), at: byClaim)
        #expect(first.hasPrefix("issuer:") && first != seven)
        #expect(try logIn(token(["ids": ["oid": "7"], "sub": "8"]), at: byClaim) == first)
        #expect(try logIn(token(), at: byClaim).hasPrefix("invalid_field assertion: ids.oid must"))
        let shared = rig { ($0.subjectClaim, $0.sharesUsers) = ("oid", true) }
        #expect(try logIn(token(["oid": "4711"]), at: shared) == "4711")
    }

    @Test("neither an app nor an issuer that shares its users can name an issuer's user")
    func reservedIDs() throws {
        let refusal = "invalid_field assertion: "
        let shared = rig { $0.sharesUsers = true }
        #expect(try logIn(token(["sub": .text(seven)]), at: shared).hasPrefix(refusal))
        for (sub, expected) in [("anna", "anna"), (seven, refusal)] {
            var (rig, keys) = (rig(), SortedMap<String, Bytes>())
            keys["site"] = "secret"
            rig.gateway.assertions = AssertionVerifier(keys: keys)
            let parts: [JSONValue] = [
                ["alg": "HS256"],
                ["sub": .text(sub), "exp": .integer(Rig.wallStart / 1_000 + 300)],
            ]
            let signed = parts.map { Base64URL.encode($0.encoded()) }.joined(separator: ".")
            let signature = Base64URL.encode(HMAC(key: "secret").code(for: Bytes(signed)))
            let connection = try post(["assertion": .text(signed + "." + signature)], to: &rig)
            #expect(try outcome(&rig, on: connection).hasPrefix(expected))
        }
    }

    @Test("a demand reaches into objects, and a token may have 200 groups")
    func demands() throws {
        let staff = rig { $0.demands = [.init(claim: "realm.roles", values: ["staff"])] }
        let others = [JSONValue](repeating: .text(String(repeating: "g", count: 36)), count: 199)
        let member = token(["realm": ["roles": .array(others + ["staff"])]])
        #expect(try logIn(member, at: staff) == seven)
        let stranger = token(["realm": ["roles": .array(others)]])
        #expect(try logIn(stranger, at: staff).contains("the claim realm.roles lacks"))
    }

    @Test("a provider's picture goes to the account")
    func picture() throws {
        var rig = rig()
        _ = try post(["assertion": .text(token(["picture": "https://id.example/7"]))], to: &rig)
        rig.finishWork(.checked(.signature(.valid)))
        guard case .decide(.access(.assertion(let asserted, _, _)))? = rig.asked.last?.question
        else {
            Issue.record("no log-in was proposed")
            return
        }
        #expect(asserted.user.avatar?.text == "https://id.example/7")
    }

    @Test("the ID token of a code is verified like any other, and must have the nonce")
    func exchange() throws {
        #expect(try logIn(after: .idToken(token(["nonce": "n"]))) == seven)
        let rows: [(CodeExchange.Outcome, String)] = [
            (.idToken(token()), "wrong_credentials code: its ID token: nonce"),
            (.idToken(token(["nonce": "m"])), "wrong_credentials code: its ID token: nonce"),
            (.idToken(token(["aud": "x"])), "wrong_credentials code: its ID token: aud"),
            (.idToken(token(["iss": "x"])), "invalid_field code: its ID token: iss"),
            (.idToken("x"), "invalid_field code: its ID token: must be three parts"),
            (.refused(reason: "invalid_grant"), "wrong_credentials code: the issuer work"),
            (.unavailable(reason: "timed out"), "not_ready the issuer work"),
        ]
        for (exchange, start) in rows { #expect(try logIn(after: exchange).hasPrefix(start)) }
    }

    @Test("a malformed code does not reach the provider")
    func malformed() throws {
        let long = JSONValue.text(String(repeating: "a", count: 4_097))
        let rows: [(String, JSONValue)] = [
            ("issuer", "other"), ("code", long), ("code", .null), ("verifier", "short"),
            ("redirect_uri", long), ("nonce", long),
        ]
        for (field, value) in rows {
            var (rig, body) = (rig(), Self.code)
            body.set(field, to: value)
            let connection = try post(body, to: &rig)
            #expect(try outcome(&rig, on: connection).hasPrefix("invalid_field \(field):"))
            #expect(rig.works.isEmpty)
        }
        var off = rig { $0.web?.exchangesCodes = false }
        let connection = try post(Self.code, to: &off)
        #expect(try outcome(&off, on: connection).hasPrefix("invalid_field issuer:"))
    }

    @Test("a flood of codes limits neither other networks nor assertions")
    func flood() throws {
        var rig = rig()
        for _ in 0..<15 { _ = try post(Self.code, to: &rig) }
        let refused = try post(Self.code, to: &rig)
        #expect(try outcome(&rig, on: refused).hasPrefix("rate_limited"))
        _ = try post(Self.code, to: &rig, from: "127.0.0.2")
        _ = try post(["assertion": .text(token())], to: &rig)
        #expect(rig.works.count == 17)
    }

    @Test("clients learn who exchanges codes, and that accounts are strict")
    func offer() throws {
        for isOn in [false, true] {
            var rig = rig { $0.web?.exchangesCodes = isOn }
            let connection = rig.connect()
            try rig.request(.get, "/v1/logins", on: connection)
            let body = try #require(try rig.response(on: connection)).body
            #expect(try LogInsAnswer(decoding: body).providers.map(\.isExchangedByNode) == [isOn])
            #expect(try JSONValue.parse(body)["strict"]?.bool == true)
        }
    }

    @Test("a backdated ID token is new only if the node has fetched it", arguments: [false, true])
    func backdated(isFetched: Bool) throws {
        var rig = rig()
        let text = token(["iat": .integer(Rig.wallStart / 1_000 - 300)])
        _ = try post(isFetched ? Self.code : ["assertion": .text(text)], to: &rig)
        if isFetched { rig.finishWork(.checked(.code(.idToken(text)))) }
        rig.finishWork(.checked(.signature(.valid)))
        var issued: WallTime?
        if case .decide(.access(.assertion(let asserted, _, _)))? = rig.asked.last?.question {
            issued = asserted.issued
        }
        #expect((try #require(issued).milliseconds >= Rig.wallStart) == isFetched)
    }

    @Test("the answer says when auth_time is too old for proof", arguments: [nil, 590, 610])
    func proof(age: Int64?) throws {
        var rig = rig()
        let text = age.map { token(["auth_time": .integer(Rig.wallStart / 1_000 - $0)]) } ?? token()
        let connection = try post(["assertion": .text(text)], to: &rig)
        rig.finishWork(.checked(.signature(.valid)))
        let logIn = LogInID(device: DeviceID(1), generation: 1)
        rig.answer(.membership(.opened(OpenedLogIn(of: UserID(1), logIn))))
        let body = try #require(try rig.response(on: connection)).body
        #expect(try SessionAnswer(decoding: body).isProof == (age != 610))
    }
}
