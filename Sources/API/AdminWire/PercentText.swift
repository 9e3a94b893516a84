import Base

/// Percent-encoding of text in a URL. Source: RFC 3986 §2.1.
public enum PercentText {
    public static func encode(_ text: String) -> String {
        var result: [UInt8] = []
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."),
                UInt8(ascii: "_"), UInt8(ascii: "~"):
                result.append(byte)
            default:
                result.append(UInt8(ascii: "%"))
                result.append(contentsOf: HexDigits.encode([byte]).utf8)
            }
        }
        return String(decoding: result, as: UTF8.self)
    }

    /// Nil if a percent sign is not followed by two hexadecimal digits, or the bytes are not UTF-8.
    static func decode(_ text: String) -> String? {
        let bytes = Bytes(text)
        var result: [UInt8] = []
        var offset = 0
        while offset < bytes.count {
            guard bytes[offset] == UInt8(ascii: "%") else {
                result.append(bytes[offset])
                offset += 1
                continue
            }
            guard offset + 3 <= bytes.count,
                let digits = bytes.slice(offset + 1..<offset + 3).text,
                let decoded = HexDigits.decode(digits)
            else { return nil }
            result.append(decoded[0])
            offset += 3
        }
        return Bytes(result).text
    }

    /// The decoded values of a query, by name. Leaves out those that cannot be decoded.
    static func parameters(in query: String) -> [String: String] {
        let fields = query.split(separator: "&", omittingEmptySubsequences: false)
        var texts: [String: String] = [:]
        for field in fields {
            let sides = field.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard sides.count == 2, let text = decode(String(sides[1])) else {
                continue
            }
            texts[String(sides[0])] = text
        }
        return texts
    }
}
