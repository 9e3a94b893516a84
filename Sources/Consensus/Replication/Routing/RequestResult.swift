public import Base

/// What became of a request to a replica group: at the replica, between nodes, and for the caller.
public enum RequestResult: Hashable, Sendable {
    /// The state machine's reply to a command, or its answer to a query.
    case done(Bytes)
    /// The request was not accepted and did not happen. `leader` may lead the group.
    case notLeader(leader: NodeID?)
    /// The request was not accepted, because too many requests wait. It did not happen.
    case overloaded
    /// The leader's disk is full. The command did not happen, and an immediate retry would fail
    /// too.
    case diskFull
    /// The command was in the log, but another leader's entry was committed in its place: it did
    /// not happen and never will.
    case lost
    /// The request may or may not have happened: no result arrived in time.
    case unknown
    /// The group has ended in a split, and did not carry out the request. The list is empty if this
    /// node does not know the group.
    case ended(successors: [GroupShare])

    /// The result as it is sent back to the node that made the request.
    public func encoded(for request: RequestID) -> Bytes {
        var writer = ByteWriter(reserving: 32)
        encode(for: request, into: &writer)
        return writer.take()
    }

    public func encode(for request: RequestID, into writer: inout ByteWriter) {
        writer.write(request.rawValue)
        switch self {
        case .done(let bytes):
            writer.write(atMost: 5 + bytes.count) { pen in
                pen.write(UInt8(0))
                pen.writeCounted(bytes)
            }
        case .notLeader(let leader):
            writer.write(UInt8(1))
            writer.writeOptional(leader) { $0.write($1.rawValue) }
        case .overloaded: writer.write(UInt8(2))
        case .diskFull: writer.write(UInt8(5))
        case .lost: writer.write(UInt8(3))
        case .unknown: writer.write(UInt8(4))
        case .ended(let successors):
            writer.write(UInt8(96))
            writer.write(list: successors)
        }
    }

    public static func decode(
        _ bytes: Bytes
    ) throws(DecodeFailure) -> (request: RequestID, result: RequestResult) {
        var reader = ByteReader(bytes)
        let request = RequestID(try reader.read())
        let result: RequestResult
        switch try reader.read(UInt8.self) {
        case 0: result = .done(try reader.readCounted())
        case 1:
            result = .notLeader(
                leader: try reader.readOptional { (reader) throws(DecodeFailure) in
                    NodeID(try reader.read())
                })
        case 2: result = .overloaded
        case 5: result = .diskFull
        case 3: result = .lost
        case 4: result = .unknown
        case 96: result = .ended(successors: try reader.readList())
        case let other: throw .invalid(what: "request result \(other)", offset: reader.offset - 1)
        }
        try reader.expectEnd()
        return (request, result)
    }
}
