import Base
import MessageWire
import Messages
import Settings

/// One kind of work (a `Chore`) in the S3 bucket for old attachments, for some attachment parts of
/// one group.
///
///     read the owner ──▶ requests for each part, several at a time ──▶ propose what has succeeded
///
/// The owner is the object that names the cluster to which the bucket's prefix belongs. After a
/// failed request the batch begins no further part. It never deletes what a failed write may have
/// left, because another leader may have written the same object and rely on it.
struct BucketBatch: Sendable {
    typealias Directive = BucketMaintenance.Directive

    /// - `claim` makes this cluster the owner of the bucket's prefix.
    /// - `copy` uploads parts.
    /// - `recopy` makes uploaded parts that still have local copies count as not uploaded, because
    ///   the prefix may have been emptied.
    /// - `cool` orders the flush at which the nodes evict their local copies of uploaded parts. It
    ///   first reads a sample of the objects.
    /// - `delete` and `deleteAgain` are the two deletions of an object. The second, a day later,
    ///   removes what a late upload may have recreated.
    /// - `probe` reads an object to check it.
    enum Chore: Int, CaseIterable, Sendable {
        case claim, recopy, delete, deleteAgain, copy, cool, probe

        var deletes: Bool { self == .delete || self == .deleteAgain }
        /// Whether it only reads objects that should be intact.
        var verifies: Bool { self == .cool || self == .probe }
    }

    typealias Work = (chore: Chore, parts: [AttachmentPart])

    let number: UInt64
    let work: Work
    let group: ReplicaGroupID
    /// Differs each time that the bucket is turned on. The group refuses commands with another
    /// epoch.
    let epoch: UInt64
    /// When the batch began: the number of uploaded parts whose local copies were not evicted yet.
    let copiedCount: Int
    private let address: String
    /// What the owner object contains if it names this cluster.
    private let owner: Bytes
    private var claim: OwnerClaim
    private var startedCount = 0
    private var runningCount = 0
    private var done: [AttachmentPart] = []
    private var isStopped = false
    private(set) var hasEnded = false
    /// What is wrong with the owner object, if anything.
    private(set) var ownerFlaw: ObjectFlaw?
    /// The first part whose requests have gone wrong.
    private(set) var flawed: (part: AttachmentPart, flaw: ObjectFlaw)?
    /// A part that was to be uploaded, but could not be loaded intact from any replica. The batch
    /// goes on with the other parts.
    private(set) var unreadable: AttachmentPart?

    init(
        _ number: UInt64, _ work: Work, of group: ReplicaGroupID, _ ledger: BucketLedger,
        owner: Bytes
    ) {
        (self.number, self.work, self.group, self.owner) = (number, work, group, owner)
        (address, epoch, copiedCount) = (ledger.address, ledger.epoch, ledger.copied.count)
        claim = OwnerClaim(of: ledger.address, for: owner)
    }

    var hasSucceeded: Bool { hasEnded && !isStopped }
    var lastStarted: AttachmentPart? { work.parts[..<startedCount].last }

    var firstDirective: Directive {
        work.chore == .recopy ? propose(.recopy) : request(.read(key: ObjectRequest.ownerKey))
    }

    mutating func stop() { isStopped = true }

    /// Takes the result of a directive, and returns the next ones.
    ///
    /// - Parameter place: the part's index in `work.parts`; nil for the owner check and the
    ///   proposal.
    mutating func handle(_ event: BucketMaintenance.Event, at place: Int?) -> [Directive] {
        switch (event, place) {
        case (.answered(let result, _), nil) where work.chore == .claim:
            return continueClaim(after: result)
        case (.answered(let result, let expiry), nil):
            return proceed(given: flaw(ofOwner: result) ?? expiry.map(ObjectFlaw.init(expiry:)))
        case (.answered(let result, let expiry), let place?):
            // An uploaded part is read back before it counts as copied.
            if result == .done, work.chore == .copy {
                return [request(.read(key: work.parts[place].objectKey), for: place)]
            }
            // `expiry` is set if the bucket says that a lifecycle rule will delete the object.
            let announced = work.chore.deletes ? nil : expiry.map(ObjectFlaw.init(expiry:))
            if let flaw = flaw(of: result, for: work.parts[place]) ?? announced {
                (flawed, isStopped) = (flawed ?? (work.parts[place], flaw), true)
            } else {
                done.append(work.parts[place])
            }
        case (.loaded(let bytes), let place?):
            let part = work.parts[place]
            if part.matches(bytes) {
                return [request(.write(key: part.objectKey, bytes), for: place)]
            }
            unreadable = part
        case (.loaded, nil): unreachable("a batch of \(group) has loaded no part")
        case (.proposed(let isApplied), _):
            (hasEnded, isStopped) = (true, isStopped || !isApplied)
            return []
        }
        runningCount -= 1
        return proceed()
    }

