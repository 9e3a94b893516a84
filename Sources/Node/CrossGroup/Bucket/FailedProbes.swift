import Base
import MessageWire
import Messages

/// The signs that the S3 bucket is unhealthy, as the leader of one group has seen them. A probe
/// reads the object of an attachment part, to see whether the bucket still has it.
///
/// An object's flaw is *definite* if the bucket's answer shows that the object is missing, has
/// other bytes or will be deleted. It is *confirmed* if two reads in a row find a flaw, and
/// *certain* if both flaws were definite.
///
/// Failed probes are not replicated. A lifecycle rule or an emptied prefix hits many objects, so
/// each leader notices it by itself. The price is that a single lost object stops only the node
/// that has read it.
struct FailedProbes: Sendable {
    enum Level: Comparable, Sendable {
        /// Nothing has failed.
        case absent
        /// An object has failed a read. No part is uploaded or evicted until that object has been
        /// read again.
        case raised
        /// The failure is confirmed. In addition, uploaded parts that are not evicted yet must be
        /// uploaded again.
        case confirmed
    }

    /// What is wrong with the object `owner`, which names the cluster that owns the bucket's
    /// prefix.
    private var ownerFlaw: ObjectFlaw?
    /// The part whose object has failed. It is probed until the object is intact, or until nothing
    /// relies on it.
    private(set) var failedPart: AttachmentPart?
    /// What is wrong with the object of `failedPart`. Nil until the leader itself has read it.
    private var failedPartFlaw: ObjectFlaw?

    var needsProbe: Bool { ownerFlaw != nil || failedPart != nil }
    var cause: String? { (ownerFlaw ?? failedPartFlaw)?.cause }

    /// Two failed reads in a row count as confirmed even if the bucket never answered. The bucket
    /// may be gone, and be replaced by a new one that has only the `owner` object.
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

    /// Begins to probe a part that a download has found lost, unless another part has failed
    /// already.
    mutating func adopt(_ part: AttachmentPart) { failedPart = failedPart ?? part }

    /// Takes the outcome of a batch of requests to the bucket. A part has failed if its object
    /// should be intact but is not, or if a lifecycle rule will delete the object. A successful
    /// probe of that part ends the failure.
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

    /// Forgets the failed part once nothing relies on its object. A part that is still local is not
    /// forgotten if a lifecycle rule of the bucket would delete its object, or the leader would
    /// upload it again and again.
    mutating func dropNeedlessFailedPart(in machine: MessageMachine, _ ledger: BucketLedger) {
        guard let part = failedPart, machine.standing(of: part) != .cold,
            !ledger.copied.contains(part),
            failedPartFlaw?.kind != .expiring || !ledger.local.contains(part)
        else { return }
        (failedPart, failedPartFlaw) = (nil, nil)
    }
}
