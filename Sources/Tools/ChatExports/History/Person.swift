import Base

/// Somebody in the messenger that is imported from (the old system), who becomes one account.
public struct Person: Hashable, Sendable {
    /// The id in the old system.
    public let external: String
    /// The name for logging in. Without a name, only an assertion of an app's server can log in to
    /// the account.
    public var name: String?
    public var displayName: String?
    public var email: String?
    /// The password hash.
    public var hash: String?
    public var password: String?
    public var isBot = false
    public var isDeactivated = false
    /// The file and line of the export that describe the person.
    public let origin: Origin

    /// Whether the person is a human who can go on using the account.
    public var isActive: Bool { !isBot && !isDeactivated }

    /// Nil for a person without a name.
    public var account: AccountFile.Account? {
        name.map {
            .init(name: $0, displayName: displayName, email: email, external: external, hash: hash)
        }
    }

    /// Whether the text is valid as the name of an account.
    static func isName(_ text: String) -> Bool {
        (1...64).contains(text.utf8.count) && text.unicodeScalars.allSatisfy(isInName)
    }

    /// An alternative name, in case another account has this person's name. Each attempt gives a
    /// different name.
    public func otherName(attempt: UInt64) -> String {
        let number = 1_000 + XXH64.hash(Bytes(external), seed: attempt) % 9_000
        return "\((name ?? "user").prefix(59))-\(number)"
    }

    /// Changes the names from the old system so that they are valid for an account: `Åse Moe` logs
    /// in as `ase.moe`. A bot gets no name for logging in.
    mutating func fitToAccount() {
        displayName = (displayName ?? name ?? external).prefix(bytes: 256)
        let given = (name ?? displayName ?? "").lowercased()
        let words = given.unicodeScalars.map(Self.plainLetters).joined().split(separator: " ")
        name = String(words.joined(separator: ".").prefix(64)).nonEmpty
        name = isBot ? nil : name ?? otherName(attempt: 0)
    }

    private static func isInName(_ scalar: Unicode.Scalar) -> Bool {
        scalar.isASCII
            && (scalar.properties.isAlphabetic || "0123456789_.-".unicodeScalars.contains(scalar))
    }

    /// Removes accents by way of Unicode's character names: LATIN SMALL LETTER A WITH RING ABOVE
    /// gives `a`. The base letter is the first word of one or two letters, such as A or AE. A
    /// character that is not Latin becomes a space.
    private static func plainLetters(_ scalar: Unicode.Scalar) -> String {
        if isInName(scalar) { return String(scalar) }
        if scalar == "ß" { return "ss" }
        if scalar.properties.isGraphemeExtend { return "" }
        let words = (scalar.properties.name ?? "").split(separator: " ")
        return words.first == "LATIN" ? words.first { $0.count <= 2 }?.lowercased() ?? "" : " "
    }
}
