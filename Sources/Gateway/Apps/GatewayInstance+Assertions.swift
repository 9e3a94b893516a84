import Base
import ChatWire
import Credentials
import Settings

// Log-ins with assertions: of apps with a shared secret, and of issuers with public keys.
extension GatewayInstance {
    /// More than can wait for the keys of all issuers, so unknown keys do not displace known ones.
    private static let signatureChecksMaximum = 1_024

    /// The operation that verifies the request's assertion, and then uses it. Nil if it has none.
    func verifyingAssertion(
        in request: OperationRequest, for use: any AssertionUse
    ) throws(ErrorReport) -> (any RunningOperation)? {
        guard let text = try request.body(AssertionRequest.self).assertion else { return nil }
        do throws(AssertionFailure) {
            let token = try SignedClaims(text)
            if !issuers.isEmpty, !assertions.hasSigned(token),
                let logIn = try IssuerLogIn(token, for: use, among: issuers, request)
            {
                return logIn
            }
            let claims = try assertions.claims(of: text)
            return use.operation(
                for: VerifiedAssertion(claims: try Assertion(claims: claims, at: now.wall)))
        } catch {
            throw ErrorReport(error)
        }
    }

    mutating func start(
        _ check: SignatureCheck, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        guard signatureChecksCount < Self.signatureChecksMaximum else {
            counters.limited += 1
            let limit = GatewayLimit.signatureChecks(maximum: Self.signatureChecksMaximum)
            return .refused(limit.report(settings))
        }
        signatureChecksCount += 1
        directives.append(.work(remember(.signature(operation, context)), .check(check)))
        return nil
    }

    var logInsAnswer: LogInsAnswer {
        let providers = issuers.compactMap { issuer in
            issuer.web.map { web in
                LogInsAnswer.Provider(
                    name: issuer.name, title: web.title, clientID: issuer.audiences[0],
                    scope: web.scope, authorizationEndpoint: web.authorizationEndpoint,
                    tokenEndpoint: web.tokenEndpoint)
            }
        }
        return LogInsAnswer(
            isRegistrationOpen: settings.isRegistrationOpen,
            hasPasswordReset: sendsResetCodes, providers: providers)
    }
}

extension ErrorReport {
    init(_ failure: AssertionFailure) {
        self = .invalidField("assertion", failure.description)
        switch failure {
        case .forged, .expired, .refused: code = .wrongCredentials
        case .invalid: break
        }
    }
}
