import Base
import Glibc

/// The sending of one mail through libcurl, and what the server has replied.
final class MailTransfer {
    private typealias Callback =
        @convention(c) (UnsafeMutableRawPointer?, Int, Int, UnsafeRawPointer) -> Int

    /// Source: CURLE_USE_SSL_FAILED in curl/curl.h.
    private static let lacksTLSCode: Int32 = 64

    private let curl: Curl
    private let handle: Curl.Handle
    private var recipients: Curl.Handle?
    private var unsent: ArraySlice<UInt8>
    private var refusal = MailRefusal()

    init(_ text: Bytes, to recipient: String, through server: MailServer) throws(MailServer.Failure)
    {
        guard let handle = server.curl.newTransfer() else { throw .init(reason: "out of memory") }
        self.handle = handle
        curl = server.curl
        unsent = text.array[...]
        recipients = curl.appendLine(nil, "<\(recipient)>")
        guard recipients != nil else { throw .init(reason: "out of memory") }
        try set(.mailRecipients, Int(bitPattern: recipients))
        try set(.mailSender, "<\(server.sender)>")
        try set(.upload, 1)
        try set(.uploadBytes, text.count)
        try setConnection(to: server)
        try setTLS(of: server)
        try setCallbacks()
        guard let logIn = server.logIn else { return }
        try set(.user, logIn.user)
        try set(.password, logIn.password)
        // Otherwise libcurl prefers Kerberos where Exchange offers it, and fails without a ticket.
        try set(.logInOptions, "AUTH=PLAIN;AUTH=LOGIN")
    }

    deinit {
        curl.freeTransfer(handle)
        curl.freeLines(recipients)
    }

    /// Sends the mail, and blocks meanwhile. If the server's error text quotes one of `secrets`,
    /// the failure shows `***` in its place.
    func perform(hiding secrets: [Bytes]) throws(MailServer.Failure) {
        let code = withExtendedLifetime(self) { curl.performAlone(handle) }
        guard code != 0 else { return }
        if let failure = refusal.failure(hiding: secrets) { throw failure }
        if code == Self.lacksTLSCode { throw .init(reason: "the server offers no STARTTLS") }
        throw .init(reason: curl.reason(for: code, of: handle), mayHaveArrived: unsent.isEmpty)
    }

    /// Source: CURLPROTO_SMTP and CURLPROTO_SMTPS in curl/curl.h.
    private func setConnection(to server: MailServer) throws(MailServer.Failure) {
        let milliseconds = Int(EventPoll.milliseconds(of: server.timeout))
        try set(.url, server.urlWithGreeting)
        try set(.protocols, 1 << 16 | 1 << 17)
        // The empty text keeps libcurl from using a proxy that the environment names.
        try set(.proxy, "")
        try set(.noSignal, 1)
        // This limit only ends a server that trickles its replies, or stops reading.
        try set(.totalMilliseconds, 3 * milliseconds)
        try set(.replySeconds, max(1, milliseconds / 1_000))
        if curl.canAbandonLookups { try set(.abandonLookups, 1) }
        let prepare: @convention(c) (UnsafeRawPointer?, Int32, Int32) -> Int32 = { _, socket, _ in
            fcntl(socket, F_SETFD, FD_CLOEXEC) == 0 ? 0 : 1
        }
        try set(.socketFunction, unsafeBitCast(prepare, to: Int.self))
    }

    /// Source: CURLUSESSL_TRY, CURLUSESSL_ALL and CURL_SSLVERSION_TLSv1_2 in curl/curl.h.
    private func setTLS(of server: MailServer) throws(MailServer.Failure) {
        let (ifOffered, required, tls12OrNewer) = (1, 3, 6)
        try set(.tlsVersion, tls12OrNewer)
        // Traffic to a server on this machine never leaves it, so TLS is optional there, and any
        // certificate will do.
        if server.isLoopback, server.url.hasPrefix("smtp://") {
            try set(.startTLS, ifOffered)
            try set(.verifiesChain, 0)
            return try set(.verifiesHost, 0)
        }
        try set(.startTLS, required)
        guard let file = server.authoritiesFile else { return }
        try set(.authoritiesFile, file)
        try set(.authoritiesFolder, 0)
    }

    private func setCallbacks() throws(MailServer.Failure) {
        let read: Callback = { start, size, count, address in
            let transfer = Unmanaged<MailTransfer>.fromOpaque(address).takeUnretainedValue()
            let part = transfer.unsent.prefix(size * count)
            UnsafeMutableRawBufferPointer(start: start, count: part.count).copyBytes(from: part)
            transfer.unsent = transfer.unsent.dropFirst(part.count)
            return part.count
        }
        // libcurl passes each line of a reply as a header.
        let receive: Callback = { start, _, count, address in
            Unmanaged<MailTransfer>.fromOpaque(address).takeUnretainedValue()
                .refusal.receive(UnsafeRawBufferPointer(start: start, count: count))
            return count
        }
        let address = Int(bitPattern: Unmanaged.passUnretained(self).toOpaque())
        try set(.uploadFunction, unsafeBitCast(read, to: Int.self))
        try set(.uploadSource, address)
        try set(.headerFunction, unsafeBitCast(receive, to: Int.self))
        try set(.headerReceiver, address)
    }

    private func set(_ option: Curl.Option, _ value: Int) throws(MailServer.Failure) {
        try expect(curl.set(option, of: handle, to: value), option)
    }

    private func set(_ option: Curl.Option, _ text: String) throws(MailServer.Failure) {
        try expect(curl.set(option, of: handle, to: text), option)
    }

    private func expect(_ code: Int32, _ option: Curl.Option) throws(MailServer.Failure) {
        guard code != 0 else { return }
        throw .init(reason: "libcurl refuses \(option): \(String(cString: curl.errorText(code)))")
    }
}
