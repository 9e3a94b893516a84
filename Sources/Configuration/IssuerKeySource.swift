import Base
public import Settings
public import SystemIO

/// Where a node gets the keys of one issuer, with the libraries for that.
public struct IssuerKeySource: Sendable {
    public enum Place: Sendable {
        case file(String)
        case url(String, Curl)
    }

    public let name: String
    public let place: Place
    public let library: Cryptography

    /// A file must have a key now. An address is not asked, since a node starts without it.
    public init(_ issuer: IssuerSettings) throws(StartFiles.Failure) {
        var subject = "the keys of the issuer \(issuer.name)"
        var (lack, isMissing): (String?, Bool) = (nil, false)
        name = issuer.name
        do {
            library = try Cryptography()
            switch issuer.keys {
            case .url(let url): place = .url(url, try Curl())
            case .file(let path):
                (subject, isMissing) = ("\(subject) in \(path)", FileAccess.isMissing(path))
                lack = try PublicKeySet(file: path, using: library).lack
                place = .file(path)
            }
        } catch {
            throw StartFiles.Failure(text: "cannot read \(subject): \(error)", isMissing: isMissing)
        }
        if let lack { throw StartFiles.Failure(text: "\(subject): \(lack)", isMissing: false) }
    }
}
