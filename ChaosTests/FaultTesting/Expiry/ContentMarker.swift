public import Base

/// A word that only one text or file has, so that any answer and any disk can be searched for it.
public struct ContentMarker: Hashable, Sendable, CustomStringConvertible {
    /// The prefix of every marker.
    public static let beginning = "zqmark"
    private static let prefix: [UInt8] = Array(beginning.utf8)
    private static let digitsCount = 7

    private let digits: UInt64

    public init(number: Int) { digits = 1_000_000 + UInt64(number) }

    private init(digits: UInt64) { self.digits = digits }

    public var description: String { Self.beginning + "\(digits)" }
    public var bytes: Bytes { Bytes(description) }
    var base64: JSONValue { .string(Base64.encode(bytes)) }

    public static func all(in bytes: Bytes) -> [ContentMarker] {
        let (first, length) = (prefix[0], prefix.count + digitsCount)
        return bytes.withUnsafeBytes { buffer in
            var (found, start) = ([ContentMarker](), 0)
            while start + length <= buffer.count {
                if buffer[start] == first, buffer[start...].starts(with: prefix),
                    let digits = bytes.slice(start + prefix.count..<start + length).decimalNumber
                {
                    found.append(ContentMarker(digits: digits))
                }
                start += 1
            }
            return found
        }
    }
}
