import Base
import SystemIO

/// Signs the requests to one bucket, and repeats those that fail. All of them may be repeated.
final class BucketRequests {
    private static let attemptsMaximum = 5
    private static let firstPause = Duration.seconds(1)
    private static let pauseMaximum = Duration.seconds(30)
    /// Without this bound, a server that trickles would keep a scheduled backup from ever ending.
    private static let bytesPerSecondMinimum = 16 << 10

    private let bucket: String
    private let environment: BucketEnvironment
    private let silenceMaximum: Duration
    private let curl: Curl
    private let proxy: HTTPProxy?
    private var transfers: HTTPTransfers?

    /// Renewed while requests run, because one upload can take longer than the nodes wait.
    var lease: BackupLease?

    init(
        to bucket: String, proxy: HTTPProxy?, silenceMaximum: Duration
    ) throws(ControlFailure) {
        (self.bucket, self.proxy, self.silenceMaximum) = (bucket, proxy, silenceMaximum)
        environment = try BucketEnvironment()
        do throws(CurlFailure) {
            curl = try Curl()
            try curl.requireAWSSignatures()
        } catch {
            throw .usage("buckets need libcurl: \(error)")
        }
    }

    /// - Parameters:
    ///   - target: what follows the bucket in the URL.
    ///   - digest: the SHA-256 of the body. The server stores no body that has another one.
    func request(
        _ method: HTTPTransfer.Method, _ target: String, digest: Bytes = SHA256.hash(Bytes()),
        headers: [String] = []
    ) -> HTTPTransfer {
        let token = environment.sessionToken.map { ["x-amz-security-token: \($0)"] } ?? []
        var request = HTTPTransfer(
            method, url: "\(environment.endpoint)/\(bucket)\(target)",
            headers: headers + ["x-amz-content-sha256: \(HexDigits.encode(digest))"] + token)
        request.awsKey = .init(
            region: environment.region, id: environment.keyID, secret: environment.secretKey)
        return request
    }

    /// Returns the body of the answer; nil if there is no such object.
    ///
    /// - Parameters:
    ///   - bytes: how many must travel, as far as that is known.
    ///   - action: for the failure, such as `read KEY`.
    func perform(
        _ request: HTTPTransfer, moving bytes: Int = 0, to action: String
    ) throws(ControlFailure) -> [UInt8]? {
        let start = "cannot \(action) at \(environment.endpoint)"
        let limit = silenceMaximum * 5 + .seconds(bytes / Self.bytesPerSecondMinimum)
        var cause = ""
        for attempt in 1...Self.attemptsMaximum {
            var delay = Self.firstPause * (1 << (attempt - 1))
            switch try result(of: request, within: limit) {
            case .success(let answer) where (200..<300).contains(answer.status): return answer.body
            case .success(let answer):
                let refusal = BucketRefusal(answer)
                if refusal.isMissingObject { return nil }
                guard refusal.isTransient else { throw .bad("\(start): \(refusal)") }
                cause = "\(refusal)"
                delay = answer.retryAfter.flatMap { UInt16($0) }.map { .seconds($0) } ?? delay
            case .failure(let failure):
                if let lasting = Self.lastingCause(of: failure) {
                    throw .bad("\(start): \(lasting)")
                }
                cause = failure.reason
            }
            guard attempt < Self.attemptsMaximum else { break }
            try pause(min(delay, Self.pauseMaximum, silenceMaximum))
        }
        throw .bad("\(start), in \(Self.attemptsMaximum) attempts: \(cause)")
    }

    /// Nil if the same request may succeed a moment later.
    private static func lastingCause(of failure: HTTPTransfer.Failure) -> String? {
        // Only the reason for a certificate that was refused begins like this.
        if failure.reason.hasPrefix("TLS: ") {
            return
                "\(failure). If the server has a private authority, set SSL_CERT_FILE to its file"
        }
        let isForbidden = [401, 403, 407].map(HTTPProxy.refusal).contains(failure.reason)
        return failure.isLocal || isForbidden ? failure.reason : nil
    }

    private func result(
        of request: HTTPTransfer, within limit: Duration
    ) throws(ControlFailure) -> Result<HTTPTransfer.Answer, HTTPTransfer.Failure> {
        // A transfer that is given up ends with its pool, so the pool is kept only after its end.
        let pool = if let kept = transfers.take() { kept } else { try newPool() }
        let deadline = SystemClock.instant() + limit
        pool.start(request)
        while SystemClock.instant() < deadline {
            try lease?.renewIfDue()
            let next = min(deadline, SystemClock.instant() + .seconds(1))
            guard let finished = pool.wait(until: next, or: nil).first else { continue }
            transfers = pool
            return finished.result
        }
        return .failure(.init(reason: "too slow: it took over \(limit)", isTimeout: true))
    }

    private func newPool() throws(ControlFailure) -> HTTPTransfers {
        do throws(CurlFailure) {
            return try HTTPTransfers(curl, limit: .silence(silenceMaximum), proxy: proxy)
        } catch {
            throw .bad("\(error)")
        }
    }
}
