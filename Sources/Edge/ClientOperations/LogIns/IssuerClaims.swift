import Base
import Credentials
import MembershipWire
import Settings

/// Checks the claims in a token of an identity provider (an issuer), and derives from them the
/// user's external id, by which the account is found. Use it only after the token's signature is
/// verified.
struct IssuerClaims: Sendable {
    let issuer: IssuerSettings
    let token: SignedClaims
    let claims: JSONObject
    /// The nonce that the client sent to the provider with its log-in. The token must repeat it.
    var nonce: String?

    func verified(at now: WallTime) throws(AssertionFailure) -> VerifiedAssertion {
        try checkAudience()
        try checkPurpose()
        var assertion = try Assertion(
            claims: claims, from: .issuer, nameClaim: issuer.nameClaim, at: now)
        if let nonce, claims["nonce"] != .text(nonce) {
            throw .refused("nonce is not that of this log-in")
        }
        if let unmet = issuer.demands.first(where: { !has($0.claim, among: $0.values) }) {
            throw .refused("the claim \(unmet.claim) lacks the value that this cluster demands")
        }
        let sub = assertion.subject
        assertion.subject = try externalID(sub: sub)
        var verified = try VerifiedAssertion(
            assertion, idFrom: issuer.sharesUsers ? .signer : .hash)
        (verified.issuer, verified.fingerprint) = (issuer.name, SHA256.hash(token.signed))
        verified.createsAccounts = issuer.createsAccounts
        // The setting `subjectClaim` names users by another claim than `sub`. An account from
        // before that setting has the id derived from `sub`, which is `earlierSubject`.
        //
        // With the setting `sharesUsers`, the issuer's ids are the app's own ids, and are not
        // hashed. This user's `sub` could then be the app's id of somebody else, so it must not be
        // used to find an earlier account.
        if issuer.subjectClaim != nil, !issuer.sharesUsers {
            verified.earlierSubject = hashedID(of: sub.array)
        }
        return verified
    }

    // Source: OpenID Connect Core §3.1.3.7. If there is only one audience, `azp` may name another
    // client: Google names the Android app there, and the app's server in `aud`.
    private func checkAudience() throws(AssertionFailure) {
        let ours = issuer.audiences.map(JSONValue.text)
        guard has("aud", among: ours) else {
            throw .refused("aud is not an audience of the issuer \(issuer.name)")
        }
        guard let audiences = claims["aud"]?.array, audiences.count > 1,
            let party = claims["azp"], !party.isNull, !ours.contains(party)
        else { return }
        throw .refused("has several audiences, and azp names another app")
    }

    /// Refuses a token that was issued for another purpose than a log-in.
    private func checkPurpose() throws(AssertionFailure) {
        // Source: RFC 7515 §4.1.9 — a media type, whose case and "application/" do not count.
        let type = token.header["typ"]?.string?.lowercased().split(separator: "/").last
        // Source: OpenID Connect Back-Channel Logout §2.4, and RFC 8417 §2.2.
        guard type != "logout+jwt", claims["events"]?.object == nil else {
            throw .refused("reports a log-out or another event, and is not an ID token")
        }
        guard !issuer.allowsAccessTokens else { return }
        // How RFC 9068 §2.1, Keycloak and Cognito mark their access tokens.
        let kind = claims["typ"]?.string?.lowercased()
        if type == "at+jwt" || kind == "bearer" || kind == "dpop"
            || claims["token_use"] == .text("access")
        {
            throw .refused("is an access token: send the ID token")
        }
    }

    /// Whether the claim at `path` has one of the values. In a list, one matching element is
    /// enough.
    private func has(_ path: String, among values: [JSONValue]) -> Bool {
        guard let value = claims.claim(at: path) else { return false }
        return (value.array ?? [value]).contains(where: values.contains)
    }

    private func externalID(sub: Bytes) throws(AssertionFailure) -> Bytes {
        guard let path = issuer.subjectClaim else {
            return issuer.sharesUsers ? try sharedID(sub, in: "sub") : hashedID(of: sub.array)
        }
        let maximum = Assertion.Signer.issuer.subjectBytesMaximum
        guard let text = claims.claim(at: path)?.string, 1...maximum ~= text.utf8.count else {
            throw .invalid("\(path) must be a string of 1 to \(maximum) bytes")
        }
        if issuer.sharesUsers { return try sharedID(Bytes(text), in: path) }
        // UTF-8 never has the byte 0xFF, so no value of this claim gives the id of any `sub`.
        let claim: [UInt8] = [0xFF] + Array(path.utf8) + [0]
        return hashedID(of: claim + Array(text.utf8))
    }

    private func hashedID(of user: [UInt8]) -> Bytes {
        // The configuration allows no zero byte in `iss`, so no two pairs give the same bytes.
        let pair = Bytes(Array(issuer.identifier.utf8) + [0] + user)
        return Bytes(OutsideIdentity.issuersPrefix + HexDigits.encode(SHA256.hash(pair)))
    }

    private func sharedID(_ id: Bytes, in claim: String) throws(AssertionFailure) -> Bytes {
        let maximum = Assertion.Signer.app.subjectBytesMaximum
        guard id.count <= maximum else {
            throw .invalid("with sharesUsers, \(claim) must have \(maximum) bytes at most")
        }
        return id
    }
}
