import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import HTTPWire
import MembershipWire
import Testing

@Suite("A server key as its bot")
struct KeyGuardTests {
    private static let token = ServerKeyToken(secret: SHA256.hash("secret")).text.text ?? ""
    /// The key is device 5.
    private static let calls: [(method: HTTPMethod, path: String, body: String)] = [
        (.delete, "/v1/devices/6", "{}"),
        (.put, "/v1/devices/6/push", #"{"provider":"fcm","token":"a"}"#),
        (.delete, "/v1/devices/6/push", "{}"),
        (.put, "/v1/users/me/password", #"{"old":"an old one","new":"a long new password"}"#),
    ]

    private static func key(_ rights: [KeyRight], id: UInt64 = 5) -> ServerKey {
        ServerKey(
            id: DeviceID(id), bot: Rig.user(0), name: "shop", rights: rights,
            created: WallTime(milliseconds: 0))
    }

    /// The other key has the right.
    private static func keys(_ rights: [KeyRight]) -> ClusterResponse {
        .found(.app(.keys([key([.users], id: 6), key(rights)])))
    }

    @Test("needs the right users to change the bot's other keys", arguments: calls.indices)
    func overHTTP(index: Int) throws {
        var rig = Rig()
        let (client, call) = (rig.connect(), Self.calls[index])
        try rig.request(call.method, call.path, body: call.body, token: Self.token, on: client)
        rig.answer(.found(.app(.key(Self.key([.read]), .active))))
        var allowed = rig
        rig.answer(Self.keys([.read, .write, .members, .import]))
        #expect(try rig.response(on: client)?.status == 403)
        #expect(rig.asked.isEmpty)
        allowed.answer(Self.keys([.users]))
        #expect(try allowed.response(on: client) == nil)
        #expect(allowed.asked.count == 1)
    }

    @Test(
        "needs it on a WebSocket too, also to delete the bot",
        arguments: ["/v1/devices/6", "/v1/users/me"])
    func overSocket(path: String) throws {
        var rig = Rig()
        let client = try rig.openSocket()
        rig.text(#"{"op":"hello","id":1,"token":"\#(Self.token)"}"#, on: client)
        rig.answer(.found(.app(.key(Self.key([.read]), .active))))
        rig.text(#"{"op":"call","id":2,"method":"DELETE","path":"\#(path)"}"#, on: client)
        #expect(rig.asked.map(\.question) == [.lookUp(.app(.keys))])
        rig.answer(Self.keys([.read]))
        #expect(rig.asked.isEmpty)
        guard case .error(_, let report)? = try rig.frames(on: client).last else {
            Issue.record("the call was not refused")
            return
        }
        #expect(report.code == .notAllowed)
    }

    @Test("revokes itself without any right")
    func itself() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.delete, "/v1/devices/5", token: Self.token, on: client)
        rig.answer(.found(.app(.key(Self.key([]), .active))))
        let removal = AccountCommand(Rig.user(0), .removeDevice(DeviceID(5)))
        #expect(rig.asked.map(\.question) == [.decide(.account(removal))])
    }
}
