import Base
import ClientOperations
import Settings
import SystemIO
import Testing
import chatnode

@Suite("The token endpoint of a provider")
struct TokenEndpointTests {
    private static let fields = "&code=%C3%A9%26a%3D%0A&code_verifier=-._~&redirect_uri=app%3A%2F"

    private func request(secret: Bytes?, isInBody: Bool = false) -> (String?, String) {
        var web = IssuerSettings.Web(
            title: "Work", scope: "openid", authorizationEndpoint: "a", tokenEndpoint: "t")
        web.hasSecretInBody = isInBody
        let exchange = CodeExchange(
            issuer: "work", code: "é&a=\n", verifier: "-._~", redirectURI: "app:/")
        let transfer = TokenEndpoint(web, clientID: "a:b", secret: secret)
            .transfer(for: exchange, id: .init(rawValue: 1))
        let authorization = transfer.headers.first { $0.hasPrefix("Authorization") }
        return (authorization, String(decoding: transfer.body ?? [], as: UTF8.self))
    }

    @Test("a client's text adds no field, and the secret goes to one place")
    func requests() {
        let grant = "grant_type=authorization_code"
        let basic = "Authorization: Basic " + Base64.text(of: "a%3Ab:s%2B")
        let rows: [((String?, String), String?, String)] = [
            (request(secret: nil), nil, "&client_id=a%3Ab"), (request(secret: "s+"), basic, ""),
            (request(secret: "s+", isInBody: true), nil, "&client_id=a%3Ab&client_secret=s%2B"),
        ]
        for ((authorization, body), header, client) in rows {
            #expect(authorization == header)
            #expect(body == grant + client + Self.fields)
        }
    }

    private static let answers: [(Int, String, CodeExchange.Outcome)] = [
        (200, #"{"id_token":"a.b.c"}"#, .idToken("a.b.c")),
        (200, "{}", .refused(reason: "the answer lacks id_token; the scope needs openid")),
        (400, #"{"error":"invalid_grant","id_token":"a"}"#, .refused(reason: "invalid_grant")),
        (401, #"{"error":"wrong secret s3cret"}"#, .refused(reason: "status 401")),
        (302, "<html>", .unavailable(reason: "status 302 without JSON of up to 64 KiB")),
        (429, "{}", .unavailable(reason: "status 429")),
        (503, "{}", .unavailable(reason: "status 503")),
    ]

    @Test("only the standard's errors are repeated", arguments: answers)
    func outcomes(status: Int, body: String, outcome: CodeExchange.Outcome) {
        let answer = HTTPTransfer.Answer(status: status, body: Array(body.utf8))
        #expect(TokenEndpoint.outcome(of: .success(answer)) == outcome)
    }
}
