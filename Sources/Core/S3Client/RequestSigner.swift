public import Base

/// Signs requests with one access key.
///
/// Source: Amazon S3 API Reference, "Authenticating Requests (AWS Signature Version 4)".
public struct RequestSigner: Sendable {
    /// A header or a parameter of the query, not escaped. The names of headers are in lower case.
    public typealias Field = (name: String, value: String)

    private static let algorithm = "AWS4-HMAC-SHA256"

    private let keyID: String
    private let secret: String
    private let sessionToken: String?
    private let region: String

    public init(keyID: String, secret: String, sessionToken: String?, region: String) {
        self.keyID = keyID
        self.secret = secret
        self.sessionToken = sessionToken
        self.region = region
    }

    /// Returns the path with its query, and the lines of all headers. Send both unchanged.
    ///
    /// - Parameters:
    ///   - path: not escaped.
    ///   - headers: must include `host`.
    ///   - digest: the SHA-256 of the body.
    public func sign(
        _ method: String, path: String, query: [Field], headers: [Field], digest: Bytes,
        at now: WallTime
    ) -> (target: String, headers: [String]) {
        let time = String(now.iso8601.prefix { $0 != "." }.filter { $0 != "-" && $0 != ":" }) + "Z"
        let bodyHash = HexDigits.encode(digest)
        var headers = headers
        headers.append(("x-amz-content-sha256", bodyHash))
        headers.append(("x-amz-date", time))
        if let sessionToken { headers.append(("x-amz-security-token", sessionToken)) }
        headers.sort { $0.name < $1.name }
        let names = headers.map(\.name).joined(separator: ";")
        let values = headers.map { "\($0.name):\($0.value)\n" }.joined()
        let (path, query) = (Self.escaped(path, except: "/"), Self.encoded(query))
        let canonical = [method, path, query, values, names, bodyHash].joined(separator: "\n")

        let scopeParts = [String(time.prefix(8)), region, "s3", "aws4_request"]
        let scope = scopeParts.joined(separator: "/")
        let key = scopeParts.reduce(Bytes("AWS4" + secret)) { HMAC(key: $0).code(for: Bytes($1)) }
        let hash = HexDigits.encode(SHA256.hash(Bytes(canonical)))
        let text = [Self.algorithm, time, scope, hash].joined(separator: "\n")
        let signature = HexDigits.encode(HMAC(key: key).code(for: Bytes(text)))
        let authorization =
            "authorization: \(Self.algorithm) Credential=\(keyID)/\(scope),"
            + " SignedHeaders=\(names), Signature=\(signature)"
        let lines = headers.map { "\($0.name): \($0.value)" }
        return (query.isEmpty ? path : "\(path)?\(query)", lines + [authorization])
    }

    /// A query or a form, sorted by names.
    static func encoded(_ fields: [Field]) -> String {
        let pairs: [(String, String)] = fields.map { (escaped($0.name), escaped($0.value)) }
        return pairs.sorted(by: <).map { "\($0.0)=\($0.1)" }.joined(separator: "&")
    }

    /// Source: RFC 3986 §2.3. The signature needs all other bytes escaped, in capitals.
    private static func escaped(_ text: String, except kept: Character? = nil) -> String {
        var result = ""
        for byte in text.utf8 {
            let character = Character(Unicode.Scalar(byte))
            let isAlphanumeric = character.isASCII && (character.isLetter || character.isNumber)
            if isAlphanumeric || "-._~".contains(character) || character == kept {
                result.append(character)
            } else {
                result += "%" + HexDigits.encode(Bytes([byte])).uppercased()
            }
        }
        return result
    }
}
