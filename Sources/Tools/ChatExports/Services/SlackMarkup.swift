import Base

/// Converts Slack's links, blocks (the elements of a formatted message) and cards (its
/// "attachments") to plain text. Mattermost has the same cards. The accessor `words` gives a JSON
/// field as text, or nil if it is missing or empty.
struct SlackMarkup {
    private static let entities = ["amp": "&", "lt": "<", "gt": ">", "quot": "\""]
    private static let comparedWordsMaximum: Int = 1_000

    /// The names of users and channels, by id.
    var names: [String: String] = [:]

    /// All that people could read in a message.
    func text(of message: JSONValue) -> String {
        var text = plain(message.words("text") ?? message["comment"]?.words("comment") ?? "")
        // In a person's message the blocks only repeat the text. In an app's message they add to
        // it.
        let blocks = message.list("blocks")
        if text.isEmpty || blocks.contains(where: { $0.words("type") != "rich_text" }) {
            text = merging(blocks, into: text)
        }
        let cards = message.list("attachments")
        return cards.isEmpty ? text : String(parts: [text] + cards.map(card))
    }

    /// Combines a message's text and blocks without repeating what both have. They differ in markup
    /// and white space, so only letters and digits are compared. A block of rich text may also lack
    /// words of the text, such as numbering.
    private func merging(_ blocks: [JSONValue], into text: String) -> String {
        let texts: [String] = blocks.map(block)
        let whole = String(parts: texts)
        if whole.has(text) { return whole }
        func words(of text: String) -> [Substring] { text.split { !$0.isLetter && !$0.isNumber } }
        let known = words(of: text)
        let vocabulary = Set(known)
        let further = zip(blocks, texts).filter { block, shown in
            let own = words(of: shown)
            guard !own.isEmpty else { return !text.has(shown) }
            return !Self.spell(known, own.joined())
                && !(block.words("type") == "rich_text" && vocabulary.isSuperset(of: own))
        }
        return String(parts: [text] + further.map(\.1))
    }

    /// Whether `letters` equals some consecutive `words` joined together.
    private static func spell(_ words: [Substring], _ letters: String) -> Bool {
        // The search takes quadratic time, so it is skipped for long texts. At worst, the block
        // then repeats the text.
        guard words.count <= comparedWordsMaximum else { return false }
        return words.indices.contains { start in
            var rest = letters[...]
            for word in words[start...] {
                guard rest.hasPrefix(word) else { break }
                rest = rest.dropFirst(word.count)
            }
            return rest.isEmpty
        }
    }

    /// Replaces emoji names, Slack's `<…>` markup for links and mentions, and HTML entities.
    func plain(_ text: String) -> String {
        EmojiNames.replace(in: text).replacingSpans(from: "<", to: ">", with: link)
            .replacingSpans(from: "&", to: ";") { Self.entities[$0] }
    }

    /// The text of a card, which is something that a bot has attached, the preview of a link, or a
    /// shared message.
    func card(_ card: JSONValue) -> String {
        var parts = [card.words("pretext"), card.words("author_name").map { "\($0):" }]
        parts.append(String(link: card.words("title_link"), label: card.words("title")))
        parts.append(card.words("text"))
        for field in card.list("fields") {
            parts.append(
                String(parts: [field.words("title"), field.words("value")], separator: ": "))
        }
        let body = String(parts: [plain(String(parts: parts))] + card.list("blocks").map(block))
        let buttons = card.list("actions").map {
            String(link: $0.words("url"), label: $0.words("text") ?? $0.words("name"))
        }
        let end = [card.words("image_url"), card.words("footer").map(plain)] + buttons
        return String(parts: [body.nonEmpty ?? card.words("fallback").map(plain)] + end)
    }

    /// The text for what stands between `<` and `>`: a link, a date, or the mention of a user
    /// (`@`), a channel (`#`) or a group of people (`!`).
    private func link(_ inside: String) -> String? {
        let (address, label) = inside.cut(at: "|") ?? (inside, "")
        guard let sign = address.first, "@!#".contains(sign) else {
            guard address.has(":") else { return label.nonEmpty }
            return GuessedLink.text(address: address, label: label)
        }
        if address.hasPrefix("!date") { return label }
        let id = String(address.dropFirst())
        return (sign == "#" ? "#" : "@") + (label.nonEmpty ?? names[id] ?? id).drop { $0 == "@" }
    }

    /// The text of a block. The recursion is safe, because the JSON parser limits the depth.
    private func block(_ value: JSONValue) -> String {
        if let text = value.string { return plain(text) }
        if let list = value.array { return String(parts: list.map(block)) }
        switch value.words("type") {
        case "text": return value.words("text") ?? ""
        case "emoji": return plain(":\(value.words("name") ?? ""):")
        case "user": return link("@\(value.words("user_id") ?? "")") ?? ""
        case "channel": return link("#\(value.words("channel_id") ?? "")") ?? ""
        case "link":
            return GuessedLink.text(address: value.words("url"), label: value.words("text"))
        case "broadcast": return "@\(value.words("range") ?? "")"
        case "image": return String(link: value.words("image_url"), label: value.words("alt_text"))
        case "rich_text_section", "rich_text_quote", "rich_text_preformatted":
            return value.list("elements").map(block).joined()
        default:
            let keys: [StaticString] = ["title", "text", "fields", "elements", "rows", "accessory"]
            let inside = String(parts: keys.map { value[$0].map(block) })
            return String(link: value.words("url") ?? value.words("title_url"), label: inside)
        }
    }
}
