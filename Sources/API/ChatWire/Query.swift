public import Base

/// The query of a URL: `name=value` pairs after the question mark.
public struct Query: Sendable {
    private var pairs: [(name: Bytes, value: Bytes)]

    /// Bounds the work for a long query. The last pair takes the rest of the text.
    private static let pairsMaximum = 32

    public init(_ text: Bytes) {
        pairs = []
        guard !text.isEmpty else { return }
        pairs.reserveCapacity(4)
        var rest: Bytes? = text
        while var pair = rest.take() {
            if pairs.count < Self.pairsMaximum - 1 {
                (pair, rest) = pair.cut(at: UInt8(ascii: "&"))
            }
            let (name, value) = pair.cut(at: UInt8(ascii: "="))
            pairs.append((name, value ?? Bytes()))
        }
    }

    /// The first value of `name` without escapes; nil if there is none.
    public func value(of name: StaticString) throws(ErrorReport) -> Bytes? {
        for place in pairs.indices where pairs[place].name.equals(name) {
            guard let resolved = Self.unescaped(pairs[place].value, plusAs: " ") else {
                throw .invalidField("\(name)", "has an invalid escape or is not UTF-8")
            }
            return resolved
        }
        return nil
    }

    /// Gives each parameter of this name a number as its value.
    public mutating func replace(_ name: StaticString, with number: UInt64) {
        for place in pairs.indices where pairs[place].name.equals(name) {
            pairs[place].value = Bytes(String(number))
        }
    }

    public func has(_ name: StaticString) -> Bool {
        pairs.contains { $0.name.equals(name) }
    }

    public func number(_ name: StaticString) throws(ErrorReport) -> UInt64? {
        guard let value = try value(of: name) else { return nil }
        guard let number = value.decimalNumber, number <= Fields.numberMaximum else {
            throw .invalidField("\(name)", "must be an integer from 0 to 2^53 - 1")
        }
        return number
    }

    /// False if it is absent.
    public func flag(_ name: StaticString) throws(ErrorReport) -> Bool {
        guard let value = try value(of: name) else { return false }
        guard value.equals("true") || value.equals("false") else {
            throw .invalidField("\(name)", "must be true or false")
        }
        return value.equals("true")
    }

    public func sequence(_ name: StaticString) throws(ErrorReport) -> SequenceNumber? {
        try number(name).map(SequenceNumber.init(rawValue:))
    }

    /// Resolves `%xx`. Returns nil for an invalid escape or text that is not UTF-8.
    ///
    /// - Parameter plus: what `+` stands for: a space in a query, and itself in a path.
    public static func unescaped(_ text: Bytes, plusAs plus: Unicode.Scalar) -> Bytes? {
        // Most values are numbers, which have no escapes.
        if text.decimalNumber != nil { return text }
        var resolved: [UInt8] = []
        resolved.reserveCapacity(text.count)
        var offset = 0
        while offset < text.count {
            switch text[offset] {
            case UInt8(ascii: "%"):
                guard offset + 2 < text.count, let high = hexValue(of: text[offset + 1]),
                    let low = hexValue(of: text[offset + 2])
                else { return nil }
                resolved.append(high << 4 | low)
                offset += 3
            case UInt8(ascii: "+"):
                resolved.append(UInt8(ascii: plus))
                offset += 1
            case let byte:
                resolved.append(byte)
                offset += 1
            }
        }
        let bytes = Bytes(resolved)
        return bytes.text == nil ? nil : bytes
    }

    /// Appends a value. Everything but letters, digits and `-._~` becomes `%xx` (RFC 3986 §2.3).
    public static func write(_ value: Bytes, into writer: inout ByteWriter) {
        let digits: Bytes = "0123456789ABCDEF"
        for offset in 0..<value.count {
            let byte = value[offset]
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."),
                UInt8(ascii: "_"), UInt8(ascii: "~"):
                writer.write(byte)
            default:
                writer.write(UInt8(ascii: "%"))
                writer.write(digits[Int(byte >> 4)])
                writer.write(digits[Int(byte & 0xF)])
            }
        }
    }

    /// What `write` appends for the value.
    public static func escaped(_ value: Bytes) -> String {
        var writer = ByteWriter()
        write(value, into: &writer)
        return String(decoding: writer.take().array, as: UTF8.self)
    }

    private static func hexValue(of byte: UInt8) -> UInt8? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}

extension Bytes {
    /// The parts between separators, including empty ones. The last of `maximum` parts contains the
    /// rest.
    public func split(at separator: UInt8, maximum: Int) -> [Bytes] {
        var pieces: [Bytes] = []
        pieces.reserveCapacity(min(maximum, 8))
        var rest = self
        while pieces.count != maximum - 1, case (let piece, let after?) = rest.cut(at: separator) {
            pieces.append(piece)
            rest = after
        }
        pieces.append(rest)
        return pieces
    }
}
