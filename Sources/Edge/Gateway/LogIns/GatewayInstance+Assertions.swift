import Base
import ChatWire
import Credentials
import Settings

// Log-ins with assertions: of apps with a shared secret, and of issuers with public keys.
extension GatewayInstance {
    /// More than can wait for the keys and the token endpoints of all issuers, so providers that
    /// hang do not displace the checks with known keys.
    private static let signatureChecksMaximum = 2_048
    /// For one network. Each code costs a request to the provider, in this cluster's name.
    private static let codesPerSecond = 5

    /// The operation that verifies the request's assertion, or that of its code, and then uses it.
    /// Nil if the request has neither.
    func verifyingAssertion(
        in request: OperationRequest, for use: any AssertionUse
    ) throws(ErrorReport) -> (any RunningOperation)? {
        let body = try request.body(AssertionRequest.self)
        if let code = body.code { return try IssuerLogIn(code, for: use, among: issuers, request) }
        guard let text = body.assertion else { return nil }
        do throws(AssertionFailure) {
            let token = try SignedClaims(text, from: issuers.isEmpty ? .app : .issuer)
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
        _ task: IssuerTask, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        if case .code = task {
            // Nobody waits for the answer any more.
            guard let client = clients[context.connection] else { return nil }
            if let report = countCode(from: client) { return .refused(report) }
        }
        guard signatureChecksCount < Self.signatureChecksMaximum else {
            counters.limited += 1
            let limit = GatewayLimit.signatureChecks(maximum: Self.signatureChecksMaximum)
            return .refused(limit.report(settings))
        }
        signatureChecksCount += 1
        directives.append(.work(remember(.signature(operation, context)), .check(task)))
        return nil
    }

    /// Returns the error for a network that has sent too many codes.
    private mutating func countCode(from client: ClientAddress) -> ErrorReport? {
        let rate = Self.codesPerSecond
        let verdict = shared.pass("codes \(client.network)", perSecond: rate, at: now.monotonic)
        guard verdict != .passed else { return nil }
        counters.limited += 1
        var report = verdict.report
        report.message = "an address may send \(rate) codes of providers a second"
        return report
    }
}
