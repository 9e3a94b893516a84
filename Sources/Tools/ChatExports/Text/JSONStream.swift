import Base

/// Walks through a JSON document of any size. The caller enters the outer lists and objects, and
/// gets the values in them one at a time.
struct JSONStream {
    /// Finds the end of one JSON value, which may arrive in several pieces.
    private struct Extent {
        /// `end` is the number of bytes scanned, `lineEnds` counts the line breaks among them, and
        /// `isInText` says whether the scan is inside a string.
        var (end, lineEnds, depth, isInText) = (0, 0, 0, false)

        /// Scans on, and returns whether the value has ended. With the bit 0x20 set, square
        /// brackets compare equal to braces.
        mutating func isComplete(in bytes: UnsafeRawBufferPointer) -> Bool {
            while end < bytes.count {
                let byte = bytes[end]
                if byte == UInt8(ascii: "\"") {
                    isInText.toggle()
                } else if isInText {
                    if byte == UInt8(ascii: "\\") { end += 1 }
                } else if byte | 0x20 == UInt8(ascii: "{") {
                    depth += 1
                } else if byte | 0x20 == UInt8(ascii: "}") {
                    guard depth > 0 else { return true }
                    depth -= 1
                } else if byte == 0x0A {
                    lineEnds += 1
                } else if depth == 0, byte == UInt8(ascii: ",") || byte == UInt8(ascii: ":") {
                    return true
                }
                end += 1
            }
            return false
        }
    }

    private var text: TextStream
    /// Whether a list or object was just entered, so that no comma comes before the next element.
    private var isAtFirst = false

    init(_ text: TextStream) { self.text = text }

    /// Where the last value began.
    var origin: Origin { text.origin }

    /// - Parameter bracket: `[` or `{`.
    mutating func enter(_ bracket: Unicode.Scalar) throws(ExportFailure) {
        try expect(bracket)
        isAtFirst = true
    }

    /// Enters an object, and goes to the value of `key`. Returns false if it has none.
    mutating func enterMember(_ key: String) throws(ExportFailure) -> Bool {
        try enter("{")
        while let next = try nextKey() {
            if next == key { return true }
            try skip()
        }
        return false
    }

    /// Whether the list has another element. If not, this also consumes the closing bracket.
    mutating func hasElement() throws(ExportFailure) -> Bool { try continues(until: "]") }

    mutating func nextElement() throws(ExportFailure) -> JSONValue? {
        try hasElement() ? value() : nil
    }

    /// The object's next key. After the last field, it consumes the closing brace and returns nil.
    mutating func nextKey() throws(ExportFailure) -> String? {
        guard try continues(until: "}") else { return nil }
        guard let key = try value().string else { throw origin.failure("JSON: a key is missing") }
        try expect(":")
        return key
    }

    mutating func value() throws(ExportFailure) -> JSONValue {
        if let first = try peek(), ",]}".unicodeScalars.contains(first) {
            throw origin.failure("JSON: a value is missing, or there is an extra comma")
        }
        var extent = Extent()
        while !text.unread.withUnsafeBytes({ extent.isComplete(in: $0) }) {
            // If the file ends inside the value, let the parser report the error.
            guard try text.readMore() else { break }
        }
        let bytes = text.take(min(extent.end, text.unread.count), lineEnds: extent.lineEnds)
        return try JSONValue(exported: bytes, at: origin)
    }

    /// Passes over a value of any size.
    mutating func skip() throws(ExportFailure) {
        var extent = Extent()
        while !text.unread.withUnsafeBytes({ extent.isComplete(in: $0) }) {
            // Drop the scanned bytes. `end` is then 0, or 1 if they ended inside an escape.
            extent.end -= text.take(text.unread.count).count
            guard try text.readMore() else { throw origin.failure(JSONValue.cutOff) }
        }
        text.take(extent.end, lineEnds: extent.lineEnds)
    }

    mutating func expectEnd() throws(ExportFailure) {
        guard try peek() == nil else { throw origin.failure("JSON: extra text after the end") }
    }

    /// The next character that is no space.
    mutating func peek() throws(ExportFailure) -> Unicode.Scalar? {
        repeat {
            var (count, lineEnds) = (0, 0)
            text.unread.withUnsafeBytes { bytes in
                while count < bytes.count, bytes[count] <= 0x20 {
                    if bytes[count] == 0x0A { lineEnds += 1 }
                    count += 1
                }
            }
            text.take(count, lineEnds: lineEnds)
            text.origin.line = text.line
            if !text.unread.isEmpty { return Unicode.Scalar(text.unread[0]) }
        } while try text.readMore()
        return nil
    }

    private mutating func continues(until bracket: Unicode.Scalar) throws(ExportFailure) -> Bool {
        defer { isAtFirst = false }
        guard try peek() != bracket else {
            text.take(1)
            return false
        }
        if !isAtFirst { try expect(",") }
        return true
    }

    private mutating func expect(_ wanted: Unicode.Scalar) throws(ExportFailure) {
        guard let found = try peek() else { throw origin.failure(JSONValue.cutOff) }
        guard found == wanted else { throw origin.failure("JSON: \"\(wanted)\" is missing here") }
        text.take(1)
    }
}
