import Base
import HTTPWire
import Testing

// The browser checks also decompress the real files of the web client.
@Suite("Gzip")
struct GzipTests {
    @Test(
        "writes the bytes that zlib reads as the same text",
        arguments: [
            ("", "03000000000000000000"),
            ("ü", "3bbc0700d569d96302000000"),
            ("to be or not to be, to be", "2bc957484a55c82f52c8cb2f51007374201400d6c8741619000000"),
            (String(repeating: "a", count: 400), "4b1c05830a0000af8a0da690010000"),
        ])
    func knownBytes(_ text: String, _ expected: String) {
        #expect(HexDigits.encode(Gzip.compress(Bytes(text))) == "1f8b08000000000000ff" + expected)
    }

    @Test("gives a long text codes of its own, in bytes that zlib reads as the same text")
    func ownCodes() {
        let squares: [String] = (0..<2000).map { (number: Int) in String(number * number) }
        let bytes: [UInt8] = Gzip.compress(Bytes(squares.joined(separator: " "))).array
        let sum: Int = bytes.enumerated().reduce(0) { $0 + $1.offset * Int($1.element) }
        #expect(bytes.count == 6448)
        #expect(sum == 2_696_975_941)
    }
}
