import Base
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import MembershipWire
import Settings
import Testing

@Suite("Server keys on WebSockets")
struct KeyTests {
    private let key = ServerKey(
        id: DeviceID(5), bot: Rig.user(0), name: "shop", rights: [],
        created: WallTime(milliseconds: 0))

    /// A socket whose key is being looked up.
    private func greeting(_ rig: inout Rig) throws -> ConnectionID {
        let token = ServerKeyToken(secret: SHA256.hash("secret"))
        let client = try rig.openSocket()
        rig.text(#"{"op":"hello","id":1,"token":"\#(token.text.text ?? "")"}"#, on: client)
        #expect(rig.asked.map(\.question) == [.lookUp(.app(.key(hash: token.hash, for: nil)))])
        return client
    }

    @Test("frames after hello wait until the key is known")
    func waiting() throws {
        var rig = Rig()
        let client = try greeting(&rig)
        rig.text(#"{"op":"call","id":2,"method":"GET","path":"/v1/users/me"}"#, on: client)
        #expect(rig.asked.count == 1)
        var refused = rig
        refused.answer(.found(.refused(.notFound)))
        #expect(refused.asked.isEmpty && refused.closed == [client])
        rig.answer(.found(.app(.key(key, .active))))
        #expect(rig.asked.map(\.question) == [.lookUp(.ownAccount(key.bot))])
    }

    @Test("the rate of a connection does not stop a key")
    func rate() throws {
        var rig = Rig {
            $0.messagesPerSecond = 20
            $0.messagesBurst = 5
        }
        let client = try greeting(&rig)
        rig.answer(.found(.app(.key(key, .active))))
        _ = try rig.frames(on: client)
        for _ in 0..<50 { rig.text(#"{"op":"ping"}"#, on: client) }
        #expect(try rig.frames(on: client).count == 50)
        #expect(rig.closed.isEmpty)
    }

    @Test("a revocation that overtakes the look-up refuses the session")
    func overtaken() throws {
        var rig = Rig()
        let client = try greeting(&rig)
        let revocation = Revocation(
            user: key.bot, index: LogIndex(9), newestDevice: key.id, valid: [], isDisabled: false,
            lastIssued: WallTime(milliseconds: Rig.wallStart))
        rig.act { $0.revoke([revocation], at: $1, into: &$2) }
        rig.answer(.found(.app(.key(key, .active))))
        #expect(rig.closed == [client])
    }
}
