public import Base
public import Settings
public import SystemIO

/// Where a node gets the keys and the ID tokens of one issuer, with the libraries for that. An
/// issuer is an identity provider through which users log in, as with OpenID Connect.
public struct IssuerKeySource: Sendable {
    public enum Place: Sendable {
        case file(String)
        case url(String, Curl)
    }

    /// What a node needs to exchange OAuth authorization codes for ID tokens.
    public struct Client: Sendable {
        public let id: String
        public let secret: Bytes?
        public let web: IssuerSettings.Web
        public let curl: Curl
    }

    public let name: String
    /// Where the issuer's public keys are.
    public let place: Place
    public let library: Cryptography
    /// Nil if the users' clients exchange their codes themselves.
    public private(set) var client: Client?

    /// A key file must contain a key now. A key URL is not fetched here, because a node must be
    /// able to start while the issuer is down.
    public init(_ issuer: IssuerSettings, secrets: NodeSecrets) throws(StartFiles.Failure) {
        var subject = "the keys of the issuer \(issuer.name)"
        var (flaw, isMissing): (String?, Bool) = (nil, false)
        name = issuer.name
        do {
            library = try Cryptography()
            switch issuer.keys {
            case .url(let url): place = .url(url, try Curl())
            case .file(let path):
                (subject, isMissing) = ("\(subject) in \(path)", FileAccess.isMissing(path))
                flaw = try PublicKeySet(file: path, using: library).lack
                place = .file(path)
            }
        } catch {
            throw StartFiles.Failure(text: "cannot read \(subject): \(error)", isMissing: isMissing)
        }
        if let flaw { throw StartFiles.Failure(text: "\(subject): \(flaw)", isMissing: false) }
        guard let web = issuer.completed(by: secrets).web, web.exchangesCodes else { return }
        do {
            client = Client(
                id: issuer.audiences[0], secret: secrets.issuers[name], web: web, curl: try Curl())
        } catch {
            throw StartFiles.Failure(
                text: "cannot exchange the codes of the issuer \(name): \(error)", isMissing: false)
        }
    }
}
