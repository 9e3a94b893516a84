// The user's own account, devices and data.
extension RookeryClient {
    public func account() async throws(ChatClientFailure) -> OwnUserAnswer {
        try await perform(.ownUser).value(OwnUserAnswer.self)
    }

    /// Changes the fields that are not nil. An empty value clears its field.
    public func changeAccount(_ change: ProfileRequest) async throws(ChatClientFailure) {
        try await changeAccount(change, proof: Proof())
    }

    /// Like `changeAccount(_:)`. With a valid `proof`, such as the user's password, a new `email`
    /// also becomes the address that gets the codes for resetting the password.
    public func changeAccount(
        _ change: ProfileRequest, proof: Proof
    ) async throws(ChatClientFailure) {
        try await perform(.changeOwnUser, body: change.encoded().addingMembers(of: proof.encoded()))
    }

    /// Also ends all other log-ins.
    public func changePassword(from old: String, to new: String) async throws(ChatClientFailure) {
        try await changePassword(from: old, to: new, otp: nil)
    }

    /// Changes the password of an account that may have a second factor.
    public func changePassword(
        from old: String, to new: String, otp: String?
    ) async throws(ChatClientFailure) {
        var request = PasswordRequest(old: Bytes(old), new: Bytes(new))
        request.otp = otp
        try await perform("PUT", "/v1/users/me/password", request.encoded())
    }

    public func devices() async throws(ChatClientFailure) -> [DevicesAnswer.Device] {
        try await perform("GET", "/v1/devices").value(DevicesAnswer.self).devices
    }

    public func removeDevice(_ device: DeviceID) async throws(ChatClientFailure) {
        try await perform("DELETE", "/v1/devices/\(device.digits)")
    }

    /// Removes a device. Another device than this one needs a `proof`, such as the user's password.
    public func removeDevice(_ device: DeviceID, proof: Proof) async throws(ChatClientFailure) {
        try await perform("DELETE", "/v1/devices/\(device.digits)", proof.encoded())
    }

    /// The keys and versions of the key-value data that the user's devices share, without the
    /// values.
    public func dataKeys() async throws(ChatClientFailure) -> [ValueAnswer] {
        try await perform("GET", "/v1/users/me/data").value(ValuesAnswer.self).data
    }

    /// Nil if the key has no value.
    public func data(for key: String) async throws(ChatClientFailure) -> ValueAnswer? {
        do {
            return try await perform("GET", Self.dataPath(key)).value(ValueAnswer.self)
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    /// Stores a value that only the user's devices can read, and returns its version.
    ///
    /// - Parameter version: the write succeeds only if the stored value has this version, or with 0
    ///   if there is no stored value. Nil writes in any case.
    @discardableResult
    public func setData(_ value: JSONValue, for key: String, ifVersion version: UInt64? = nil)
        async throws(ChatClientFailure) -> UInt64
    {
        let request = ValueRequest(value: value, version: version)
        return try await perform("PUT", Self.dataPath(key), request.encoded())
            .value(ValueAnswer.self).version
    }

    public func removeData(for key: String) async throws(ChatClientFailure) {
        try await perform("DELETE", Self.dataPath(key))
    }

    private static func dataPath(_ key: String) throws(ChatClientFailure) -> String {
        try "/v1/users/me/data/" + key.pathSegment(for: "key of a value")
    }
}
