import Base
import ChatWire
import ClusterRequests
import Gateway
import Testing

/// Finding the operation for a method and a path.
@Suite struct OperationTests {
    /// Calls over a WebSocket, because HTTP refuses some of these targets earlier.
    private func call(
        _ method: String, _ target: String, on client: ConnectionID, _ rig: inout Rig
    ) throws -> ErrorReport? {
        rig.text(
            #"{"op":"call","id":1,"method":"\#(method)","path":"\#(target)"}"#, on: client)
        while !rig.asked.isEmpty { rig.answer(.failed(.noQuorum)) }
        guard case .error(_, let report)? = try rig.frames(on: client).first else { return nil }
        return report
    }

    private func report(_ method: String, _ target: String) throws -> ErrorReport? {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        _ = try rig.messages(on: client)
        return try call(method, target, on: client, &rig)
    }

    @Test(
        "a method and a path that name no operation are refused",
        arguments: [
            ("GET", "/v1"), ("GET", "/v1/"), ("GET", "/v2/gateway"), ("POST", "/v1/gateway"),
            ("GET", "/v1/gateway/"), ("GET", "//v1/gateway"), ("GET", "/v1/users"),
            ("POST", "/v1/chats/4"), ("PATCH", "/v1/users/7"), ("DELETE", "/v1/chats/4/members"),
            ("PUT", "/v1/chats/4/members/7/8"), ("POST", "/v1/chats/4/members/7"),
            ("DELETE", "/v1/sessions/7/8"), ("GET", "/v1/chats/4/a/b/c/d/e/f/g/h/i"),
        ])
    func unknown(method: String, target: String) throws {
        #expect(try report(method, target)?.code == .unknownOperation)
    }

    @Test(
        "bad ids are not found and bad queries name their field",
        arguments: [
            ("GET", "/v1/chats/x/members", ErrorCode.notFound, String?.none),
            ("PUT", "/v1/chats/4/members/me", .notFound, nil),
            ("PUT", "/v1/chats/04/members/7", .notFound, nil),
            ("GET", "/v1/chats/4/messages?limit=0", .invalidField, "limit"),
            ("GET", "/v1/chats/4/messages?limit=x", .invalidField, "limit"),
            ("GET", "/v1/chats/4/messages?after=", .invalidField, "after"),
            ("GET", "/v1/chats/4/messages?after=1&before=2", .invalidField, "before"),
            ("GET", "/v1/users?name=%", .invalidField, "name"),
            ("GET", "/v1/users?name=%4", .invalidField, "name"),
            ("GET", "/v1/users?name=%FF", .invalidField, "name"),
        ])
    func refused(method: String, target: String, code: ErrorCode, field: String?) throws {
        let report = try #require(try report(method, target))
        #expect(report.code == code)
        #expect(report.field == field)
    }

    @Test func `random targets lead to an operation or a refusal`() throws {
        var random = SeededRandom(seed: 404)
        let alphabet: [UInt8] = Array("/v1chatsmembr?&=%49x".utf8)
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        _ = try rig.messages(on: client)
        for _ in 0..<5_000 {
            var target = Array("/v1/chats/4/messages?after=1".utf8)
            for _ in 0...random.below(4) {
                target[random.below(target.count)] = alphabet[random.below(alphabet.count)]
            }
            let text = String(decoding: target, as: UTF8.self)
            let report = try #require(try call("GET", text, on: client, &rig))
            #expect(
                [.notFound, .invalidField, .unknownOperation, .noQuorum].contains(report.code))
        }
    }
}
