import Glibc

// String operations that compare bytes. Comparing characters is slow, and misses a separator that
// is followed by a combining accent.
extension String {
    var lastPathPart: String {
        String(decoding: utf8.dropFirst(folderPart.utf8.count), as: UTF8.self)
    }

    /// The path up to and with its last slash.
    var folderPart: String {
        utf8.lastIndex(of: UInt8(ascii: "/")).map { String(Substring(utf8[...$0])) } ?? ""
    }

    /// What follows the last dot, in lower case.
    var fileEnding: String {
        utf8.lastIndex(of: UInt8(ascii: ".")).map {
            Substring(utf8[$0...].dropFirst()).lowercased()
        } ?? ""
    }

    var trimmed: String {
        var rest = drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return String(rest)
    }

    var nonEmpty: String? { isEmpty ? nil : self }

    /// The texts around the first `separator`.
    func cut(at separator: String) -> (before: String, after: String)? {
        var (text, separator) = (self, separator)
        return text.withUTF8 { bytes in
            separator.withUTF8 { wanted -> (String, String)? in
                guard let base = bytes.baseAddress, let pattern = wanted.baseAddress,
                    let first = wanted.first, bytes.count >= wanted.count
                else { return nil }
                for start in 0...bytes.count - wanted.count
                where bytes[start] == first && memcmp(base + start, pattern, wanted.count) == 0 {
                    return (
                        String(decoding: bytes[..<start], as: UTF8.self),
                        String(decoding: bytes[(start + wanted.count)...], as: UTF8.self)
                    )
                }
                return nil
            }
        }
    }

    func has(_ part: String) -> Bool { cut(at: part) != nil }

    /// Replaces each span from `opening` to `closing` with the result of `replacement` for the text
    /// inside it. If that is nil, the span stays.
    func replacingSpans(
        from opening: Unicode.Scalar, to closing: Unicode.Scalar,
        with replacement: (String) -> String?
    ) -> String {
        let (opening, closing) = (UInt8(ascii: opening), UInt8(ascii: closing))
        var text = self
        return text.withUTF8 { bytes in
            guard bytes.contains(opening) else { return self }
            var (result, copied, start) = ("", 0, Int?.none)
            for place in bytes.indices {
                if bytes[place] == closing, let from = start {
                    start = nil
                    let inside = String(decoding: bytes[from + 1..<place], as: UTF8.self)
                    if let new = replacement(inside) {
                        result += String(decoding: bytes[copied..<from], as: UTF8.self) + new
                        copied = place + 1
                        continue
                    }
                }
                if bytes[place] == opening { start = place }
            }
            return result + String(decoding: bytes[copied...], as: UTF8.self)
        }
    }

    /// The whole characters that fit into `count` bytes.
    func prefix(bytes count: Int) -> String {
        guard utf8.count > count else { return self }
        var room = count
        return String(
            prefix { character in
                room -= character.utf8.count
                return room >= 0
            })
    }

    /// Joins the parts that are not empty.
    init(parts: [String?], separator: String = "\n") {
        self = ""
        for case let part? in parts where !part.isEmpty {
            if isEmpty { self = part } else { self += separator + part }
        }
    }

    /// A link as `label (address)`, or only the address if it ends with the label.
    init(link address: String?, label: String?) {
        guard let address, let label, !label.isEmpty else {
            self = address ?? label ?? ""
            return
        }
        self = address.hasSuffix(label) ? address : "\(label) (\(address))"
    }
}
