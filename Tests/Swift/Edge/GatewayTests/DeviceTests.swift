import Base
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Settings
import Testing

/// Refresh tokens, log-out and the revocation of tokens.
@Suite struct DeviceTests {
    let ada = Rig.user(0)

    private func refresh(serial: UInt32 = 0, generation: UInt32 = 0) -> RefreshToken {
        RefreshToken(
            user: ada, device: DeviceID(5), generation: generation, logIn: 77, serial: serial,
            issued: WallTime(milliseconds: Rig.wallStart),
            expires: WallTime(milliseconds: Rig.wallStart + 3_600_000))
    }

    private func revocation(
        generation: UInt32 = 0, index: UInt64 = 9, isDisabled: Bool = false
    ) -> Revocation {
        Revocation(
            user: ada, index: LogIndex(index), newestDevice: DeviceID(9),
            valid: [.init(device: DeviceID(5), generation: generation)], isDisabled: isDisabled,
            lastIssued: WallTime(milliseconds: Rig.wallStart))
    }

    private func renew(_ rig: inout Rig, _ token: RefreshToken) throws -> ConnectionID {
        let client = rig.connect()
        try rig.request(
            .post, "/v1/sessions/refresh",
            body: #"{"refresh":"\#(Rig.signer.issue(token))"}"#, on: client)
        return client
    }

    private func refreshed(serial: UInt32, generation: UInt32 = 0) -> ClusterResponse {
        var opened = OpenedLogIn(of: ada, LogInID(device: DeviceID(5), generation: generation))
        opened.serial = serial
        return .membership(.opened(opened))
    }

    @Test func `a refresh token is exchanged for the next pair`() throws {
        var rig = Rig()
        let client = try renew(&rig, refresh(serial: 3, generation: 2))
        let use = RefreshUse(
            device: DeviceID(5), generation: 2, logIn: 77, serial: 3,
            issued: WallTime(milliseconds: Rig.wallStart))
        #expect(rig.commands == [.access(.refresh(ada, use, LogInTerms(ip: "127.0.0.1")))])
        rig.answer(refreshed(serial: 4, generation: 2))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 200)
        let answer = try RefreshAnswer(decoding: response.body)
        let next = try Rig.signer.verifyRefresh(
            #require(answer.refresh?.text), at: WallTime(milliseconds: Rig.wallStart))
        #expect((next.logIn, next.serial, next.generation) == (77, 4, 2))
        let access = try Rig.signer.verify(
            #require(answer.token.text), at: WallTime(milliseconds: Rig.wallStart))
        #expect((access.device, access.generation) == (DeviceID(5), 2))
    }

    @Test(
        "a refresh token that is not valid leads to the log-in",
        arguments: [
            MembershipReply.revoked(at: LogIndex(4)), .refused(.tokenRevoked), .refused(.notFound),
        ])
    func refused(reply: MembershipReply) throws {
        var rig = Rig()
        let client = try renew(&rig, refresh())
        rig.answer(.membership(reply))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 401)
        #expect(try ErrorReport(decoding: response.body).code == .unauthenticated)
    }

    @Test func `an access token is no refresh token`() throws {
        var rig = Rig()
        let client = rig.connect()
        for body in [#"{"refresh":"\#(Rig.token(ada))"}"#, #"{"refresh":"x"}"#, "{}"] {
            try rig.request(.post, "/v1/sessions/refresh", body: body, on: client)
            #expect(rig.asked.isEmpty)
            let status = try rig.response(on: client)?.status
            #expect(status == (body == "{}" ? 400 : 401))
        }
    }

    // MARK: - Revocation

    @Test func `a revoked token opens nothing, also where it was checked before`() throws {
        var rig = Rig()
        let (kept, fresh) = (rig.connect(), rig.connect())
        let token = Rig.token(ada)
        try rig.request(.get, "/v1/gateway", token: token, on: kept)
        #expect(try rig.response(on: kept)?.status == 200)
        rig.act { $0.revoke([revocation(generation: 1)], at: $1, into: &$2) }
        for client in [kept, fresh] {
            try rig.request(.get, "/v1/gateway", token: token, on: client)
            let response = try #require(try rig.response(on: client))
            #expect(try ErrorReport(decoding: response.body).code == .unauthenticated)
        }
        // Another device of the user is newer than the revocation.
        try rig.request(.get, "/v1/gateway", token: Rig.token(ada, device: 10), on: kept)
        #expect(try rig.response(on: kept)?.status == 200)
    }

    @Test(arguments: [(false, 4003), (true, 4009)] as [(Bool, UInt16)])
    func `sockets of a revoked device are closed, others stay`(
        isDisabled: Bool, code: UInt16
    ) throws {
        var rig = Rig()
        let lost = try rig.session(ada, device: 4)
        let kept = try rig.session(ada, device: 5)
        let other = try rig.session(Rig.user(1), device: 4)
        for client in [lost, kept, other] { _ = try rig.messages(on: client) }
        rig.act { $0.revoke([revocation(isDisabled: isDisabled)], at: $1, into: &$2) }
        #expect(try rig.messages(on: lost).last == .close(code: code, reason: ""))
        #expect(rig.closed == (isDisabled ? [lost, kept] : [lost]))
        let again = try rig.session(ada, device: 4)
        #expect(try rig.messages(on: again).last == .close(code: 4003, reason: ""))
    }

    @Test func `an older revocation changes nothing`() throws {
        var rig = Rig()
        rig.act { $0.revoke([revocation(index: 9)], at: $1, into: &$2) }
        rig.act { $0.revoke([revocation(generation: 1, index: 8)], at: $1, into: &$2) }
        let client = rig.connect()
        try rig.request(.get, "/v1/gateway", token: Rig.token(ada), on: client)
        #expect(try rig.response(on: client)?.status == 200)
    }

    @Test func `the app of a device is recorded with its new tokens`() throws {
        var rig = Rig()
        let hello =
            #"{"op":"hello","id":1,"client":{"name":"Harbor","version":"2"},"token":"#
        for wait in [Duration.zero, .seconds(601)] {
            rig.pass(wait)
            let client = try rig.openSocket()
            rig.text(hello + #""\#(Rig.token(ada))"}"#, on: client)
        }
        let client = ClientDescription(name: "Harbor", version: "2")
        #expect(
            rig.asked.map(\.question) == [
                .decide(.account(AccountCommand(ada, .describeDevice(DeviceID(5), client)))),
                // The first session has ended for want of heartbeats.
                .decide(.seen([LastSeen(ada, at: WallTime(milliseconds: Rig.wallStart + 76_000))])),
            ])
    }

    // MARK: - Pages

    @Test func `a page keeps its refresh token in a cookie`() throws {
        var rig = Rig()
        let client = rig.connect()
        let page = [("Origin", "http://127.0.0.1:8081"), ("Content-Type", "application/json")]
        let cookie = "a=b; rookery_refresh=\(Rig.signer.issue(refresh()))"
        try rig.request(
            .post, "/v1/sessions/refresh", body: "{}", headers: page + [("Cookie", cookie)],
            on: client)
        rig.answer(refreshed(serial: 1))
        let response = try #require(try rig.response(on: client))
        #expect(try RefreshAnswer(decoding: response.body).refresh == nil)
        let set = try #require(response.headers["Set-Cookie"])
        #expect(set.hasPrefix("rookery_refresh="))
        #expect(set.hasSuffix("; Path=/v1/sessions; Max-Age=2592000; HttpOnly; SameSite=Strict"))
        // The new cookie works in its turn.
        try rig.request(
            .post, "/v1/sessions/refresh", body: "{}",
            headers: page + [("Cookie", String(set.prefix { $0 != ";" }))], on: client)
        rig.answer(refreshed(serial: 2))
        #expect(try rig.response(on: client)?.status == response.status)
        // Pages of other sites cannot use it.
        for headers in [[("Origin", "http://evil.example"), page[1]], [page[1]], [page[0]]] {
            try rig.request(
                .post, "/v1/sessions/refresh", body: "{}",
                headers: headers + [("Cookie", cookie)], on: client)
            #expect(try rig.response(on: client)?.status == 400)
        }
    }

    @Test func `only listed sites may use the API once there is a list`() throws {
        let app = "https://app.example"
        for (allowed, origin, status) in [
            ([], "https://x.example", 200), ([app], app, 200), ([app], "https://x.example", 403),
            ([app], "http://127.0.0.1:8082", 200), ([app], nil, 200),
        ] as [([String], String?, Int)] {
            var rig = Rig { $0.originsAllowed = allowed }
            let client = rig.connect()
            let headers = origin.map { [("Origin", $0)] } ?? []
            try rig.request(
                .get, "/v1/gateway", token: Rig.token(ada), headers: headers, on: client)
            let response = try #require(try rig.response(on: client))
            #expect(response.status == status)
            let isShown = origin == app && !allowed.isEmpty
            #expect(response.headers["Access-Control-Allow-Origin"] == (isShown ? app : nil))
        }
        var rig = Rig { $0.originsAllowed = [app] }
        let client = rig.connect()
        try rig.request(.options, "/v1/chats", headers: [("Origin", app)], on: client)
        let preflight = try #require(try rig.response(on: client))
        #expect(preflight.status == 204)
        #expect(preflight.headers["Access-Control-Allow-Methods"]?.contains("PATCH") == true)
        #expect(preflight.headers["Vary"] == "Origin")
    }
}
