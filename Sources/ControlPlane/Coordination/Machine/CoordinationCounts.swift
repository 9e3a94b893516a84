public import Base

/// The size of a coordination state machine.
public struct CoordinationCounts: Hashable, Sendable {
    /// The index of the last applied command. Everything committed up to it is counted.
    public let through: LogIndex
    /// The number of znodes.
    public let nodes: Int
    public let ephemerals: Int
    public let sessions: Int
    /// The bytes of all paths and data.
    public let contentBytes: Int
}

extension CoordinationCounts: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(through)
        for count in [nodes, ephemerals, sessions, contentBytes] { writer.write(Int64(count)) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        through = try reader.read()
        nodes = Int(try reader.read(Int64.self))
        ephemerals = Int(try reader.read(Int64.self))
        sessions = Int(try reader.read(Int64.self))
        contentBytes = Int(try reader.read(Int64.self))
    }
}
