import Base
import ChatWire
import ClusterRequests
import Credentials
import Settings

/// A log-in with an issuer's assertion. Only `iss` is used before a worker has checked the
/// signature, so strangers do not learn what the other claims must be.
struct IssuerLogIn: RunningOperation {
    private static let algorithms = ["RS256", "ES256", "EdDSA"]
    fileprivate static let externalPrefix = "issuer:"

    private let issuer: IssuerSettings
    private let check: SignatureCheck
    private let claims: JSONObject
    private let use: any AssertionUse
    private let now: WallTime
    /// The steps after the check.
    private var rest: (any RunningOperation)?

    /// Nil for HS256 without the name of an issuer.
    init?(
        _ token: SignedClaims, for use: any AssertionUse, among issuers: [IssuerSettings],
        _ request: OperationRequest
    ) throws(AssertionFailure) {
        let claims = try token.claims()
        guard let issuer = issuers.first(where: { claims["iss"] == .text($0.identifier) }) else {
            if token.algorithm == AssertionVerifier.algorithm { return nil }
            throw .invalid("iss must name one of accounts.issuers, unless alg is HS256")
        }
        guard Self.algorithms.contains(token.algorithm) else {
            throw .invalid("alg must be RS256, ES256 or EdDSA for the issuer \(issuer.name)")
        }
        guard request.format >= .third else {
            throw .invalid("alg must be HS256 until the cluster's upgrade is finished")
        }
        let keyID = token.header["kid"]
        guard keyID == nil || keyID?.bytes != nil else { throw .invalid("kid must be a string") }
        (self.issuer, self.claims, self.use, now) = (issuer, claims, use, request.time)
        check = SignatureCheck(
            issuer: issuer.name, algorithm: token.algorithm, keyID: keyID?.bytes,
            signed: token.signed, signature: token.signature)
    }

    func start() -> Step { .checkSignature(check) }

    mutating func next(_ result: GatewayWorkResult) -> Step? {
        guard case .checked(let verdict) = result else { return rest?.next(result) }
        let owner = "the issuer \(issuer.name)"
        do throws(AssertionFailure) {
            switch verdict {
            case .valid:
                rest = use.operation(
                    for: VerifiedAssertion(
                        claims: try assertion(), issuer: issuer.name,
                        fingerprint: SHA256.hash(check.signed)))
            case .forged: throw .refused("is not signed with a key of \(owner)")
            case .unknownKey: throw .refused("kid names no key of \(owner)")
            case .otherAlgorithm(let name):
                throw .invalid("alg is \(check.algorithm), but the key is for \(name)")
            case .unavailable:
                let message = "the present keys of \(owner) cannot be read now"
                return .end(.refused(ErrorReport(.notReady, message, afterMilliseconds: 5_000)))
            }
        } catch {
            return .end(.refused(ErrorReport(error)))
        }
        return rest?.start()
    }

    mutating func next(_ answer: ClusterResponse) -> Step? { rest?.next(answer) }

    private func assertion() throws(AssertionFailure) -> Assertion {
        guard has("aud", among: issuer.audiences.map(JSONValue.text)) else {
            throw .refused("aud is not an audience of the issuer \(issuer.name)")
        }
        var assertion = try Assertion(claims: claims, from: .issuer, at: now)
        if let unmet = issuer.demands.first(where: { !has($0.claim, among: $0.values) }) {
            throw .refused("the claim \(unmet.claim) lacks the value that this cluster demands")
        }
        assertion.subject = try externalID(of: assertion.subject)
        return assertion
    }

    /// Of a claim that is a list, one element is enough.
    private func has(_ claim: String, among values: [JSONValue]) -> Bool {
        guard let value = claims[claim] else { return false }
        return (value.array ?? [value]).contains(where: values.contains)
    }

    private func externalID(of subject: Bytes) throws(AssertionFailure) -> Bytes {
        guard issuer.sharesUsers else {
            // The configuration allows no zero byte in `iss`, so no two pairs give the same bytes.
            let pair = Bytes(Array(issuer.identifier.utf8) + [0] + subject.array)
            return Bytes(Self.externalPrefix + HexDigits.encode(SHA256.hash(pair)))
        }
        let maximum = Assertion.Signer.app.subjectBytesMaximum
        guard subject.count <= maximum, !subject.isIssuersID else {
            throw .invalid(
                "with sharesUsers, sub must have \(maximum) bytes at most and not be the id of"
                    + " another issuer's user")
        }
        return subject
    }
}

extension Bytes {
    var isIssuersID: Bool {
        let prefix = IssuerLogIn.externalPrefix.utf8
        return count == prefix.count + 64 && array.starts(with: prefix)
    }
}
