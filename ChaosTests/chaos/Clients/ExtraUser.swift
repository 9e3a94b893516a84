import Base
import ChatWire
import ClientCore
import HTTPWire
import SystemIO

/// A user beside those of the workload, alone in a group chat.
struct ExtraUser {
    let token: Bytes
    let chat: ChatID

    /// Registers users with the names `prefix0`, `prefix1` and so on. It waits, and runs the event
    /// loop meanwhile.
    static func register(_ count: Int, named prefix: String, in run: PlanRun) throws(ChaosFailure)
        -> [ExtraUser]
    {
        let address = run.files[run.members[0]].clients
        let password = Bytes("correct horse battery staple")
        let names = (0..<count).map { "\(prefix)\($0)" }
        let registrations = names.map {
            NodeRequest(.createUser(UserRequest(name: $0, password: password)), to: address)
        }
        // Ignore the answers, because a retry finds its name taken. If a registration has really
        // failed, the log-in fails too.
        _ = try run.turns.ask(registrations, "register further users")
        let logIns = names.map {
            NodeRequest(.openSession(SessionRequest(name: $0, password: password)), to: address)
        }
        let tokens = try run.turns.ask(logIns, "log further users in", as: SessionAnswer.self)
            .map(\.token)
        let group = ConversationRequest.group(GroupRequest(title: prefix, members: []))
        let creations = tokens.map { NodeRequest(.createChat(group, token: $0), to: address) }
        let chats = try run.turns.ask(creations, "open further chats", as: ConversationAnswer.self)
        return zip(tokens, chats).map { ExtraUser(token: $0, chat: $1.chat) }
    }

    /// The request that opens a WebSocket.
    static let upgrade: Bytes = {
        let fields = WebSocketHandshake.requestFields(
            nonce: "0123456789abcdef", subprotocol: "rookery.v1")
        let lines = fields.map { "\($0.name): \($0.value)\r\n" }.joined()
        return Bytes("GET /v1/socket HTTP/1.1\r\nHost: chaos\r\n\(lines)\r\n")
    }()

    /// The `upgrade` request, followed by the frame `hello` that begins the user's session.
    var greeting: Bytes {
        var writer = ByteWriter()
        ClientFrame.hello(Hello(id: nil, token: token)).encode(into: &writer)
        return Bytes(Self.upgrade.array + WebSocketEncoder.text(writer.take(), mask: 0).array)
    }
}
