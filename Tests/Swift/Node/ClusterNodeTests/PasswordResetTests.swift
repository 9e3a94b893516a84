import AdminWire
import Base
import ChatWire
import HTTPWire
import Hooks
import TestSupport
import Testing

@Suite("Codes for forgotten passwords")
struct PasswordResetTests {
    private var scene: HookScene

    init() throws { scene = try HookScene(nodes: 3, "password_reset") }

    @discardableResult
    private mutating func ask(for name: String) throws -> Int {
        let body = ResetCodeRequest(name: name).encoded()
        return try scene.cluster.call(APIRoute("POST", "/v1/passwords"), body, at: 0).status
    }

    private mutating func newCode() throws -> String {
        try ask(for: "anna")
        scene.cluster.pass(.milliseconds(100))
        return try #require(scene.cluster.hook.accepted.last?["code"]?.string)
    }

    private mutating func use(_ code: String, for name: String = "anna") throws -> Int {
        let body = PasswordResetRequest(name: name, code: code, password: "battery staple")
        return try scene.cluster.call(APIRoute("PUT", "/v1/passwords"), body.encoded(), at: 1)
            .status
    }

    @Test("work once, at any node, unchanged, and for one account")
    mutating func once() throws {
        let code = try newCode()
        for place in code.indices {
            let other =
                code[..<place] + (code[place] == "B" ? "C" : "B") + code[place...].dropFirst()
            #expect(try use(String(other)) == 401)
        }
        #expect(try [use(code, for: "ben"), use(code, for: "nobody")] == [401, 401])
        #expect(try [use(code), use(code)] == [200, 401])
    }

    @Test("last 15 minutes", .needsOptimizer, arguments: [(14, 200), (16, 401)])
    mutating func lifetime(minutes: Int, status: Int) throws {
        let code = try newCode()
        for node in 0..<3 { scene.cluster.nodes[node].wallOffset = Int64(minutes) * 60_000 }
        scene.cluster.pass(.seconds(5))
        #expect(try use(code) == status)
    }

    @Test("end with another address, with all tokens, and with the account")
    mutating func ends() throws {
        var code = try newCode()
        try scene.cluster.perform("PATCH /v1/users/me", #"{"email":"a@b"}"#, by: scene.anna)
        #expect(try use(code) == 401)
        code = try newCode()
        _ = try scene.cluster.ask(AdminRoutes.voidTokens(), at: 0)
        #expect(try use(code) == 401)
        code = try newCode()
        _ = try scene.cluster.ask(
            AdminRoutes.changeUser(.name("anna"), AccountChange(.disable)), at: 0)
        #expect(try use(code) == 401)
    }

    @Test("are limited for an account and for an address, and wait for a hook that fails")
    mutating func limits() throws {
        scene.cluster.hook.answer = { _ in .status(500) }
        for _ in 0..<20 { #expect(try ask(for: "anna") == 200) }
        #expect(try ask(for: "nobody") == 429)
        scene.cluster.pass(.seconds(5))
        #expect(scene.cluster.hook.posts.count == 9)
        scene.cluster.hook.answer = { _ in .status(204) }
        scene.cluster.pass(.seconds(6))
        #expect(scene.cluster.hook.accepted.count == 3)
        #expect(try ask(for: "nobody") == 200)
    }
}
