/// What a `Range` field asks of a resource.
///
/// Source: RFC 9110 §14.1.2. A server may ignore the field, and this one does so for several ranges
/// and for anything that it cannot read.
public enum ByteRange: Hashable, Sendable {
    case whole
    /// Not empty.
    case part(Range<Int>)
    case unsatisfiable

    public init(_ field: String?, ofBytes size: Int) {
        self = .whole
        guard let field, field.prefix(6).lowercased() == "bytes=" else { return }
        let ends = field.dropFirst(6).split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count == 2, ends.joined().utf8.allSatisfy({ (0x30...0x39).contains($0) }) else {
            return
        }
        // A number that is too long for an `Int` is beyond every size.
        let numbers = ends.map { $0.isEmpty ? nil : Int($0) ?? .max }
        switch (numbers[0], numbers[1]) {
        case (let first?, let last) where first <= last ?? .max:
            self = first < size ? .part(first..<min(last ?? size, size - 1) + 1) : .unsatisfiable
        case (nil, let count?) where size > 0:
            self = count > 0 ? .part(max(0, size - count)..<size) : .unsatisfiable
        default: break
        }
    }
}

extension ByteRange {
    /// The value of a `Range` field that asks for these bytes.
    public static func field(for range: Range<Int>) -> String {
        "bytes=\(range.lowerBound)-\(range.upperBound - 1)"
    }
}
