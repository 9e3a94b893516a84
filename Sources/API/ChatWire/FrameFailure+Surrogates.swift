import Base

extension FrameFailure {
    /// Converts a failure of the JSON parser. It gives `notJSON`, except for half of a surrogate
    /// pair in a string. JSON's grammar allows that, and apps that cut a text send it. So it is
    /// reported as an invalid field, and is no reason to close the connection.
    init(_ failure: JSONFailure, in bytes: Bytes) {
        // To find the field, parse the document twice with different characters in place of the
        // surrogates. It is the field that differs.
        guard case .invalidText(let offset) = failure,
            let one = Self.object(bytes, replacingSurrogatesFrom: offset, by: UInt8(ascii: "0")),
            let other = Self.object(bytes, replacingSurrogatesFrom: offset, by: UInt8(ascii: "1")),
            let field = zip(one.members, other.members).first(where: { $0.0 != $0.1 })?.0.key
        else {
            self = .notJSON
            return
        }
        let report = ErrorReport.invalidField(
            field.prefix(unicodeScalars: 64).text ?? "", "has half of a surrogate pair")
        self = .invalid(
            report, id: one["id"] == other["id"] ? one["id"].flatMap(FrameID.init) : nil)
    }

    /// Parses the text after replacing the `d` in each escape such as `\ud83d` with `digit`, which
    /// turns a surrogate into an ordinary character. Nil if the text has other errors.
    private static func object(_ bytes: Bytes, replacingSurrogatesFrom start: Int, by digit: UInt8)
        -> JSONObject?
    {
        var text = bytes.array
        for index in text.indices.dropLast(2).dropFirst(start)
        where text[index] == UInt8(ascii: "\\") && text[index + 1] == UInt8(ascii: "u")
            && text[index + 2] | 0x20 == UInt8(ascii: "d")
        {
            text[index + 2] = digit
        }
        do throws(JSONFailure) {
            return try JSONValue.parse(Bytes(text)).object
        } catch {
            return nil
        }
    }
}
