import Base
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Testing

@Suite("The repeat of a call that has revoked tokens")
struct RepeatedRevocationTests {
    private static let user = Rig.user(0)
    private static let key = ServerKeyToken(secret: SHA256.hash("secret")).text.text ?? ""
    private static let known = ClusterResponse.found(.revokedAt(LogIndex(9)))
    private static let notFound = ClusterResponse.membership(.refused(.notFound))
    private static let account = Account(
        user: user, name: "ada", displayName: "", email: "", hash: "$y$hash", devices: [])

    private var rig = Rig()
    private let client: ConnectionID

    init() {
        rig.showsWaits = true
        client = rig.connect()
    }

    private mutating func send(
        _ line: String, _ body: String = "", token: String? = Rig.token(user)
    )
        throws
    {
        let words = line.split(separator: " ").map(String.init)
        let method = try #require(HTTPMethod(rawValue: words[0]))
        try rig.request(method, words[1], body: body, token: token, on: client)
    }

    /// The response must wait for the query. Returns the one that follows `answer`.
    private mutating func release(
        _ scope: RevocationScope = RevocationScope(user), with answer: ClusterResponse = known
    ) throws -> HTTPResponse {
        try #require(try rig.response(on: client) == nil)
        try #require(rig.asked.map(\.question) == [.lookUp(.awaitRevocations(scope))])
        rig.answer(answer)
        return try #require(try rig.response(on: client))
    }

    private mutating func revokeToken() {
        let revocation = Revocation(
            user: Self.user, index: LogIndex(9), newestDevice: DeviceID(5), valid: [],
            isDisabled: false, lastIssued: WallTime(milliseconds: Rig.wallStart))
        rig.act { $0.revoke([revocation], at: $1, into: &$2) }
    }

    @Test("waits if the device is gone, also when the connection remembers the call")
    mutating func deviceGone() throws {
        for _ in 0..<2 {
            try send("DELETE /v1/devices/6")
            rig.answer(Self.notFound)
            #expect(try release().status == 404)
        }
    }

    @Test("waits if the password is another")
    mutating func wrongPassword() throws {
        try send("PUT /v1/users/me/password", #"{"old":"an old one","new":"a long new password"}"#)
        for _ in 0..<2 { rig.answer(.found(.account(Self.account))) }
        rig.finishWork(.verified(false))
        #expect(try ErrorReport(decoding: release().body).code == .wrongCredentials)
    }

    @Test(
        "waits if its own token is revoked",
        arguments: [
            "DELETE /v1/sessions/current", "DELETE /v1/sessions/others", "DELETE /v1/sessions/5-0",
            "DELETE /v1/devices/5", "DELETE /v1/users/me", "PUT /v1/users/me/password",
            "DELETE /v1/users/me/password", "PUT /v1/users/me/totp",
        ])
    mutating func revokedToken(line: String) throws {
        revokeToken()
        try send(line)
        #expect(try release().status == 401)
    }

    @Test("waits for all groups if its server key is unknown")
    mutating func unknownKey() throws {
        try send("DELETE /v1/sessions/current", token: Self.key)
        rig.answer(.found(.refused(.notFound)))
        #expect(try release(.allPartitions).status == 401)
    }

    @Test("waits for all groups if a reset code is refused, whether or not the account exists")
    mutating func resetCode() throws {
        let code = AccountCode(.passwordReset, for: Bytes(), until: rig.now.wall, by: Rig.signer)
            .text
        let body = #"{"name":"ada","code":"\#(code)","password":"a long new password"}"#
        for answer in [MembershipAnswer.account(Self.account), .refused(.notFound)] {
            try send("PUT /v1/passwords", body, token: nil)
            rig.answer(.found(answer))
            let report = try ErrorReport(decoding: release(.allPartitions).body)
            #expect(report.code == .wrongCredentials)
        }
    }

    @Test("waits if the password is removed already")
    mutating func removedPassword() throws {
        try send("DELETE /v1/users/me/password")
        rig.answer(.membership(.recorded))
        #expect(try release().status == 204)
    }

    @Test("waits in a call frame")
    mutating func frame() throws {
        let socket = try rig.session(Self.user)
        _ = try rig.frames(on: socket)
        rig.asked = []
        rig.text(#"{"op":"call","id":2,"method":"DELETE","path":"/v1/devices/6"}"#, on: socket)
        rig.answer(Self.notFound)
        try #require(try rig.frames(on: socket).isEmpty)
        rig.answer(Self.known)
        guard case .error(_, let report)? = try rig.frames(on: socket).last else {
            Issue.record("the call was not refused")
            return
        }
        #expect(report.code == .notFound)
    }

    @Test(
        "is to be repeated again if the wait fails", arguments: [GatewayFailure.timeout, .noQuorum])
    mutating func failedWait(failure: GatewayFailure) throws {
        try send("DELETE /v1/devices/6")
        rig.answer(Self.notFound)
        #expect(try ErrorReport(decoding: release(with: .failed(failure)).body).code.retry == .same)
    }

    @Test("lets the connection's next request go on after the wait")
    mutating func pipelined() throws {
        try send("DELETE /v1/devices/6")
        try send("GET /v1/devices")
        rig.answer(Self.notFound)
        #expect(try release().status == 404)
        #expect(rig.asked.map(\.question) == [.lookUp(.devices(of: Self.user))])
    }

    @Test("does not make other errors wait")
    mutating func others() throws {
        try send("DELETE /v1/devices/6")
        rig.answer(.failed(.timeout))
        #expect(try rig.response(on: client)?.status == 504)
        try send("DELETE /v1/devices/6", token: "forged")
        #expect(try rig.response(on: client)?.status == 401)
        revokeToken()
        try send("GET /v1/devices")
        #expect(try rig.response(on: client)?.status == 401)
        #expect(rig.asked.isEmpty)
    }
}
