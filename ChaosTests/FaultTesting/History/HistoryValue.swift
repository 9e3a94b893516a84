import Base

/// A value that can be written to `history.jsonl` and read from it.
protocol HistoryValue {
    /// Describes a valid value, for the error message about an invalid one.
    static var expected: String { get }
    var written: JSONValue { get }
    init?(json: JSONValue)
}

/// What is wrong with a line. The reader adds the line's number.
struct HistoryMistake: Error {
    let text: String

    init(_ text: String) { self.text = text }
}

extension JSONValue {
    typealias Members = KeyValuePairs<String, any HistoryValue>

    /// An object without the members that are nil or false.
    init(members: Members) {
        var object = JSONObject()
        for (key, value) in members {
            let json = value.written
            if !json.isNull, json.bool != false { object.set(key, to: json) }
        }
        self = .object(object)
    }

    /// The member `key` of this object.
    func field<Value: HistoryValue>(_ key: StaticString) throws(HistoryMistake) -> Value {
        guard let value = Value(json: self[key] ?? .null) else {
            throw HistoryMistake("\"\(key)\" must be \(Value.expected)")
        }
        return value
    }
}

extension JSONValue: HistoryValue {
    static var expected: String { "any value" }
    var written: JSONValue { self }
    init?(json: JSONValue) { self = json }
}

extension Optional: HistoryValue where Wrapped: HistoryValue {
    static var expected: String { "null or \(Wrapped.expected)" }
    var written: JSONValue { self?.written ?? .null }

    init?(json: JSONValue) {
        let value = json.isNull ? nil : Wrapped(json: json)
        guard json.isNull || value != nil else { return nil }
        self = value
    }
}

extension Array: HistoryValue where Element: HistoryValue {
    static var expected: String { "a list in which each is \(Element.expected)" }
    var written: JSONValue { .array(map(\.written)) }

    init?(json: JSONValue) {
        guard let values = json.array else { return nil }
        self = values.compactMap(Element.init(json:))
        guard count == values.count else { return nil }
    }
}

extension Bool: HistoryValue {
    static var expected: String { "true or false" }
    var written: JSONValue { .bool(self) }

    init?(json: JSONValue) {
        guard let flag = json.isNull ? false : json.bool else { return nil }
        self = flag
    }
}

extension String: HistoryValue {
    static var expected: String { "a string" }
    var written: JSONValue { .text(self) }

    init?(json: JSONValue) {
        guard let text = json.string else { return nil }
        self = text
    }
}

/// The upper bound of 2^60 lets the checkers add and subtract such numbers without overflow.
extension Int64: HistoryValue {
    static var expected: String { "a whole number from 0 to 2^60" }
    var written: JSONValue { .integer(self) }

    init?(json: JSONValue) {
        guard let number = json.integer, (0...1 << 60).contains(number) else { return nil }
        self = number
    }
}

/// A value that is written as a whole number.
protocol HistoryNumber: HistoryValue {
    var historyNumber: Int64 { get }
    init(historyNumber: Int64)
}

extension HistoryNumber {
    static var expected: String { Int64.expected }
    var written: JSONValue { .integer(historyNumber) }

    init?(json: JSONValue) {
        guard let number = Int64(json: json) else { return nil }
        self.init(historyNumber: number)
    }
}

extension Int: HistoryNumber {
    var historyNumber: Int64 { Int64(self) }
    init(historyNumber: Int64) { self.init(historyNumber) }
}

extension UInt64: HistoryNumber {
    var historyNumber: Int64 { Int64(clamping: self) }
    init(historyNumber: Int64) { self.init(historyNumber) }
}

extension SequenceNumber: HistoryNumber {
    var historyNumber: Int64 { rawValue.historyNumber }
    init(historyNumber: Int64) { self.init(UInt64(historyNumber)) }
}

extension WorldTime: HistoryNumber {
    var historyNumber: Int64 { nanoseconds }
    init(historyNumber: Int64) { self.init(nanoseconds: historyNumber) }
}

extension UserID: HistoryValue {
    static var expected: String { "a user, such as \"u4\"" }
    var written: JSONValue { .text("u\(rawValue)") }

    init?(json: JSONValue) {
        guard let number = json.number(after: "u") else { return nil }
        self.init(number)
    }
}

extension ChatID: HistoryValue {
    static var expected: String { "a chat, such as \"17\"" }
    var written: JSONValue { .text("\(rawValue)") }

    init?(json: JSONValue) {
        guard let number = json.bytes?.decimalNumber else { return nil }
        self.init(number)
    }
}

extension ClientMessageID: HistoryValue {
    static var expected: String { "a UUID of version 7" }
    var written: JSONValue { .text(description) }
    init?(json: JSONValue) { self.init(json.string ?? "") }
}

/// The index of a client or a node. The file counts them from 1, as all reports do.
struct Ordinal: HistoryValue {
    let index: Int

    static var expected: String { "a number from 1 to 65535" }
    var written: JSONValue { .integer(Int64(index) + 1) }

    init(_ index: Int) { self.index = index }

    init?(json: JSONValue) {
        guard let number = json.integer, (1...65_535).contains(number) else { return nil }
        index = Int(number) - 1
    }
}

/// A text without its trailing letters x, and their number. The workload pads long texts with that
/// letter, so this form keeps the file small.
struct PaddedText {
    let start: Bytes
    /// Nil if there is no padding.
    let padding: Int?

    private static let letter = UInt8(ascii: "x")
    private static let paddingMaximum = 1 << 20

    init(_ text: Bytes) {
        let count = text.withUnsafeBytes { bytes in
            var end = bytes.count
            while end > 0, bytes[end - 1] == Self.letter { end -= 1 }
            return min(bytes.count - end, Self.paddingMaximum)
        }
        start = text.slice(0..<text.count - count)
        padding = count > 0 ? count : nil
    }

    /// Adds the `padding` of a line to the start of its text.
    static func whole(_ start: Bytes, in line: JSONValue) throws(HistoryMistake) -> Bytes {
        guard let count = try line.field("padding") as Int? else { return start.detached() }
        guard count <= paddingMaximum else {
            throw HistoryMistake("\"padding\" must be at most \(paddingMaximum)")
        }
        return Bytes(start.array + repeatElement(letter, count: count))
    }
}

extension JSONValue {
    /// The number in a name such as `u4` or `m81`.
    func number(after letter: Unicode.Scalar) -> UInt64? {
        guard let bytes, bytes.count > 1, bytes[0] == UInt8(ascii: letter) else { return nil }
        return bytes.suffix(from: 1).decimalNumber
    }
}
