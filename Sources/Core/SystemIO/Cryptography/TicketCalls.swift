import Base

/// Gives OpenSSL the keys that protect TLS session tickets, from `TLSTicketKeys`. With a ticket, a
/// client resumes a session without a full handshake.
///
/// Source: SSL_CTX_set_tlsext_ticket_key_cb(3).
struct TicketCalls: Sendable {
    private typealias Object = OpenSSL.Object
    private typealias Callback =
        @convention(c) (
            Object, UnsafeMutableRawPointer, UnsafeMutableRawPointer, Object, Object, Int32
        ) -> Int32

    private enum Verdict: Int32 {
        case failed = -1
        /// The client gets a full handshake, or an empty ticket instead of a new one.
        case unknown = 0
        case found = 1
        /// The client also gets a new ticket.
        case foundAndRenew = 2
    }

    /// The arguments of one callback.
    private struct Ticket {
        let session: Object
        let name: UnsafeMutableRawPointer
        /// The initialization vector.
        let vector: UnsafeMutableRawPointer
        /// OpenSSL's contexts for the ticket's encryption and for its HMAC. The callback sets their
        /// keys.
        let cipher: Object
        let code: Object
        /// True if OpenSSL makes a ticket, and false if it reads one from a client.
        let isNew: Bool
    }

    // Source: the macros of openssl/ssl.h.
    private static let ticketCallback: Int32 = 72
    private static let version13: Int32 = 0x304
    /// The size of an initialization vector of AES.
    private static let vectorBytes = 16

    /// Global, because OpenSSL passes no context pointer to the callback.
    static let loaded = Result { () throws(TLSFailure) in try TicketCalls() }

    private let setCallback: @convention(c) (Object, Int32, Callback) -> Int
    private let setLifetime: @convention(c) (Object, Int) -> Int
    private let version: @convention(c) (Object) -> Int32
    private let beginCipher:
        @convention(c) (Object, Object, Object, UnsafeRawPointer, UnsafeRawPointer, Int32) -> Int32
    private let beginCode: @convention(c) (Object, UnsafeRawPointer, Int32, Object, Object) -> Int32
    private let aes256CBC: @convention(c) () -> Object
    private let sha256: @convention(c) () -> Object

    private init() throws(TLSFailure) {
        let find = try OpenSSL.Symbols(of: OpenSSL.libraryName)
        setCallback = try find("SSL_CTX_callback_ctrl")
        setLifetime = try find("SSL_CTX_set_timeout")
        version = try find("SSL_version")
        beginCipher = try find("EVP_CipherInit_ex")
        beginCode = try find("HMAC_Init_ex")
        aes256CBC = try find("EVP_aes_256_cbc")
        sha256 = try find("EVP_sha256")
    }

    /// Sets the tickets' lifetime and the callback that supplies their keys, and returns whether
    /// that worked. Each TLS session of this context must then have tickets in its `SessionKeys`.
    func install(in context: OpaquePointer) -> Bool {
        // The result is the former lifetime, not a status.
        _ = setLifetime(context, TLSTicketKeys.lifetimeSeconds)
        let callback: Callback = { session, name, vector, cipher, code, isNew in
            let ticket = Ticket(
                session: session, name: name, vector: vector, cipher: cipher, code: code,
                isNew: isNew == 1)
            guard case .success(let calls) = TicketCalls.loaded else {
                return Verdict.failed.rawValue
            }
            return calls.setKeys(for: ticket).rawValue
        }
        return setCallback(context, Self.ticketCallback, callback) == 1
    }

    private func setKeys(for ticket: Ticket) -> Verdict {
        guard let keys = SessionKeys.of(ticket.session)?.tickets else { return .failed }
        // Source: RFC 9325 §3.4. A ticket of TLS 1.2 holds the session's own secret, and anybody
        // can record it. Whoever later stole the secret of `TLSTicketKeys` could decrypt that
        // traffic. So only TLS 1.3 has tickets.
        guard version(ticket.session) >= Self.version13 else { return .unknown }
        let now = SystemClock.now().wall
        let name = UnsafeMutableRawBufferPointer(start: ticket.name, count: TLSTicketKeys.nameBytes)
        let found = ticket.isNew ? keys.current(at: now) : keys.find(Bytes(Array(name)), at: now)
        guard let day = found else { return .unknown }
        if ticket.isNew {
            name.copyBytes(from: day.name.array)
            ticket.vector.copyMemory(
                from: SystemRandom.bytes(Self.vectorBytes), byteCount: Self.vectorBytes)
        }
        let key = day.authentication.array
        guard beginCode(ticket.code, key, Int32(key.count), sha256(), nil) == 1,
            beginCipher(
                ticket.cipher, aes256CBC(), nil, day.encryption.array, ticket.vector,
                ticket.isNew ? 1 : 0) == 1
        else { return .failed }
        // Source: RFC 8446 §C.4 — clients use a ticket of TLS 1.3 only once, so they need a new
        // one.
        return ticket.isNew ? .found : .foundAndRenew
    }
}
