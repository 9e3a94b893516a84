import SystemIO

/// Says whether somebody can log in with a password hash of another system.
public enum OldHash {
    /// The methods of crypt(5), with their names and the length of the text after the last `$`.
    private static let methods: [Substring: (name: String, endCount: Int)] = [
        "y": ("yescrypt", 43), "gy": ("gost-yescrypt", 43), "7": ("scrypt", 43),
        "2a": ("bcrypt", 53), "2b": ("bcrypt", 53), "2x": ("bcrypt", 53), "2y": ("bcrypt", 53),
        "6": ("SHA-512 crypt", 86), "5": ("SHA-256 crypt", 43), "sha1": ("SHA-1 crypt", 28),
        "md5": ("SunMD5", 22), "1": ("MD5 crypt", 22),
    ]
    /// The prefixes and names of methods that Rookery cannot check, for error messages.
    private static let others = [
        ("$argon2", "Argon2"), ("argon2$", "Argon2"), ("{ARGON2}", "Argon2"),
        ("$scrypt$", "Passlib's scrypt"), ("scrypt:", "Werkzeug's scrypt"),
        ("scrypt$", "Django's scrypt"), ("$P$", "phpass"), ("$H$", "phpass"),
        ("$S$", "Drupal's SHA-512"), ("$wp$", "WordPress's bcrypt"), ("$apr1$", "Apache's MD5"),
        ("$bcrypt-sha256$", "Passlib's bcrypt-sha256"), ("{SSHA", "LDAP's salted SHA"),
        ("{SHA", "LDAP's SHA"), ("{MD5}", "LDAP's MD5"), ("sha1$", "Django's SHA-1"),
        ("md5$", "Django's MD5"), ("SCRAM-", "SCRAM"), ("$3$", "NT"),
    ]
    /// The likely algorithm of a plain hexadecimal digest, by its number of digits.
    private static let bareDigests = [32: "MD5", 40: "SHA-1", 64: "SHA-256", 128: "SHA-512"]
    /// Each step of the cost doubles the time of a log-in. At 16, a log-in takes seconds.
    private static let bcryptCosts = 4...16

    /// Returns the hash as a node stores it, or throws if nobody could log in with it. A refusal
    /// never quotes the text, which may be a password.
    public static func accepted(_ text: String) throws(ExportFailure) -> String {
        // LDAP, Spring and Django put the name of a scheme in front of the hash itself.
        let wrapper = ["{CRYPT}", "{bcrypt}", "bcrypt$", "bcrypt_sha256$"].first(
            where: text.hasPrefix)
        let hash = String(text.dropFirst(wrapper?.count ?? 0))
        if PBKDF2Hash(hash) != nil { return hash }
        guard !hash.lowercased().prefix(7).contains("pbkdf2") else {
            throw ExportFailure(
                "this PBKDF2 hash can never log in: it needs SHA-1, SHA-256 or SHA-512,"
                    + " up to \(PBKDF2Hash.roundsMaximum) rounds, a salt and a whole key")
        }
        let parts = hash.split(separator: "$", omittingEmptySubsequences: false)
        guard parts.count >= 4, parts[0].isEmpty, let method = methods[parts[1]] else {
            throw refusal(ofOther: hash)
        }
        // Source: crypt(5) — hashes are printable ASCII without space : ; * ! \.
        guard parts.last?.count == method.endCount,
            hash.utf8.allSatisfy({ (0x21...0x7E).contains($0) && !":;*!\\".utf8.contains($0) })
        else {
            throw ExportFailure(
                "this \(method.name) hash can never log in: it is truncated or malformed")
        }
        guard method.name != "bcrypt" || bcryptCosts.contains(Int(parts[2]) ?? 0) else {
            throw ExportFailure("this bcrypt hash can never log in: its cost must be 4 to 16")
        }
        return hash
    }

    private static func refusal(ofOther hash: String) -> ExportFailure {
        let bare = hash.allSatisfy(\.isHexDigit) ? bareDigests[hash.count] : nil
        guard let name = others.first(where: { hash.hasPrefix($0.0) })?.1 ?? bare else {
            return ExportFailure(
                "expected a crypt(3) hash such as $y$j9T$...: hash passwords first")
        }
        return ExportFailure(
            "\(name) hashes cannot log in here: leave the hash out, and the person gets a link"
                + " to set a password")
    }
}
