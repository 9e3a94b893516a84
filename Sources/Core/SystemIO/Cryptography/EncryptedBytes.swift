import Base

/// The encrypted bytes that enter and leave one TLS session.
///
/// OpenSSL reads and writes them here through callbacks (a custom BIO). OpenSSL's memory BIOs
/// would copy each byte once more. They also never shrink, so one for each direction would soon
/// take 20 kB a session.
final class EncryptedBytes {
    private struct Calls: @unchecked Sendable {
        typealias Object = OpenSSL.Object
        typealias Read = @convention(c) (Object, UnsafeMutableRawPointer?, Int32) -> Int32
        typealias Write = @convention(c) (Object, UnsafeRawPointer?, Int32) -> Int32
        typealias Control = @convention(c) (Object, Int32, Int, Object) -> Int

        /// The table of callbacks. It never changes, and lasts until the process ends.
        let method: OpaquePointer
        let setData: @convention(c) (Object, UnsafeRawPointer) -> Void
        let data: @convention(c) (Object) -> UnsafeRawPointer
        let setFlags: @convention(c) (Object, Int32) -> Void
        let attach: @convention(c) (Object, Object, Object) -> Void

        init() throws(TLSFailure) {
            let find: OpenSSL.Symbols = try OpenSSL.Symbols(of: OpenSSL.libraryName)
            setData = try find("BIO_set_data")
            data = try find("BIO_get_data")
            setFlags = try find("BIO_set_flags")
            attach = try find("SSL_set_bio")
            let newMethod: @convention(c) (Int32, UnsafeRawPointer) -> Object =
                try find("BIO_meth_new")
            let setRead: @convention(c) (Object, Read) -> Int32 = try find("BIO_meth_set_read")
            let setWrite: @convention(c) (Object, Write) -> Int32 = try find("BIO_meth_set_write")
            let setControl: @convention(c) (Object, Control) -> Int32 =
                try find("BIO_meth_set_ctrl")
            guard
                let method = newMethod(EncryptedBytes.sourceAndSink, EncryptedBytes.name.utf8Start),
                setRead(method, { EncryptedBytes.read($0, into: $1, atMost: $2) }) == 1,
                setWrite(method, { EncryptedBytes.write($0, from: $1, count: $2) }) == 1,
                // Only a flush succeeds. OpenSSL takes 0 to mean that a request is not supported.
                setControl(method, { _, request, _, _ in request == EncryptedBytes.flush ? 1 : 0 })
                    == 1
            else { throw TLSFailure(description: "TLS: OpenSSL has no memory for callbacks") }
            self.method = method
        }
    }

    // Source: BIO_TYPE_SOURCE_SINK, BIO_CTRL_FLUSH, BIO_FLAGS_READ and BIO_FLAGS_SHOULD_RETRY in
    // openssl/bio.h.
    private static let sourceAndSink: Int32 = 0x400
    private static let flush: Int32 = 11
    private static let shouldRetryRead: Int32 = 0x01 | 0x08
    private static let name: StaticString = "encrypted bytes"
    private static let loaded: Result<Calls, TLSFailure> = Result { () throws(TLSFailure) in
        try Calls()
    }

    /// What OpenSSL has not read yet. The owner lends this memory for one call, and then resets it.
    var unread: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
    /// What OpenSSL has written, until the owner takes it.
    var written: ByteWriter = ByteWriter()

    /// The caller must keep this object as long as `session`.
    func attach(to session: OpaquePointer, _ library: OpenSSL) throws(TLSFailure) {
        let calls: Calls = try Self.loaded.get()
        // The method has no callback for creation, so a new BIO counts as initialized.
        guard let bio = library.newBIO(calls.method) else { throw library.takeFailure() }
        calls.setData(bio, Unmanaged.passUnretained(self).toOpaque())
        // The session owns the BIO from now on.
        calls.attach(session, bio, bio)
    }

    private static var calls: Calls {
        guard case .success(let calls) = loaded else { unreachable("a callback ran unloaded") }
        return calls
    }

    private static func of(_ bio: OpenSSL.Object) -> EncryptedBytes {
        Unmanaged.fromOpaque(calls.data(bio)).takeUnretainedValue()
    }

    private static func read(
        _ bio: OpenSSL.Object, into target: UnsafeMutableRawPointer?, atMost room: Int32
    ) -> Int32 {
        let bytes: EncryptedBytes = of(bio)
        guard !bytes.unread.isEmpty else {
            // No callback fails for another reason, so these flags need never be cleared.
            calls.setFlags(bio, shouldRetryRead)
            return -1
        }
        let count: Int = min(Int(room), bytes.unread.count)
        UnsafeMutableRawBufferPointer(start: target, count: count)
            .copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes.unread[..<count]))
        bytes.unread = UnsafeRawBufferPointer(rebasing: bytes.unread[count...])
        return Int32(count)
    }

    private static func write(
        _ bio: OpenSSL.Object, from source: UnsafeRawPointer?, count: Int32
    ) -> Int32 {
        of(bio).written.writeRaw(UnsafeRawBufferPointer(start: source, count: Int(count)))
        return count
    }
}
