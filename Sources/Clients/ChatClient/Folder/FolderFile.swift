/// A value that has a file in a `UserFolder`. Entries, rows and drafts are in it as the JSON of the
/// protocol, which every later release reads.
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
    /// Bounds a stored offset to the range of the time in a client id.
    private static let offsetMillisecondsMaximum: Int64 = 1 << 48

    init(from reader: inout ByteReader) throws {
        let bound = Self.offsetMillisecondsMaximum
        offsetMilliseconds = min(max(try reader.read(Int64.self), -bound), bound)
    }
}
