import Base

/// Keeps the entries of an export in a temporary file, so that only their times and offsets need
/// memory.
final class EntrySpool {
    private static let writeBytes = 1 << 20
    /// The least that one read fetches. It is small, since the entries of a chat may lie far apart.
    private static let readBytes = 8 << 10

    private let file: DiskFile
    private var unwritten = ByteWriter()
    /// The bytes of the last read, and their offset in the file.
    private var window = (offset: 0, bytes: Bytes())
    /// The names of the export's files. The file that an entry comes from is stored as an index
    /// into this list.
    private var fileNames: [String] = []

    init() throws(ExportFailure) { file = try DiskFile.temporary() }

    /// - Returns: the entry's offset in the temporary file.
    func add(_ entry: OldEntry) throws(ExportFailure) -> Int {
        if unwritten.count >= Self.writeBytes { try file.append(unwritten.take()) }
        if fileNames.last != entry.origin.file { fileNames.append(entry.origin.file) }
        let start = unwritten.count
        // The first number is the record's length, which is filled in below.
        unwritten.write(UInt32(0), UInt32(fileNames.count - 1), Int64(entry.origin.line))
        unwritten.write(entry.kind.rawValue, entry.source, entry.from, entry.text)
        unwritten.write(entry.reference, entry.thread, entry.files, entry.attachments)
        unwritten.write(entry.type, entry.data, entry.isOn)
        unwritten.overwrite(UInt32(unwritten.count - start), at: start)
        return file.bytesCount + start
    }

    func entry(at place: OldChat.Place) throws(ExportFailure) -> OldEntry {
        if !unwritten.isEmpty { try file.append(unwritten.take()) }
        let count = try bytes(4, at: place.offset).number(at: 0, 4)
        var reader = ByteReader(try bytes(count, at: place.offset))
        do throws(DecodeFailure) {
            let (_, name, line): (UInt32, UInt32, Int64) = try reader.readFields()
            let (kind, source, from, text): (UInt8, String, String, String) =
                try reader.readFields()
            var entry = OldEntry(
                kind: OldEntry.Kind(rawValue: kind) ?? .message, source: source, time: place.time,
                from: from, text: text, origin: Origin(file: fileNames[Int(name)], line: Int(line)))
            (entry.reference, entry.thread, entry.files, entry.attachments) =
                try reader.readFields()
            (entry.type, entry.data, entry.isOn) = try reader.readFields()
            return entry
        } catch { throw ExportFailure("the temporary file is damaged: \(error)") }
    }

    private func bytes(_ count: Int, at offset: Int) throws(ExportFailure) -> Bytes {
        if offset < window.offset || offset + count > window.offset + window.bytes.count {
            window = (offset, try file.read(max(count, Self.readBytes), at: offset))
        }
        return window.bytes.suffix(from: offset - window.offset)
    }
}
