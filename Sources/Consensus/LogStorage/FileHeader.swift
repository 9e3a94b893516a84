import Base

/// The beginning of every log segment, snapshot and history file. These 20 bytes mean the same in
/// all formats, so a program can tell a newer file from a damaged one.
///
///     0  magic  8  version  12  checksum of the header  16  header's length
///
/// The numbers are byte offsets. The version is the cluster format plus one.
package struct FileHeader {
    static let bytesMinimum = 20
    private static let checksumOffset = 12

    /// The cluster format as a plain number, because a newer program may have written it.
    let format: Int
    /// The length of the whole header, including the fields that follow these 20 bytes.
    let bytes: Int

    /// - Throws: if `file` does not begin with a whole header.
    init(of file: Bytes, magic: UInt64) throws(DecodeFailure) {
        var reader = ByteReader(file)
        guard try reader.read(UInt64.self) == magic else {
            throw .invalid(what: "another magic number", offset: 0)
        }
        format = Int(try reader.read(UInt32.self)) - 1
        let expected: UInt32 = try reader.read()
        let count = Int(try reader.read(UInt32.self))
        guard count >= Self.bytesMinimum, count <= file.count else {
            throw .invalid(what: "header of \(count) bytes", offset: 16)
        }
        guard file.slice(0..<count).withUnsafeBytes({ Self.checksum($0) }) == expected else {
            throw .invalid(what: "header with a wrong checksum", offset: 0)
        }
        bytes = count
    }

    /// The file's format.
    ///
    /// - Throws: `otherFormat` if it is not among `formats`.
    func format(
        of file: FileName, among formats: ClosedRange<ClusterFormat>
    ) throws(LogStorageFailure) -> ClusterFormat {
        guard let number = UInt8(exactly: format), formats.contains(ClusterFormat(number)) else {
            throw .otherFormat(file: file, found: format, supported: formats)
        }
        return ClusterFormat(number)
    }

    // MARK: Writing

    /// Writes the first 20 bytes. `finish` fills in length and checksum.
    package static func begin(magic: UInt64, format: ClusterFormat, into writer: inout ByteWriter) {
        writer.write(magic)
        writer.write(UInt32(format.rawValue) + 1)
        writer.write(UInt32(0))
        writer.write(UInt32(0))
    }

    /// Fills in the length and checksum of the header that reaches from `start` to the writer's
    /// end. Returns the length.
    package static func finish(from start: Int, in writer: inout ByteWriter) -> Int {
        let count = writer.count - start
        writer.overwrite(UInt32(count), at: start + 16)
        let checksum = writer.withUnsafeBytes {
            Self.checksum(UnsafeRawBufferPointer(rebasing: $0[start...]))
        }
        writer.overwrite(checksum, at: start + checksumOffset)
        return count
    }

    /// The checksum covers the whole header except its own field.
    private static func checksum(_ header: UnsafeRawBufferPointer) -> UInt32 {
        let before = CRC32C.checksum(
            of: UnsafeRawBufferPointer(rebasing: header[..<checksumOffset]))
        return CRC32C.checksum(
            of: UnsafeRawBufferPointer(rebasing: header[(checksumOffset + 4)...]), after: before)
    }
}

extension WriteAheadLog {
    /// The newest format of the log's files; `ClusterFormat.first` if there are no files.
    ///
    /// Recovery calls this before it changes anything, so that files of a newer program stay intact
    /// for that program.
    ///
    /// - Throws: `otherFormat` for a file that is intact but in none of `formats`.
    static func newestFormat(
        of files: SortedMap<FileName, Bytes>, among formats: ClosedRange<ClusterFormat>
    ) throws(LogStorageFailure) -> ClusterFormat {
        var newest = ClusterFormat.first
        for (name, file) in files {
            guard let header = header(of: file, named: name) else { continue }
            newest = max(newest, try header.format(of: name, among: formats))
        }
        return newest
    }

    /// Nil for files without a format, and for damaged ones, which recovery deals with later.
    private static func header(of file: Bytes, named name: FileName) -> FileHeader? {
        let magic: UInt64
        if SegmentNames.sequence(ofSegment: name) != nil {
            magic = SegmentHeader.magic
        } else if SnapshotFile.identify(name) != nil {
            magic = SnapshotFile.magic
        } else if name == LogMarks.file {
            magic = LogMarks.magic
        } else {
            return nil
        }
        do throws(DecodeFailure) {
            return try FileHeader(of: file, magic: magic)
        } catch {
            return nil
        }
    }
}
