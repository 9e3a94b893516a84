import Base

// Base64 fields, for bytes that the cluster passes on without reading them. They are never empty.
extension Fields {
    func optionalBase64(_ name: StaticString, bytesMaximum: Int = .max) throws(ErrorReport)
        -> Bytes?
    {
        guard let text = try optionalBytes(name) else { return nil }
        return try Self.decode(base64: text, of: name, bytesMaximum: bytesMaximum)
    }

    func base64(_ name: StaticString, bytesMaximum: Int = .max) throws(ErrorReport) -> Bytes {
        try require(name, try optionalBase64(name, bytesMaximum: bytesMaximum))
    }

    static func decode(
        base64 text: Bytes, of name: StaticString, bytesMaximum: Int
    ) throws(ErrorReport) -> Bytes {
        // The length of the text tells that of the bytes, so a long one need not be decoded.
        if text.count >= 4, text.count.isMultiple(of: 4) {
            let padding = (1...2).filter { text[text.count - $0] == UInt8(ascii: "=") }.count
            let count = text.count / 4 * 3 - padding
            guard count <= bytesMaximum else {
                throw .tooLarge("\(name)", bytesCount: count, maximum: bytesMaximum)
            }
        }
        guard let bytes = Base64.decode(text), !bytes.isEmpty else {
            throw .invalidField(
                "\(name)", "must be base64 of at least one byte: with + and /, padded, on one line")
        }
        return bytes
    }
}
