import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Settings
import Testing

@Suite("Access to an account, through the gateway")
struct AccessTests {
    private static let me = "/v1/users/me"
    private static let newPassword = #"{"old":"long enough","new":"quite another"}"#

    // MARK: Log-ins

    @Test("a log-in is listed, told to the others, and can be ended")
    func list() throws {
        var app = try AccountRig()
        let own = try app.logIn()
        let socket = try app.socket(of: own)
        let other = try app.logIn(beside: own)
        #expect(try app.rig.frames(on: socket) == [.account(.logIn)])
        let rows = try SessionsAnswer(
            decoding: app.call(.get, "/v1/sessions", as: own).body.encoded()
        ).logIns
        try #require(rows.map(\.isCurrent) == [false, true])
        #expect(rows.allSatisfy { $0.ip == "127.0.0.1" && $0.began != nil })
        let path = "/v1/sessions/\(rows[0].id)"
        let statuses = try [path, path, "/v1/sessions/x"].map {
            try app.call(.delete, $0, as: own).status
        }
        #expect(statuses == [204, 404, 404])
        #expect(try app.call(.get, Self.me, as: other).status == 401)
        let profile = try OwnUserAnswer(decoding: app.call(.get, Self.me, as: own).body.encoded())
        #expect(profile.accountVersion == 2 && !app.rig.closed.contains(socket))
    }

    @Test("a new password closes a stranger's socket on her own device")
    func newPassword() throws {
        var app = try AccountRig()
        let own = try app.logIn()
        let thief = try app.logIn(beside: own)
        let thiefs = try app.socket(of: thief)
        #expect(try app.call(.put, Self.me + "/password", Self.newPassword, as: own).status == 204)
        #expect(try app.rig.messages(on: thiefs).last == .close(code: 4003, reason: ""))
        #expect(try [thief, own].map { try app.call(.get, Self.me, as: $0).status } == [401, 200])
        #expect(try [thief, own].map { try app.refresh($0).status } == [401, 200])
    }

    @Test("the age limit ends a log-in and closes its socket", arguments: [0, 20])
    func age(seconds: Int) throws {
        var app = try AccountRig { $0.logInLifetime = .seconds(seconds) }
        let first = try app.logIn()
        app.rig.pass(.seconds(15))
        let own = try app.refresh(first)
        let socket = try app.socket(of: own)
        app.rig.pass(.seconds(4))
        #expect(!app.rig.closed.contains(socket))
        app.rig.pass(.seconds(2))
        let last = try app.rig.messages(on: socket).last
        #expect((last == .close(code: 4003, reason: "")) == (seconds > 0))
        #expect(try app.refresh(own).status == (seconds > 0 ? 401 : 200))
    }

