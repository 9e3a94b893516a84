public import Base

/// What an app's server says about one of its users in a JSON Web Token (RFC 7519).
public struct Assertion: Hashable, Sendable {
    public enum Signer: Sendable {
        /// The app's own server, which signs with a shared secret.
        case app
        /// A server that signs with a private key, such as an OpenID Connect provider. Such
        /// providers choose the length of user ids and the lifetime of tokens themselves, so the
        /// limits on both are wider.
        case issuer

        public var subjectBytesMaximum: Int { self == .app ? 128 : 255 }

        /// The longest token. An issuer's may be larger, because Microsoft Entra ID lists up to 200
        /// of the user's groups in it.
        var textBytesMaximum: Int { self == .app ? 8 << 10 : 16 << 10 }

        fileprivate var lifetimeMaximum: (seconds: Double, words: String) {
            self == .app ? (3_600, "one hour") : (86_400, "one day")
        }
    }

    private static let nameBytesMaximum = 256
    private static let avatarBytesMaximum = 1_024
    /// How far the clock of the app's server may be ahead.
    private static let skewSeconds = 60.0

    /// The app's id for the user.
    public var subject: Bytes
    public let name: String?
    /// An `https` address, or empty to remove the picture.
    public let avatar: String?
    /// The claim `iat`. Without it, the earliest time at which the token can have been valid, so
    /// that the token does not outlast a revocation.
    public let issued: WallTime
    /// Whether `issued` is from the claim `iat`. A time after `exp`, such as one in milliseconds,
    /// does not count.
    public let hasIssueTime: Bool
    /// When the user last proved to the signer who they are. Nil without the claim `auth_time`.
    public let authenticated: WallTime?
    public let expires: WallTime

    /// - Parameters:
    ///   - claims: with a verified signature.
    ///   - nameClaim: the path of the claim that an issuer prefers for the name.
    public init(
        claims: JSONObject, from signer: Signer = .app, nameClaim: String? = nil, at now: WallTime
    ) throws(AssertionFailure) {
        try Self.checkTimes(of: claims, from: signer, at: Double(now.milliseconds) / 1_000)
        guard let subject = try Self.text("sub", in: claims, bytes: signer.subjectBytesMaximum),
            !subject.isEmpty
        else { throw .invalid("sub is missing") }
        self.subject = Bytes(subject)
        let end: Double = claims["exp"]?.double ?? 0
        let claimed: Double = claims["iat"]?.double ?? .infinity
        let earliest: Double = end - signer.lifetimeMaximum.seconds - Self.skewSeconds
        hasIssueTime = claimed <= end
        issued = Self.time(seconds: claimed <= end ? claimed : earliest)
        authenticated = claims["auth_time"]?.double.map(Self.time)
        expires = Self.time(seconds: end)
        guard signer == .app else {
            (name, avatar) = (
                Self.name(in: claims, preferring: nameClaim), Self.picture(in: claims)
            )
            return
        }
        name = try Self.text("name", in: claims, bytes: Self.nameBytesMaximum)?.asShownName
        avatar = try Self.text("avatar", in: claims, bytes: Self.avatarBytesMaximum)
        if let avatar, !avatar.isEmpty, !Self.isAddress(avatar) {
            throw .invalid("avatar must be an https address in ASCII, without a user name")
        }
    }

    /// The display name in an issuer's claims. Users cannot repair what their provider sends, so a
    /// bad name never refuses a log-in. A name with an `@` is skipped: some providers fill these
    /// claims with the e-mail address, which other users must not see.
    private static func name(in claims: JSONObject, preferring path: String?) -> String? {
        let parts = [claims["given_name"], claims["family_name"]].compactMap { $0?.string }
        let candidates: [String?] = [
            path.flatMap { claims.claim(at: $0) }?.string, claims["name"]?.string,
            parts.joined(separator: " "), claims["preferred_username"]?.string,
        ]
        return candidates.compactMap { $0 }.filter { !$0.utf8.contains(UInt8(ascii: "@")) }
            .map(shortened).first { !$0.isBlank }
    }

    /// The name as one line without control characters, cut to `nameBytesMaximum` between two
    /// characters.
    private static func shortened(_ name: String) -> String {
        let words = name.unicodeScalars.split {
            $0 == " " || $0.properties.generalCategory == .control
        }
        var bytes = 0
        let kept = words.map { String($0) }.joined(separator: " ").prefix { character in
            bytes += character.utf8.count
            return bytes <= nameBytesMaximum
        }
        return String(kept)
    }

    private static func picture(in claims: JSONObject) -> String? {
        if claims["avatar"]?.string == "" { return "" }
        return [claims["avatar"], claims["picture"]].compactMap { $0?.string }
            .first { $0.utf8.count <= avatarBytesMaximum && isAddress($0) }
    }

    /// Converts the time in a claim. It is clamped, so that a huge number cannot overflow.
    private static func time(seconds: Double) -> WallTime {
        WallTime(milliseconds: Int64(min(max(seconds, 0), 1e12) * 1_000))
    }

    private static func checkTimes(
        of claims: JSONObject, from signer: Signer, at seconds: Double
    ) throws(AssertionFailure) {
        guard let expires = claims["exp"]?.double else {
            throw .invalid("exp must be a time in seconds since 1970")
        }
        guard seconds < expires else { throw .expired }
        guard expires <= seconds + signer.lifetimeMaximum.seconds + skewSeconds else {
            throw .invalid("exp must be \(signer.lifetimeMaximum.words) ahead at most")
        }
        guard let value = claims["nbf"], !value.isNull else { return }
        guard let begins = value.double, begins <= seconds + skewSeconds else {
            throw .invalid("nbf must be a time that has passed")
        }
    }

    private static func text(
        _ claim: StaticString, in claims: JSONObject, bytes maximum: Int
    ) throws(AssertionFailure) -> String? {
        guard let value = claims[claim], !value.isNull else { return nil }
        guard let text = value.string, text.utf8.count <= maximum else {
            throw .invalid("\(claim) must be a string of up to \(maximum) bytes")
        }
        return text
    }

    /// Whether `text` is an acceptable `https` address. Clients put it into web pages, so it may
    /// have only the characters of RFC 3986 §2, and no quote.
    public static func isAddress(_ text: String) -> Bool {
        let scheme = "https://".utf8
        guard text.utf8.starts(with: scheme) else { return false }
        let rest = text.utf8.dropFirst(scheme.count)
        let host = rest.prefix { !"/?#".utf8.contains($0) }
        return !host.isEmpty && !host.contains(UInt8(ascii: "@"))
            && rest.allSatisfy { (0x21...0x7E).contains($0) && !"\"'<>\\^`{|}".utf8.contains($0) }
    }
}

/// Why an assertion logs nobody in.
public enum AssertionFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// Its form or a claim is wrong, for this reason.
    case invalid(String)
    /// No known key has signed it.
    case forged
    case expired
    /// It names an issuer, but gives no access for this reason.
    case refused(String)

    public var description: String {
        switch self {
        case .invalid(let reason), .refused(let reason): reason
        case .forged: "is not signed with the key of accounts.appKeys that kid names"
        case .expired: "has expired"
        }
    }
}
