import Base
import ChatWire
import HTTPWire
import SystemIO

/// Writes and reads the WebSocket frames of the benchmark's clients. `ledger` records each message
/// under a number, and the `id` of its frame is that number plus `SendTemplate.idBase`. `tally` has
/// the run's counts and latencies. A conversation is a chat's index among the benchmark's chats.
extension LoadRun {
    mutating func sendHello(on connection: LoadConnection) {
        var hello = Hello(id: .number(0), token: connection.token)
        if asksForSummaries { hello.receipts = .summary }
        write(.hello(hello), on: connection)
    }

    mutating func ping(_ connection: LoadConnection) {
        let push = connection.lastPush
        write(.ping(push: push > 0 ? push : nil), on: connection)
        flush(connection)
    }

    /// Sends a new message to the connection's next chat.
    mutating func sendNext(on connection: LoadConnection, at now: Instant) {
        sendNew(to: connection.takeConversation(burst: settings.burst), on: connection, at: now)
    }

    mutating func sendNew(to conversation: Int, on connection: LoadConnection, at now: Instant) {
        let number = ledger.add(
            conversation: conversation, connection: connection.index, at: now)
        outstandingCount += 1
        connection.unacknowledgedCount += 1
        send(number, on: connection)
    }

    /// Sends message `number`, for the first time or again.
    mutating func send(_ number: UInt64, on connection: LoadConnection) {
        guard connection.isOpen, let link = connection.link, let record = ledger.record(number)
        else { return }
        order?.sent(number)
        if connection.transport == .http { link.pendingNumbers.append(number) }
        templates[Int(record.conversation)].write(
            number, clientID: ledger.clientID(of: number), mask: mask(), into: &link.out)
    }

    mutating func write(_ frame: ClientFrame, on connection: LoadConnection) {
        guard let link = connection.link else { return }
        var text = ByteWriter(reserving: 320)
        frame.encode(into: &text)
        link.out.append(WebSocketEncoder.text(text.take(), mask: mask()))
    }

    // MARK: Reading

    mutating func readFrames(
        _ connection: LoadConnection, _ link: LoadLink, at now: Instant
    ) throws(BenchFailure) {
        while connection.link === link {
            let found: SocketScanner.Found?
            do throws(WebSocketFailure) {
                found = try link.frames.next()
            } catch {
                return lost(connection)
            }
            switch found {
            case .acknowledged(let id, let seq):
                acknowledged(id &- SendTemplate.idBase, seq: seq, on: connection, at: now)
                record(.acknowledgement, on: connection, at: now)
            case .entry(let push, let id, let seq):
                record(.pushed(id, seq: seq ?? 0), on: connection, at: now)
                connection.lastPush = push
                delivered(id, at: now)
            case .message(.text(let frame)): try receiveWhole(frame, on: connection, at: now)
            case .message(.ping(let payload)):
                link.out.append(WebSocketEncoder.pong(payload, mask: mask()))
            case .message(.close): return lost(connection)
            case .message(.binary), .message(.pong): continue
            case nil: return
            }
        }
    }

    /// Keeps a received frame for the caller, if the caller collects `arrivals`.
    private mutating func record(
        _ found: Arrival.Found, on connection: LoadConnection, at now: Instant
    ) {
        arrivals?.append(Arrival(connection: connection.index, time: now, found: found))
    }

    mutating func acknowledged(
        _ number: UInt64, seq: UInt64, on connection: LoadConnection, at now: Instant
    ) {
        guard let record = ledger.acknowledge(number, seq: seq) else { return }
        outstandingCount -= 1
        connection.unacknowledgedCount -= 1
        if isMeasuring {
            tally.latencies.record(microseconds: Self.microseconds(now - record.sentAt))
        }
        if isSending { sendNext(on: connection, at: now) }
    }

    /// Decodes a frame that the fast `SocketScanner` has not recognized.
    private mutating func receiveWhole(
        _ bytes: Bytes, on connection: LoadConnection, at now: Instant
    ) throws(BenchFailure) {
        let frame: ServerFrame
        do throws(FrameFailure) {
            frame = try ServerFrame.decode(bytes)
        } catch {
            throw .answer("cannot decode a server's frame: \(error)")
        }
        record(.frame(frame), on: connection, at: now)
        if let push = frame.push { connection.lastPush = push }
        switch frame {
        case .welcome:
            if case .greeting = connection.phase { opened(connection) }
        case .ok(.number(let id), .sent(let receipt)):
            acknowledged(
                UInt64(clamping: id) &- SendTemplate.idBase, seq: receipt.seq.rawValue,
                on: connection, at: now)
        case .error(.number(..<0), let report) where report.code.retry == .same:
            // A negative id belongs to a request other than a message. The code that has sent it
            // retries it on the same connection.
            tally.retries[report.code.rawValue, default: 0] += 1
        case .error(.number(let id), let report):
            let number = UInt64(clamping: id) &- SendTemplate.idBase
            let isKnown = ledger.record(number) != nil
            try refused(isKnown ? number : nil, report, on: connection, at: now)
        case .error(_, let report): try refused(nil, report, on: connection, at: now)
        case .entry(_, let entry): delivered(entry.clientID, at: now)
        case .gap: tally.gapsCount += 1
        case .goaway: lost(connection)
        case .ok, .change, .receipt, .presence, .typing, .signal, .account, .pong, .unknown: break
        }
    }

    /// The connection is ready. Sends its unacknowledged messages again.
    mutating func opened(_ connection: LoadConnection) {
        connection.phase = .open
        dialsCount -= 1
        openCount += 1
        guard isSending || outstandingCount > 0 else { return }
        for number in ledger.unanswered(of: connection.index) {
            order?.markUncertain(number)
            pendingRetries.cancel(number)
            send(number, on: connection)
        }
    }

    /// Counts a pushed entry, and records how long its delivery took.
    ///
    /// - Parameter id: the entry's client id. If it is nil, the entry is only counted.
    private mutating func delivered(_ id: ClientMessageID?, at now: Instant) {
        tally.pushesCount += 1
        guard isMeasuring, let id, let number = ledger.number(of: id),
            let record = ledger.record(number)
        else { return }
        tally.deliveries.record(microseconds: Self.microseconds(now - record.sentAt))
    }

    /// Handles an error as its code says: retries the message, reconnects, or ends the run.
    ///
    /// - Parameter number: the rejected message, or nil if the error is not about a message.
    mutating func refused(
        _ number: UInt64?, _ report: ErrorReport, on connection: LoadConnection, at now: Instant
    ) throws(BenchFailure) {
        switch report.code.retry {
        case .no:
            throw .answer("a server rejected a request: \(report.code.rawValue): \(report.message)")
        case .reconnect, .elsewhere: lost(connection)
        case .same:
            tally.retries[report.code.rawValue, default: 0] += 1
            guard let number else { return lost(connection) }
            if givesUpOverloaded, report.code == .overloaded {
                outstandingCount -= 1
                connection.unacknowledgedCount -= 1
                tally.givenUpCount += 1
                return
            }
            let pause = Duration.milliseconds(report.afterMilliseconds ?? 20)
            if report.code != .overloaded { order?.markUncertain(number) }
            pendingRetries.set(number, atNanoseconds: (now + pause).nanoseconds)
        }
    }

    static func microseconds(_ duration: Duration) -> UInt64 {
        UInt64(max(0, duration.nanoseconds / 1_000))
    }
}