    private mutating func continueClaim(after result: ObjectResult) -> [Directive] {
        switch claim.next(after: result) {
        case .request(let request): [.request(request, ticket(nil))]
        case .claimed: proceed(given: nil)
        case .refused(let reason): proceed(given: ObjectFlaw(.lost, reason))
        case .failed(let result): proceed(given: flaw(ofOwner: result))
        }
    }

    private func flaw(ofOwner result: ObjectResult) -> ObjectFlaw? {
        let object = "\(address)/\(ObjectRequest.ownerKey)"
        return switch result {
        case .bytes(owner): nil
        case .bytes: ObjectFlaw(.lost, "\(object) names another cluster")
        case .missing: ObjectFlaw(.lost, "\(object) is missing")
        case .failure(let cause): ObjectFlaw(.unreadable, cause)
        case .done, .exists, .page:
            ObjectFlaw(.unreadable, "the bucket does not return what was written to it")
        }
    }

    /// Continues after the owner check. A flaw stops the batch, with one exception: deletions go on
    /// in a bucket with an expiry rule, because erased files must still leave it.
    private mutating func proceed(given flaw: ObjectFlaw?) -> [Directive] {
        ownerFlaw = flaw
        if isPlanted(.bucketOwnerIgnored) { ownerFlaw = nil }
        if let ownerFlaw, ownerFlaw.kind != .expiring || !work.chore.deletes { isStopped = true }
        if isPlanted(.objectDeletedOnce), work.chore == .deleteAgain {
            (done, startedCount) = (work.parts, work.parts.count)
        }
        return proceed()
    }

    /// Judges the last request for a part.
    private func flaw(of result: ObjectResult, for part: AttachmentPart) -> ObjectFlaw? {
        var object: String { "\(address)/\(part.objectKey)" }
        let when = work.chore == .copy ? " right after it was written" : ""
        switch result {
        case .done: return nil
        case .bytes(let bytes) where part.matches(bytes): return nil
        case .missing:
            return work.chore.deletes ? nil : ObjectFlaw(.lost, "\(object) is missing\(when)")
        case .bytes, .exists, .page: return ObjectFlaw(.lost, "\(object) has wrong bytes\(when)")
        case .failure(let cause): return ObjectFlaw(.unreadable, cause)
        }
    }

    private mutating func proceed() -> [Directive] {
        var directives: [Directive] = []
        while !isStopped, startedCount < work.parts.count,
            runningCount < BucketSettings.maintenanceRequestsMaximum
        {
            directives.append(start(startedCount))
            startedCount += 1
            runningCount += 1
        }
        guard runningCount == 0 else { return directives }
        if let conclusion { return [propose(conclusion)] }
        hasEnded = true
        return []
    }

    private func start(_ place: Int) -> Directive {
        let part = work.parts[place]
        if work.chore == .copy { return .load(part, group, ticket(place)) }
        let key = part.objectKey
        return request(work.chore.deletes ? .delete(key: key) : .read(key: key), for: place)
    }

    /// The command that records in the group's log what the batch has achieved.
    private var conclusion: BucketCommand.Step? {
        switch work.chore {
        case .claim: isStopped ? nil : .claimed
        case .delete: done.isEmpty ? nil : .deleted(done)
        case .deleteAgain: done.isEmpty ? nil : .forget(done)
        case .copy: done.isEmpty ? nil : .copied(done)
        case .cool: isStopped ? nil : .cool
        case .probe, .recopy: nil
        }
    }

    private func request(_ action: ObjectRequest.Action, for place: Int? = nil) -> Directive {
        .request(ObjectRequest(action, at: address), ticket(place))
    }

    private func propose(_ step: BucketCommand.Step) -> Directive {
        .propose(.step(step, epoch: epoch), group, ticket(nil))
    }

    private func ticket(_ place: Int?) -> BucketMaintenance.Ticket {
        .init(batch: number, place: place)
    }
}
