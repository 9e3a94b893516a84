import Base
import ChatWire
import ClientOperations
import ClusterRequests
import HTTPWire

/// Who waits for the answer to a request of long polling.
enum PollCaller: Sendable {
    case client(RequestContext)
    /// Another node has passed the request on.
    case relay(NodeID, RequestID)
}

/// The state of a long-polling session. To the rest of the gateway it looks like a WebSocket: it
/// takes the bytes that a socket would get, and keeps the frames until the client has fetched and
/// acknowledged them.
///
/// So a polled session has the same code and limits as any other. Its unacknowledged frames count
/// as the backlog of its socket: the bytes that are not sent yet.
struct PollSession: Sendable {
    /// A session ends after this time without a request.
    static let timeout: Duration = .seconds(60)
    /// An answer ends with the frame that reaches this size, so that it fits a link between nodes.
    private static let answerBytes = 1 << 20

    /// The request that waits: first the one with `hello`, then a `GET`.
    var waiting: PollCaller?
    /// Whether the waiting request must be answered now, even without frames. That is also how a
    /// ping reaches the client: its next request counts as the pong.
    var isDue = false
    private var isWelcomed = false
    private var decoder = WebSocketDecoder(
        role: .client, limits: WebSocketLimits(messageBytesMaximum: 1 << 30))
    private var frames: [Bytes] = []
    /// One element for each `entry` frame that is in `frames` or still in the connection's output.
    /// `push` is the frame's number, and `isOutdated` means that its text was edited or deleted
    /// since.
    private var entries: [(push: UInt64, entry: PushedEntry, isOutdated: Bool)] = []
    /// How many frames the client has acknowledged, and so how many came before `frames`.
    private var acknowledged: UInt64 = 0
    private(set) var backlogBytes = 0

    /// - Parameter request: the request with the client's `hello`.
    init(greetedBy request: RequestContext) { waiting = .client(request) }

    mutating func append(_ bytes: Bytes) {
        decoder.append(bytes)
        do throws(WebSocketFailure) {
            while let message = try decoder.next() {
                guard case .text(let frame) = message else {
                    isDue = true
                    continue
                }
                frames.append(frame.detached())
                backlogBytes += frame.count
            }
        } catch {
            unreachable("the gateway's own frames do not decode: \(error)")
        }
    }

    /// Call it for each entry whose frame is written.
    mutating func record(_ entry: PushedEntry, push: UInt64) {
        entries.append((push, entry, false))
    }

    /// These texts were edited or deleted, so later answers have `gap` frames in place of their
    /// `entry` frames. The client then fetches the entries as they are now.
    mutating func withdraw(_ texts: OutdatedTexts) {
        for index in entries.indices.reversed() {
            if texts.begins(after: entries[index].entry) { return }
            if texts.includes(entries[index].entry) { entries[index].isOutdated = true }
        }
    }

    /// Returns false for a number that no answer can have had.
    mutating func acknowledge(_ ack: UInt64) -> Bool {
        guard ack <= acknowledged + UInt64(frames.count) else { return false }
        guard ack > acknowledged else { return true }
        removeFirst(Int(ack - acknowledged))
        acknowledged = ack
        return true
    }

    var emptyAnswer: OperationResult {
        .body(status: 200, PolledFrames(ack: acknowledged, frames: []).encoded())
    }

    /// The waiting request with its answer, if it is time for that.
    ///
    /// - Parameter connection: nil once it is closed.
    mutating func takeAnswer(of connection: ClientConnection?, at now: WallTime) -> (
        PollCaller, OperationResult
    )? {
        guard isWelcomed ? isDue || !frames.isEmpty : connection?.isOpen != false,
            let request = waiting.take()
        else { return nil }
        isDue = false
        if isWelcomed {
            var bytes = 0
            let some = frames.prefix { frame in
                defer { bytes += frame.count }
                return bytes < Self.answerBytes
            }
            let answer = PolledFrames(
                ack: acknowledged + UInt64(some.count), frames: framesToSend(some, at: now))
            return (request, .body(status: 200, answer.encoded()))
        }
        // The first frame must be `welcome`. A stopping node may have sent `goaway` instead.
        guard connection != nil, let welcome = frames.first,
            welcome.prefix(unicodeScalars: 15).equals(#"{"op":"welcome""#)
        else {
            return (request, .refused(ErrorReport(GatewayFailure.notReady)))
        }
        isWelcomed = true
        removeFirst(1)
        return (request, .body(status: 201, welcome))
    }

    /// The frames to send, with gaps in place of entries that are outdated or have expired.
    ///
    /// - Parameter oldest: a prefix of `frames`.
    private func framesToSend(_ oldest: ArraySlice<Bytes>, at now: WallTime) -> [Bytes] {
        var records = entries[...]
        return oldest.map { frame in
            guard Self.isEntry(frame), let record = records.popFirst(),
                record.isOutdated || record.entry.hasExpired(at: now)
            else {
                return frame
            }
            return ServerFrame.gap(
                push: record.push, chat: record.entry.chat, head: record.entry.seq
            )
            .encoded()
        }
    }

    private static func isEntry(_ frame: Bytes) -> Bool {
        frame.prefix(unicodeScalars: 13).equals(#"{"op":"entry""#)
    }

    private mutating func removeFirst(_ count: Int) {
        entries.removeFirst(frames[..<count].count(where: Self.isEntry))
        for frame in frames[..<count] { backlogBytes -= frame.count }
        frames.removeFirst(count)
    }
}
