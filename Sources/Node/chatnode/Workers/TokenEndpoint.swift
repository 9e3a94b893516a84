public import Base
import ChatWire
public import ClientOperations
public import Settings
public import SystemIO

/// Writes the requests that exchange an authorization code for an ID token at an OpenID Connect
/// provider, and reads the answers (RFC 6749 §4.1.3).
public struct TokenEndpoint: Sendable {
    static let wrongCode = "invalid_grant"
    /// The error codes of RFC 6749 §5.2. Any other text from a provider may quote the code or the
    /// secret, so it reaches neither the client nor the log.
    private static let errors = [
        wrongCode, "invalid_request", "invalid_client", "unauthorized_client",
        "unsupported_grant_type", "invalid_scope",
    ]

    private let url: String
    private var headers = [
        "Content-Type: application/x-www-form-urlencoded", "Accept: application/json",
        "User-Agent: Rookery/\(Release.version)",
    ]
    /// The fields that all requests have.
    private var form = "grant_type=authorization_code"

    public init(_ web: IssuerSettings.Web, clientID: String, secret: Bytes?) {
        url = web.tokenEndpoint
        let (id, secret) = (Query.escaped(Bytes(clientID)), secret.map(Query.escaped))
        if let secret, !web.hasSecretInBody {
            // Source: RFC 6749 §2.3.1 — both parts are escaped first.
            headers.append("Authorization: Basic " + Base64.text(of: Bytes("\(id):\(secret)")))
        } else {
            form += "&client_id=\(id)" + (secret.map { "&client_secret=\($0)" } ?? "")
        }
    }

    public func transfer(for exchange: CodeExchange, id: HTTPTransfer.ID) -> HTTPTransfer {
        let fields = [
            ("code", exchange.code), ("code_verifier", exchange.verifier),
            ("redirect_uri", exchange.redirectURI),
        ]
        let body = form + fields.map { "&\($0)=\(Query.escaped(Bytes($1)))" }.joined()
        return HTTPTransfer(id: id, url: url, headers: headers, body: Array(body.utf8))
    }

    public static func outcome(
        of result: Result<HTTPTransfer.Answer, HTTPTransfer.Failure>
    ) -> CodeExchange.Outcome {
        let answer: HTTPTransfer.Answer
        switch result {
        case .success(let given): answer = given
        case .failure(let failure): return .unavailable(reason: failure.reason)
        }
        let status = "status \(answer.status)"
        guard answer.status < 500, answer.status != 429 else { return .unavailable(reason: status) }
        let json: JSONValue
        do throws(JSONFailure) {
            json = try JSONValue.parse(Bytes(answer.body))
        } catch {
            return .unavailable(reason: "\(status) without JSON of up to 64 KiB")
        }
        guard answer.status == 200 else {
            return .refused(reason: errors.first { json["error"] == .text($0) } ?? status)
        }
        return json["id_token"]?.string.map { .idToken($0) }
            ?? .refused(reason: "the answer lacks id_token; the scope needs openid")
    }
}
