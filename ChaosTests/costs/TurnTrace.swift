import Base
import ClusterNode
import Gateway

/// The times and events of one node's turns, from which another process can repeat them.
///
/// Callgrind is too slow for a large cluster. But a node is deterministic, so with this trace it
/// does the same work without the rest of its cluster. Its disk and its workers run again, so the
/// trace records only where their events came (`local`), and not their contents.
struct TurnTrace {
    private enum Kind: UInt8 {
        case local, shutdownRequested
        case clientConnected, operatorConnected, clientReceived, clientClosed
        case peerAccepted, peerDialled, peerRefused, peerReceived, peerClosed
    }

    private var writer = ByteWriter()

    mutating func add(_ events: [NodeEvent], at moment: Moment) {
        writer.write(moment.monotonic.nanoseconds)
        writer.write(moment.wall.milliseconds)
        writer.write(UInt32(events.count))
        for (kind, connection, bytes) in events.map(Self.fields) {
            writer.write(kind.rawValue)
            writer.write(connection?.rawValue ?? 0)
            writer.writeCounted(bytes ?? Bytes())
        }
    }

    mutating func take() -> Bytes { writer.take() }

    /// Replaces `inbox` with the events of the next turn, and returns that turn's time.
    static func readTurn(
        from reader: inout ByteReader, into inbox: inout [NodeEvent]
    ) throws -> Moment {
        let moment = Moment(
            monotonic: Instant(nanoseconds: try reader.read()),
            wall: WallTime(milliseconds: try reader.read()))
        var local = inbox.filter { fields(of: $0).0 == .local }[...]
        inbox.removeAll(keepingCapacity: true)
        for _ in 0..<(try reader.read(UInt32.self)) {
            let kind = Kind(rawValue: try reader.read())
            let connection = ConnectionID(try reader.read(UInt64.self))
            // Copies the bytes, so that the node frees them as it would free what a socket has
            // read.
            let bytes = try reader.readCounted().withUnsafeBytes { Bytes([UInt8]($0)) }
            guard let kind, let event = event(kind, connection, bytes) ?? local.popFirst() else {
                throw CostsFailure("the trace does not fit the node at \(moment.monotonic)")
            }
            inbox.append(event)
        }
        return moment
    }

    private static func fields(of event: NodeEvent) -> (Kind, ConnectionID?, Bytes?) {
        switch event {
        case .shutdownRequested: (.shutdownRequested, nil, nil)
        case .clientConnected(let id, .chat): (.clientConnected, id, nil)
        case .clientConnected(let id, .admin): (.operatorConnected, id, nil)
        case .clientReceived(let id, let bytes): (.clientReceived, id, bytes)
        case .clientClosed(let id): (.clientClosed, id, nil)
        case .peerAccepted(let id): (.peerAccepted, id, nil)
        case .peerDialled(let id): (.peerDialled, id, nil)
        case .peerDialFailed(let id, _): (.peerRefused, id, nil)
        case .peerReceived(let id, let bytes): (.peerReceived, id, bytes)
        case .peerClosed(let id): (.peerClosed, id, nil)
        case .storageCompleted, .workCompleted: (.local, nil, nil)
        case .coordinationClientConnected, .clientBacklog, .clientHalfClosed, .peerBacklog,
            .overdueClientReceived, .overloadChanged, .clientDistrusted, .peerRefusedKey,
            .peerFailedTLS, .settingsReloaded, .vitalsMeasured, .sampleRequested,
            .seedResolved, .storageOutOfSpace, .diskMeasured, .diskProgressed, .storageFailed:
            unreachable("a virtual cluster sends no \(event)")
        }
    }

    private static func event(_ kind: Kind, _ id: ConnectionID, _ bytes: Bytes) -> NodeEvent? {
        switch kind {
        case .local: nil
        case .shutdownRequested: .shutdownRequested
        case .clientConnected: .clientConnected(id, .chat(from: ClientAddress(host: "127.0.0.1")))
        case .operatorConnected: .clientConnected(id, .admin)
        case .clientReceived: .clientReceived(id, bytes)
        case .clientClosed: .clientClosed(id)
        case .peerAccepted: .peerAccepted(id)
        case .peerDialled: .peerDialled(id)
        case .peerRefused: .peerDialFailed(id, wasRefused: true)
        case .peerReceived: .peerReceived(id, bytes)
        case .peerClosed: .peerClosed(id)
        }
    }
}
