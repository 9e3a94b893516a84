import Base
import Settings

/// Reads `accounts.issuers`: the identity providers, as with OpenID Connect, whose ID tokens log
/// users in.
enum IssuerListReader {
    /// The most values in `aud`, and for each required claim.
    private static let valuesMaximum = 64

    static func read(from section: inout ObjectReader, paths: PathResolver) -> [IssuerSettings] {
        guard let list = section.listIfAny("issuers") else { return [] }
        let expected = "a list of up to \(IssuerSettings.countMaximum) objects"
        var issuers: [IssuerSettings] = []
        for element in list.elements {
            guard case .object(let members) = element.content,
                issuers.count < IssuerSettings.countMaximum
            else {
                section.refuse("issuers", expected: expected)
                break
            }
            var reader = ObjectReader(members, name: "issuers", line: element.line)
            if let new = issuer(&reader, paths) {
                if issuers.contains(where: {
                    $0.name == new.name || $0.identifier == new.identifier
                }) {
                    reader.report(element.line, "two issuers have the same \"name\" or \"iss\"")
                }
                issuers.append(new)
            }
            reader.finish()
            section.adopt(reader)
        }
        return issuers
    }

    private static func issuer(
        _ reader: inout ObjectReader, _ paths: PathResolver
    ) -> IssuerSettings? {
        let (name, identifier) = (reader.plainName("name"), reader.text("iss"))
        let (audiences, keys) = (audiences(&reader), keys(&reader, paths))
        let (demands, web) = (demands(&reader), web(&reader))
        let sharesUsers = reader.flagIfAny("sharesUsers") ?? false
        let allowsAccessTokens = reader.flagIfAny("accessTokens") ?? false
        let (subjectClaim, nameClaim) = (
            claim("subjectClaim", &reader), claim("nameClaim", &reader)
        )
        guard let name, let identifier, let audiences, let keys else { return nil }
        var issuer = IssuerSettings(
            name: name, identifier: identifier, audiences: audiences, keys: keys)
        (issuer.demands, issuer.createsAccounts) = (demands ?? [], demands != nil)
        (issuer.web, issuer.sharesUsers) = (web, sharesUsers)
        issuer.subjectClaim = subjectClaim == "sub" ? nil : subjectClaim
        (issuer.nameClaim, issuer.allowsAccessTokens) = (nameClaim, allowsAccessTokens)
        return issuer
    }

    private static func claim(_ key: String, _ reader: inout ObjectReader) -> String? {
        guard let name = reader.textIfAny(key) else { return nil }
        if name.utf8.count <= 256 { return name }
        reader.refuse(key, expected: "the name of a claim, of up to 256 bytes")
        return nil
    }

    private static func audiences(_ reader: inout ObjectReader) -> [String]? {
        let given = reader.member("aud").flatMap { values(of: $0.value) }
        let texts = given?.compactMap(\.string).filter { !$0.isEmpty }
        if let texts, texts.count == given?.count { return texts }
        reader.refuse("aud", expected: "a string, or a list of 1 to \(valuesMaximum) strings")
        return nil
    }

    private static func keys(
        _ reader: inout ObjectReader, _ paths: PathResolver
    ) -> IssuerSettings.Keys? {
        guard let text = reader.text("keys") else { return nil }
        guard text.drop(while: \.isLetter).hasPrefix("://") else {
            return .file(paths.resolve(text))
        }
        return address("keys", &reader).map { .url($0) }
    }

    /// Reads `claims`: the claims that a token must have, each with its accepted values. Nil
    /// without that key.
    private static func demands(_ reader: inout ObjectReader) -> [IssuerSettings.Demand]? {
        guard let member = reader.member("claims") else { return nil }
        if case .object(let claims) = member.value.content {
            let demands = claims.compactMap { claim in
                values(of: claim.value).map { IssuerSettings.Demand(claim: claim.key, values: $0) }
            }
            if demands.count == claims.count { return demands }
        }
        reader.refuse(
            "claims",
            expected: "an object like { email_verified: true, groups: [\"staff\", \"board\"] },"
                + " with 1 to \(valuesMaximum) values for each claim")
        return []
    }

    /// A string, a flag or a whole number, or a list of them. Nil for anything else.
    private static func values(of value: LocatedValue) -> [JSONValue]? {
        let elements = if case .list(let elements) = value.content { elements } else { [value] }
        let values: [JSONValue] = elements.compactMap { element in
            if case .text(let text) = element.content { return .text(text) }
            if case .flag(let flag) = element.content { return .bool(flag) }
            if case .integer(let integer) = element.content { return .integer(integer) }
            return nil
        }
        return values.count == elements.count && 1...valuesMaximum ~= values.count ? values : nil
    }

    /// Reads `web`, which says how a browser gets an ID token from the issuer.
    private static func web(_ issuer: inout ObjectReader) -> IssuerSettings.Web? {
        guard var reader = issuer.object("web") else { return nil }
        let (title, scope) = (reader.text("title"), reader.textIfAny("scope") ?? "openid profile")
        let authorization = address("authorizationEndpoint", &reader)
        let token = address("tokenEndpoint", &reader)
        let (exchanges, isInBody) = (reader.flagIfAny("exchange"), reader.flagIfAny("secretInBody"))
        if !scope.split(separator: " ").contains("openid") {
            reader.refuse("scope", expected: "words with \"openid\" among them")
        }
        // The URL goes into the web page's Content-Security-Policy, where these characters have a
        // meaning.
        if token?.contains(where: { ";,*'[".contains($0) }) == true {
            reader.refuse("tokenEndpoint", expected: "without ; , * ' and IPv6 addresses")
        }
        reader.finish()
        issuer.adopt(reader)
        guard let title, let authorization, let token else { return nil }
        var web = IssuerSettings.Web(
            title: title, scope: scope, authorizationEndpoint: authorization, tokenEndpoint: token)
        (web.exchangesCodes, web.hasSecretInBody) = (exchanges ?? false, isInBody ?? false)
        return web
    }

    /// Reads an issuer's URL, which must use TLS unless its host is this machine. Without TLS,
    /// anybody on the way could replace the keys and log in as any user.
    private static func address(_ key: String, _ reader: inout ObjectReader) -> String? {
        guard let url = reader.text(key) else { return nil }
        if let address = HookAddress(url),
            address.usesTLS || ["localhost", "127.0.0.1", "::1"].contains(address.host)
        {
            return url
        }
        reader.refuse(
            key, expected: "an https address in ASCII without a user name, or http at localhost")
        return nil
    }
}
