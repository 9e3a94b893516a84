import Base
import ChatWire
import ClientCore
import HTTPWire
import Testing

/// A client, and the server's end of its connection, which a test controls.
struct ScriptedServer {
    var client: ChatClientInstance
    var now = Moment(monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 1_000_000))
    /// The addresses that the client connected to, in order.
    var dialed: [ServerAddress] = []
    var connection: ConnectionID?
    var reports: [ChatClientReport] = []
    /// Frames from the client that no test has read yet.
    var frames: [ClientFrame] = []
    var closesCount = 0
    /// The connection that was open when the client began another one.
    private var earlier: ConnectionID?

    private var requests = HTTPRequestDecoder()
    private var messages: WebSocketDecoder?

    static let nodes = [1, 2, 3].map { ServerAddress(host: "n\($0)", port: 80) }
    static let idText = "01912d68-783e-7a03-8467-5661c1243ad4"

    init(seed: UInt64 = 1, _ change: (inout ChatClientSettings) -> Void = { _ in }) {
        var settings = ChatClientSettings(nodes: Self.nodes, token: "token")
        change(&settings)
        client = ChatClientInstance(settings: settings, seed: seed)
    }

    // MARK: - Events for the client

    mutating func act(
        _ body: (inout ChatClientInstance, Moment, inout [ChatClientDirective]) -> Void
    ) {
        var directives: [ChatClientDirective] = []
        body(&client, now, &directives)
        for directive in directives { perform(directive) }
    }

    mutating func start() { act { $0.start(at: $1, into: &$2) } }

    mutating func connect() {
        guard let connection else { return }
        act { $0.handle(.connected(connection), at: $1, into: &$2) }
    }

    mutating func receive(_ bytes: Bytes) {
        guard let connection else { return }
        act { $0.handle(.received(connection, bytes), at: $1, into: &$2) }
    }

    /// Sends a text frame to the client.
    mutating func send(_ text: String) { receive(WebSocketEncoder.text(Bytes(text))) }

    mutating func send(_ frame: ServerFrame) {
        var writer = ByteWriter()
        frame.encode(into: &writer)
        receive(WebSocketEncoder.text(writer.take()))
    }

    mutating func breakConnection() {
        guard let lost = connection else { return }
        connection = nil
        act { $0.handle(.closed(lost), at: $1, into: &$2) }
    }

    mutating func wait(_ duration: Duration) {
        now = Moment(
            monotonic: now.monotonic + duration,
            wall: WallTime(milliseconds: now.wall.milliseconds + duration.nanoseconds / 1_000_000))
        act { $0.timeDidAdvance(to: $1, into: &$2) }
    }

    /// Advances time to the client's next deadline.
    mutating func waitForDeadline() {
        guard let deadline = client.nextDeadline else { return }
        wait(max(.zero, deadline - now.monotonic))
    }

    /// Accepts the connection and the upgrade, which leads to the client's `hello`.
    mutating func upgrade() {
        connect()
        let key = takeUpgradeKey() ?? ""
        receive(
            Bytes(
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Accept: \(WebSocketHandshake.acceptKey(for: key) ?? "")\r\n"
                    + "Sec-WebSocket-Protocol: rookery.v1\r\n\r\n"))
    }

    mutating func welcome(session: Int = 5, isResumed: Bool = false, time: Int64? = nil) {
        send(
            #"{"op":"welcome","id":0,"session":"\#(session)","user":"7","device":"2","node":1,"#
                + #""ring_epoch":1,"time":\#(time ?? now.wall.milliseconds),"heartbeat_ms":20000,"#
                + #""resumed":\#(isResumed),"cursor":"c0","limits":{}}"#)
    }

    /// Starts the client and opens its connection.
    mutating func open() {
        start()
        upgrade()
        welcome()
    }

    /// Waits for the next connection after a loss, and opens it.
    mutating func reopen(session: Int = 6) {
        waitForDeadline()
        upgrade()
        welcome(session: session)
    }

    // MARK: - Output of the client

    mutating func takeFrames() -> [ClientFrame] {
        defer { frames = [] }
        return frames
    }

    mutating func takeReports() -> [ChatClientReport] {
        defer { reports = [] }
        return reports
    }

    /// The frames that are sends.
    mutating func takeSends() -> [SendFrame] {
        takeFrames().compactMap { frame in
            if case .send(let send) = frame { send } else { nil }
        }
    }

    mutating func takeGets() -> [GetFrame] {
        takeFrames().compactMap { frame in
            if case .get(let get) = frame { get } else { nil }
        }
    }

    private mutating func perform(_ directive: ChatClientDirective) {
        switch directive {
        case .connect(let connection, let address):
            earlier = self.connection
            self.connection = connection
            dialed.append(address)
            requests = HTTPRequestDecoder()
            messages = nil
        case .send(let connection, let bytes):
            #expect(connection == self.connection)
            read(bytes)
        case .close(let connection) where connection == earlier:
            earlier = nil
            closesCount += 1
        case .close(let connection):
            #expect(connection == self.connection)
            self.connection = nil
            closesCount += 1
        case .report(let report): reports.append(report)
        }
    }

    private mutating func takeUpgradeKey() -> String? {
        do throws(HTTPFailure) {
            guard let request = try requests.next() else { return nil }
            #expect(request.path == "/v1/socket")
            #expect(request.headers.list("Upgrade", contains: "websocket"))
            messages = WebSocketDecoder(
                role: .server, limits: WebSocketLimits(messageBytesMaximum: 2 << 20))
            return request.headers["Sec-WebSocket-Key"]
        } catch {
            Issue.record("the client's request is not valid HTTP: \(error)")
            return nil
        }
    }

    private mutating func read(_ bytes: Bytes) {
        guard messages != nil else { return requests.append(bytes) }
        messages?.append(bytes)
        do {
            while let message = try messages?.next() {
                if case .text(let text) = message { frames.append(try ClientFrame.decode(text)) }
            }
        } catch {
            Issue.record("the client sent malformed frames: \(error)")
        }
    }

    static func entry(_ seq: UInt64, chat: UInt64 = 4, text: String = "x") -> EntryFrame {
        var entry = EntryFrame(
            chat: ChatID(chat), seq: SequenceNumber(seq), ord: seq,
            time: WallTime(milliseconds: Int64(seq)), from: UserID(9), kind: .message)
        entry.text = Bytes(text)
        return entry
    }

    /// The positions of the reported entries.
    static func positions(in reports: [ChatClientReport]) -> [UInt64] {
        reports.compactMap { report in
            if case .entry(let entry) = report { entry.seq.rawValue } else { nil }
        }
    }
}
