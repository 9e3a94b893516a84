import CSystem
import Glibc

/// Why the system's libcurl cannot be used.
public struct CurlFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
}

/// The calls of the system's libcurl. It is loaded at run time, so programs that send no request
/// with it run without it. `init` sets up libcurl's global state, so call `init` before starting
/// the threads that use it.
///
/// Each function is a property here, and `init` shows its name in C. A transfer is libcurl's "easy"
/// handle. A pool is its "multi" handle, which runs many transfers at once. Authorities are
/// certificate authorities.
public struct Curl: Sendable {
    typealias Handle = UnsafeMutableRawPointer

    /// Source: CURLoption in curl/curl.h.
    enum Option: Int32 {
        case uploadBytes = 14
        case upload = 46
        case bodyBytes = 60
        case tunnels = 61
        case verifiesChain = 64
        case verifiesHost = 81
        case replySeconds = 112
        case startTLS = 119
        case totalMilliseconds = 155
        case tlsVersion = 32
        case freshConnection = 74
        case forbidReuse = 75
        case httpVersion = 84
        case noSignal = 99
        case connectMilliseconds = 156
        case protocols = 181
        case keepAlive = 213
        case pathAsIs = 234
        case waitForMultiplexing = 237
        case hidesTunnelHeaders = 265
        case idleSecondsMaximum = 288
        case abandonLookups = 322
        case bodyReceiver = 10_001
        case url = 10_002
        case proxy = 10_004
        case uploadSource = 10_009
        case headers = 10_023
        case headerReceiver = 10_029
        case method = 10_036
        case authoritiesFile = 10_065
        case authoritiesFolder = 10_097
        case socketContext = 10_149
        case openContext = 10_164
        case body = 10_165
        case seekContext = 10_168
        case user = 10_173
        case password = 10_174
        case directHosts = 10_177
        case mailSender = 10_186
        case mailRecipients = 10_187
        case logInOptions = 10_224
        case proxyHeaders = 10_228
        case bodyFunction = 20_011
        case uploadFunction = 20_012
        case headerFunction = 20_079
        case socketFunction = 20_148
        case openFunction = 20_163
        case seekFunction = 20_167
    }

    /// Source: CURLMoption in curl/multi.h.
    enum PoolOption: Int32 {
        case multiplexing = 3
        case keptMaximum = 6
        case hostConnectionsMaximum = 7
        case connectionsMaximum = 13
    }

    /// What `curl_easy_getinfo` can tell about a transfer. Source: CURLINFO in curl/curl.h.
    enum Fact: Int32 {
        case peerHost = 0x10_0020
        case authoritiesFile = 0x10_003D
        case status = 0x20_0002
        case verifyResult = 0x20_000D
        case tunnelStatus = 0x20_0016
        case errorNumber = 0x20_0019
    }

    /// Source: CURLcode in curl/curl.h.
    enum Code {
        static let proxyUnresolved: Int32 = 5
        static let unconnected: Int32 = 7
        static let timedOut: Int32 = 28
        static let unverified: Int32 = 60
    }

    /// The file with the certificates that replace the system's authorities.
    static var authoritiesFileOfEnvironment: String? {
        getenv("SSL_CERT_FILE").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }

    private static let remedy = "install libcurl 7.66 or newer (the package libcurl4 or libcurl)"

    let openSSL: OpenSSL
    /// Like 0x07_58_01 for 7.88.1.
    let version: UInt32
    let hasHTTP2: Bool
    private let hasSMTP: Bool
    let newTransfer: @convention(c) () -> Handle?
    let freeTransfer: @convention(c) (Handle) -> Void
    /// Blocks until the transfer has ended.
    let performAlone: @convention(c) (Handle) -> Int32
    let errorText: @convention(c) (Int32) -> UnsafePointer<CChar>
    let appendLine: @convention(c) (Handle?, UnsafePointer<CChar>) -> Handle?
    let freeLines: @convention(c) (Handle?) -> Void
    let newPool: @convention(c) () -> Handle?
    let freePool: @convention(c) (Handle) -> Int32
    let add: @convention(c) (Handle, Handle) -> Int32
    let remove: @convention(c) (Handle, Handle) -> Int32
    let perform: @convention(c) (Handle, UnsafeMutablePointer<Int32>) -> Int32
    /// `curl_multi_poll`. It takes a `pollfd` here, because `curl_waitfd` has the same layout and
    /// the same bit for reading.
    let poll: @convention(c) (Handle, UnsafeMutablePointer<pollfd>, UInt32, Int32, Handle?) -> Int32
    let poolErrorText: @convention(c) (Int32) -> UnsafePointer<CChar>
    private let nextMessage: @convention(c) (Handle, UnsafeMutablePointer<Int32>) -> Handle?
    /// The addresses of variadic functions, which only C can call.
    private let setOption: Int
    private let setPoolOption: Int
    private let getFact: Int
    private let name: String

