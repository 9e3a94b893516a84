/// An account's name in the form in which names are compared: bytes, with ASCII letters in lower
/// case.
///
/// A name has 1 to 64 letters `a` to `z` in either case, digits, `_`, `.` or `-`.
public struct AccountName: Hashable, Sendable {
    public let bytes: [UInt8]

    /// Nil if `text` is not a valid name.
    public init?(_ text: String) {
        guard (1...MembershipBounds.nameBytesMaximum).contains(text.utf8.count) else { return nil }
        var text = text
        var bytes = text.withUTF8 { [UInt8]($0) }
        for index in bytes.indices {
            switch bytes[index] {
            case UInt8(ascii: "A")...UInt8(ascii: "Z"): bytes[index] |= 0x20
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
                UInt8(ascii: "_"), UInt8(ascii: "."), UInt8(ascii: "-"):
                break
            default: return nil
            }
        }
        self.bytes = bytes
    }

    /// In lower case.
    public var text: String { String(decoding: bytes, as: UTF8.self) }

    public func hash(into hasher: inout Hasher) {
        bytes.withUnsafeBytes { hasher.combine(bytes: $0) }
    }
}
