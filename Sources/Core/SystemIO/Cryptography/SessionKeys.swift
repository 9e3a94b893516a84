/// The keys that OpenSSL's callbacks may ask for during one session's handshake. A callback gets no
/// context but the session, so the session carries a pointer to this object.
final class SessionKeys {
    private struct Calls: Sendable {
        let setData: @convention(c) (OpenSSL.Object, Int32, UnsafeRawPointer) -> Int32
        let data: @convention(c) (OpenSSL.Object, Int32) -> UnsafeRawPointer?

        init() throws(TLSFailure) {
            let find = try OpenSSL.Symbols(of: OpenSSL.libraryName)
            setData = try find("SSL_set_ex_data")
            data = try find("SSL_get_ex_data")
        }
    }

    /// Source: SSL_set_app_data in openssl/ssl.h.
    private static let applicationData: Int32 = 0
    private static let calls = Result { () throws(TLSFailure) in try Calls() }

    let key: TLSKey?
    let tickets: TLSTicketKeys?

    /// The caller must keep the result as long as `session`.
    init(key: TLSKey?, tickets: TLSTicketKeys?, in session: OpaquePointer, _ library: OpenSSL)
        throws(TLSFailure)
    {
        (self.key, self.tickets) = (key, tickets)
        let pointer = Unmanaged.passUnretained(self).toOpaque()
        guard try Self.calls.get().setData(session, Self.applicationData, pointer) == 1 else {
            throw library.takeFailure()
        }
    }

    static func of(_ session: OpenSSL.Object) -> SessionKeys? {
        guard case .success(let calls) = calls, let pointer = calls.data(session, applicationData)
        else { return nil }
        return Unmanaged.fromOpaque(pointer).takeUnretainedValue()
    }
}
