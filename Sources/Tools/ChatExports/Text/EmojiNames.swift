/// The names by which Slack and Mattermost write emoji, such as `:tada:`.
///
/// Most are Unicode's own names, which the standard library knows. `EmojiAliases` has the others.
enum EmojiNames {
    private static let table: [String: String] = {
        var (table, shortened) = ([String: String](), [String: String]())
        // These ranges of code points contain the emoji.
        for value in [0xA9...0xAE, 0x203C...0x3299, 0x1F004...0x1FAFF].joined() {
            guard let scalar = Unicode.Scalar(value), scalar.properties.isEmoji,
                let name = scalar.properties.name
            else { continue }
            let words = name.lowercased().split { " -".contains($0) }
            // U+FE0F makes a character that is normally drawn as text appear as an emoji.
            let emoji = String(scalar) + (scalar.properties.isEmojiPresentation ? "" : "\u{FE0F}")
            table[words.joined(separator: "_")] = emoji
            // A name also works without these words: "grinning" for "grinning face".
            let short = words.filter { !["face", "sign", "symbol"].contains($0) }
            shortened[short.joined(separator: "_")] = emoji
        }
        for pair in EmojiAliases.pairs.split(whereSeparator: \.isWhitespace) {
            if let (name, emoji) = String(pair).cut(at: "=") { table[name] = emoji }
        }
        return table.merging(shortened) { whole, _ in whole }
    }()

    /// The emoji with this name, which may have a skin tone after `::`. Nil for an unknown name,
    /// such as that of an emoji that a team has added itself.
    static func emoji(named name: String) -> String? {
        guard name.utf8.count <= 100 else { return nil }
        if let (base, tone) = name.cut(at: "::") {
            guard let base = emoji(named: base), let tone = emoji(named: tone) else { return nil }
            let rest = base.unicodeScalars.dropFirst().drop { $0 == "\u{FE0F}" }
            return String(base.unicodeScalars.prefix(1)) + tone + String(rest)
        }
        // Replace each hyphen with an underscore.
        let key = String(decoding: name.utf8.map { $0 == 0x2D ? 0x5F : $0 }, as: UTF8.self)
        if let emoji = table[key] { return emoji }
        guard let (first, rest) = key.cut(at: "_") else { return nil }
        switch first {
        case "flag" where rest.utf8.count == 2 && rest.allSatisfy({ ("a"..."z").contains($0) }):
            // A flag is the country's two letters as regional indicator symbols.
            let letters = rest.utf8.compactMap { Unicode.Scalar(0x1F1E6 - 0x61 + Int($0)) }
            return String(String.UnicodeScalarView(letters))
        case "man", "male", "woman", "female":
            guard let person = table[rest], !["boy", "girl"].contains(rest),
                person.unicodeScalars.first?.properties.isEmojiModifierBase == true
            else { return nil }
            return person + (first.hasPrefix("m") ? "\u{200D}♂\u{FE0F}" : "\u{200D}♀\u{FE0F}")
        default: return nil
        }
    }

    /// Replaces the names in a text. Code between backticks stays, and so do words such as `a:b:c`.
    static func replace(in text: String) -> String {
        var copy = text
        return copy.withUTF8 { bytes in
            // Whether the byte at this index is an ASCII digit or letter.
            func isWord(_ place: Int) -> Bool {
                bytes.indices.contains(place)
                    && (bytes[place] &- 0x30 < 10 || (bytes[place] | 0x20) &- 0x61 < 26)
            }
            var (result, copied, start, isCode) = ("", 0, Int?.none, false)
            for place in bytes.indices {
                if bytes[place] == UInt8(ascii: "`") { isCode.toggle() }
                if bytes[place] <= 0x20 { start = nil }
                guard bytes[place] == UInt8(ascii: ":"), !isCode else { continue }
                // Skip a name with a letter or digit beyond both of its colons, and one that
                // follows `::`, unless the first of these colons has ended a replaced name.
                guard let from = start, !isWord(from - 1) || !isWord(place + 1),
                    from <= copied || bytes[from - 1] != UInt8(ascii: ":"),
                    let new = emoji(named: String(decoding: bytes[from + 1..<place], as: UTF8.self))
                else {
                    start = place
                    continue
                }
                result += String(decoding: bytes[copied..<from], as: UTF8.self) + new
                (copied, start) = (place + 1, nil)
            }
            return copied == 0 ? text : result + String(decoding: bytes[copied...], as: UTF8.self)
        }
    }
}
