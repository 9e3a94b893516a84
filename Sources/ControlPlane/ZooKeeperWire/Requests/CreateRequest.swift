public import Base

/// Creates a znode.
public struct CreateRequest: Hashable, Sendable {
    /// The four operations that create znodes. They differ in their fields and replies.
    public enum Variant: Int32, Hashable, Sendable, CaseIterable {
        /// Answered with the path alone.
        case create = 1
        case create2 = 15
        case container = 19
        /// The only one that carries a time to live.
        case timeToLive = 21

        public var operation: OperationCode {
            switch self {
            case .create: .create
            case .create2: .create2
            case .container: .createContainer
            case .timeToLive: .createTTL
            }
        }
    }

    public var variant: Variant
    /// The path, without the counter if the mode is sequential.
    public var path: ZnodePath
    /// Null and empty data are different.
    public var data: Bytes?
    /// A null list is read as an empty one.
    public var access: [AccessEntry]
    /// The flags as received; see `mode`.
    public var flags: Int32
    /// The time to live as received; 0 in all variants but `timeToLive`.
    public var timeToLiveMilliseconds: Int64

    public init(
        _ variant: Variant, path: ZnodePath, data: Bytes?,
        access: [AccessEntry] = AccessEntry.openToAll, flags: Int32,
        timeToLiveMilliseconds: Int64 = 0
    ) {
        self.variant = variant
        self.path = path
        self.data = data
        self.access = access
        self.flags = flags
        self.timeToLiveMilliseconds = timeToLiveMilliseconds
    }

    /// Creates a request with a valid mode.
    public init(
        _ variant: Variant = .create, path: ZnodePath, data: Bytes?,
        access: [AccessEntry] = AccessEntry.openToAll, mode: CreateMode,
        timeToLiveMilliseconds: Int64 = 0
    ) {
        self.init(
            variant, path: path, data: data, access: access, flags: mode.rawValue,
            timeToLiveMilliseconds: timeToLiveMilliseconds)
    }

    /// The mode that the flags stand for; nil if they are invalid.
    public var mode: CreateMode? { CreateMode(rawValue: flags) }
}

// Encodes only the request's fields, in Jute, ZooKeeper's serialisation format. The variant is in
// the header before them.
extension CreateRequest {
    func encode(into writer: inout ByteWriter) {
        path.encode(into: &writer)
        writer.writeJute(optional: data)
        writer.writeJute(vector: access)
        writer.writeBigEndian(flags)
        if variant == .timeToLive { writer.writeBigEndian(timeToLiveMilliseconds) }
    }

    init(_ variant: Variant, from reader: inout ByteReader) throws(DecodeFailure) {
        self.variant = variant
        path = try ZnodePath(from: &reader)
        data = try reader.readJuteOptional()
        access = try reader.readAccessList()
        flags = try reader.readJuteInt()
        timeToLiveMilliseconds = variant == .timeToLive ? try reader.readJuteLong() : 0
    }
}
