import Base
import SystemIO

/// An error response from a bucket's server, or from the service that issues temporary keys (STS).
struct BucketRefusal: CustomStringConvertible {
    private let status: Int
    private let code: String?
    private let message: String?
    let retryAfter: Duration?

    /// Reads only the code and the message: the other fields of an error may quote the access keys.
    init(_ answer: HTTPTransfer.Answer) {
        let error = XMLText(answer.body)
        (status, code, message) = (answer.status, error["Code"], error["Message"])
        retryAfter = answer.retryAfter.flatMap { UInt16($0) }.map { .seconds($0) }
    }

    var isMissingObject: Bool { status == 404 && code == "NoSuchKey" }
    var isFailedCondition: Bool { status == 412 }
    var isUnsupported: Bool { status == 501 || code == "NotImplemented" }
    var isDenied: Bool { code == "AccessDenied" }

    /// Whether a temporary key may have expired.
    var isStaleKey: Bool {
        ["ExpiredToken", "InvalidToken", "InvalidTokenId", "InvalidAccessKeyId"].contains(
            code ?? "")
    }

    /// Whether the same request may succeed a moment later.
    var isTransient: Bool {
        // STS may answer "InvalidIdentityToken" to a valid token if it cannot reach its issuer.
        let codes = [
            "RequestTimeout", "IncompleteBody", "XAmzContentSHA256Mismatch", "BadDigest",
            "IDPCommunicationError", "Throttling", "ConditionalRequestConflict",
            "InvalidIdentityToken",
        ]
        // Proxies such as Cloudflare have statuses of their own, from 520 on.
        let isServersFault: Bool = status >= 500 && !isUnsupported
        return !isFull
            && (isServersFault || [408, 429].contains(status) || codes.contains(code ?? ""))
    }

    /// Whether the storage or the quota is exhausted. Servers report that with different codes.
    private var isFull: Bool {
        status == 507 || ["QuotaExceeded", "StorageFull"].contains { code?.hasSuffix($0) == true }
    }

    var description: String { "\(cause) (\(answer))" }

    /// The server's own words.
    var answer: String {
        let head = ["\(status)", code.map { LogLine.foreign($0) }].compactMap(\.self)
        return head.joined(separator: " ") + (message.map { ": \(LogLine.foreign($0))" } ?? "")
    }

    private var cause: String {
        if isFull { return "the bucket is full" }
        return switch (status, code) {
        case (_, "NoSuchBucket"): "there is no such bucket: create it, or correct its name"
        case (_, "InvalidObjectState"):
            "the object is archived: restore it, and remove the bucket's lifecycle rule"
        case (_, "RequestTimeTooSkewed"): "the clocks of this machine and the server differ"
        case (_, "ExpiredToken"), (_, "InvalidToken"), (_, "InvalidTokenId"):
            "the server refuses AWS_SESSION_TOKEN"
        case (_, "InvalidAccessKeyId"), (_, "SignatureDoesNotMatch"):
            "the server refuses the keys: check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
        case (_, "SecondLevelDomainForbidden"), (_, "PathStyleDomainForbidden"):
            "the server wants the bucket in the host name: put {bucket} into AWS_ENDPOINT_URL"
        case (300..<400, _), (_, "AuthorizationHeaderMalformed"):
            "the bucket is elsewhere: check AWS_ENDPOINT_URL and AWS_REGION"
        case (401, _), (403, _): "the access keys have no permission for this"
        case (500..., _): "the server fails"
        case (_, nil), (_, "NoSuchKey"): "the answer does not look like S3: check AWS_ENDPOINT_URL"
        default: "the server refuses"
        }
    }
}
