/// Shortens the texts and names in a push notification, so that its payload stays well below the
/// 4,096 bytes that push services take.
enum PushText {
    static let textBytesMaximum = 2048
    /// The limit for a sender's name, and for a chat's title.
    static let nameBytesMaximum = 192
    private static let ellipsis = "…"

    /// Returns a text that takes at most `bytesMaximum` as a JSON string, without the quotes. A
    /// longer text is cut after a whole character, and gets an ellipsis.
    static func cut(_ text: String, to bytesMaximum: Int) -> String {
        guard text.utf8.count > bytesMaximum || escapedBytes(text.utf8) > bytesMaximum else {
            return text
        }
        var room = bytesMaximum - ellipsis.utf8.count
        let kept = text.prefix { character in
            room -= escapedBytes(character.utf8)
            return room >= 0
        }
        return kept + ellipsis
    }

    /// The size of the text after JSON's escaping. It counts six bytes for rare control characters,
    /// though some have a shorter escape.
    static func escapedBytes(_ bytes: String.UTF8View) -> Int {
        bytes.reduce(0) { count, byte in
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "\n"): count + 2
            case ..<0x20: count + 6
            default: count + 1
            }
        }
    }
}
