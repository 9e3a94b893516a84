/// Writes JSON into a `ByteWriter` and inserts the commas.
///
/// Keys are literals that need no escaping. It does not check that arrays and objects are closed,
/// or that keys and values alternate, so write each document in one function.
public struct JSONWriter: Sendable {
    public private(set) var writer: ByteWriter
    private var needsComma = false

    public init(reserving capacity: Int = 0) { writer = ByteWriter(reserving: capacity) }

    /// Returns the JSON written so far and empties the writer.
    public mutating func take() -> Bytes {
        needsComma = false
        return writer.take()
    }

    /// Makes room for about `count` more bytes.
    public mutating func expect(_ count: Int) { writer.expect(count) }

    public mutating func beginObject() { open(UInt8(ascii: "{")) }
    public mutating func endObject() { close(UInt8(ascii: "}")) }
    public mutating func beginArray() { open(UInt8(ascii: "[")) }
    public mutating func endArray() { close(UInt8(ascii: "]")) }

    /// - Precondition: `key` is ASCII without quotes, backslashes and control characters.
    public mutating func key(_ key: StaticString) {
        // Keys make up most of a document, so this reserves the space for the comma, the quotes,
        // the key and the colon at once. If no comma is needed, the first quote overwrites it.
        let (comma, count) = (needsComma ? 1 : 0, key.utf8CodeUnitCount)
        needsComma = false
        let start = writer.reserve(comma + count + 3)
        writer.storage.withUnsafeMutableBytes { bytes in
            let name = start + comma + 1
            bytes[start] = UInt8(ascii: ",")
            bytes[name - 1] = UInt8(ascii: "\"")
            bytes.baseAddress?.advanced(by: name).copyMemory(from: key.utf8Start, byteCount: count)
            bytes[name + count] = UInt8(ascii: "\"")
            bytes[name + count + 1] = UInt8(ascii: ":")
        }
    }

    public mutating func null() { word("null") }
    public mutating func value(_ flag: Bool) { word(flag ? "true" : "false") }

    public mutating func value(_ integer: Int64) {
        separate()
        if integer < 0 { writer.append(UInt8(ascii: "-")) }
        writer.writeDigits(integer.magnitude)
    }

    public mutating func value(_ integer: UInt64) {
        separate()
        writer.writeDigits(integer)
    }

    public mutating func value(_ integer: Int) { value(Int64(integer)) }

    /// Writes a number. Infinity and NaN become null, since JSON has no such numbers.
    public mutating func value(_ double: Double) {
        guard double.isFinite else { return null() }
        separate()
        writer.append(contentsOf: double.description.utf8)
    }

    /// Writes a string.
    ///
    /// - Precondition: `text` is UTF-8.
    public mutating func value(_ text: Bytes) {
        separate()
        text.withUnsafeBytes { writer.writeEscaped($0) }
    }

    public mutating func value(_ text: String) {
        separate()
        var text = text
        text.withUTF8 { writer.writeEscaped(UnsafeRawBufferPointer($0)) }
    }

    /// Writes a string from UTF-8.
    public mutating func value(_ text: UnsafeRawBufferPointer) {
        separate()
        writer.writeEscaped(text)
    }

    /// Adds the members of `object` to the object that is being written.
    public mutating func members(of object: JSONObject) {
        for member in object.members {
            value(member.key)
            writer.append(UInt8(ascii: ":"))
            needsComma = false
            value(member.value)
        }
    }

    /// Writes a string of decimal digits, which is the format of ids.
    public mutating func digits(_ number: UInt64) {
        separate()
        writer.write(atMost: 22) {
            $0.write(UInt8(ascii: "\""))
            $0.digits(number)
            $0.write(UInt8(ascii: "\""))
        }
    }

    /// Writes a string of 16 lower-case hexadecimal digits.
    public mutating func hexDigits(_ number: UInt64) {
        separate()
        writer.append(UInt8(ascii: "\""))
        writer.writeHexDigits(number)
        writer.append(UInt8(ascii: "\""))
    }

    /// Writes a value that is already encoded as JSON.
    public mutating func raw(_ json: Bytes) {
        separate()
        writer.writeRaw(json)
    }

    /// Lets `body` write one whole value.
    @inline(__always)
    public mutating func raw(_ body: (inout ByteWriter) -> Void) {
        separate()
        body(&writer)
    }

