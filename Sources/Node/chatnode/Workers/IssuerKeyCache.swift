public import Base
public import ClientOperations
public import ClusterNode
public import SystemIO

/// The known public keys of one issuer, that is, an identity provider. The cache checks the
/// signatures of the issuer's tokens, and decides when to fetch the keys again (a *reading*).
///
/// - A check with a known key never waits, and a failed reading keeps the known keys.
/// - Any other check waits for the next reading, so a new key works at its first use.
/// - Readings begin at least `pause` apart, whatever clients send.
public struct IssuerKeyCache {
    private struct Waiting {
        let work: WorkID
        let check: SignatureCheck
    }

    private static let pause: Duration = .seconds(3)
    /// The time between two regular readings. A key that the issuer withdraws keeps working for
    /// this long.
    private static let lifetime: Duration = .seconds(300)
    private static let waitingMaximum = 100

    private var keys: [PublicKey] = []
    private var waiting: [Waiting] = []
    /// The checks that were waiting when the current reading began. Nil between readings.
    private var served: [Waiting]?
    private var lastStart: Instant
    private var verdicts: [(WorkID, SignatureCheck.Verdict)] = []

    /// The first reading is due at once.
    public init(at now: Instant) { lastStart = now + (.zero - Self.lifetime) }

    /// When the next reading is due; nil during one.
    public var nextDeadline: Instant? {
        served == nil ? lastStart + (waiting.isEmpty ? Self.lifetime : Self.pause) : nil
    }

    public mutating func check(_ check: SignatureCheck, for work: WorkID) {
        let verdict = verdict(on: check)
        if verdict == .valid || keys.contains(where: { $0.id != nil && $0.id == check.keyID }) {
            verdicts.append((work, verdict))
        } else if waiting.count + (served?.count ?? 0) < Self.waitingMaximum {
            waiting.append(Waiting(work: work, check: check))
        } else {
            verdicts.append((work, .unavailable))
        }
    }

    /// Whether the caller must read the keys now, and then call `endReading`.
    public mutating func beginReading(at now: Instant) -> Bool {
        guard let nextDeadline, nextDeadline <= now else { return false }
        (served, waiting, lastStart) = (waiting, [], now)
        return true
    }

    /// - Parameter found: nil after a failure.
    public mutating func endReading(with found: [PublicKey]?) {
        let (earlier, later) = (served ?? [], waiting)
        (served, waiting) = (nil, [])
        guard let found else {
            return verdicts += (earlier + later).map { ($0.work, .unavailable) }
        }
        keys = found
        for item in earlier { verdicts.append((item.work, verdict(on: item.check))) }
        // Checks that came during this reading may need a newer key, so they may wait for the next
        // one.
        for item in later { check(item.check, for: item.work) }
    }

    public mutating func takeVerdicts() -> [(WorkID, SignatureCheck.Verdict)] {
        defer { verdicts = [] }
        return verdicts
    }

    private func verdict(on check: SignatureCheck) -> SignatureCheck.Verdict {
        let named = keys.filter { $0.id == nil || check.keyID == nil || $0.id == check.keyID }
        guard let first = named.first else { return .unknownKey }
        guard let algorithm = PublicKey.Algorithm(rawValue: check.algorithm),
            named.contains(where: { $0.algorithms.contains(algorithm) })
        else { return .otherAlgorithm(first.algorithms.map(\.rawValue).joined(separator: " or ")) }
        let isSigned = named.contains {
            $0.isSignature(check.signature, of: check.signed, by: algorithm)
        }
        return isSigned ? .valid : .forged
    }
}
