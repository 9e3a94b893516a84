public import Base
import SystemIO

/// Reads one file of an export in pieces, and unpacks it if it lies in a zip file.
public final class FileContent {
    private static let pieceBytes = 1 << 20

    /// The file's name in error messages.
    let name: String
    private let file: DiskFile
    private var zip: (entry: ZipDirectory.Entry, inflater: Inflater)?
    /// The offsets in `file` that are still to be read.
    private var unread: Range<Int>
    /// Compressed bytes that were read, and are not unpacked yet.
    private var packed = Bytes()
    /// How many unpacked bytes `next` has yet to return.
    private var bytesLeft: Int
    private var checksum: UInt32 = 0

    init(_ file: DiskFile, named name: String) {
        (self.file, self.name) = (file, name)
        (unread, bytesLeft) = (0..<file.bytesCount, file.bytesCount)
    }

    convenience init(
        _ entry: ZipDirectory.Entry, in file: DiskFile, named name: String
    ) throws(ExportFailure) {
        self.init(file, named: name)
        // The entry's local header (PKWARE's APPNOTE.TXT §4.3.7) has 30 bytes. They begin with a
        // signature, and end with the lengths of the name and the extra field, which follow.
        let header = try file.read(30, at: entry.offset)
        guard header.number(at: 0, 4) == 0x0403_4B50 else { throw damage }
        let start = entry.offset + 30 + header.number(at: 26, 2) + header.number(at: 28, 2)
        (unread, bytesLeft) = (start..<start + entry.packedCount, entry.bytesCount)
        zip = (entry, try Inflater.forZipFile())
    }

    /// The next MiB, or the rest; nil at the end. It never unpacks more than the zip file states.
    public func next() throws(ExportFailure) -> Bytes? {
        let count = min(bytesLeft, Self.pieceBytes)
        guard count > 0 else { return nil }
        var writer = ByteWriter(reserving: count)
        while writer.count < count { writer.writeRaw(try unpack(upTo: count - writer.count)) }
        let piece = writer.take()
        bytesLeft -= count
        if let zip {
            checksum = zip.inflater.checksum(of: piece, after: checksum)
            guard bytesLeft > 0 || checksum == zip.entry.checksum else { throw damage }
        }
        return piece
    }

    private func unpack(upTo count: Int) throws(ExportFailure) -> Bytes {
        guard let zip, zip.entry.isDeflated else {
            let plain = try read(count)
            guard !plain.isEmpty else { throw damage }
            return plain
        }
        if packed.isEmpty { packed = try read(Self.pieceBytes) }
        guard let plain = zip.inflater.unpack(&packed, upTo: count) else { throw damage }
        return plain
    }

    private func read(_ count: Int) throws(ExportFailure) -> Bytes {
        let bytes = try file.read(min(count, unread.count), at: unread.lowerBound)
        unread = unread.dropFirst(bytes.count)
        return bytes
    }

    private var damage: ExportFailure {
        ExportFailure("\(name): this file is damaged, or has the wrong size; get it again")
    }
}

extension Inflater {
    static func forZipFile() throws(ExportFailure) -> Inflater {
        do throws(SystemCallFailure) {
            return try Inflater()
        } catch { throw ExportFailure("\(error); install zlib, or unpack the zip file") }
    }
}
