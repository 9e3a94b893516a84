import Base
import ChatWire
import Gateway
import HTTPWire
import MessageWire
import Settings
import Testing

@Suite("Whether a person is at a device")
struct AttentionTests {
    private static let front = #"{"op":"ping","front":true}"#
    private static let hidden = #"{"op":"ping","front":false}"#
    private static let mark = #"{"op":"mark","chat":"1","read":5}"#
    private static let draft = #""client_id":"\#(clientID)","text":"hi""#
    private let ada = Rig.user(0)
    private var rig = Rig()
    private let tab: ConnectionID

    init() throws { tab = try rig.session(ada) }

    /// Probes Ada. The socket sends a pong whether or not it was pinged.
    private mutating func isPresent(on socket: ConnectionID? = nil) throws -> Bool {
        let socket = socket ?? tab
        _ = try rig.messages(on: socket)
        rig.present = []
        rig.act { [ada] in $0.probe([ada], at: $1, into: &$2) }
        let isPinged = try rig.messages(on: socket) == [.ping(Bytes())]
        #expect(rig.present.isEmpty)
        rig.receive(WebSocketEncoder.pong(Bytes(), mask: 9), on: socket)
        #expect(isPinged == (rig.present == [ada]))
        return isPinged
    }

    private mutating func move(to read: UInt64, in chat: UInt64 = 1) {
        let mark = Mark(chat: ChatID(chat), user: ada, delivered: nil, read: SequenceNumber(read))
        rig.deliver(.marked(mark))
    }

    @Test(
        "a sign counts for 60 seconds, and heartbeats do not prolong it",
        arguments: [
            front, #"{"op":"send","id":2,"chat":"1",\#(draft)}"#,
            #"{"op":"edit","id":2,"chat":"1","seq":1,\#(draft)}"#,
            #"{"op":"typing","chat":"1","on":true}"#,
            #"{"op":"call","id":2,"method":"POST","path":"/v1/chats/1/messages","#
                + #""body":{\#(draft)}}"#,
        ])
    mutating func sign(frame: String) throws {
        #expect(try !isPresent())
        rig.text(frame, on: tab)
        for _ in 0..<2 {
            rig.pass(.seconds(29))
            rig.text(#"{"op":"ping"}"#, on: tab)
        }
        #expect(try isPresent())
        rig.pass(.seconds(2))
        #expect(try !isPresent())
    }

    @Test(
        "what an app sends by itself is no sign",
        arguments: [
            #"{"op":"ping","push":0}"#, hidden, #"{"op":"mark","chat":"1","delivered":5}"#,
            #"{"op":"typing","chat":"1","on":false}"#, #"{"op":"sync","id":2}"#,
            #"{"op":"get","id":2,"chat":"1"}"#,
        ])
    mutating func noSign(frame: String) throws {
        rig.text(frame, on: tab)
        move(to: 5)
        #expect(try !isPresent())
    }

    @Test mutating func `a mark is a sign once it has moved the position`() throws {
        rig.text(Self.mark, on: tab)
        rig.text(#"{"op":"mark","chat":"2","read":9}"#, on: tab)
        #expect(try !isPresent())
        move(to: 5)
        #expect(try isPresent())
    }

    @Test mutating func `a repeated mark is no sign when another device reads on`() throws {
        rig.text(Self.mark, on: tab)
        move(to: 6)
        move(to: 5, in: 2)
        #expect(try !isPresent())
    }

    @Test mutating func `leaving the front ends all signs, also a mark on its way`() throws {
        for frame in [Self.front, Self.mark, Self.hidden] { rig.text(frame, on: tab) }
        move(to: 5)
        #expect(try !isPresent())
    }

    @Test mutating func `a hidden tab does not speak for the one in front`() throws {
        let other = try rig.session(ada)
        rig.text(Self.front, on: tab)
        rig.text(Self.hidden, on: other)
        #expect(try isPresent())
        #expect(try !isPresent(on: other))
    }

    @Test(
        "an HTTP call counts for the sessions of its device",
        arguments: [
            (HTTPMethod.post, "messages", "{\(draft)}"), (HTTPMethod.put, "marks", #"{"read":5}"#),
        ], [5, 6] as [UInt64])
    mutating func call(call: (HTTPMethod, String, String), device: UInt64) throws {
        let client = rig.connect()
        try rig.request(
            call.0, "/v1/chats/1/\(call.1)", body: call.2, token: Rig.token(ada, device: device),
            on: client)
        move(to: 5)
        #expect(try isPresent() == (device == 5))
    }

    @Test mutating func `another node is told only of a person who is there`() throws {
        rig.link(2)
        for frame in [Self.hidden, Self.front] {
            rig.text(frame, on: tab)
            rig.act { [ada] in $0.receive(.probe([ada]), from: NodeID(2), at: $1, into: &$2) }
            rig.receive(WebSocketEncoder.pong(Bytes(), mask: 9), on: tab)
            #expect(rig.told.contains { $0.message == .present(ada) } == (frame == Self.front))
        }
    }
}