    public mutating func value(_ value: JSONValue) {
        switch value {
        case .null: null()
        case .bool(let flag): self.value(flag)
        case .integer(let integer): self.value(integer)
        case .number(let double): self.value(double)
        case .string(let text): self.value(text)
        case .array(let elements):
            beginArray()
            for element in elements { self.value(element) }
            endArray()
        case .object(let object):
            beginObject()
            members(of: object)
            endObject()
        }
    }

    private mutating func word(_ word: StaticString) {
        separate()
        writer.append(
            contentsOf: UnsafeBufferPointer(start: word.utf8Start, count: word.utf8CodeUnitCount))
    }

    private mutating func open(_ byte: UInt8) {
        separate()
        needsComma = false
        writer.append(byte)
    }

    private mutating func close(_ byte: UInt8) {
        needsComma = true
        writer.append(byte)
    }

    /// Writes a comma if a value came before.
    private mutating func separate() {
        if needsComma { writer.append(UInt8(ascii: ",")) }
        needsComma = true
    }

    fileprivate mutating func exchange(_ other: inout ByteWriter) { swap(&writer, &other) }
}

extension JSONWriter {
    // Members: a key with its value. A nil value omits the member.

    public mutating func member(_ key: StaticString, _ flag: Bool) {
        self.key(key)
        value(flag)
    }

    public mutating func member(_ key: StaticString, _ integer: Int64) {
        self.key(key)
        value(integer)
    }

    public mutating func member(_ key: StaticString, _ integer: UInt64) {
        self.key(key)
        value(integer)
    }

    public mutating func member(_ key: StaticString, _ text: Bytes) {
        self.key(key)
        value(text)
    }

    public mutating func member(_ key: StaticString, _ text: String) {
        self.key(key)
        value(text)
    }

    public mutating func member(_ key: StaticString, ifAny integer: UInt64?) {
        if let integer { member(key, integer) }
    }

    public mutating func member(_ key: StaticString, ifAny integer: Int64?) {
        if let integer { member(key, integer) }
    }

    public mutating func member(_ key: StaticString, ifAny text: Bytes?) {
        if let text { member(key, text) }
    }

    public mutating func member(_ key: StaticString, ifAny text: String?) {
        if let text { member(key, text) }
    }
}

extension JSONValue {
    /// Returns this value as a document without white space.
    public func encoded() -> Bytes {
        var writer = JSONWriter()
        writer.value(self)
        return writer.take()
    }
}

extension ByteWriter {
    /// Appends one JSON value.
    public mutating func writeJSON(_ body: (inout JSONWriter) -> Void) {
        var json = JSONWriter()
        json.exchange(&self)
        body(&json)
        json.exchange(&self)
    }

    /// Writes the decimal digits of `number`.
    public mutating func writeDigits(_ number: UInt64) {
        if number < 10 { return append(UInt8(ascii: "0") + UInt8(number)) }
        write(atMost: 20) { $0.digits(number) }
    }

    /// Writes the 16 lower-case hexadecimal digits of `number`.
    public mutating func writeHexDigits(_ number: UInt64) {
        writeBigEndian(HexText.characters(of: UInt32(truncatingIfNeeded: number >> 32)))
        writeBigEndian(HexText.characters(of: UInt32(truncatingIfNeeded: number)))
    }

    private static func hexDigit(_ value: UInt8) -> UInt8 {
        value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
    }

    /// Writes `text` in quotes, with only the escapes that RFC 8259 §7 requires.
    mutating func writeEscaped(_ text: UnsafeRawBufferPointer) {
        append(UInt8(ascii: "\""))
        var (plain, index) = (0, 0)
        while index < text.count {
            index = JSONText.skipPlainWords(text, from: index)
            guard index < text.count else { break }
            let byte = text[index]
            if byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") {
                append(contentsOf: text[plain..<index])
                plain = index + 1
                append(UInt8(ascii: "\\"))
                writeEscape(of: byte)
            }
            index += 1
        }
        append(contentsOf: text[plain...])
        append(UInt8(ascii: "\""))
    }

    private mutating func writeEscape(of byte: UInt8) {
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"): append(byte)
        case 0x08: append(UInt8(ascii: "b"))
        case 0x09: append(UInt8(ascii: "t"))
        case 0x0A: append(UInt8(ascii: "n"))
        case 0x0C: append(UInt8(ascii: "f"))
        case 0x0D: append(UInt8(ascii: "r"))
        default:
            append(contentsOf: [UInt8(ascii: "u"), UInt8(ascii: "0"), UInt8(ascii: "0")])
            append(Self.hexDigit(byte >> 4))
            append(Self.hexDigit(byte & 0xF))
        }
    }
}
