import Base
import CSystem
import Glibc

/// One transfer inside libcurl, and what has arrived for it.
final class CurlTransfer {
    private typealias Callback =
        @convention(c) (UnsafeMutableRawPointer?, Int, Int, UnsafeRawPointer) -> Int
    private typealias OpenCallback =
        @convention(c) (UnsafeRawPointer, Int32, UnsafeRawPointer) -> Int32

    private static let retryField = "retry-after"
    private static let headerBytesMaximum = 64 << 10
    /// The limit for the body in which an object store explains a status other than 2xx.
    private static let refusalBytesMaximum = 64 << 10
    /// Source: CURL_READFUNC_ABORT in curl/curl.h.
    private static let abortUpload = 0x1000_0000
    /// How long an idle connection may be reused. Apple's push service asks senders to keep their
    /// connections for hours.
    private static let idleSecondsMaximum = 3_600
    /// The system ends a connection whose bytes stay unacknowledged for so long. Otherwise HTTP/2
    /// would put new requests on a dead connection for a quarter of an hour.
    private static let unacknowledgedMaximum: Duration = .seconds(20)

    let id: HTTPTransfer.ID
    let handle: Curl.Handle
    private(set) var deadline: Instant
    /// The host and the port, under which the transfer counts towards the limit of HTTP/2 streams.
    /// Nil for `http`, and if the transfer demands HTTP/1.1.
    let tlsAuthority: String?
    /// Whether the transfer has been added to libcurl's pool.
    var isAdmitted = false
    private let curl: Curl
    private let limit: HTTPTransfers.TimeLimit
    private let bodyBytesMaximum: Int
    /// True for a request to an object store, where a successful answer is useless if its body is
    /// cut off. Only such requests have an `HTTPTransfer.method`.
    private let needsWholeBody: Bool
    /// Nil if the transfer goes directly to its host.
    private let proxy: HTTPProxy?
    /// Nil if the transfer uses TLS.
    private let plainText: PlainTextRule?
    /// Why `plainText` has refused an address of the host. It is the cause of a failure only if no
    /// other address has passed.
    private var refusal: HTTPTransfer.Failure?
    private var hasTrustedAddress = false
    /// The lists of header lines that libcurl refers to. They are freed with the transfer.
    private var lists: [Curl.Handle] = []
    private var upload: UploadedBody?
    private var destination: TransferredFile?
    private var headerBytes = 0
    private let wantedFields: [String]
    private var fields: [String: String] = [:]
    private var body: [UInt8] = []
    /// Why a callback has ended the transfer of a body that must be whole.
    private var interruption: HTTPTransfer.Failure?

    init(
        _ transfer: HTTPTransfer, _ curl: Curl, limit: HTTPTransfers.TimeLimit,
        authoritiesFile: String?, proxy: HTTPProxy?, plainText: PlainTextRule
    ) throws(HTTPTransfer.Failure) {
        try transfer.check()
        guard let handle = curl.newTransfer() else { throw .init(reason: "out of memory") }
        id = transfer.id
        deadline = SystemClock.instant() + limit.duration
        tlsAuthority = transfer.mayNegotiate ? transfer.authority.lowercased() : nil
        bodyBytesMaximum = transfer.answerBytesMaximum
        wantedFields = transfer.wantedFields + [Self.retryField]
        needsWholeBody = transfer.method != nil
        self.proxy = proxy?.carries(transfer.host) == true ? proxy : nil
        self.plainText = transfer.usesTLS ? nil : plainText
        self.limit = limit
        self.handle = handle
        self.curl = curl
        try setPlainTextRule(for: transfer.host)
        if let path = transfer.destination { destination = try TransferredFile(path, .replace) }
        try setRequest(transfer)
        try setMethod(of: transfer)
        try setVersion(of: transfer)
        try setConnection()
        if transfer.needsNewConnection { try set(.freshConnection, 1) }
        try setProxy()
        try setAuthorities(authoritiesFile)
        try setReceivers()
    }

    deinit {
        curl.freeTransfer(handle)
        for list in lists { curl.freeLines(list) }
    }

