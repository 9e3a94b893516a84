import Base
import Settings

/// Tracks this node's recent reads from the S3 bucket that has old attachment parts. While the
/// bucket is slow or silent, the node sends it fewer requests and waits less for them.
struct BucketHealth: Sendable {
    typealias Failure = (reason: String, since: Instant, last: Instant)

    /// A download may take 8 s (`HistoryStore.readingTimeout`). This leaves one second to ask the
    /// other replicas instead.
    private static let usualTimeout: Duration = .seconds(7)
    private static let silentTimeout: Duration = .milliseconds(500)
    private static let silentRequestsMaximum = 4
    private static let failedPartsMaximum = 64
    /// A failure or a timeout is forgotten this long after it last happened.
    private static let failureLifetime: Duration = .seconds(60)

    /// A failure of the bucket as a whole. Any successful read ends it.
    private var outage: Failure?
    /// A part whose object is missing or wrong. Successful reads of other parts do not end this
    /// failure, or a busy node would never report it.
    private var badObject: (part: AttachmentPart, failure: Failure)?
    /// The latest parts whose objects were missing or wrong.
    private var failedParts: [AttachmentPart] = []
    private var lastTimeout: Instant?
    /// Whether the bucket has sent no object since the last timeout.
    private var isSilent = false

    var failure: Failure? { badObject?.failure ?? outage }
    var lostPart: AttachmentPart? { badObject?.part }

    /// How long a download waits for the bucket. It is short while the bucket is silent, because a
    /// browser has only six connections to a node, and its uploads would queue behind the
    /// downloads.
    var timeout: Duration { isSilent ? Self.silentTimeout : Self.usualTimeout }

    /// The most concurrent requests. It is low while the bucket is silent, because many requests on
    /// a narrow link would all time out.
    var requestsMaximum: Int {
        isSilent ? Self.silentRequestsMaximum : BucketSettings.downloadsMaximum
    }

    /// Parts are read ahead only while fewer requests than this are running, so that some remain
    /// for parts for which a client waits. After a timeout, nothing is read ahead.
    var readAheadRequestsMaximum: Int { lastTimeout == nil ? requestsMaximum * 3 / 4 : 0 }

    mutating func recordTimeout(at now: Instant) { (lastTimeout, isSilent) = (now, true) }

    /// Records that the bucket has sent an object. Call it even if the object comes too late for
    /// its download.
    mutating func recordArrival() { isSilent = false }

    mutating func recordSuccess(of part: AttachmentPart) {
        outage = nil
        if badObject?.part == part { badObject = nil }
    }

    mutating func recordFailure(_ reason: String, at now: Instant) {
        outage = (reason, outage?.since ?? now, now)
    }

    /// Records that a part's object is missing or wrong. Only the second time counts as a failure,
    /// because an attachment can be deleted during a read.
    mutating func recordBadObject(of part: AttachmentPart, _ reason: String, at now: Instant) {
        if failedParts.contains(part) {
            badObject = (part, (reason, failure?.since ?? now, now))
        } else {
            failedParts = failedParts.suffix(Self.failedPartsMaximum - 1) + [part]
        }
    }

    mutating func forgetOldFailures(at now: Instant) {
        func isOld(_ time: Instant?) -> Bool { now - (time ?? now) > Self.failureLifetime }
        if isOld(outage?.last) { outage = nil }
        if isOld(badObject?.failure.last) { badObject = nil }
        if isOld(lastTimeout) { (lastTimeout, isSilent) = (nil, false) }
    }
}
