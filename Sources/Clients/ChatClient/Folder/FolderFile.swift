/// A value that is stored as one file in a `UserFolder`. Entries, rows of the chat list and unsent
/// messages are stored as the JSON of the client protocol, because every later release can read
/// that.
protocol FolderFile {
    static var kind: UserFolder.Kind { get }
    /// The name of the file, without its extension.
    var name: String { get }

    init(from reader: inout ByteReader) throws
    func encode(into writer: inout ByteWriter)
}

/// The cluster's clock minus the device's, so that messages also expire on time offline.
struct StoredClock: FolderFile {
    static let kind = UserFolder.Kind.clock
    let name = "cluster"
    let offsetMilliseconds: Int64

    func encode(into writer: inout ByteWriter) { writer.write(offsetMilliseconds) }
}

extension StoredClock {
    /// The `client_id` of each message contains the cluster's time in milliseconds, in 48 bits. So
    /// a larger stored offset is cut to this.
    private static let offsetMillisecondsMaximum: Int64 = 1 << 48

    init(from reader: inout ByteReader) throws {
        let bound = Self.offsetMillisecondsMaximum
        offsetMilliseconds = min(max(try reader.read(Int64.self), -bound), bound)
    }
}

/// Says that the folder's unsent messages are left from a log-in whose token was refused.
struct EndedLogIn: FolderFile {
    static let kind = UserFolder.Kind.ended
    let name = "log-in"
    /// The cursor of the erased list of chats. It shows at the next log-in whether the cluster has
    /// lost data since.
    let cursor: Bytes?

    func encode(into writer: inout ByteWriter) {
        writer.writeOptional(cursor) { $0.writeCounted($1) }
    }
}

extension EndedLogIn {
    init(from reader: inout ByteReader) throws {
        let hasCursor: Bool = try reader.readBool()
        cursor = try hasCursor ? .some(reader.readCounted()) : .none
    }
}