    /// The outcome of the transfer. A final status counts as an answer even if the body is cut off,
    /// because the server has acted on the request. Only the body of a stored object must also
    /// arrive whole.
    func result(code: Int32) -> Result<HTTPTransfer.Answer, HTTPTransfer.Failure> {
        if let interruption { return .failure(interruption) }
        if let refusal, !hasTrustedAddress { return .failure(refusal) }
        // The proxy's status must never count as the server's: after a 410 from a push service, the
        // node deletes the device's push token.
        let tunnelStatus = curl.fact(.tunnelStatus, of: handle)
        if tunnelStatus >= 200, let refusal = HTTPProxy.refusal(status: tunnelStatus) {
            return .failure(.init(reason: refusal))
        }
        let status = curl.fact(.status, of: handle)
        guard status >= 200, code == 0 || !isReceivingObject else {
            return .failure(
                .init(reason: reason(code: code), isTimeout: code == Curl.Code.timedOut))
        }
        var answer = HTTPTransfer.Answer(
            status: status, retryAfter: fields[Self.retryField], body: body)
        answer.fields = fields.filter { $0.key != Self.retryField }
        return .success(answer)
    }

    /// Ends a transfer whose deadline has passed. Its connection may be dead, so it closes if no
    /// other transfer uses it.
    func expire() -> Result<HTTPTransfer.Answer, HTTPTransfer.Failure> {
        forbidReuse()
        return result(code: Curl.Code.timedOut)
    }

    private var isReceivingObject: Bool {
        needsWholeBody && (200..<300).contains(curl.fact(.status, of: handle))
    }

    private func reason(code: Int32) -> String {
        if headerBytes > Self.headerBytesMaximum { return "the answer has over 64 KiB of headers" }
        let reason = code == 0 ? "closed without an answer" : curl.reason(for: code, of: handle)
        guard proxy != nil else { return reason }
        return [Curl.Code.proxyUnresolved, Curl.Code.unconnected].contains(code)
            ? HTTPProxy.absence(reason) : "\(reason) (through the proxy)"
    }

    private func setRequest(_ transfer: HTTPTransfer) throws(HTTPTransfer.Failure) {
        // The empty `Expect:` removes the field that libcurl would add. Uploads to an object store
        // keep it, so that the store can refuse a large upload before it is sent.
        try set(.headers, lines: transfer.headers + (transfer.method == nil ? ["Expect:"] : []))
        try set(.url, transfer.url)
        try set(.pathAsIs, 1)
        guard let content = transfer.body else { return }
        try set(.bodyBytes, content.count)
        // With a null pointer, libcurl would read the body from the standard input.
        let code = (content.isEmpty ? [0] : content).withUnsafeBytes {
            curl.set(.body, of: handle, to: Int(bitPattern: $0.baseAddress))
        }
        try expect(code, .body)
    }

    private func setMethod(of transfer: HTTPTransfer) throws(HTTPTransfer.Failure) {
        switch transfer.method {
        case nil, .get: break
        case .delete: try set(.method, "DELETE")
        case .put: try setUpload(UploadedBody(transfer.source))
        }
    }

    private func setUpload(_ body: UploadedBody) throws(HTTPTransfer.Failure) {
        upload = body
        let read: Callback = { start, size, count, transfer in
            CurlTransfer.at(transfer).send(.init(start: start, count: size * count))
        }
        // libcurl seeks only from the start.
        let seek: @convention(c) (UnsafeRawPointer, Int, Int32) -> Int32 = { transfer, offset, _ in
            CurlTransfer.at(transfer).upload?.offset = offset
            return 0
        }
        try set(.upload, 1)
        try set(.uploadBytes, body.byteCount)
        try set(.uploadFunction, unsafeBitCast(read, to: Int.self))
        try set(.uploadSource, address)
        try set(.seekFunction, unsafeBitCast(seek, to: Int.self))
        try set(.seekContext, address)
    }

    /// Source: CURL_HTTP_VERSION_1_1, _2TLS and _2_PRIOR_KNOWLEDGE in curl/curl.h.
    private func setVersion(of transfer: HTTPTransfer) throws(HTTPTransfer.Failure) {
        let (http1, http2IfOffered, http2AtOnce) = (2, 4, 5)
        guard transfer.version == .http2 || transfer.mayNegotiate && curl.hasHTTP2 else {
            return try set(.httpVersion, http1)
        }
        guard curl.hasHTTP2 else { throw .init(reason: "libcurl lacks HTTP/2") }
        try set(.httpVersion, transfer.usesTLS ? http2IfOffered : http2AtOnce)
        // Without TLS, HTTP/2 begins without negotiation ("prior knowledge"). libcurl 7.88 fails
        // every request but the first on such a connection, so it is not reused.
        if !transfer.usesTLS, curl.version >> 8 == 0x07_58 {
            try set(.freshConnection, 1)
            try set(.forbidReuse, 1)
        } else {
            try set(.waitForMultiplexing, 1)
        }
    }

