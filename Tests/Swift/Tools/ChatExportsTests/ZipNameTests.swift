import Base
import ChatExports
import SystemIO
import Testing

@Suite("The names in a zip file")
struct ZipNameTests {
    private static let russian: [UInt8] = [0xA4, 0xAE, 0xAC]

    private func number(_ value: Int, _ width: Int) -> [UInt8] {
        (0..<width).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
    }

    private func checksum(_ bytes: [UInt8]) throws -> [UInt8] {
        number(Int(try Inflater().checksum(of: Bytes(bytes), after: 0)), 4)
    }

    /// Slack's export of one channel, whose folder has the bytes `folder` as its name.
    ///
    /// - Parameter fieldFor: adds the name in UTF-8, as the field of a folder with these bytes.
    private func zip(
        _ channel: String, folder: [UInt8], fieldFor: [UInt8]? = nil
    ) throws -> [String: Bytes] {
        var (body, list) = ([UInt8](), [UInt8]())
        for (path, content) in ExportText.slack([#""user":"U1","text":"да""#], name: channel) {
            var (name, extra) = (Array(path.utf8), [UInt8]())
            if path.hasPrefix(channel) {
                let day = Array(name.dropFirst(channel.utf8.count))
                if let fieldFor {
                    let sum = try checksum(fieldFor + day)
                    extra += [number(0x7075, 2), number(5 + name.count, 2), [1], sum, name].joined()
                }
                name = folder + day
            }
            let (sum, size) = (try checksum(content.array), number(content.count, 4))
            list += [number(0x0201_4B50, 16), sum, size, size, number(name.count, 2)].joined()
            list += [number(extra.count, 12), number(body.count, 4), name, extra].joined()
            body += number(0x0403_4B50, 30) + content.array
        }
        let end = [number(0x0605_4B50, 12), number(list.count, 4), number(body.count, 6)]
        return ["a.zip": Bytes(body + list + Array(end.joined()))]
    }

    @Test func `come from the field for Unicode, unless the file was renamed since`() throws {
        let whole = try zip("дом", folder: Self.russian, fieldFor: Self.russian)
        #expect(try Sample(whole).texts == ["да"])
        let renamed = try zip("дом", folder: Array("barn".utf8), fieldFor: Self.russian)
        #expect(Sample.refusal(renamed).contains("barn/ has messages"))
    }

    /// The second byte of the Japanese character is that of a backslash. For Vietnamese, iconv
    /// holds the last letter of each name back.
    @Test(
        "follow --encoding, while texts in UTF-8 stay so",
        arguments: [
            ("дом", russian, "CP866"), ("表", [0x95, 0x5C], "CP932"),
            ("chào", [0x63, 0x68, 0xE0, 0x6F], "CP1258"),
        ])
    func encodings(channel: String, folder: [UInt8], encoding: String) throws {
        let export = try zip(channel, folder: folder)
        #expect(Sample.refusal(export).contains("--encoding"))
        #expect(try Sample(export, encoding: encoding).texts == ["да"])
    }
}
