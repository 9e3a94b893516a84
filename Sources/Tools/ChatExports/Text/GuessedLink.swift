/// A link that a service has made of typed words that look like a host, a mail address or a phone
/// number. Slack does so even in code: it exports `log.info` as `<http://log.info|log.info>`.
public enum GuessedLink {
    private static let schemes: [String] = ["http://", "mailto:", "tel:"]

    /// The text for a link among a person's words. An address that says no more than its label is
    /// left out, because she has not typed it.
    static func text(address: String?, label: String?) -> String {
        if let address, let label, !label.isEmpty, isGuessed(address, from: label) { return label }
        return String(link: address, label: label)
    }

    /// Removes all that a guess can have added to a text. Earlier releases stored the guesses, and
    /// a second import must not take such a message for an edited one.
    public static func removingAll(from text: String) -> String {
        var result: String = removing(" (tel:", from: text) { $0.cut(at: ")")?.after ?? $0 }
        for scheme in schemes { result = removing(scheme, from: result) { $0 } }
        return result
    }

    /// Removes each `start` from the text, and goes on with what `remainder` leaves of the rest.
    private static func removing(
        _ start: String, from text: String, remainder: (String) -> String
    ) -> String {
        var (result, rest) = ("", text)
        while let parts = rest.cut(at: start) {
            result += parts.before
            rest = remainder(parts.after)
        }
        return result + rest
    }

    private static func isGuessed(_ address: String, from label: String) -> Bool {
        // The address of a phone number lacks its punctuation.
        if address.hasPrefix("tel:") {
            let dialled: String = address.filter { $0.isNumber }
            let typed: String = label.filter { $0.isNumber }
            return dialled == typed
        }
        return schemes.contains { address == $0 + label }
    }
}