    /// Source: CURLPROTO_HTTP, CURLPROTO_HTTPS and CURL_SSLVERSION_TLSv1_2 in curl/curl.h.
    private func setConnection() throws(HTTPTransfer.Failure) {
        let (httpAndHTTPS, tls12OrNewer) = (3, 6)
        try set(.protocols, httpAndHTTPS)
        try set(.tlsVersion, tls12OrNewer)
        try set(.noSignal, 1)
        try set(.keepAlive, 1)
        try set(.idleSecondsMaximum, Self.idleSecondsMaximum)
        // libcurl divides this time among the addresses of a host.
        try set(.connectMilliseconds, Int(EventPoll.milliseconds(of: limit.duration)))
        if curl.canAbandonLookups { try set(.abandonLookups, 1) }
        let prepare: @convention(c) (Int, Int32, Int32) -> Int32 = { milliseconds, socket, _ in
            var limit = Int32(milliseconds)
            let isPrepared =
                fcntl(socket, F_SETFD, FD_CLOEXEC) == 0
                && setsockopt(socket, Int32(IPPROTO_TCP), TCP_USER_TIMEOUT, &limit, 4) == 0
            return isPrepared ? 0 : 1
        }
        try set(.socketFunction, unsafeBitCast(prepare, to: Int.self))
        // `TCP_USER_TIMEOUT` also ends an upload that the server has stopped reading, so it must
        // not be shorter than the transfer's own limit.
        let unacknowledged = max(Self.unacknowledgedMaximum, limit.duration)
        try set(.socketContext, Int(EventPoll.milliseconds(of: unacknowledged)))
    }

    /// Makes libcurl ask before it connects to an address, of the host or of the proxy.
    private func setPlainTextRule(for host: String) throws(HTTPTransfer.Failure) {
        guard let plainText else { return }
        if proxy != nil, let failure = plainText.refusal(behindProxy: host) { throw failure }
        let opener: OpenCallback = { transfer, _, target in
            CurlTransfer.at(transfer).openSocket(to: target)
        }
        try set(.openFunction, unsafeBitCast(opener, to: Int.self))
        try set(.openContext, address)
    }

    /// Returns a new socket, or -1, after which libcurl tries the host's next address.
    ///
    /// Source: curl_sockaddr in curl/curl.h — family, type, protocol, length, and the address.
    private func openSocket(to target: UnsafeRawPointer) -> Int32 {
        let family: Int32 = target.load(as: Int32.self)
        let length: Int = Int(target.load(fromByteOffset: 12, as: UInt32.self))
        var storage = sockaddr_storage()
        withUnsafeMutableBytes(of: &storage) { (bytes: UnsafeMutableRawBufferPointer) in
            let count: Int = min(length, bytes.count)
            bytes.copyMemory(from: UnsafeRawBufferPointer(start: target + 16, count: count))
        }
        guard let peer = SocketAddress(storage) else { return -1 }
        if let failure = plainText?.refusal(of: peer) {
            refusal = refusal ?? failure
            return -1
        }
        hasTrustedAddress = true
        return Glibc.socket(family, StreamSocket.kind, Int32(IPPROTO_TCP))
    }

    /// A busy connection stays open for ever. So if its address has lost its trust, this answer is
    /// its last.
    private func closeConnectionIfUntrusted() {
        guard let plainText,
            let host = UnsafePointer<CChar>(bitPattern: curl.fact(.peerHost, of: handle)),
            let peer = SocketAddress(host: String(cString: host), port: 0),
            plainText.refusal(of: peer) != nil
        else { return }
        forbidReuse()
    }

    private func forbidReuse() {
        let code = curl.set(.forbidReuse, of: handle, to: 1)
        invariant(code == 0, "libcurl refuses an option that it has always had: \(code)")
    }

    /// Setting an empty proxy, or an empty list of direct hosts, keeps libcurl from reading the
    /// environment variables `https_proxy` and `no_proxy`.
    private func setProxy() throws(HTTPTransfer.Failure) {
        try set(.proxy, proxy?.url ?? "")
        guard let proxy else { return }
        try set(.directHosts, "")
        try set(.tunnels, 1)
        try set(.hidesTunnelHeaders, 1)
        // libcurl's own option for the password would decode a percent sign in it.
        try set(.proxyHeaders, lines: proxy.headers)
    }

