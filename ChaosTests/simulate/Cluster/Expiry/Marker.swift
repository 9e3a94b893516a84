import Base

/// A word that only one text or file has, so that any answer and any disk can be searched for it.
struct Marker: Hashable, CustomStringConvertible {
    private static let prefix: [UInt8] = Array("zqmark".utf8)
    private static let digitsCount = 7

    private let digits: UInt64

    init(number: Int) { digits = 1_000_000 + UInt64(number) }

    private init(digits: UInt64) { self.digits = digits }

    var description: String { String(decoding: Self.prefix, as: UTF8.self) + "\(digits)" }
    var bytes: Bytes { Bytes(description) }
    var base64: JSONValue { .string(Base64.encode(bytes)) }

    static func all(in bytes: Bytes) -> [Marker] {
        let (first, length) = (prefix[0], prefix.count + digitsCount)
        return bytes.withUnsafeBytes { buffer in
            var (found, start) = ([Marker](), 0)
            while start + length <= buffer.count {
                if buffer[start] == first, buffer[start...].starts(with: prefix),
                    let digits = bytes.slice(start + prefix.count..<start + length).decimalNumber
                {
                    found.append(Marker(digits: digits))
                }
                start += 1
            }
            return found
        }
    }
}
