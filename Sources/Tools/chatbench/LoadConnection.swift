import Base
import HTTPWire
import SystemIO

/// One simulated client of a benchmark run, with the state of its connection. It outlives its
/// sockets, each of which is a `LoadLink`.
final class LoadConnection {
    enum Phase {
        /// Not connected; connects at this moment.
        case waiting(until: Instant)
        case connecting
        /// The WebSocket request was sent.
        case upgrading
        /// `hello` was sent.
        case greeting
        /// `welcome` was received; over HTTP, the connection is open.
        case open
    }

    let index: Int
    let token: Bytes
    /// The chats to which this client writes in turn, as indices into the run's chats. Empty for a
    /// client that only receives.
    let conversations: [Int]
    let transport: LoadSettings.Transport
    var server: SocketAddress
    /// For a WebSocket with TLS: the name that the server's certificate must have.
    var tls: (host: String, trust: TLSTrust)?
    var phase: Phase
    var link: LoadLink?
    /// How many sockets this client has had. A socket's key in the poll contains this number, so
    /// events of earlier sockets are ignored.
    var generation: UInt64 = 0
    /// The number of the last frame that the server has pushed. The next ping reports it.
    var lastPush: UInt64 = 0
    var unacknowledgedCount = 0
    /// Selects the element of `conversations` that gets the current messages.
    private var turn = 0
    /// How many more messages go to that chat.
    private var burstCount = 0

    init(
        index: Int, token: Bytes, conversations: [Int], server: SocketAddress,
        transport: LoadSettings.Transport
    ) {
        self.index = index
        self.token = token
        self.conversations = conversations
        self.server = server
        self.transport = transport
        phase = .waiting(until: Instant(nanoseconds: 0))
        // Devices of one sender start at different chats.
        turn = index
    }

    var isOpen: Bool {
        if case .open = phase { true } else { false }
    }

    var isReceiver: Bool { conversations.isEmpty }

    /// - Parameter burst: how many messages in a row go to one conversation.
    func takeConversation(burst: Int) -> Int {
        if burstCount == 0 { (turn, burstCount) = (turn + 1, burst) }
        burstCount -= 1
        return conversations[turn % conversations.count]
    }
}

/// One socket of a client, with its unparsed input and unsent output.
///
/// A class, because it owns a descriptor and is replaced when the connection is lost.
final class LoadLink {
    /// Fits a welcome, or an entry with the longest text and every character escaped.
    private static let messageBytesMaximum = 8 << 20

    let key: UInt64
    let socket: StreamSocket
    /// The random key of the WebSocket handshake.
    let nonce: Bytes
    var out = OutgoingBytes()
    /// Decodes the response to the WebSocket handshake.
    var upgrade = HTTPResponseDecoder()
    var frames: SocketScanner
    var answers = AnswerScanner()
    /// Numbers of the messages whose HTTP responses are outstanding, in the order of the responses.
    var pendingNumbers: [UInt64] = []
    /// Whether the poll also reports when the socket can be written.
    var awaitsWriting = true
    var tls: TLSSession?
    private var encrypted = OutgoingBytes()

    init(key: UInt64, socket: consuming StreamSocket, nonce: Bytes, readsClientIDs: Bool) {
        self.key = key
        self.socket = socket
        self.nonce = nonce
        frames = SocketScanner(
            readsClientIDs: readsClientIDs, messageBytesMaximum: Self.messageBytesMaximum)
    }

    /// Writes as much as the kernel takes now, and returns whether that was all.
    func flush() throws -> Bool {
        guard let tls else {
            if !out.isEmpty { try out.flush(to: socket) }
            return out.isEmpty
        }
        tls.send(out.withBytes { Bytes(Array($0)) })
        out = OutgoingBytes()
        encrypted.append(try tls.takeOutgoing())
        if !encrypted.isEmpty { try encrypted.flush(to: socket) }
        return encrypted.isEmpty
    }
}