    /// Sets the file of trusted certificate authorities; nil keeps libcurl's default.
    private func setAuthorities(_ file: String?) throws(HTTPTransfer.Failure) {
        if let file { try set(.authoritiesFile, file) }
        // If libcurl has both a file and a folder of authorities, it parses the file anew for each
        // connection. So turn the folder off.
        if file != nil || curl.fact(.authoritiesFile, of: handle) != 0 {
            try set(.authoritiesFolder, 0)
        }
    }

    /// Sets the callbacks for headers and body. One that takes fewer bytes than it was given ends
    /// the transfer.
    private func setReceivers() throws(HTTPTransfer.Failure) {
        let header: Callback = { start, _, count, transfer in
            CurlTransfer.at(transfer).receiveHeader(.init(start: start, count: count))
        }
        let body: Callback = { start, _, count, transfer in
            CurlTransfer.at(transfer).receiveBody(.init(start: start, count: count))
        }
        try set(.headerFunction, unsafeBitCast(header, to: Int.self))
        try set(.headerReceiver, address)
        try set(.bodyFunction, unsafeBitCast(body, to: Int.self))
        try set(.bodyReceiver, address)
    }

    /// The context pointer that libcurl passes to each callback.
    private var address: Int { Int(bitPattern: Unmanaged.passUnretained(self).toOpaque()) }

    private static func at(_ address: UnsafeRawPointer) -> CurlTransfer {
        Unmanaged<CurlTransfer>.fromOpaque(address).takeUnretainedValue()
    }

    private func bytesDidMove() {
        if case .silence(let duration) = limit { deadline = SystemClock.instant() + duration }
    }

    private func send(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
        bytesDidMove()
        do throws(HTTPTransfer.Failure) {
            return try upload?.read(into: buffer) ?? 0
        } catch {
            interruption = error
            return Self.abortUpload
        }
    }

    private func receiveHeader(_ line: UnsafeRawBufferPointer) -> Int {
        bytesDidMove()
        headerBytes += line.count
        guard headerBytes <= Self.headerBytesMaximum else { return 0 }
        if line.starts(with: "HTTP/".utf8) {
            fields = [:]
            closeConnectionIfUntrusted()
        }
        for name in wantedFields where line.starts(with: "\(name):".utf8, by: { $0 | 0x20 == $1 }) {
            var value = line.dropFirst(name.utf8.count + 1).drop { $0 <= 0x20 }
            while let last = value.last, last <= 0x20 { value = value.dropLast() }
            fields[name] = String(decoding: value, as: UTF8.self)
        }
        return line.count
    }

    private func receiveBody(_ bytes: UnsafeRawBufferPointer) -> Int {
        bytesDidMove()
        if isReceivingObject { return receiveObject(bytes) }
        let maximum = needsWholeBody ? Self.refusalBytesMaximum : bodyBytesMaximum
        let taken = bytes.prefix(maximum - body.count)
        body += taken
        return taken.count
    }

    private func receiveObject(_ bytes: UnsafeRawBufferPointer) -> Int {
        do throws(HTTPTransfer.Failure) {
            guard bytes.count <= bodyBytesMaximum - (destination?.byteCount ?? body.count) else {
                throw .init(reason: "the answer has over \(bodyBytesMaximum) bytes")
            }
            if let destination { try destination.append(bytes) } else { body += bytes }
            return bytes.count
        } catch {
            interruption = error
            return 0
        }
    }

    private func set(_ option: Curl.Option, _ value: Int) throws(HTTPTransfer.Failure) {
        try expect(curl.set(option, of: handle, to: value), option)
    }

    private func set(_ option: Curl.Option, _ text: String) throws(HTTPTransfer.Failure) {
        try expect(curl.set(option, of: handle, to: text), option)
    }

    /// libcurl does not copy a list, so it stays until the transfer is freed.
    private func set(_ option: Curl.Option, lines: [String]) throws(HTTPTransfer.Failure) {
        var list: Curl.Handle?
        defer { if let list { lists.append(list) } }
        for line in lines {
            guard let longer = curl.appendLine(list, line) else {
                throw .init(reason: "out of memory")
            }
            list = longer
        }
        try set(option, Int(bitPattern: list))
    }

    private func expect(_ code: Int32, _ option: Curl.Option) throws(HTTPTransfer.Failure) {
        guard code != 0 else { return }
        throw .init(reason: "libcurl refuses \(option): \(String(cString: curl.errorText(code)))")
    }
}
