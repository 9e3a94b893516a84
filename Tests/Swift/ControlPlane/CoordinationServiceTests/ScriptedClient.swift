import Base
import ZooKeeperWire

/// A ZooKeeper client that a test controls. It keeps what it receives.
struct ScriptedClient {
    let connection: ConnectionID
    let node: Int
    private(set) var isClosed = false
    private(set) var isPaused = false
    private(set) var response: ConnectResponse?
    /// Replies and events in the order of their arrival, until `take` returns them.
    private(set) var outputs: [ZooKeeperOutput] = []
    /// The reply to a four-letter word, which has no frames.
    private(set) var text = ""
    /// Unanswered requests, in order.
    private(set) var waiting: [(xid: Xid, operation: OperationCode)] = []
    private var decoder = ZooKeeperReplyDecoder()
    private var xid: Int32 = 0
    private let sendsWord: Bool

    init(_ connection: ConnectionID, node: Int, sendsWord: Bool = false) {
        self.connection = connection
        self.node = node
        self.sendsWord = sendsWord
    }

    var session: CoordinationSessionID { response?.session ?? .none }
    var isOpen: Bool { (response?.timeoutMilliseconds ?? 0) > 0 && !isClosed }

    /// Encodes a request and returns the frame with its number.
    mutating func frame(_ request: ZooKeeperRequest) -> (bytes: Bytes, xid: Xid) {
        let number: Xid
        switch request {
        case .ping: number = .ping
        case .auth: number = .auth
        case .setWatches, .setWatches2: number = .setWatches
        default:
            xid += 1
            number = Xid(xid)
        }
        if number != .ping { waiting.append((number, request.operation)) }
        var writer = ByteWriter()
        writer.write(request: RequestFrame(request, xid: number))
        return (writer.take(), number)
    }

    /// Returns a frame with a new number and any bytes after it.
    mutating func raw(_ operation: Int32, _ record: Bytes) -> Bytes {
        xid += 1
        waiting.append((Xid(xid), .ping))
        var writer = ByteWriter()
        writer.writeBigEndian(Int32(8 + record.count))
        writer.writeBigEndian(xid)
        writer.writeBigEndian(operation)
        writer.writeRaw(record)
        return writer.take()
    }

    mutating func receive(_ bytes: Bytes) throws {
        guard !sendsWord else {
            text += bytes.text ?? ""
            return
        }
        decoder.append(bytes)
        while let output = try decoder.next() {
            switch output {
            case .connected(let connected): response = connected
            case .reply(let reply):
                outputs.append(output)
                if reply.header.xid != .ping, !waiting.isEmpty {
                    answered.append(waiting.removeFirst())
                }
            case .event: outputs.append(output)
            }
        }
    }

    /// The requests that the replies in `outputs` answer, in order.
    private(set) var answered: [(xid: Xid, operation: OperationCode)] = []

    mutating func close() { isClosed = true }
    mutating func setPaused(_ value: Bool) { isPaused = value }

    /// Returns everything received since the last call.
    mutating func take() throws -> [ReceivedMessage] {
        var received: [ReceivedMessage] = []
        for output in outputs {
            switch output {
            case .connected: break
            case .event(let event, let zxid): received.append(.event(event, zxid))
            case .reply(let reply):
                guard reply.header.xid != .ping else {
                    received.append(.pong(reply.header.zxid))
                    continue
                }
                let request = answered.isEmpty ? nil : answered.removeFirst()
                let body: ReplyBody =
                    reply.header.error == nil && request?.xid == reply.header.xid
                    ? try reply.body(answering: request?.operation ?? .ping) : .nothing
                received.append(
                    .reply(
                        Answer(
                            expected: request?.xid, header: reply.header, body: body)))
            }
        }
        outputs = []
        return received
    }
}

/// A message that a client received.
enum ReceivedMessage: Equatable {
    case event(WatchEvent, Zxid)
    case reply(Answer)
    case pong(Zxid)

    var answer: Answer? {
        if case .reply(let answer) = self { answer } else { nil }
    }

    var event: WatchEvent? {
        if case .event(let event, _) = self { event } else { nil }
    }

    /// Short text for comparing whole sequences.
    var sketch: String {
        switch self {
        case .event(let event, _): "\(event.kind) \(event.path)"
        case .pong: "pong"
        case .reply(let answer): answer.error.map { "\($0)" } ?? "ok"
        }
    }
}

struct Answer: Equatable {
    /// The number of the oldest unanswered request.
    let expected: Xid?
    let header: ReplyHeader
    let body: ReplyBody

    var error: ZooKeeperError? { header.error }

    var stat: ZnodeStat? {
        switch body {
        case .stat(let stat), .created(_, let stat), .data(_, let stat), .access(_, let stat),
            .childrenWithStat(_, let stat):
            stat
        default: nil
        }
    }

    var data: Bytes? {
        if case .data(let data, _) = body { data } else { nil }
    }
}
