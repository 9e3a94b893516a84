/// Gives OpenSSL the `TLSKey` of a session.
///
/// Source: SSL_CTX_set_psk_client_callback(3), SSL_CTX_set_psk_server_callback(3). Each callback
/// returns the key's length, or 0 if there is no key.
struct KeyCalls: Sendable {
    private typealias Object = OpenSSL.Object
    private typealias ClientCallback =
        @convention(c) (
            Object, UnsafePointer<CChar>?, UnsafeMutableRawPointer, UInt32, UnsafeMutableRawPointer,
            UInt32
        ) -> UInt32
    private typealias ServerCallback =
        @convention(c) (Object, UnsafePointer<CChar>?, UnsafeMutableRawPointer, UInt32) -> UInt32

    static let loaded = Result { () throws(TLSFailure) in try KeyCalls() }

    private let setClientCallback: @convention(c) (Object, ClientCallback) -> Void
    private let setServerCallback: @convention(c) (Object, ServerCallback) -> Void

    private init() throws(TLSFailure) {
        let find = try OpenSSL.Symbols(of: OpenSSL.libraryName)
        setClientCallback = try find("SSL_set_psk_client_callback")
        setServerCallback = try find("SSL_set_psk_server_callback")
    }

    func offerKey(in session: OpaquePointer) {
        setClientCallback(session) { session, _, name, nameRoom, bytes, room in
            guard let key = SessionKeys.of(session)?.key,
                KeyCalls.copy(Array(key.name.rawValue.utf8) + [0], to: name, room: nameRoom) > 0
            else { return 0 }
            return KeyCalls.copy(key.bytes, to: bytes, room: room)
        }
    }

    /// OpenSSL also asks about the tickets of clients that resume a session. They name no key,
    /// so it goes on to `TicketCalls`.
    func acceptKey(in session: OpaquePointer) {
        setServerCallback(session) { session, name, bytes, room in
            guard let key = SessionKeys.of(session)?.key, let name,
                String(cString: name) == key.name.rawValue
            else { return 0 }
            return KeyCalls.copy(key.bytes, to: bytes, room: room)
        }
    }

    /// Returns how many bytes were copied: all, or none if they do not fit.
    private static func copy(_ bytes: [UInt8], to target: UnsafeMutableRawPointer, room: UInt32)
        -> UInt32
    {
        guard bytes.count <= room else { return 0 }
        target.copyMemory(from: bytes, byteCount: bytes.count)
        return UInt32(bytes.count)
    }
}
