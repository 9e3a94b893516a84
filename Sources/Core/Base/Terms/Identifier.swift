/// An id that is a number. It has no arithmetic, since that would have no meaning.
///
/// Its description is a short symbol and the number, such as `n3`, `u17` or `c4`, so that a reader
/// of a log sees which kind of id it is.
public protocol Identifier: RawRepresentable, Hashable, Comparable, Sendable,
    CustomStringConvertible
where RawValue: FixedWidthInteger & UnsignedInteger & Sendable {
    static var symbol: String { get }
    init(rawValue: RawValue)
}

extension Identifier {
    @inlinable public init(_ rawValue: RawValue) { self.init(rawValue: rawValue) }

    /// Parses decimal digits as clients and operators write them. Returns nil for anything else.
    public init?(digits: String) {
        guard let rawValue = RawValue(digits), String(rawValue) == digits else { return nil }
        self.init(rawValue: rawValue)
    }

    @inlinable
    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }

    public var digits: String { String(rawValue) }
    public var description: String { "\(Self.symbol)\(rawValue)" }
}
