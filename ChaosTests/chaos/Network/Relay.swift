import Base
import FaultTesting
import SystemIO

/// A TCP proxy for one connection between two nodes: two sockets, and a queue for each direction.
/// It delays, holds or damages the bytes as the `LinkRule`s say.
///
/// A class, because the keys of both sockets refer to it.
final class Relay {
    /// The bytes that one read returned. Empty for the end of the stream.
    private struct Piece {
        var bytes: Bytes
        let due: WorldTime
    }

    /// One node's socket, and what that node has sent.
    private struct Side {
        let link: Link
        var key: UInt64?
        var isOpen = false
        var hasEnded = false
        var isSuspended = false
        var pieces: ArraySlice<Piece> = []
        var bytesCount = 0
        /// With limited bandwidth: when the bytes so far will have been carried.
        var freeAt = WorldTime.start
    }

    /// Rules for this connection alone.
    var ownRules: [LinkRule] = []
    /// When the next piece is due. Pieces that a rule blocks do not count.
    private(set) var nextDue: WorldTime?
    private(set) var isOver = false
    private unowned let relays: Relays
    /// The side of the node that dialled, and then the side of the node that accepts.
    private var sides: [Side]
    private var unacknowledgedSince: WorldTime?

    /// The relay stops reading when a queue has this size. The sender then waits, as it would for a
    /// full TCP window.
    private static let queueBytesMaximum = 256 << 10
    /// Nodes set `TCP_USER_TIMEOUT` to this. The option has no effect here, because the kernel
    /// acknowledges all bytes on loopback. So the relay ends a silent connection itself.
    private static let silenceMaximum = 3 * Nanoseconds.second
    /// A narrow link carries its bytes in this many portions a second.
    private static let portionsPerSecond: Int64 = 50

    /// - Parameter key: the key of the socket that was accepted.
    init(_ link: Link, accepted key: UInt64, _ relays: Relays) {
        self.relays = relays
        sides = [Side(link: link, key: key, isOpen: true), Side(link: link.reversed)]
    }

    /// From the dialer to the acceptor.
    var link: Link { sides[0].link }
    var keys: [UInt64] { sides.compactMap(\.key) }
    var isEstablished: Bool { sides[0].isOpen && sides[1].isOpen }

    func handle(_ key: UInt64, _ event: SocketLoop.Event, at now: WorldTime) {
        let index = key == sides[0].key ? 0 : 1
        switch event {
        case .connected: sides[index].isOpen = true
        case .received(let bytes): enqueue(bytes, from: index, at: now)
        case .closed:
            (sides[index].isOpen, sides[index].hasEnded) = (false, true)
            enqueue(Bytes(), from: index, at: now)
        }
    }

    /// Passes on what is due.
    func advance(to now: WorldTime) {
        nextDue = nil
        // Close if the dialer gave up before the acceptor was dialled, or if both sides have ended.
        if sides[0].hasEnded, sides[1].key == nil || sides[1].hasEnded { return close() }
        if let refusal = relays.refusal(on: link) {
            refusal.hitsCount += 1
            return close()
        }
        var isAcknowledged = true
        for index in 0...1 where !isOver {
            let rules = rules(of: index)
            forward(from: index, under: rules, at: now)
            let waiting = sides[index].pieces.first?.bytes.count
            for rule in rules where rule.holds(waiting ?? 0) {
                if waiting != nil || sides[1].key == nil { rule.hitsCount += 1 }
                if !rule.isAcknowledging { isAcknowledged = false }
            }
            limitQueue(of: index)
        }
        guard !isOver else { return }
        unacknowledgedSince = isAcknowledged ? nil : unacknowledgedSince ?? now
        if let since = unacknowledgedSince, now >= since.advanced(by: Self.silenceMaximum) {
            return close()
        }
        // Dial the acceptor only while the link is whole: a TCP handshake needs both directions.
        if sides[1].key == nil, !relays.isCut(link) { sides[1].key = relays.dial(for: self) }
    }

    private func rules(of index: Int) -> [LinkRule] {
        let link = sides[index].link
        return relays.rules.filter { $0.links.contains(link) } + ownRules
    }

    private func enqueue(_ bytes: Bytes, from index: Int, at now: WorldTime) {
        let delay = rules(of: index).reduce(0) { $0 + $1.drawDelay(at: now) }
        sides[index].pieces.append(Piece(bytes: bytes, due: now.advanced(by: delay)))
        sides[index].bytesCount += bytes.count
    }

    private func forward(from index: Int, under rules: [LinkRule], at now: WorldTime) {
        guard let target = sides[1 - index].key, sides[1 - index].isOpen else { return }
        while let piece = sides[index].pieces.first {
            guard !rules.contains(where: { $0.holds(piece.bytes.count) }),
                relays.sockets.loop.unsentBytesCount(of: target) == 0
            else { return }
            let due = max(piece.due, sides[index].freeAt)
            guard due <= now else { return nextDue = min(due, nextDue ?? due) }
            guard !piece.bytes.isEmpty else { return close() }
            let bytes = takePortion(of: piece, from: index, under: rules, at: now)
            guard let place = ownRules.firstIndex(where: { $0.damage != nil }) else {
                relays.sockets.send(bytes, over: target)
                continue
            }
            let rule = ownRules.remove(at: place)
            relays.sockets.send(rule.damaged(bytes), over: target)
            if rule.damage == .breaks { return close() }
        }
    }

    /// Takes all of the first piece, or as much as the narrowest rule allows.
    private func takePortion(
        of piece: Piece, from index: Int, under rules: [LinkRule], at now: WorldTime
    ) -> Bytes {
        var count = piece.bytes.count
        if let rate = rules.compactMap(\.bytesPerSecond).min() {
            count = min(count, Int(rate / Self.portionsPerSecond))
            // The event loop may come late, so let the link catch up by at most one portion.
            let start = max(
                sides[index].freeAt, now.advanced(by: -Nanoseconds.second / Self.portionsPerSecond))
            sides[index].freeAt = start.advanced(by: Int64(count) * Nanoseconds.second / rate)
            for rule in rules where rule.bytesPerSecond != nil && sides[index].freeAt > now {
                rule.hitsCount += 1
            }
        }
        sides[index].bytesCount -= count
        if count == piece.bytes.count {
            sides[index].pieces.removeFirst()
        } else {
            let first = sides[index].pieces.startIndex
            sides[index].pieces[first].bytes = piece.bytes.suffix(from: count)
        }
        if sides[index].pieces.isEmpty { sides[index].pieces = [] }
        return piece.bytes.slice(0..<count)
    }

    private func limitQueue(of index: Int) {
        let isFull = sides[index].bytesCount >= Self.queueBytesMaximum
        guard let key = sides[index].key, isFull != sides[index].isSuspended else { return }
        sides[index].isSuspended = isFull
        let loop = relays.sockets.loop
        if isFull { loop.suspendReading(key) } else { loop.resumeReading(key) }
    }

    func close() {
        (isOver, nextDue) = (true, nil)
        for key in keys { relays.sockets.close(key) }
    }
}
