import Base
import Foundation
import SystemIO
import Testing

@Suite("Text files")
struct TextFileTests {
    private func saved(_ text: String, as encoding: String.Encoding) throws -> [UInt8] {
        Array(try #require(text.data(using: encoding)))
    }

    @Test(arguments: [
        String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian, .utf32LittleEndian,
        .utf32BigEndian,
    ])
    func `follow their byte-order mark`(encoding: String.Encoding) throws {
        // In UTF-16, one emoji of the long text lies across two pieces.
        for text in ["", "a", "Юля\r\nZoë", String(repeating: "😀", count: 270_000)] {
            let file = try saved("\u{FEFF}" + text, as: encoding)
            #expect(try TextFile.utf8(Bytes(file)) == Bytes(text))
        }
    }

    @Test func `in another encoding are refused with the cause and the line`() throws {
        let marked = try saved("\u{FEFF}a\nb", as: .utf16LittleEndian)
        for (file, line, cause) in [
            (try saved("a\nZoë", as: .isoLatin1), 2, "perhaps Windows-1252"),
            (try saved("Юля\n", as: .utf16LittleEndian), 2, "without a byte-order mark"),
            (try saved("a", as: .utf16BigEndian), 1, "without a byte-order mark"),
            (marked + [0x0A], 2, "is not valid UTF-16LE"),
            (marked + [0x00, 0xDC, 0x0A, 0x00], 2, "is not valid UTF-16LE"),
        ] {
            let failure = #expect(throws: TextFile.Failure.self) { try TextFile.utf8(Bytes(file)) }
            #expect(failure?.line == line && failure?.cause.contains(cause) == true, "\(file)")
        }
    }
}
