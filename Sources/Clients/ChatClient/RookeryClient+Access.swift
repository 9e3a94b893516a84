import ClientCore

// Access to the account: log-ins, the address for reset codes, the second factor and identities at
// other providers. The sensitive calls take a `Proof`, usually the password, so that a stolen token
// cannot take the account over. An empty `Proof` is enough for a log-in that is under ten minutes
// old and was never refreshed.
extension RookeryClient {
    /// The log-ins of the most recently used device come first.
    public func logIns() async throws(ChatClientFailure) -> [SessionsAnswer.LogIn] {
        try await perform("GET", "/v1/sessions").value(SessionsAnswer.self).logIns
    }

    /// Ends one of the user's log-ins.
    ///
    /// - Parameter id: the `id` of an element of `logIns()`.
    public func endLogIn(_ id: String, proof: Proof = Proof()) async throws(ChatClientFailure) {
        // In the path, these words would select other calls.
        guard id != "current", id != "others" else {
            throw .invalid("\(id.debugDescription) is no id of a log-in")
        }
        let path = try "/v1/sessions/" + id.pathSegment(for: "id of a log-in")
        try await perform("DELETE", path, proof.encoded())
    }

    public func endOtherLogIns(proof: Proof = Proof()) async throws(ChatClientFailure) {
        try await perform("DELETE", "/v1/sessions/others", proof.encoded())
    }

    /// Removes the password, so that only linked identities can log in. It ends all other log-ins.
    public func removePassword(proof: Proof = Proof()) async throws(ChatClientFailure) {
        try await perform("DELETE", "/v1/users/me/password", proof.encoded())
    }

    // MARK: The recovery address

    /// Asks the cluster to send another confirmation code to the account's `unconfirmedEmail`.
    public func requestEmailConfirmation() async throws(ChatClientFailure) {
        try await perform("POST", "/v1/users/me/email")
    }

    public func confirmEmail(code: String) async throws(ChatClientFailure) {
        try await perform("PUT", "/v1/users/me/email", ConfirmationRequest(code: code).encoded())
    }

    // MARK: The second factor

    /// Returns a new secret for the user's authenticator app. Log-ins need its codes only after
    /// `turnOnSecondFactor`.
    public func beginSecondFactor(
        proof: Proof = Proof()
    ) async throws(ChatClientFailure) -> FactorSecret {
        try await perform("POST", "/v1/users/me/totp", proof.encoded()).value(FactorSecret.self)
    }

    /// Turns the second factor on, and ends all other log-ins. Returns the recovery codes, which
    /// cannot be fetched again later.
    ///
    /// - Parameter otp: six digits that the authenticator app has made from the new secret.
    public func turnOnSecondFactor(
        otp: String, password: String? = nil
    ) async throws(ChatClientFailure) -> [String] {
        let proof = Proof(password: password.map { Bytes($0) }, otp: otp)
        return try await perform("PUT", "/v1/users/me/totp", proof.encoded())
            .value(RecoveryCodesAnswer.self).codes
    }

    public func turnOffSecondFactor(proof: Proof = Proof()) async throws(ChatClientFailure) {
        try await perform("DELETE", "/v1/users/me/totp", proof.encoded())
    }

    // MARK: Outside identities

    /// The user's ids at apps and OpenID Connect providers that can log in to this account, the
    /// oldest first.
    public func identities() async throws(ChatClientFailure) -> [LinkedIdentity] {
        try await perform("GET", Self.identitiesPath).value(IdentitiesAnswer.self).identities
    }

    /// Lets the subject of a JSON Web Token log in to this account.
    @discardableResult
    public func linkIdentity(
        assertion: String, proof: Proof = Proof()
    ) async throws(ChatClientFailure) -> LinkedIdentity {
        let request: JSONValue = ["assertion": .text(assertion)]
        return try await link(request.encoded(), proof)
    }

    /// Links an identity by a provider's authorization code, which the node exchanges for an ID
    /// token.
    @discardableResult
    public func linkIdentity(
        code: AuthorizationCode, proof: Proof = Proof()
    ) async throws(ChatClientFailure) -> LinkedIdentity {
        try await link(code.encoded(), proof)
    }

    /// For a server key: links the app's own id for a user, `external`, to an existing account.
    @discardableResult
    public func linkIdentity(
        external: String, onBehalfOf user: UserID
    ) async throws(ChatClientFailure) -> LinkedIdentity {
        let request: JSONValue = ["external": .text(external)]
        let route = APIRoute("POST", Bytes(Self.identitiesPath))
        return try await perform(route, body: request.encoded()) { $0.onBehalfOf = user }
            .value(LinkedIdentity.self)
    }

    /// Removes an identity from the account.
    ///
    /// - Parameter id: the `id` of an element of `identities()`.
    public func unlinkIdentity(
        _ id: String, proof: Proof = Proof()
    ) async throws(ChatClientFailure) {
        let path = try Self.identitiesPath + "/" + id.pathSegment(for: "id of an identity")
        try await perform("DELETE", path, proof.encoded())
    }

    private static let identitiesPath = "/v1/users/me/identities"

    private func link(
        _ request: Bytes, _ proof: Proof
    ) async throws(ChatClientFailure) -> LinkedIdentity {
        try await perform("POST", Self.identitiesPath, request.addingMembers(of: proof.encoded()))
            .value(LinkedIdentity.self)
    }
}

extension Proof {
    /// - Parameter otp: needed if the account has a second factor.
    public static func password(_ password: String, otp: String? = nil) -> Proof {
        Proof(password: Bytes(password), otp: otp)
    }
}

extension ChatClientFailure {
    /// The call needs a `Proof` with the password, or a new log-in.
    public var needsProof: Bool { isRefusal(.notAllowed, of: "password") }
    /// The account has a second factor, and `otp` was missing or wrong.
    public var needsOneTimeCode: Bool { isRefusal(.wrongCredentials, of: "otp") }

    private func isRefusal(_ code: ErrorCode, of field: String) -> Bool {
        guard case .refused(let report) = self else { return false }
        return report.code == code && report.field == field
    }
}
