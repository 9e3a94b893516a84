import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Testing

@Suite("An operator lists and ends the ways into an account")
struct AdminAccessTests {
    private var scene: HookScene

    init() throws { scene = try HookScene("account", "email_confirmation") }

    private mutating func read<Shape: AdminShape>(_ call: AdminCall<Shape>) throws -> Shape {
        try Shape.decode(try scene.cluster.ask(call, at: 0).body)
    }

    private mutating func change(_ change: AccountChange, of name: String = "anna") throws -> String
    {
        let response = try scene.cluster.ask(AdminRoutes.changeUser(.name(name), change), at: 0)
        return response.status == 200 ? "done" : try AdminError.decode(response.body).message
    }

    private var audited: [String] {
        scene.cluster.nodes[0].observations.compactMap {
            if case .audit(let change) = $0 { change.description } else { nil }
        }
    }

    @Test("one log-in ends, and the other stays")
    mutating func logIns() throws {
        _ = try read(AdminRoutes.issueToken(TokenRequest(name: "anna", device: "a test")))
        let before = try read(AdminRoutes.userLogIns(.name("anna"))).logIns.map(\.id)
        try #require(before.count == 2)
        #expect(try change(AccountChange(.revokeLogIn, id: before[0])) == "done")
        #expect(audited.last == "audit: admin token: revoke-login \(scene.anna.user): done")
        #expect(try read(AdminRoutes.userLogIns(.name("anna"))).logIns.map(\.id) == [before[1]])
        for id in [before[0], "phone", ""] {
            let message = try change(AccountChange(.revokeLogIn, id: id))
            #expect(message.hasPrefix("the user has no such log-in"))
        }
    }

    @Test("an account keeps one way to log in, and the hook hears of each change")
    mutating func lastWay() throws {
        let refusal = "the account would be left without a way to log in"
        #expect(try change(AccountChange(.removePassword)) == refusal)
        var eva = UserImport(name: "eva", displayName: "Eva", hash: "a hash")
        eva.external = "e-1"
        _ = try read(AdminRoutes.importUser(eva))
        let identities = try read(AdminRoutes.userIdentities(.name("eva"))).identities
        try #require(identities.map(\.external) == ["e-1"])
        #expect(try change(AccountChange(.removePassword), of: "eva") == "done")
        #expect(try read(AdminRoutes.user(.name("eva"))).access?.hasPassword == false)
        scene.cluster.pass(.milliseconds(100))
        #expect(scene.cluster.hook.accepted.last?["change"]?.string == "password")

        let unlink = AccountChange(.unlink, id: identities[0].id)
        #expect(try change(unlink, of: "eva") == refusal)
        #expect(try change(AccountChange(.resetPassword, hash: "another"), of: "eva") == "done")
        #expect(try change(unlink, of: "eva") == "done")
        #expect(try change(unlink, of: "eva").hasPrefix("the user has no such identity"))
    }

    @Test("a reset ends a second factor that is not turned on yet")
    mutating func secondFactor() throws {
        try scene.cluster.perform("POST /v1/users/me/totp", "{}", by: scene.anna)
        #expect(try change(AccountChange(.resetFactor)) == "done")
        let response = try scene.cluster.call(
            APIRoute("PUT", "/v1/users/me/totp"), #"{"otp":"123456"}"#, by: scene.anna, at: 0)
        #expect(response.body.text?.contains("ask for a new secret first") == true)
    }

    @Test("an address names the account once it is confirmed")
    mutating func address() throws {
        let address = "anna@example.org"
        try scene.cluster.perform("PATCH /v1/users/me", #"{"email":"\#(address)"}"#, by: scene.anna)
        #expect(try read(AdminRoutes.user(.name("anna"))).access?.standing == .entered)
        #expect(try change(AccountChange(.resetFactor), of: address) == "no such user")
        scene.cluster.pass(.milliseconds(100))
        let codes = scene.cluster.hook.accepted.compactMap { $0["code"]?.string }
        let code = try #require(codes.last)
        try scene.cluster.perform("PUT /v1/users/me/email", #"{"code":"\#(code)"}"#, by: scene.anna)
        #expect(try read(AdminRoutes.user(.name(address))).access?.standing == .confirmed)
        #expect(try change(AccountChange(.resetFactor), of: address) == "done")
    }
}
