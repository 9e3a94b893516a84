import Credentials
import Base
import Settings

/// The server's side of a SASL DIGEST-MD5 exchange: it sends a challenge, checks the client's proof
/// that it knows the password, and answers with its own proof.
///
/// Source: RFC 2831 §2.1, only with qop `auth`, and as ZooKeeper's clients implement it.
struct DigestExchange: Sendable {
    enum Step: Equatable {
        case challenge(Bytes)
        /// The client is `user`. The token proves that the server knows the password.
        case proved(user: Bytes, token: Bytes)
        case failed
    }

    private enum State {
        case fresh
        case challenged
        case over
    }

    /// The host name of ZooKeeper's servers, which clients include in their proof.
    static let host: Bytes = "zk-sasl-md5"
    private static let uri: Bytes = "zookeeper/zk-sasl-md5"

    private let nonce: Bytes
    private var state = State.fresh

    /// - Parameter nonce: unpredictable text without quotes.
    init(nonce: Bytes) { self.nonce = nonce }

    /// Handles the client's next token.
    mutating func receive(_ token: Bytes?, users: [CoordinationUser]) -> Step {
        switch state {
        case .fresh where token?.isEmpty ?? true:
            state = .challenged
            return .challenge(challenge)
        case .challenged:
            state = .over
            return proof(in: DigestFields(token ?? Bytes()), users: users)
        case .fresh, .over: return .failed
        }
    }

    private var challenge: Bytes {
        Self.joined([
            "realm=\"", Self.host, "\",nonce=\"", nonce,
            "\",qop=\"auth\",charset=utf-8,algorithm=md5-sess",
        ])
    }

    private func proof(in fields: DigestFields?, users: [CoordinationUser]) -> Step {
        guard let fields,
            let name = fields["username"], let echoedNonce = fields["nonce"],
            let clientNonce = fields["cnonce"], let count = fields["nc"],
            let uri = fields["digest-uri"], let response = fields["response"],
            echoedNonce == nonce, count == "00000001", uri == Self.uri,
            fields["qop"] ?? "auth" == "auth",
            let user = users.first(where: { $0.name == name })
                ?? users.first(where: { Self.encodings(of: $0.name).contains(name) })
        else { return .failed }
        let realm = fields["realm"] ?? Bytes()
        var parts = [":", nonce, ":", clientNonce]
        if let authorized = fields["authzid"] {
            // Users cannot act for other users.
            guard authorized == name || authorized == user.name else { return .failed }
            parts += [":", authorized]
        }
        let middle = Self.joined([":", nonce, ":", count, ":", clientNonce, ":auth:"])
        for name in Self.encodings(of: user.name) {
            for password in Self.encodings(of: user.password) {
                let secret = MD5.digest(of: Self.joined([name, ":", realm, ":", password]))
                let session = Self.hex(MD5.digest(of: Self.joined([secret] + parts)))
                let expected = Self.digest(session, middle, method: "AUTHENTICATE:")
                guard ConstantTime.equal(response, expected) else { continue }
                let proof = Self.digest(session, middle, method: ":")
                return .proved(user: user.name, token: Self.joined(["rspauth=", proof]))
            }
        }
        return .failed
    }

    /// Returns the text in UTF-8, and in ISO 8859-1 if that is possible and differs.
    ///
    /// Source: RFC 2831 §2.1.2.1 asks for the latter, but some clients always hash UTF-8.
    private static func encodings(of text: Bytes) -> [Bytes] {
        guard let scalars = text.text?.unicodeScalars, scalars.count < text.count,
            scalars.allSatisfy({ $0.value <= 0xFF })
        else { return [text] }
        return [text, Bytes(scalars.map { UInt8($0.value) })]
    }

    /// The response value of RFC 2831. `session` is the hash of A1, and `middle` has the nonces,
    /// the count and the qop.
    private static func digest(_ session: Bytes, _ middle: Bytes, method: Bytes) -> Bytes {
        let action = hex(MD5.digest(of: joined([method, uri])))
        return hex(MD5.digest(of: joined([session, middle, action])))
    }

    private static func hex(_ digest: Bytes) -> Bytes { Bytes(HexDigits.encode(digest)) }

    static func joined(_ parts: [Bytes]) -> Bytes {
        var writer = ByteWriter(reserving: 128)
        for part in parts { writer.writeRaw(part) }
        return writer.take()
    }
}
