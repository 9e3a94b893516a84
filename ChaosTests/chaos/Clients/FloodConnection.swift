import Base
import ChatWire
import FaultTesting
import HTTPWire
import SystemIO

/// A WebSocket that keeps more sends unacknowledged than a node takes from one connection. It
/// retries a failed send as the protocol says: with the same client id, after its `after_ms` or on
/// the next connection.
///
/// One thread must send faster than the cluster can answer. So this class copies one prepared frame
/// for many messages, and decodes only few answers.
final class FloodConnection: SocketOwner {
    /// How many sends stay unacknowledged. Each has a slot. By default a node works on 256 requests
    /// of a connection, and lets 1,024 more wait.
    private static let slotsCount: Int = 1_500
    /// The frame id of the first slot. All frame ids have four digits.
    private static let firstID: Int = 1_000
    /// The end of each slot's frame: the last digits of the client id, and the frame's id.
    private static let endings: [Bytes] = (firstID..<firstID + slotsCount).map {
        Bytes(#"\#($0)","id":\#($0)}"#)
    }
    private static let okStart: Bytes = #"{"op":"ok","id":"#
    private static let errorStart: Bytes = #"{"op":"error","id":"#

    private(set) var sentCount = 0
    private(set) var repeatedCount = 0
    private(set) var acceptedCount = 0
    private(set) var refusedCount = 0
    private(set) var errors: Set<ErrorCode> = []

    private unowned let run: PlanRun
    private let user: ExtraUser
    private let address: SocketAddress
    private var key: UInt64?
    private var upgrade: HTTPResponseDecoder?
    private var decoder = FloodConnection.newDecoder
    private var isWelcomed = false
    /// The frame of each slot's unacknowledged message, without its ending.
    private var starts = [Bytes?](repeating: nil, count: FloodConnection.slotsCount)
    private var freeSlots: [Int] = Array(0..<FloodConnection.slotsCount)
    private var repeats = DeadlineQueue<Int>()
    /// The last error that was decoded, and its bytes after the id. An equal error need not be
    /// decoded again.
    private var lastError: (tail: Bytes, report: ErrorReport)?
    private var dialsAt = WorldTime.start

    private static var newDecoder: WebSocketDecoder {
        WebSocketDecoder(role: .client, limits: WebSocketLimits(messageBytesMaximum: 1 << 20))
    }

    init(_ user: ExtraUser, to address: SocketAddress, _ run: PlanRun) {
        self.user = user
        self.address = address
        self.run = run
    }

    func advance(_ random: inout SeededRandom) {
        guard let key else { return dial() }
        guard isWelcomed else { return }
        var writer = ByteWriter()
        while let slot = repeats.popDue(atNanoseconds: run.now.nanoseconds) {
            write(slot, into: &writer)
            repeatedCount += 1
        }
        if !freeSlots.isEmpty {
            let start: Bytes = newStart(&random)
            for slot in freeSlots {
                starts[slot] = start
                write(slot, into: &writer)
            }
            freeSlots = []
        }
        let bytes: Bytes = writer.take()
        if !bytes.isEmpty { run.turns.sockets.send(bytes, over: key) }
    }

    private func write(_ slot: Int, into writer: inout ByteWriter) {
        guard let start = starts[slot] else { return }
        writer.writeRaw(start)
        writer.writeRaw(Self.endings[slot])
        sentCount += 1
    }

    func close() {
        if let key { run.turns.sockets.close(key) }
        (key, isWelcomed) = (nil, false)
        for slot in starts.indices where starts[slot] != nil && !repeats.contains(slot) {
            repeats.set(slot, atNanoseconds: run.now.nanoseconds)
        }
        dialsAt = run.now.advanced(by: 200 * Nanoseconds.millisecond)
    }

    private func dial() {
        guard run.now >= dialsAt else { return }
        let key = run.turns.sockets.open(address, for: self)
        run.turns.sockets.send(user.greeting, over: key)
        (self.key, upgrade, decoder) = (key, HTTPResponseDecoder(), Self.newDecoder)
    }

    /// The start of a frame, which several slots complete with their endings. That works because a
    /// WebSocket mask of 0 changes no byte.
    private func newStart(_ random: inout SeededRandom) -> Bytes {
        let id = ClientMessageID(
            time: SystemClock.now().wall, random: (random.next(), random.next()))
        let head = #"{"op":"send","chat":"\#(user.chat.rawValue)","text":"flood","#
        let text = head + #""client_id":"\#(id)","id":\#(Self.firstID)}"#
        let frame = WebSocketEncoder.text(Bytes(text), mask: 0)
        return frame.slice(0..<frame.count - Self.endings[0].count)
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        switch event {
        case .connected: return
        case .closed: close()
        case .received(let bytes):
            do {
                try receive(bytes)
            } catch {
                run.report(Violation("AnswersAreWellFormed", "to a client of a flood: \(error)"))
                close()
            }
        }
    }

    private func receive(_ bytes: Bytes) throws {
        if var head = upgrade.take() {
            head.append(bytes)
            guard let response = try head.next() else { return upgrade = head }
            guard response.status == 101 else { return close() }
            decoder.append(head.takeRemainder())
        } else {
            decoder.append(bytes)
        }
        while key != nil, let message = try decoder.next() {
            guard case .text(let text) = message, text.count > 10 else { continue }
            // Each frame begins with its `op`.
            let name = text.slice(7..<10)
            if name.equals("wel") { isWelcomed = true }
            if name.equals("err") { try refused(by: text) }
            if name.equals("ok\""), let slot = slot(in: text, after: Self.okStart) {
                acceptedCount += 1
                free(slot)
            }
        }
    }

    private func refused(by text: Bytes) throws {
        let slot: Int? = slot(in: text, after: Self.errorStart)
        let tail: Bytes = slot == nil ? text : text.slice(Self.errorStart.count + 4..<text.count)
        if lastError?.tail != tail, case .error(_, let report) = try ServerFrame.decode(text) {
            lastError = (tail, report)
            errors.insert(report.code)
        }
        guard let slot, let report = lastError?.report else { return }
        refusedCount += 1
        switch report.code.retry {
        case .no: free(slot)
        case .same:
            let pause = Int64(report.afterMilliseconds ?? 0) * Nanoseconds.millisecond
            repeats.set(slot, atNanoseconds: run.now.advanced(by: pause).nanoseconds)
        case .reconnect, .elsewhere: close()
        }
    }

    /// Nil unless the frame answers a message that is unacknowledged.
    private func slot(in text: Bytes, after start: Bytes) -> Int? {
        guard text.count > start.count + 4, text.slice(0..<start.count) == start,
            let digits = text.slice(start.count..<start.count + 4).text, let id = Int(digits)
        else { return nil }
        let slot: Int = id - Self.firstID
        return starts.indices.contains(slot) && starts[slot] != nil ? slot : nil
    }

    private func free(_ slot: Int) {
        starts[slot] = nil
        freeSlots.append(slot)
    }
}