    public init(library name: String = "libcurl.so.4") throws(CurlFailure) {
        guard let library = SharedLibrary(name) else {
            throw CurlFailure(description: "\(name) is missing: \(Self.remedy)")
        }
        func find<Call>(_ symbol: String) throws(CurlFailure) -> Call {
            guard let call: Call = library.find(symbol) else {
                throw CurlFailure(description: "\(name) lacks \(symbol): \(Self.remedy)")
            }
            return call
        }
        self.name = name
        newTransfer = try find("curl_easy_init")
        freeTransfer = try find("curl_easy_cleanup")
        performAlone = try find("curl_easy_perform")
        errorText = try find("curl_easy_strerror")
        appendLine = try find("curl_slist_append")
        freeLines = try find("curl_slist_free_all")
        newPool = try find("curl_multi_init")
        freePool = try find("curl_multi_cleanup")
        add = try find("curl_multi_add_handle")
        remove = try find("curl_multi_remove_handle")
        perform = try find("curl_multi_perform")
        poll = try find("curl_multi_poll")
        poolErrorText = try find("curl_multi_strerror")
        nextMessage = try find("curl_multi_info_read")
        setOption = try find("curl_easy_setopt")
        setPoolOption = try find("curl_multi_setopt")
        getFact = try find("curl_easy_getinfo")
        // Start OpenSSL first. If libcurl started it, OpenSSL would clean up when the process
        // exits, while other threads may still be using it.
        do throws(TLSFailure) {
            openSSL = try OpenSSL()
        } catch {
            throw CurlFailure(description: error.description)
        }
        // Source: CURL_GLOBAL_DEFAULT, curl_version_info_data and CURL_VERSION_HTTP2 in curl.h.
        let start: @convention(c) (Int) -> Int32 = try find("curl_global_init")
        guard start(3) == 0 else { throw CurlFailure(description: "\(name) cannot start") }
        let describe: @convention(c) (Int32) -> UnsafeRawPointer = try find("curl_version_info")
        let word = MemoryLayout<Int>.size
        version = describe(0).load(fromByteOffset: 2 * word, as: UInt32.self)
        hasHTTP2 = describe(0).load(fromByteOffset: 4 * word, as: Int32.self) & 1 << 16 != 0
        let schemes = describe(0).load(
            fromByteOffset: 8 * word, as: UnsafePointer<UnsafePointer<CChar>?>.self)
        hasSMTP = (0...).lazy.map { schemes[$0] }.prefix { $0 != nil }
            .contains { $0.map { String(cString: $0) } == "smtps" }
    }

    /// Whether libcurl can abandon a DNS lookup, as it can from 7.87 on. Otherwise a transfer that
    /// is ended waits for its lookup, and blocks all other transfers of its pool meanwhile.
    var canAbandonLookups: Bool { version >= 0x07_57_00 }

    func requireSMTP() throws(CurlFailure) {
        guard hasSMTP else {
            throw CurlFailure(
                description: "\(name) lacks SMTP: install libcurl in place of libcurl-minimal")
        }
    }

    /// Why a transfer has failed. libcurl's longer texts may quote the URL, so this uses only its
    /// fixed ones.
    func reason(for code: Int32, of transfer: Handle) -> String {
        if code == Code.timedOut { return "timed out" }
        if code == Code.unverified {
            // 0 and 1 mean that the chain was not the cause.
            let result = fact(.verifyResult, of: transfer)
            let cause = result > 1 ? openSSL.verifyText(result) : nil
            return "TLS: "
                + (cause.map { String(cString: $0) } ?? "the certificate is not valid for the host")
        }
        let text = String(cString: errorText(code))
        let number = Int32(truncatingIfNeeded: fact(.errorNumber, of: transfer))
        return number == 0 ? text : "\(text): \(String(cString: strerror(number)))"
    }

    public func requireHTTP2() throws(CurlFailure) {
        guard hasHTTP2 else {
            throw CurlFailure(description: "\(name) lacks HTTP/2: install one that has nghttp2")
        }
    }

    /// - Returns: libcurl's code; 0 for success.
    func set(_ option: Option, of transfer: Handle, to value: Int) -> Int32 {
        csystem_call_variadic(setOption, transfer, option.rawValue, value)
    }

    /// libcurl copies the text.
    func set(_ option: Option, of transfer: Handle, to text: String) -> Int32 {
        text.withCString { set(option, of: transfer, to: Int(bitPattern: $0)) }
    }

    func set(_ option: PoolOption, ofPool pool: Handle, to value: Int) -> Int32 {
        csystem_call_variadic(setPoolOption, pool, option.rawValue, value)
    }

    /// Returns a number or an address from `curl_easy_getinfo`; 0 if libcurl does not know it.
    func fact(_ fact: Fact, of transfer: Handle) -> Int {
        var value = 0
        let code = withUnsafeMutablePointer(to: &value) {
            csystem_call_variadic(getFact, transfer, fact.rawValue, Int(bitPattern: $0))
        }
        return code == 0 ? value : 0
    }

    /// The next transfer of the pool that has ended.
    ///
    /// Source: CURLMsg in curl/multi.h, which has no other kind of message.
    func nextFinished(in pool: Handle) -> (transfer: Handle, code: Int32)? {
        var left: Int32 = 0
        guard let message = nextMessage(pool, &left) else { return nil }
        let word = MemoryLayout<Int>.size
        return (
            message.load(fromByteOffset: word, as: Handle.self),
            message.load(fromByteOffset: 2 * word, as: Int32.self)
        )
    }
}
