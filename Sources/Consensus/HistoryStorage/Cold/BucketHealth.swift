import Base
import Settings

/// What a node's recent reads say about the bucket, and how much it therefore asks of it.
struct BucketHealth: Sendable {
    typealias Failure = (reason: String, since: Instant, last: Instant)

    /// Leaves a second of `readingTimeout` for the replicas.
    private static let usualTimeout: Duration = .seconds(7)
    private static let silentTimeout: Duration = .milliseconds(500)
    private static let silentRequestsMaximum = 4
    private static let failedPartsMaximum = 64
    private static let failureLifetime: Duration = .seconds(60)

    /// Any successful read ends this failure.
    private var outage: Failure?
    /// Reads of other parts do not end this failure, or a busy node would never report it.
    private var badObject: (part: AttachmentPart, failure: Failure)?
    /// The latest parts whose objects were missing or wrong.
    private var failedParts: [AttachmentPart] = []
    private var lastTimeout: Instant?
    /// Whether the bucket has sent no object since the last timeout.
    private var isSilent = false

    var failure: Failure? { badObject?.failure ?? outage }
    var lostPart: AttachmentPart? { badObject?.part }

    /// A browser has six connections to a node, so its uploads queue behind waiting downloads.
    var timeout: Duration { isSilent ? Self.silentTimeout : Self.usualTimeout }

    /// Too many requests on a narrow link would all time out.
    var requestsMaximum: Int {
        isSilent ? Self.silentRequestsMaximum : BucketSettings.downloadsMaximum
    }

    /// Reading ahead leaves the other places to parts for which a client waits.
    var readAheadRequestsMaximum: Int { lastTimeout == nil ? requestsMaximum * 3 / 4 : 0 }

    mutating func recordTimeout(at now: Instant) { (lastTimeout, isSilent) = (now, true) }

    /// Call it also for an object that comes too late for its download.
    mutating func recordArrival() { isSilent = false }

    mutating func recordSuccess(of part: AttachmentPart) {
        outage = nil
        if badObject?.part == part { badObject = nil }
    }

    mutating func recordFailure(_ reason: String, at now: Instant) {
        outage = (reason, outage?.since ?? now, now)
    }

    /// Only a repeated finding counts, because an attachment can be deleted during a read.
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
