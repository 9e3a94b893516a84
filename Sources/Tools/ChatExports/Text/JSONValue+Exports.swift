import Base

// Messengers' exports leave fields out, or set them to null or "". These accessors treat all three
// alike.
extension JSONValue {
    static let cutOff = "JSON: it ends too early, so the file may be cut off"

    /// Parses a value that begins at `origin`. A lone UTF-16 surrogate becomes U+FFFD: services
    /// leave such halves of an emoji where they shorten a text.
    init(exported bytes: Bytes, at origin: Origin) throws(ExportFailure) {
        do throws(JSONFailure) {
            self = try JSONValue.parse(bytes)
        } catch {
            let mended = Self.replacingLoneSurrogates(in: bytes)
            guard mended != bytes else { throw Self.failure(error, in: bytes, at: origin) }
            self = try JSONValue(exported: mended, at: origin)
        }
    }

    /// The value as text: a string that is not empty, or the digits of a whole number. Otherwise
    /// nil.
    var words: String? {
        if case .string(let bytes) = self { return bytes.isEmpty ? nil : bytes.text }
        return integer.map { String($0) }
    }

    func words(_ key: StaticString) -> String? { self[key]?.words }
    func list(_ key: StaticString) -> [JSONValue] { self[key]?.array ?? [] }
    func flag(_ key: StaticString) -> Bool { self[key]?.bool == true }

    func required(_ key: StaticString, at origin: Origin) throws(ExportFailure) -> String {
        if let text = words(key) { return text }
        let cause = self[key] == nil ? "is missing" : "must be a text or a whole number"
        throw origin.failure("\(key): \(cause)")
    }

    private static func failure(
        _ failure: JSONFailure, in bytes: Bytes, at origin: Origin
    ) -> ExportFailure {
        var cause = failure == .unexpectedEnd ? cutOff : "JSON: \(failure.cause)"
        if case .invalidText = failure, bytes.text == nil { cause = TextStream.notUTF8 }
        var origin = origin
        origin.line += bytes.array.prefix(failure.offset ?? bytes.count).count { $0 == 0x0A }
        return origin.failure(cause)
    }

    private static func replacingLoneSurrogates(in bytes: Bytes) -> Bytes {
        func unit(at place: Int) -> UInt64 {
            guard place + 6 <= bytes.count, bytes.slice(place..<place + 2).equals("\\u") else {
                return 0
            }
            return UInt64(bytes.slice(place + 2..<place + 6).text ?? "", radix: 16) ?? 0
        }
        var (mended, place) = (bytes.array, 0)
        while let start = mended.dropFirst(place).firstIndex(of: UInt8(ascii: "\\")) {
            place = start + 2
            guard (0xD800...0xDFFF).contains(unit(at: start)) else { continue }
            if unit(at: start) < 0xDC00, (0xDC00...0xDFFF).contains(unit(at: start + 6)) {
                place = start + 12
            } else {
                mended.replaceSubrange(place..<place + 4, with: "fffd".utf8)
            }
        }
        return Bytes(mended)
    }
}
