import Base

/// Makes plain text of a message of Telegram, with its links, poll, place or contact.
enum TelegramText {
    static func text(of message: JSONValue) -> String {
        var parts: [String?] = []
        if let origin = message["forwarded_from"] {
            parts.append("Forwarded from \(origin.words ?? "a deleted account"):")
        }
        parts += [plain(message["text"]), message.words("sticker_emoji")]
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
        }
        return String(parts: parts)
    }

    static func name(_ person: JSONValue) -> String {
        String(parts: [person.words("first_name"), person.words("last_name")], separator: " ")
    }

    /// A text is a string, or a list of strings and styled parts.
    private static func plain(_ text: JSONValue?) -> String {
        guard let parts = text?.array else { return text?.words ?? "" }
        return parts.map { $0.words ?? String(link: $0.words("href"), label: $0.words("text")) }
            .joined()
    }
}
