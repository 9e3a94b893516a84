import Base

/// Makes plain text of a message of Telegram, with its links, poll, checklist, place or contact.
/// The accessor `words` gives a JSON field as text, or nil if it is missing or empty.
enum TelegramText {
    private static let knownKeys: Set<String> = [
        "id", "type", "date", "date_unixtime", "edited", "edited_unixtime", "from", "from_id",
        "author", "forwarded_from", "forwarded_from_id", "saved_from", "reply_to_message_id",
        "reply_to_peer_id", "via_bot", "text", "text_entities", "reactions", "inline_bot_buttons",
    ]

    static func text(of message: JSONValue) -> String {
        let origin = message["forwarded_from"].map {
            "Forwarded from \($0.words ?? "a deleted account"):"
        }
        // For an unknown kind of message, keep any readable text in its other fields.
        let content = content(of: message).nonEmpty ?? message.wording(besides: knownKeys)
        let buttons = message.list("inline_bot_buttons").flatMap { $0.array ?? [] }.map {
            String(link: $0["type"] == "url" ? $0.words("data") : nil, label: $0.words("text"))
        }
        return String(parts: [origin, content] + buttons)
    }

    /// The name of the message's first unknown field, to report a message without a text.
    static func unknownKind(of message: JSONValue) -> String? {
        message.members(besides: knownKeys).first?.key.text
    }

    private static func content(of message: JSONValue) -> String {
        var parts = [plain(message["text"]), message.words("sticker_emoji")]
        if let list = message["todo_list"] {
            parts.append("Checklist: \(plain(list["title"]))")
            for task in list.list("answers") { parts.append("- \(plain(task["text"]))") }
        }
        if let giveaway = message["giveaway_information"] {
            let words = ["Giveaway", giveaway.words("additional_prize")]
            parts.append(String(parts: words, separator: ": "))
        }
        if let poll = message["poll"] {
            parts.append("Poll: \(plain(poll["question"]))")
            for answer in poll.list("answers") {
                parts.append("- \(plain(answer["text"])) (\(answer.words("voters") ?? "0"))")
            }
        }
        if let place = message["location_information"] {
            let degrees = [place["latitude"], place["longitude"]].map { $0?.double?.description }
            parts += [message.words("place_name"), message.words("address")]
            parts.append("Place: " + String(parts: degrees, separator: ", "))
        }
        if let contact = message["contact_information"] {
            let words = ["Contact:", name(contact), contact.words("phone_number")]
            parts.append(String(parts: words, separator: " "))
        }
        if let invoice = message["invoice_information"] {
            parts += [invoice.words("title"), invoice.words("description")]
        }
        if let game = message.words("game_title") {
            parts.append(String(link: message.words("game_link"), label: game))
            parts.append(message.words("game_description"))
        }
        return String(parts: parts)
    }

    static func name(_ person: JSONValue) -> String {
        String(parts: [person.words("first_name"), person.words("last_name")], separator: " ")
    }

    /// A text is a string, or a list of strings and styled parts.
    private static func plain(_ text: JSONValue?) -> String {
        guard let parts = text?.array else { return text?.words ?? "" }
        let texts: [String] = parts.map {
            $0.words ?? GuessedLink.text(address: $0.words("href"), label: $0.words("text"))
        }
        return texts.joined()
    }
}
