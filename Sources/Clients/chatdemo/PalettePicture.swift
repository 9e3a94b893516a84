/// A picture of up to 256 colours, which it writes as a PNG without compression.
struct PalettePicture {
    private static let signature: [UInt8] = [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A]
    /// The lookup table of CRC-32, with which each chunk of a PNG ends.
    private static let remainders: [UInt32] = (UInt32(0)..<256).map { byte in
        (0..<8).reduce(byte) { (rest: UInt32, _: Int) in (rest >> 1) ^ ((rest & 1) * 0xEDB8_8320) }
    }

    private let width: Int
    private var palette: [UInt32] = []
    /// Each pixel is an index into `palette`.
    private var rows: [[UInt8]]

    init(width: Int, height: Int) {
        self.width = width
        rows = Array(repeating: Array(repeating: 0, count: width), count: height)
    }

    /// - Parameter color: as 0xRRGGBB.
    mutating func fill(_ columns: Range<Int>, inRow row: Int, with color: UInt32) {
        let index = palette.firstIndex(of: color) ?? palette.count
        if index == palette.count { palette.append(color) }
        let visible = columns.clamped(to: 0..<width)
        rows[row].replaceSubrange(visible, with: repeatElement(UInt8(index), count: visible.count))
    }

    var png: [UInt8] {
        let size = Self.bigEndian(UInt32(width)) + Self.bigEndian(UInt32(rows.count))
        var file = Self.signature
        // Eight bits for each pixel, with a palette, and not interlaced.
        file += Self.chunk("IHDR", size + [8, 3, 0, 0, 0])
        file += Self.chunk("PLTE", palette.flatMap { Self.bigEndian($0).dropFirst() })
        file += Self.chunk("IDAT", zlibStream)
        return file + Self.chunk("IEND", [])
    }

    /// The pixels as a zlib stream (RFC 1950): a header, one uncompressed block for each row, and
    /// the Adler-32 checksum of all rows.
    private var zlibStream: [UInt8] {
        var stream: [UInt8] = [0x78, 0x01]
        var (low, high): (UInt32, UInt32) = (1, 0)
        for (number, row) in rows.enumerated() {
            // The first byte says that the row has no filter.
            let line = [0] + row
            let length = [UInt8(line.count & 255), UInt8(line.count >> 8)]
            // A block has a flag for the last block, its length, the complement of that, and its
            // bytes.
            stream.append(number == rows.count - 1 ? 1 : 0)
            stream += length + length.map { ~$0 }
            stream += line
            for byte in line {
                low = (low + UInt32(byte)) % 65_521
                high = (high + low) % 65_521
            }
        }
        return stream + Self.bigEndian(high << 16 | low)
    }

    private static func chunk(_ type: String, _ content: [UInt8]) -> [UInt8] {
        let checked = Array(type.utf8) + content
        var remainder = UInt32.max
        for byte in checked {
            remainder = remainders[Int(remainder & 255) ^ Int(byte)] ^ (remainder >> 8)
        }
        return bigEndian(UInt32(content.count)) + checked + bigEndian(~remainder)
    }

    private static func bigEndian(_ number: UInt32) -> [UInt8] {
        withUnsafeBytes(of: number.bigEndian) { Array($0) }
    }
}
