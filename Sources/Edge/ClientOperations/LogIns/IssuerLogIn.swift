import Base
import ChatWire
import ClusterRequests
import Credentials
import Settings

/// Verifies an ID token of an identity provider (an issuer), and then runs the operation that uses
/// it, such as a log-in. The ID token is also called an *assertion*. If the client sends an
/// authorization code, the token is first fetched from the provider.
///
/// Only the claim `iss` is checked before a worker thread has verified the signature. So the errors
/// for forged tokens do not reveal what the other claims must be.
struct IssuerLogIn: RunningOperation {
    private enum State {
        case exchanging(AuthorizationCode, IssuerSettings)
        case checking(IssuerClaims)
        case using(any RunningOperation)
    }

    private static let algorithms = [
        "RS256", "RS384", "RS512", "PS256", "ES256", "ES384", "ES512", "EdDSA",
    ]

    private var state: State
    private let use: any AssertionUse
    private let now: WallTime
    /// Whether the client sent a code, and so has never seen the assertion.
    private let beganWithCode: Bool

    /// Returns nil for an HS256 token whose `iss` names no issuer. Such a token must be verified
    /// with the shared secret of the app's own server.
    init?(
        _ token: SignedClaims, for use: any AssertionUse, among issuers: [IssuerSettings],
        _ request: OperationRequest
    ) throws(AssertionFailure) {
        let claims = try token.claims()
        guard let issuer = issuers.first(where: { claims["iss"] == .text($0.identifier) }) else {
            if token.algorithm == AssertionVerifier.algorithm { return nil }
            throw .invalid("iss must name one of accounts.issuers, unless alg is HS256")
        }
        try Self.checkHeader(of: token, from: issuer)
        state = .checking(IssuerClaims(issuer: issuer, token: token, claims: claims))
        (self.use, beganWithCode) = (use, false)
        now = request.time
    }

    init(
        _ code: AuthorizationCode, for use: any AssertionUse, among issuers: [IssuerSettings],
        _ request: OperationRequest
    ) throws(ErrorReport) {
        guard let issuer = issuers.first(where: { $0.name == code.issuer }),
            issuer.web?.exchangesCodes == true
        else { throw .invalidField("issuer", "must be one whose codes the server exchanges") }
        state = .exchanging(code, issuer)
        (self.use, beganWithCode) = (use, true)
        now = request.time
    }

    mutating func start() -> Step {
        switch state {
        case .exchanging(let code, _):
            let exchange = CodeExchange(
                issuer: code.issuer, code: code.code, verifier: code.verifier,
                redirectURI: code.redirectURI)
            return .work(.check(.code(exchange)))
        case .checking(let claims):
            let token = claims.token
            let check = SignatureCheck(
                issuer: claims.issuer.name, algorithm: token.algorithm,
                keyID: token.header["kid"]?.bytes, signed: token.signed,
                signature: token.signature)
            return .work(.check(.signature(check)))
        case .using(var operation):
            defer { state = .using(operation) }
            return operation.start()
        }
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        do throws(AssertionFailure) {
            switch state {
            case .exchanging(let code, let issuer):
                guard case .checked(.code(let outcome)) = result else { return nil }
                return try exchanged(outcome, at: issuer, nonce: code.nonce)
            case .checking(let claims):
                guard case .checked(.signature(let verdict)) = result else { return nil }
                return try checked(verdict, of: claims)
            case .using: return forward { $0.next(result) }
            }
        } catch {
            guard beganWithCode else { return .end(.refused(ErrorReport(error))) }
            let report = ErrorReport(ErrorReport(error).code, in: "code", "its ID token: \(error)")
            return .end(.refused(report))
        }
    }

    mutating func next(_ answer: ClusterResponse) -> Step? { forward { $0.next(answer) } }

    private mutating func forward(_ event: (inout any RunningOperation) -> Step?) -> Step? {
        guard case .using(var operation) = state else { return nil }
        defer { state = .using(operation) }
        return event(&operation)
    }

    private static func checkHeader(
        of token: SignedClaims, from issuer: IssuerSettings
    ) throws(AssertionFailure) {
        guard algorithms.contains(token.algorithm) else {
            let names = algorithms.joined(separator: " or ")
            throw .invalid("alg must be \(names) for the issuer \(issuer.name)")
        }
        let keyID = token.header["kid"]
        guard keyID == nil || keyID?.bytes != nil else { throw .invalid("kid must be a string") }
    }

    private mutating func exchanged(
        _ outcome: CodeExchange.Outcome, at issuer: IssuerSettings, nonce: String?
    ) throws(AssertionFailure) -> Step {
        switch outcome {
        case .idToken(let text):
            let token = try SignedClaims(text, from: .issuer)
            let claims = try token.claims()
            guard claims["iss"] == .text(issuer.identifier) else {
                throw .invalid("iss is not that of the issuer \(issuer.name)")
            }
            try Self.checkHeader(of: token, from: issuer)
            state = .checking(
                IssuerClaims(
                    issuer: issuer, token: token, claims: claims, nonce: nonce))
            return start()
        case .refused(let reason):
            let message = "the issuer \(issuer.name) gives no ID token for it: \(reason)"
            return .end(.refused(ErrorReport(.wrongCredentials, in: "code", message)))
        case .unavailable(let reason):
            return Self.notReady("the issuer \(issuer.name) cannot redeem the code now: \(reason)")
        }
    }

    private mutating func checked(
        _ verdict: SignatureCheck.Verdict, of claims: IssuerClaims
    ) throws(AssertionFailure) -> Step {
        let owner = "the issuer \(claims.issuer.name)"
        switch verdict {
        case .valid:
            var assertion = try claims.verified(at: now)
            if beganWithCode { assertion.fetched = now }
            state = .using(use.operation(for: assertion))
            return start()
        case .forged: throw .refused("is not signed with a key of \(owner)")
        case .unknownKey: throw .refused("kid names no key of \(owner)")
        case .otherAlgorithm(let names):
            throw .invalid("alg is \(claims.token.algorithm), but the key is for \(names)")
        case .unavailable: return Self.notReady("the present keys of \(owner) cannot be read now")
        }
    }

    private static func notReady(_ message: String) -> Step {
        .end(.refused(ErrorReport(.notReady, message, afterMilliseconds: 5_000)))
    }
}
