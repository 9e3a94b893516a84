public import Base

/// The content of a data directory, as the input of recovery.
public struct StoredFiles: Sendable {
    /// The files' bytes, zeros where they cannot be read. Recovery needs the bytes only of
    /// snapshots and of the write-ahead log's files that are in use. For other files, such as
    /// damaged segments that were set aside, it looks only at the names.
    public var contents: SortedMap<FileName, Bytes>
    /// The sizes of files whose bytes were not read: history files, and the spare files that wait
    /// to become segments.
    public var unreadBytes: SortedMap<FileName, Int> = SortedMap()
    /// The files for which a read failed.
    public var unreadable: SortedMap<FileName, ReadFailure>
    /// The disk's free space; nil if it is unknown.
    public var freeBytes: Int?

    public init(
        _ contents: SortedMap<FileName, Bytes> = SortedMap(),
        unreadable: SortedMap<FileName, ReadFailure> = SortedMap(), freeBytes: Int? = nil
    ) {
        self.contents = contents
        self.unreadable = unreadable
        self.freeBytes = freeBytes
    }

    /// The size of a file, read or not.
    public func byteCount(of name: FileName) -> Int {
        unreadBytes[name] ?? contents[name]?.count ?? 0
    }
}

/// The system's refusal to read a file, or a part of one.
public struct ReadFailure: Hashable, Sendable {
    /// The first byte that could not be read.
    public let offset: Int
    /// The system's error number.
    public let code: Int32

    public init(offset: Int, code: Int32) {
        self.offset = offset
        self.code = code
    }
}
