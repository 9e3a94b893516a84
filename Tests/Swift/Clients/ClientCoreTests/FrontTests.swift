import Base
import ChatWire
import ClientCore
import Testing

@Suite("An app in front")
struct FrontTests {
    @Test("says so at once and with each heartbeat", arguments: [true, false])
    func heartbeats(isInFront: Bool) {
        var server = ScriptedServer { $0.following = .pushes }
        server.open()
        _ = server.takeFrames()
        server.act { $0.setInFront(isInFront, at: $1, into: &$2) }
        #expect(server.takeFrames() == [.ping(push: nil, front: isInFront)])
        server.send(#"{"op":"pong","time":1}"#)
        server.wait(.seconds(20))
        #expect(server.takeFrames() == [.ping(push: nil, front: isInFront)])
    }

    @Test("says so on a connection that opens later")
    func connection() {
        var server = ScriptedServer { $0.following = .pushes }
        server.act { $0.setInFront(true, at: $1, into: &$2) }
        server.open()
        #expect(server.takeFrames().last == .ping(push: nil, front: true))
    }
}