    @Test(
        "a chat list has the account's version once it is above 0", arguments: [0, 7] as [UInt64])
    func version(number: UInt64) throws {
        var rig = Rig()
        let (client, user) = (rig.connect(), Rig.user(0))
        try rig.request(.get, "/v1/chats", token: Rig.token(user), on: client)
        var found = ListedChats(user: user, stream: 1, positions: [], heads: [], isDone: true)
        found.accountVersion = number
        rig.answer(.list(found))
        let body = try JSONValue.parse(try #require(try rig.response(on: client)).body)
        #expect(body["account_version"]?.double == (number == 0 ? nil : 7))
    }

    // MARK: Proof

    @Test("a token alone cannot lock the user out, or change a way in")
    func proof() throws {
        var app = try AccountRig()
        let device = try app.logIn().body["device"]?.string ?? ""
        let own = try app.oldLogIn()
        let calls: [(HTTPMethod, String, member: String)] = [
            (.patch, Self.me, #","email":"a@b""#), (.delete, Self.me, ""),
            (.delete, "/v1/devices/\(device)", ""), (.delete, "/v1/sessions/others", ""),
            (.post, Self.me + "/totp", ""), (.delete, Self.me + "/totp", ""),
        ]
        for (method, path, member) in calls {
            var copy = app
            let bare = try copy.call(method, path, "{\(member.dropFirst())}", as: own)
            #expect(bare.summary == "403 password", "\(path)")
            copy = app
            let proven = try copy.call(
                method, path, #"{"password":"long enough"\#(member)}"#, as: own)
            #expect([201, 204].contains(proven.status), "\(path)")
        }
    }

    @Test("a wrong password as proof counts as a failed log-in")
    func guesses() throws {
        var app = try AccountRig()
        let own = try app.oldLogIn()
        let answers = try (0..<12).map { _ in
            try app.call(.post, Self.me + "/totp", #"{"password":"a guess"}"#, as: own).summary
        }
        #expect(answers == Array(repeating: "401", count: 11) + ["429"])
        #expect(try app.logIn().status == 429)
    }

    // MARK: Addresses

    @Test("a code confirms an address only with the user's token, and then it is a name")
    func confirmation() throws {
        var app = try AccountRig()
        #expect(app.mails.map(\.recipient) == [AccountRig.home])
        #expect(try app.logIn(name: AccountRig.home).status == 401)
        let own = try app.oldLogIn()
        try app.call(.post, "/v1/users", #"{"name":"eve","password":"long enough"}"#)
        #expect(try app.confirm(as: nil).status == 401)
        #expect(try app.confirm(as: app.logIn(name: "eve")).summary == "401 code")
        #expect(try app.confirm(as: own).status == 204)
        #expect(try app.confirm(as: own).summary == "401 code")
        #expect(try app.logIn(name: AccountRig.home.uppercased()).status == 201)
        let found = try app.call(.get, "/v1/users?name=ada%40home.example", as: own)
        #expect(found.body.encoded() == #"{"users":[]}"#)
    }

    @Test("a token cannot redirect the reset code, which works once")
    func reset() throws {
        var app = try AccountRig()
        let thief = try app.oldLogIn()
        #expect(try app.confirm(as: thief).status == 204)
        app.mails = []
        #expect(try app.call(.patch, Self.me, #"{"email":"thief@a"}"#, as: thief).status == 403)
        #expect(try app.call(.post, Self.me + "/email", as: thief).status == 403)
        for name in ["thief@a", "ADA@home.example"] {
            let answer = try app.call(.post, "/v1/passwords", #"{"name":"\#(name)"}"#)
            #expect(answer.status == 200 && answer.body.encoded() == "{}")
        }
        #expect(app.mails.map(\.recipient) == [AccountRig.home])
        let code = app.takeCode()?.secret ?? ""
        let body = #"{"name":"ada","code":"\#(code)","password":"long enough"}"#
        #expect(
            try (0..<2).map { _ in try app.call(.put, "/v1/passwords", body).status } == [200, 401])
        #expect(try app.call(.get, Self.me, as: thief).status == 401)
    }

    @Test func `a node without the revocations does not tell which accounts exist`() throws {
        var app = try AccountRig()
        let all = GroupShare(ReplicaGroupID(1), partitions: 0..<1_024).partitions
        app.rig.act { $0.awaitRevocations(of: [all], at: $1, into: &$2) }
        let code = String(repeating: "A", count: 32)
        for name in ["ada", "nobody"] {
            let body = #"{"name":"\#(name)","code":"\#(code)","password":"long enough"}"#
            #expect(try app.call(.put, "/v1/passwords", body).status == 503)
        }
    }

    @Test("an address that nobody has confirmed gets no reset code and no notice")
    func unconfirmed() throws {
        var app = try AccountRig()
        app.mails = []
        try app.logIn()
        try app.call(.post, "/v1/passwords", #"{"name":"ada"}"#)
        #expect(app.mails.isEmpty)
    }

    @Test("an invalid address is refused")
    func invalidAddress() throws {
        var app = try AccountRig()
        let own = try app.logIn()
        app.mails = []
        let answers = try [#"a@b\r\nBcc: c@d"#, "a@b, c@d"].map {
            try app.call(.patch, Self.me, #"{"email":"\#($0)"}"#, as: own).summary
        }
        #expect(answers == ["400 email", "400 email"] && app.mails.isEmpty)
    }

    // MARK: The second factor, identities and passwords

    @Test("with a second factor, a log-in needs a code of either kind")
    func factor() throws {
        var app = try AccountRig()
        let (other, own) = (try app.logIn(), try app.logIn())
        let shown = try app.call(.post, Self.me + "/totp", as: own).body
        #expect(shown["secret"]?.string == Base32.encode(app.secret))
        let digits = (0...1).map { (ahead: UInt64) in
            let code = TOTP.code(of: app.secret, in: TOTP.step(at: app.rig.now.wall) + ahead)
            return String(String(1_000_000 + code).dropFirst())
        }
        let enabled = try app.call(.put, Self.me + "/totp", #"{"otp":"\#(digits[0])"}"#, as: own)
        let codes = try RecoveryCodesAnswer(decoding: enabled.body.encoded()).codes
        try #require(codes.count == 10)
        #expect(try app.call(.get, Self.me, as: other).status == 401)
        #expect(try app.logIn().summary == "401 otp")
        #expect(try app.logIn(password: "a guess").summary == "401")
        let typed = [
            digits[0], "\(digits[1].prefix(3)) \(digits[1].suffix(3))", codes[0].uppercased(),
            codes[0],
        ]
        let answers = try typed.map { try app.logIn(#","otp":"\#($0)""#).summary }
        #expect(answers == ["401 otp", "201", "201", "401 otp"])
    }

    private func assertion(number: Int = 0, issued: JSONValue = .null) -> String {
        let claims: JSONValue = [
            "iss": "id", "aud": "chat", "sub": "7", "exp": .integer(Rig.wallStart / 1_000 + 300),
            "jti": .text("\(number)"), "oid": "8", "iat": issued,
        ]
        let parts: [JSONValue] = [["alg": "ES384"], claims]
        return #"{"assertion":"\#(parts.map { Base64URL.encode($0.encoded()) + "." }.joined())"}"#
    }

    @Test("a linked identity opens the account, once for each ID token")
    func identities() throws {
        var app = try AccountRig()
        let (old, fresh, path) = (try app.oldLogIn(), try app.logIn(), Self.me + "/identities")
        #expect(try app.call(.post, path, assertion(), as: old).summary == "403 password")
        #expect(try app.call(.post, path, #"{"external":"4711"}"#, as: fresh).status == 403)
        let id = try #require(try app.call(.post, path, assertion(), as: fresh).body["id"]?.string)
        let rows = try IdentitiesAnswer(decoding: app.call(.get, path, as: old).body.encoded())
            .identities
        #expect(
            rows.map(\.id) == [id] && rows.map(\.issuer) == ["work"]
                && rows.map(\.external) == [nil])
        let opened = try app.call(.post, "/v1/sessions", assertion(number: 1))
        #expect(opened.body["user"]?.string == fresh.body["user"]?.string)
        app.rig.pass(.seconds(61))
        let again = try app.call(.post, "/v1/sessions", assertion(number: 1))
        #expect(again.summary == "401 assertion")
        #expect(try app.call(.delete, Self.me + "/password", as: opened).status == 204)
        #expect(try app.logIn().status == 401)
        #expect(try app.call(.delete, "\(path)/\(id)", as: opened).summary == "403")
    }

    @Test("an account keeps its user when the issuer gets a subjectClaim")
    func subjectClaim() throws {
        var app = try AccountRig()
        let first = try app.call(.post, "/v1/sessions", assertion())
        app.rig.gateway.issuers[0].subjectClaim = "oid"
        let second = try app.call(.post, "/v1/sessions", assertion())
        #expect(second.status == 201 && second.body["user"]?.string == first.body["user"]?.string)
        let listed = try app.call(.get, Self.me + "/identities", as: second).body
        #expect(try IdentitiesAnswer(decoding: listed.encoded()).identities.count == 2)
    }

    private func closeRegistration(of app: inout AccountRig) {
        var settings = GatewaySettings()
        settings.isRegistrationOpen = false
        app.rig.gateway.change(settings)
    }

    @Test(
        "while the registration is closed, only an issuer with claims creates an account",
        arguments: [false, true])
    func newUsers(hasSubjectClaim: Bool) throws {
        var app = try AccountRig()
        closeRegistration(of: &app)
        app.rig.gateway.issuers[0].subjectClaim = hasSubjectClaim ? "oid" : nil
        #expect(try app.call(.post, "/v1/sessions", assertion()).status == 403)
        #expect(app.rig.observations == [.newUserRejected(issuer: "work")])
        app.rig.gateway.issuers[0].createsAccounts = true
        #expect(try app.call(.post, "/v1/sessions", assertion()).status == 201)
        app.rig.gateway.issuers[0].createsAccounts = false
        #expect(try app.call(.post, "/v1/sessions", assertion(number: 1)).status == 201)
    }

    @Test("an issuer without claims opens a linked account, also under a new subjectClaim")
    func knownUsers() throws {
        var app = try AccountRig()
        closeRegistration(of: &app)
        let ada = try app.logIn()
        #expect(try app.call(.post, Self.me + "/identities", assertion(), as: ada).status == 201)
        for number in 1...3 {
            if number == 2 { app.rig.gateway.issuers[0].subjectClaim = "oid" }
            let opened = try app.call(.post, "/v1/sessions", assertion(number: number))
            #expect(opened.status == 201)
            #expect(opened.body["user"]?.string == ada.body["user"]?.string)
        }
    }

    @Test("after a new password, an issuer's older token is refused, and one without iat is not")
    func undatedTokens() throws {
        var app = try AccountRig()
        let ada = try app.logIn()
        #expect(try app.call(.post, Self.me + "/identities", assertion(), as: ada).status == 201)
        let body = #"{"old":"long enough","new":"even longer now"}"#
        #expect(try app.call(.put, Self.me + "/password", body, as: ada).status == 204)
        let older = assertion(issued: .integer(Rig.wallStart / 1_000 - 10))
        #expect(try app.call(.post, "/v1/sessions", older).summary == "401 assertion")
        #expect(try app.call(.post, "/v1/sessions", assertion(number: 1)).status == 201)
    }

    @Test("an app's assertion without iat does not outlast the end of the account's log-ins")
    func undatedAssertions() throws {
        var app = try AccountRig()
        var keys = SortedMap<String, Bytes>()
        keys["site"] = "secret"
        app.rig.gateway.assertions = AssertionVerifier(keys: keys)
        let now: Int64 = app.rig.now.wall.milliseconds / 1_000
        func body(issued: JSONValue) -> String {
            let claims: JSONValue = ["sub": "4711", "exp": .integer(now + 300), "iat": issued]
            let parts: [JSONValue] = [["alg": "HS256"], claims]
            let signed = parts.map { Base64URL.encode($0.encoded()) }.joined(separator: ".")
            let signature = Base64URL.encode(HMAC(key: "secret").code(for: Bytes(signed)))
            return #"{"assertion":"\#(signed).\#(signature)"}"#
        }
        let first = try app.call(.post, "/v1/sessions", body(issued: .null))
        #expect(first.status == 201)
        #expect(try app.call(.delete, "/v1/sessions/others", as: first).status < 300)
        let refused = try app.call(.post, "/v1/sessions", body(issued: .null))
        #expect(refused.summary == "401 assertion")
        #expect(refused.body["message"]?.string?.contains("sign the claim iat") == true)
        #expect(try app.call(.post, "/v1/sessions", body(issued: .integer(now))).status == 201)
    }

    @Test("a common password is refused, and so is the user's address")
    func passwords() throws {
        var app = try AccountRig()
        let own = try app.logIn()
        for password in ["lacrosse", AccountRig.home] {
            var copy = app
            let body = #"{"old":"long enough","new":"\#(password)"}"#
            let answer = try copy.call(.put, Self.me + "/password", body, as: own)
            #expect(answer.summary == "400 new")
        }
    }

    @Test("a name cannot add a parameter to the URI of a second factor")
    func factorURI() {
        #expect(
            FactorSecret("foobar", account: "a&b=c", service: "Café: 1").uri
                == "otpauth://totp/Caf%C3%A9%3A%201:a%26b%3Dc?secret=MZXW6YTBOI"
                + "&issuer=Caf%C3%A9%3A%201")
    }
}
