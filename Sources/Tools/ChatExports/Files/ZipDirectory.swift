import Base
import SystemIO

/// The list of files at the end of a zip file, called its central directory.
///
/// Source: PKWARE's APPNOTE.TXT §4.3 and §4.5.3, which has the offsets and signatures used here.
struct ZipDirectory {
    struct Entry {
        /// The file's size when it is unpacked.
        var bytesCount: Int
        /// The file's size in the zip file.
        var packedCount: Int
        /// The offset of the entry's local header in the zip file.
        var offset: Int
        let checksum: UInt32
        let isDeflated: Bool
    }

    /// A guard against zip bombs: a zip file may unpack to this many bytes, or to `growthMaximum`
    /// times its size if that is more.
    private static let unpackedBytesAllowed = 2 << 30
    private static let growthMaximum = 100
    private static let listBytesMaximum = 128 << 20

    private(set) var entries: [String: Entry] = [:]
    /// Whether some names are not Unicode.
    private(set) var hasLegacyNames = false
    private let name: String

    /// - Parameter encoding: the code page of names that are not Unicode.
    init(_ file: DiskFile, named name: String, encoding: String?) throws(ExportFailure) {
        self.name = name
        let records = try records(in: file)
        // A short name in a code page can be valid UTF-8 by chance. So if any name is not Unicode,
        // `encoding` applies to all names that are not marked as Unicode.
        hasLegacyNames = records.contains(where: \.name.isLegacy)
        let transcoder: Transcoder? = try encoding.map(Transcoder.named)
        for record in records {
            guard let text: String = record.name.text(with: hasLegacyNames ? transcoder : nil)
            else {
                throw refusal(
                    encoding.map { "The names in this zip file are not in the code page \($0)" }
                        ?? ZipName.advice)
            }
            let path = try path(text)
            if let path, let entry = record.entry { entries[path] = entry }
        }
    }

    /// Reads the list of files. `entry` is nil for a symbolic link.
    private func records(
        in file: DiskFile
    ) throws(ExportFailure) -> [(name: ZipName, entry: Entry?)] {
        var records: [(name: ZipName, entry: Entry?)] = []
        var rest = try list(in: file)
        var room = max(Self.unpackedBytesAllowed, Self.growthMaximum * file.bytesCount)
        while !rest.isEmpty {
            // A record has 46 fixed bytes, and then its name, extra fields and comment.
            let nameEnd = 46 + rest.number(at: 28, 2)
            let extraEnd = nameEnd + rest.number(at: 30, 2)
            let end = extraEnd + rest.number(at: 32, 2)
            guard rest.number(at: 0, 4) == 0x0201_4B50, end <= rest.count else { throw damage }
            let (flags, extra) = (rest.number(at: 8, 2), rest.slice(nameEnd..<extraEnd))
            let name = try ZipName(rest.slice(46..<nameEnd), flags: flags, extra: extra)
            let entry = try entry(rest, extra: extra)
            room -= entry.bytesCount
            guard room >= 0 else {
                throw refusal(
                    "it unpacks to more than 2 GiB, and to more than 100 times its size."
                        + " If you trust it, unpack it and pass the folder")
            }
            // The external attributes hold a Unix mode, whose top four bits are 0xA for a link.
            let isLink = rest.number(at: 40, 2) >> 12 == 0xA
            records.append((name, isLink ? nil : entry))
            rest = rest.suffix(from: end)
        }
        return records
    }

    private var damage: ExportFailure {
        refusal("this zip file is damaged or cut off; download it again")
    }

    private func refusal(_ cause: String) -> ExportFailure { ExportFailure("\(name): \(cause)") }

    /// The bytes of the central directory. The end record near the end of the file says where they
    /// are. In a Zip64 file, a locator before that record leads to a second end record with wider
    /// numbers.
    private func list(in file: DiskFile) throws(ExportFailure) -> Bytes {
        // The end record has 22 bytes, and a comment of up to 64 KiB may follow it.
        let tail = try file.read(66_000, at: max(0, file.bytesCount - 66_000))
        guard
            let end = (0..<max(0, tail.count - 21)).last(where: {
                tail.number(at: $0, 4) == 0x0605_4B50
            })
        else { throw damage }
        var (count, offset) = (tail.number(at: end + 12, 4), tail.number(at: end + 16, 4))
        if tail.number(at: end - 20, 4) == 0x0706_4B50 {
            let wide = try file.read(56, at: tail.number(at: end - 12, 8))
            guard wide.number(at: 0, 4) == 0x0606_4B50 else { throw damage }
            (count, offset) = (wide.number(at: 40, 8), wide.number(at: 48, 8))
        }
        guard offset + count <= file.bytesCount else { throw damage }
        guard count <= Self.listBytesMaximum else {
            throw refusal("its list of files is larger than 128 MiB; unpack it and pass the folder")
        }
        return try file.read(count, at: offset)
    }

    /// Normalizes a name to a relative path. Returns nil for a folder.
    private func path(_ text: String) throws(ExportFailure) -> String? {
        let parts = text.split(omittingEmptySubsequences: false) { $0 == "/" || $0 == "\\" }
        guard parts.last != "" else { return nil }
        guard parts.first != "", !parts.contains("..") else {
            throw refusal("\(text) would lie outside the folder of the export")
        }
        return parts.filter { $0 != "." && $0 != "" }.joined(separator: "/")
    }

    /// Parses one record of the central directory. Method 0 is uncompressed, and 8 is Deflate.
    private func entry(_ record: Bytes, extra: Bytes) throws(ExportFailure) -> Entry {
        guard record.number(at: 8, 2) & 1 == 0 else {
            throw refusal("it has a password; unpack it and pass the folder")
        }
        let method = record.number(at: 10, 2)
        guard method == 0 || method == 8 else {
            throw refusal("it is not packed with Deflate; unpack it and pass the folder")
        }
        var place = 0
        // Zip64: a field of all ones means that the 64-bit value is the next one in extra field 1.
        func number(at offset: Int) -> Int {
            let narrow = record.number(at: offset, 4)
            guard narrow == 0xFFFF_FFFF else { return narrow }
            place += 8
            return extra.zipField(1).number(at: place - 8, 8)
        }
        return Entry(
            bytesCount: number(at: 24), packedCount: number(at: 20), offset: number(at: 42),
            checksum: UInt32(record.number(at: 16, 4)), isDeflated: method == 8)
    }
}

extension Bytes {
    /// Reads these bytes as a zip file's extra fields, and returns the field with this id; empty if
    /// there is none.
    func zipField(_ id: Int) -> Bytes {
        var place = 0
        while place + 4 <= count {
            let end = Swift.min(count, place + 4 + number(at: place + 2, 2))
            if number(at: place, 2) == id { return slice(place + 4..<end) }
            place = end
        }
        return Bytes()
    }

    /// A little-endian number; 0 outside the bytes. It is capped, so that sums cannot overflow.
    func number(at offset: Int, _ width: Int) -> Int {
        guard offset >= 0, offset + width <= count else { return 0 }
        var value: UInt64 = 0
        for place in 0..<width { value |= UInt64(self[offset + place]) << (8 * place) }
        return Int(Swift.min(value, 1 << 56))
    }
}
