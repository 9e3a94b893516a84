import Base
import MessageWire
import Messages

/// The reasons that the leader of one group has to doubt the bucket.
struct FailedProbes: Sendable {
    enum Level: Comparable, Sendable {
        case absent
        /// No part is copied or cooled until the suspect has been read again.
        case raised
        /// Besides, the copies of parts that are not cold yet no longer count.
        case confirmed
    }

    private var ownerFlaw: ObjectFlaw?
    /// It is probed until it is intact, or until nothing relies on its object.
    private(set) var failedPart: AttachmentPart?
    /// Nil until the leader itself has read the suspect.
    private var failedPartFlaw: ObjectFlaw?

    var needsProbe: Bool { ownerFlaw != nil || failedPart != nil }
    var cause: String? { (ownerFlaw ?? failedPartFlaw)?.cause }

    /// A bucket that keeps failing may be gone, and be replaced by one that has only the owner.
    var level: Level {
        if let ownerFlaw, ownerFlaw.isDefinite || ownerFlaw.isConfirmed { return .confirmed }
        guard failedPart != nil else { return .absent }
        return failedPartFlaw?.isConfirmed == true ? .confirmed : .raised
    }

    /// Whether the bucket has lost the only copy of a part, or is going to.
    func isCritical(for machine: MessageMachine) -> Bool {
        let isCold = failedPart.map(machine.standing) == .cold
        let hasColdParts = machine.bucket?.coldBytes ?? 0 > 0
        return hasColdParts && ownerFlaw?.isCertain == true
            || isCold && failedPartFlaw?.isCertain == true
    }

    mutating func adopt(_ part: AttachmentPart) { failedPart = failedPart ?? part }

    mutating func record(_ batch: BucketBatch) {
        ownerFlaw = batch.ownerFlaw?.following(ownerFlaw)
        if let (part, flaw) = batch.flawed, batch.work.chore.verifies || flaw.kind == .expiring {
            (failedPart, failedPartFlaw) = (
                part, flaw.following(part == failedPart ? failedPartFlaw : nil)
            )
        } else if batch.work.chore == .probe, batch.hasSucceeded,
            batch.work.parts.first == failedPart
        {
            (failedPart, failedPartFlaw) = (nil, nil)
        }
    }

    /// A local part stays the suspect while it expires, or it would be written again and again.
    mutating func dropNeedlessFailedPart(in machine: MessageMachine, _ ledger: BucketLedger) {
        guard let part = failedPart, machine.standing(of: part) != .cold,
            !ledger.copied.contains(part),
            failedPartFlaw?.kind != .expiring || !ledger.local.contains(part)
        else { return }
        (failedPart, failedPartFlaw) = (nil, nil)
    }
}
