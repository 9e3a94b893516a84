/// Cuts what people wrote, so that a payload stays well below the 4,096 bytes that services take.
enum PushText {
    static let textBytesMaximum = 2048
    /// For a sender's name, and for a chat's title.
    static let nameBytesMaximum = 192
    private static let ellipsis = "…"

    /// Returns a text that takes at most `bytesMaximum` between the quotes of JSON. If it has to
    /// cut, it does so after a character and adds an ellipsis.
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

    /// Counts six bytes for rare control characters, though some have a shorter escape.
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
