public import Base

/// Why a password cannot be set.
public enum PasswordRefusal: Error, Hashable, CustomStringConvertible {
    case tooShort
    case tooManyCharacters
    case tooManyBytes
    /// It contains a zero byte, at which hashing would stop.
    case hasZeroByte
    /// It is one of the most common passwords.
    case common
    /// It is the account's name or one of its e-mail addresses.
    case equalsName

    public var description: String {
        switch self {
        case .tooShort:
            "a password must have at least \(PasswordRules.charactersMinimum) characters"
        case .tooManyCharacters:
            "a password must have at most \(PasswordRules.charactersMaximum) characters"
        case .tooManyBytes: "a password must have at most \(PasswordRules.bytesMaximum) bytes"
        case .hasZeroByte: "a password must not contain a zero byte"
        case .common: "this password is too common"
        case .equalsName: "a password must not be the account's name or e-mail address"
        }
    }
}

/// What passwords may be set, and what is hashed of a password that somebody typed.
///
/// Keyboards compose letters such as "é" in different ways, so passwords are normalized (NFC)
/// before they are counted and hashed.
///
/// Source: OWASP ASVS 5.0 §6.2, level 1 — length matters, composition rules do not.
public enum PasswordRules {
    /// Unicode scalars.
    public static let charactersMinimum = 8
    /// Unicode scalars.
    public static let charactersMaximum = 128
    /// crypt(3) takes no more.
    public static let bytesMaximum = 511
    /// The limit before normalization. Normalizing shrinks a text by less than a factor of four, so
    /// a longer text would exceed `bytesMaximum` afterwards too.
    private static let typedBytesMaximum = 4 * bytesMaximum

    /// Returns what to hash for a new password.
    public static func accept(_ typed: Bytes) throws(PasswordRefusal) -> Bytes {
        guard typed.count <= typedBytesMaximum else { throw .tooManyBytes }
        let password = CanonicalComposition.normalize(typed)
        guard password.unicodeScalarsCount >= charactersMinimum else { throw .tooShort }
        guard password.unicodeScalarsCount <= charactersMaximum else { throw .tooManyCharacters }
        guard password.count <= bytesMaximum else { throw .tooManyBytes }
        guard !hasZeroByte(password) else { throw .hasZeroByte }
        guard !isCommon(password) else { throw .common }
        return password
    }

    /// Refuses a new password that is the account's name or address, in any case of ASCII letters.
    ///
    /// - Parameters:
    ///   - password: the result of `accept`.
    ///   - names: the account's name and e-mail addresses. Some may be empty.
    public static func check(_ password: Bytes, unlike names: [String]) throws(PasswordRefusal) {
        let lowered = lowercased(password)
        for name in names where lowercased(CanonicalComposition.normalize(Bytes(name))) == lowered {
            throw .equalsName
        }
    }

    /// Returns what may have been hashed of a password that somebody types at a log-in: the
    /// normalized form first, then the bytes as typed. Empty if no account can have this password.
    ///
    /// Accounts made before passwords were normalized, and those of other systems, have the second
    /// one. They may also be shorter or have more characters than the rules for new ones allow.
    public static func candidates(for typed: Bytes) -> [Bytes] {
        guard typed.count <= typedBytesMaximum else { return [] }
        let normalized = CanonicalComposition.normalize(typed)
        return (normalized == typed ? [typed] : [normalized, typed]).filter { password in
            (1...bytesMaximum).contains(password.count) && !hasZeroByte(password)
        }
    }

    private static func hasZeroByte(_ password: Bytes) -> Bool {
        password.withUnsafeBytes { $0.contains(0) }
    }

    private static func lowercased(_ text: Bytes) -> [UInt8] {
        text.array.map { $0 >= 0x41 && $0 <= 0x5a ? $0 | 0x20 : $0 }
    }

    private static func isCommon(_ password: Bytes) -> Bool {
        let lowered = lowercased(password)
        return lowered.allSatisfy { $0 == lowered[0] } || common.contains(Bytes(lowered))
            || CommonPasswords.all.contains(Bytes(lowered))
    }

    /// Further common passwords in lower case, some of which `CommonPasswords` lacks.
    private static let common: Set<Bytes> = Set(
        """
        password password1 password12 password123 password1234 password! passw0rd p@ssw0rd
        p@ssword pa55word 12345678 123456789 1234567890 0123456789 87654321 987654321 0987654321
        11223344 12341234 123123123 12344321 123454321 147258369 159753456 789456123 741852963
        11112222 1q2w3e4r 1q2w3e4r5t 1qaz2wsx 1qazxsw2 zaq12wsx q1w2e3r4 q1w2e3r4t5 qwertyui
        qwertyuiop qwerty12 qwerty123 qwerty1234 qwerty12345 asdfghjk asdfghjkl zxcvbnm1
        zxcvbnm123 asdf1234 abcd1234 abc12345 abcdefgh abcdefg1 a1b2c3d4 aa123456 iloveyou
        iloveyou1 iloveyou2 sunshine sunshine1 princess princess1 football football1 baseball
        baseball1 basketball superman superman1 batman123 spiderman pokemon1 starwars starwars1
        trustno1 whatever whatever1 computer computer1 internet internet1 letmein1 letmein123
        welcome1 welcome12 welcome123 changeme changeme1 changeit default1 admin123 admin1234
        administrator root1234 rootroot testtest test1234 test12345 guest123 user1234 master123
        michelle michelle1 jennifer jennifer1 jessica1 charlie1 jonathan samantha elizabeth
        alexander victoria william1 liverpool chelsea1 arsenal1 manchester barcelona juventus1
        mustang1 corvette mercedes ferrari1 snowball1 shadow123 dragon123 monkey123 hunter12
        killer123 midnight butterfly chocolate cheese123 cookie123 flower123 blink182 metallica
        slipknot nirvana1 secret123 secretsecret topsecret freedom1 fuckyou1 fuckyou2 asshole1
        """.split(whereSeparator: \.isWhitespace).map { Bytes(String($0)) })
}
