public import Base

/// A time such as `20260302T090000.000Z`, as the name of a backup in a bucket, or of the folder
/// that a series of backups shares.
///
/// It has no colons, so that a copy of a bucket fits all file systems.
public struct TimeName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The form of such a name, with 0 for any digit.
    private static let shape = "00000000T000000.000Z"
    static let manifestPrefix = "manifest-"

    public let description: String

    public init(_ time: WallTime) { description = time.iso8601.filter { $0 != "-" && $0 != ":" } }

    /// Nil unless the text has the form of such a name.
    public init?(_ text: some StringProtocol) {
        let zero = UInt8(ascii: "0")
        let shape = text.utf8.map { (zero...zero + 9).contains($0) ? zero : $0 }
        guard shape.elementsEqual(Self.shape.utf8) else { return nil }
        description = String(text)
    }

    /// Parses the name of a manifest's file; nil for any other name.
    public init?(manifest name: some StringProtocol) {
        guard name.hasPrefix(Self.manifestPrefix) else { return nil }
        self.init(name.dropFirst(Self.manifestPrefix.count))
    }

    public static func < (left: Self, right: Self) -> Bool { left.description < right.description }
}
