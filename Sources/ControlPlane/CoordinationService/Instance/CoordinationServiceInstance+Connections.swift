public import Coordination
public import Base
import Settings
import ZooKeeperWire

// Events of the sockets of ZooKeeper clients. A `slot` is a connection's index in `table`. A
// connection's backlog is its unsent output.
extension CoordinationServiceInstance {
    /// A client has connected.
    ///
    /// - Parameters:
    ///   - address: `127.0.0.1:36880`, or `[::1]:36880`.
    ///   - identities: identities besides the address. The cluster's own clients, which have no
    ///     socket, pass an identity of the scheme `rookery`. The limits for each host do not apply
    ///     to them.
    public mutating func connected(
        _ id: ConnectionID, address: Bytes, identities: [AccessIdentity] = [], at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        guard table.slot(of: id) == nil else { return }
        let host = Self.host(of: address)
        let maximum = settings.connectionsPerHostMaximum
        let isInternal = !identities.isEmpty
        guard isInternal || maximum == 0 || table.count(from: host) < maximum else {
            directives.append(.observe(.connectionRefused(host: host)))
            directives.append(.close(id))
            return
        }
        var known = identities
        known.append(AccessIdentity(scheme: "ip", id: host))
        var connection = ClientConnection(
            id, address: address, host: host, identities: known, at: moment)
        connection.isInternal = isInternal
        table.insert(connection)
    }

    /// Bytes arrived from a client.
    public mutating func received(
        _ bytes: Bytes, on id: ConnectionID, machine: CoordinationMachine, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        guard let slot = table.slot(of: id), table[slot].takesRequests else { return }
        // Only a frame's first bytes restart the timeout, so that a client cannot keep a connection
        // by sending a frame byte by byte.
        if table[slot].isOpen, table[slot].decoder.heldBytes == 0 {
            table[slot].lastReceivedAt = moment.monotonic
        }
        recordActivity(slot)
        table[slot].decoder.append(bytes)
        readFrames(slot, machine, into: &directives)
    }

    /// A socket's output has grown or shrunk to `bytes`.
    public mutating func backlogChanged(
        _ id: ConnectionID, bytes: Int, machine: CoordinationMachine, at moment: Moment,
        into directives: inout [CoordinationServiceDirective]
    ) {
        advanceClock(to: moment, into: &directives)
        guard let slot = table.slot(of: id) else { return }
        if table[slot].isPaused, bytes < table[slot].backlogBytes {
            // The node does not read a paused connection's pings. The client is reading its
            // replies, so that counts as activity instead.
            table[slot].lastReceivedAt = now.monotonic
            recordActivity(slot)
        }
        table[slot].backlogBytes = bytes
        if bytes > settings.backlogBytesMaximum {
            closeStuck(slot, into: &directives)
        } else if bytes > settings.backlogBytesPausing {
            table[slot].isBacklogged = true
        } else if table[slot].isBacklogged, bytes <= settings.backlogBytesPausing / 2 {
            table[slot].isBacklogged = false
            advance(slot, machine, into: &directives)
            resume(slot, machine, into: &directives)
        }
    }

    /// A connection was closed by its client or broke. Its session continues.
    public mutating func closed(_ id: ConnectionID) {
        guard let slot = table.slot(of: id) else { return }
        forget(slot)
    }

    // MARK: Frames

    /// Handles the frames that have arrived, as long as the connection may have more unanswered
    /// requests.
    private mutating func readFrames(
        _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        let id = table[slot].id
        while table[slot].id == id, table[slot].isLive, table[slot].takesRequests {
            guard canAcceptMore(slot) else { return pause(slot, into: &directives) }
            let input: ZooKeeperInput?
            do throws(ZooKeeperStreamFailure) {
                input = try table[slot].decoder.next()
            } catch {
                // ZooKeeper closes such a connection without a reply, and clients report
                // ConnectionLoss.
                directives.append(.observe(table[slot].observation(of: error)))
                return drop(slot, into: &directives)
            }
            guard let input else { return limitUnfinished(slot, into: &directives) }
            table[slot].lastReceivedAt = now.monotonic
            switch input {
            case .request(let frame): accept(frame, slot, machine, into: &directives)
            case .handshake(let request): beginHandshake(request, slot, machine, into: &directives)
            // A four-letter word, such as `ruok`.
            case .word(let word):
                table[slot].stage = .answeringWord
                directives.append(.word(id, word))
            }
        }
    }

    /// Closes the connection if the incomplete requests of its host now take too many bytes.
    private mutating func limitUnfinished(
        _ slot: Int, into directives: inout [CoordinationServiceDirective]
    ) {
        guard table.countUnfinished(slot),
            table.usage(ofHostAt: slot).unfinishedBytes > settings.unfinishedBytesPerHostMaximum
        else { return }
        directives.append(
            .observe(.hostLimited(host: table[slot].host, setting: "unfinishedBytesPerHostMaximum"))
        )
        drop(slot, into: &directives)
    }

    private func canAcceptMore(_ slot: Int) -> Bool {
        !table[slot].isBacklogged && table[slot].queue.count < settings.outstandingMaximum
            && table[slot].queue.bytes < Self.outstandingBytesMaximum
    }

    /// The node stops reading from a connection whose unanswered requests have this many bytes.
    private static let outstandingBytesMaximum = 4 << 20

    private mutating func pause(
        _ slot: Int, into directives: inout [CoordinationServiceDirective]
    ) {
        guard !table[slot].isPaused else { return }
        table[slot].isPaused = true
        directives.append(.pause(table[slot].id))
    }

    /// Resumes reading from a paused connection once half of its requests are answered.
    mutating func resume(
        _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        guard table[slot].isLive, table[slot].isPaused, !table[slot].isBacklogged,
            table[slot].queue.count <= settings.outstandingMaximum / 2,
            table[slot].queue.bytes <= Self.outstandingBytesMaximum / 2
        else { return }
        table[slot].isPaused = false
        directives.append(.resume(table[slot].id))
        readFrames(slot, machine, into: &directives)
    }

    private static func host(of address: Bytes) -> Bytes {
        let array = address.array
        guard let colon = array.lastIndex(of: UInt8(ascii: ":")) else { return address }
        var host = array[..<colon]
        if host.first == UInt8(ascii: "["), host.last == UInt8(ascii: "]") {
            host = host.dropFirst().dropLast()
        }
        return Bytes(Array(host))
    }
}
