import Base
import SystemIO

/// One request to a bucket. Each is safe to retry.
public enum BucketRequest: Sendable {
    /// One page of the keys that have this prefix. `ListingPage` reads the answer.
    case list(prefix: String, delimiter: String?, token: String?)
    case read(key: String, bytesMaximum: Int)
    case readRange(key: String, Range<Int>)
    /// Reads an object into the file at `path`.
    case download(key: String, bytesMaximum: Int, path: String)
    case write(key: String, ObjectBody)
    /// Writes unless the object exists. A retry may find the object of its own first attempt. A
    /// server without `If-None-Match` always writes, so the caller must test whether its server
    /// supports it.
    case create(key: String, ObjectBody)
    case delete(key: String)
    /// The bucket's lifecycle rules. `ExpiryRules` reads the answer.
    case rules

    /// The limit for one page of a listing, which has up to 1,000 keys.
    private static let pageBytesMaximum = 8 << 20
    /// A larger upload first waits for `100 Continue`. libcurl 7.88 would spend that round trip on
    /// every upload, which doubles the time of a small one.
    private static let immediateBytesMaximum = 1 << 20

    /// How many bytes must travel, as far as that is known.
    var bytes: Int {
        switch self {
        case .list, .read, .delete, .rules: 0
        case .readRange(_, let range): range.count
        case .download(_, let bytes, _): bytes
        case .write(_, let body), .create(_, let body): body.bytes
        }
    }

    /// How error messages describe the request: a verb, and the key or prefix.
    var action: (verb: String, key: String) {
        switch self {
        case .list(let prefix, _, _): ("list", prefix)
        case .read(let key, _), .readRange(let key, _), .download(let key, _, _): ("read", key)
        case .write(let key, _), .create(let key, _): ("write", key)
        case .delete(let key): ("delete", key)
        case .rules: ("read", "?lifecycle")
        }
    }

    var method: HTTPTransfer.Method {
        switch self {
        case .list, .read, .readRange, .download, .rules: .get
        case .write, .create: .put
        case .delete: .delete
        }
    }

    func transfer(
        id: HTTPTransfer.ID, in environment: BucketEnvironment, signedBy signer: RequestSigner,
        at now: WallTime
    ) -> HTTPTransfer {
        var path = "\(environment.bucketPath)/\(action.key)"
        var query: [RequestSigner.Field] = []
        var headers: [RequestSigner.Field] = [("host", environment.server.host)]
        var digest = SHA256.hash(Bytes())
        switch self {
        case .list(let prefix, let delimiter, let token):
            path = environment.bucketPath.isEmpty ? "/" : environment.bucketPath
            query = [
                ("list-type", "2"), ("prefix", prefix), ("delimiter", delimiter ?? ""),
                ("continuation-token", token ?? ""),
            ]
            query.removeAll { $0.value.isEmpty }
        case .rules:
            path = environment.bucketPath.isEmpty ? "/" : environment.bucketPath
            query = [("lifecycle", "")]
        case .readRange(_, let range):
            headers.append(("range", "bytes=\(range.lowerBound)-\(range.upperBound - 1)"))
        case .write(_, let body), .create(_, let body):
            if case .create = self { headers.append(("if-none-match", "*")) }
            headers.append(("content-md5", Base64.text(of: body.md5)))
            digest = body.sha256
        case .read, .download, .delete: break
        }
        let signed = signer.sign(
            method.rawValue, path: path, query: query, headers: headers, digest: digest, at: now)
        // A field without a value removes the one that libcurl would add.
        let lines = signed.headers + (bytes <= Self.immediateBytesMaximum ? ["Expect:"] : [])
        var transfer = HTTPTransfer(
            method, id: id, url: environment.server.url + signed.target, headers: lines)
        transfer.wantedFields = LifecycleFields.names
        setBodies(of: &transfer)
        return transfer
    }

    private func setBodies(of transfer: inout HTTPTransfer) {
        switch self {
        case .list, .rules: transfer.answerBytesMaximum = Self.pageBytesMaximum
        case .read(_, let bytes): transfer.answerBytesMaximum = bytes
        case .readRange(_, let range):
            transfer.answerBytesMaximum = max(transfer.answerBytesMaximum, range.count)
        case .download(_, let bytes, let path):
            (transfer.answerBytesMaximum, transfer.destination) = (bytes, path)
        case .write(_, let body), .create(_, let body): transfer.source = body.source
        case .delete: break
        }
    }
}
