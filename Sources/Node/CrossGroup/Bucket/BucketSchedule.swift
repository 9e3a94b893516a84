import Base
import MessageWire
import Messages
import Settings

/// Chooses the next work in the S3 bucket (a `BucketBatch`) for one group that this node leads, and
/// remembers failures. The group's `BucketLedger` lists the parts that wait for each kind of work.
///
/// The kinds of work (chores) run in rotation, and each has its own delay after a failure. So a
/// full bucket does not stop deletions. A chore goes through its list of attachment parts in
/// passes, so a part that always fails delays no other.
///
/// To "cool" a part is to evict its local copies once the bucket has it. That happens at a flush. A
/// probe reads an object to see whether the bucket still has it. To claim the bucket is to write an
/// *owner object*, which says that this cluster owns the configured prefix of object keys.
///
/// A batch is taken from the ledger's lists, so its cost does not grow with the cold parts.
struct BucketSchedule: Sendable {
    private typealias Chore = BucketBatch.Chore

    private struct Pass: Sendable {
        var notBefore: Instant
        /// The last part that this pass has tried.
        var cursor: AttachmentPart?
        /// Whether a failed batch has left parts for the next pass.
        var hasGaps = false
        var failure: String?
    }

    private static let batchPartsMaximum = 64
    /// With this many copied parts, eviction begins early. That bounds the work of one flush.
    private static let cooledPartsMaximum = 8_192
    /// If parts are waiting and none has moved for this long, the bucket is reported as failing.
    private static let standstillMaximum: Duration = .seconds(24 * 60 * 60)

    /// Differs each time that the bucket is turned on for the group.
    let epoch: UInt64
    private(set) var report: BucketReport
    private let settings: BucketSettings
    /// The current pass of each chore.
    private var passes: [Pass]
    private var lastChore = Chore.probe
    /// Whether the chore `cool`, which orders a flush, must run before further parts are copied.
    private var wantsFlush = false
    /// When the local copies of the copied parts are evicted even if the pass has not ended.
    private var coolingDeadline: Instant
    /// The earliest time at which to order a flush for old parts that are not flushed yet.
    private var nextQuietFlush: Instant
    /// When to count `report.waitingBytes` again.
    private var nextCount: Instant
    private var lastProgress: Instant
    /// A part that could not be copied, because no replica has supplied its bytes.
    private var unreadable: AttachmentPart?
    private var needsRecopy = false
    var failedProbes = FailedProbes()
    /// Whether the node's next periodic probe falls to this group.
    var isProbeDue = false

    init(
        of group: ReplicaGroupID, _ ledger: BucketLedger, _ settings: BucketSettings,
        at now: Instant
    ) {
        (epoch, self.settings) = (ledger.epoch, settings)
        report = BucketReport(group: group, address: ledger.address)
        passes = Chore.allCases.map { _ in Pass(notBefore: now) }
        coolingDeadline = now + settings.coolingInterval
        (nextQuietFlush, nextCount, lastProgress) = (now, now, now)
    }

    private var retryDelay: Duration {
        min(.seconds(5), max(settings.coolingInterval, .milliseconds(100)))
    }
    /// The wait after a pass that has found nothing.
    private var idleDelay: Duration { min(.seconds(60), settings.coolingInterval) }

    private subscript(chore: Chore) -> Pass {
        get { passes[chore.rawValue] }
        set { passes[chore.rawValue] = newValue }
    }

    // MARK: Choosing

    /// Makes the group upload again all copied parts that are not evicted yet, because the bucket
    /// may have lost their objects.
    mutating func distrustCopies(in machine: MessageMachine) {
        if machine.bucketLedger?.copied.isEmpty == false { needsRecopy = true }
    }

    /// Returns the work of the next chore in the rotation that has some.
    ///
    /// - Parameters:
    ///   - mayDelete: false while a backup is being made.
    ///   - probeFailure: the worst result of the probes of all groups of the node, since all of
    ///     them use one prefix in the bucket. After a failure, no part is copied or evicted.
    mutating func next(
        in machine: MessageMachine, mayDelete: Bool, probeFailure: FailedProbes.Level,
        at now: Moment
    ) -> BucketBatch.Work? {
        guard let ledger = machine.bucketLedger else { return nil }
        for turn in 1...passes.count {
            let chore = Chore.allCases[(lastChore.rawValue + turn) % passes.count]
            let isAllowed = ledger.isClaimed ? chore != .claim : chore == .claim
            if chore == .copy || chore == .cool, probeFailure != .absent || needsRecopy { continue }
            guard isAllowed, mayDelete || !chore.deletes, self[chore].notBefore <= now.monotonic,
                let parts = parts(for: chore, ledger, machine, at: now)
            else { continue }
            lastChore = chore
            return (chore, parts)
        }
        return nil
    }

    /// The parts for the chore's next batch; nil if the chore has nothing to do. An empty list
    /// means that the chore runs, but needs no parts.
    private mutating func parts(
        for chore: Chore, _ ledger: BucketLedger, _ machine: MessageMachine, at now: Moment
    ) -> [AttachmentPart]? {
        let seed = epoch ^ UInt64(bitPattern: now.wall.milliseconds)
        let mayCopy = !ledger.isLeaving && !ledger.isFlushOrdered && !ledger.isListing
        switch chore {
        case .claim: return []
        case .recopy: return needsRecopy ? [] : nil
        case .delete:
            return continuePass(of: chore, ledger.pendingDeletion, restingUntil: now.monotonic) {
                _, _ in
                true
            }
        case .deleteAgain:
            let end = now.wall.earlier(by: settings.secondDeletionDelay)
            let rest = now.monotonic + min(idleDelay, settings.secondDeletionDelay)
            return continuePass(of: chore, ledger.deleted, restingUntil: rest) { $1 <= end }
        case .copy:
            guard mayCopy, !wantsFlush,
                let parts = partsToCopy(ledger, through: machine.lastFlush.number, at: now)
            else { return nil }
            // A part has no file until its flush is written, so it would count as unreadable.
            let unwritten = machine.pendingFlush?.flush.number ?? .max
            return parts.allSatisfy { $0.flush < unwritten } ? parts : nil
        case .cool:
            let isOverdue = !ledger.copied.isEmpty && coolingDeadline <= now.monotonic
            let isDue = wantsFlush || isOverdue || ledger.copied.count >= Self.cooledPartsMaximum
            guard mayCopy, isDue else { return nil }
            // A new leader knows nothing of earlier failed probes, so each eviction first reads two
            // objects: one that is about to be evicted, and an older one.
            var copied: AttachmentPart?
            ledger.copied.visit(after: nil) { part, _ in
                copied = part
                return false
            }
            guard copied != nil else { return [] }
            return [copied, machine.coldPart(seed: seed)].compactMap(\.self)
        case .probe:
            guard isProbeDue || failedProbes.needsProbe else { return nil }
            // Without a part, the batch still checks the owner object.
            return (failedProbes.failedPart ?? machine.coldPart(seed: seed)).map { [$0] } ?? []
        }
    }

    private mutating func partsToCopy(_ ledger: BucketLedger, through flush: UInt64, at now: Moment)
        -> [AttachmentPart]?
    {
        let (end, pass) = (now.wall.earlier(by: settings.after), self[.copy])
        // Only flushed parts can be copied, and a quiet group would never flush by itself.
        if pass.cursor == nil, nextQuietFlush <= now.monotonic,
            ledger.local.bytesCount(dueBy: end, fromFlush: flush + 1) > 0
        {
            (wantsFlush, nextQuietFlush) = (true, now.monotonic + settings.coolingInterval)
            return nil
        }
        let rest = now.monotonic + (pass.cursor == nil ? idleDelay : settings.coolingInterval)
        let parts = continuePass(of: .copy, ledger.local, restingUntil: rest) {
            $0.flush <= flush && $1 <= end
        }
        if parts == nil, !pass.hasGaps { wantsFlush = !ledger.copied.isEmpty }
        return parts
    }

    /// Returns the next parts that are due, or else ends the pass and returns nil. The next pass
    /// begins at `rest`, but does not wait for that time if a failure has made this pass skip
    /// parts.
    private mutating func continuePass(
        of chore: Chore, _ list: TimedParts, restingUntil rest: Instant,
        isDue: (AttachmentPart, WallTime) -> Bool
    ) -> [AttachmentPart]? {
        var parts: [AttachmentPart] = []
        list.visit(after: self[chore].cursor) { part, time in
            if isDue(part, time) { parts.append(part) }
            return parts.count < Self.batchPartsMaximum
        }
        guard parts.isEmpty else { return parts }
        let ended = self[chore]
        self[chore] =
            ended.hasGaps
            ? Pass(notBefore: ended.notBefore, failure: ended.failure) : Pass(notBefore: rest)
        return nil
    }

    // MARK: Results

    mutating func record(_ batch: BucketBatch, at now: Instant) {
        let chore = batch.work.chore
        if chore != .recopy { failedProbes.record(batch) }
        unreadable = batch.unreadable ?? unreadable
        var pass = self[chore]
        if batch.lastStarted != nil, !chore.verifies { pass.failure = batch.flawed?.flaw.cause }
        if let last = batch.lastStarted {
            (pass.cursor, pass.hasGaps) = (last, pass.hasGaps || !batch.hasSucceeded)
        }
        if !batch.hasSucceeded {
            pass.notBefore = now + retryDelay
        } else if chore == .probe {
            isProbeDue = false
        } else if chore == .recopy {
            (needsRecopy, wantsFlush) = (false, false)
            self[.copy] = Pass(notBefore: now)
        } else if chore == .cool {
            wantsFlush = false
            if batch.copiedCount > 0 { lastProgress = now }
        }
        self[chore] = pass
    }

    /// Brings the report up to date, and returns an event if a failure has begun or ended.
    mutating func review(_ machine: MessageMachine, _ ledger: BucketLedger, at moment: Moment)
        -> BucketEvent?
    {
        let now = moment.monotonic
        if nextCount <= now {
            report.waitingBytes = ledger.waitingBytes(
                dueBy: moment.wall.earlier(by: settings.after))
            nextCount = now + retryDelay
        }
        if report.waitingBytes == 0 { lastProgress = now }
        if ledger.copied.isEmpty { coolingDeadline = now + settings.coolingInterval }
        if ledger.isLeaving { self[.copy].failure = nil }
        if ledger.isLeaving || unreadable.map(ledger.local.contains) == false { unreadable = nil }
        failedProbes.dropNeedlessFailedPart(in: machine, ledger)
        (report.failedPart, report.isCritical) = (
            failedProbes.failedPart, failedProbes.isCritical(for: machine)
        )
        report.failure = failure(at: now)
        guard (report.failure == nil) != (report.failingSince == nil) else { return nil }
        report.failingSince = report.failure == nil ? nil : now
        return report.failure.map { .failing($0) } ?? .recovered
    }

    private func failure(at now: Instant) -> String? {
        if let cause = failedProbes.cause ?? passes.compactMap(\.failure).first { return cause }
        if let unreadable {
            return "no replica has supplied \(unreadable.name), so it is not copied"
        }
        let isStalled = now - lastProgress > Self.standstillMaximum + settings.coolingInterval
        return isStalled ? "no part has moved into the bucket for a day" : nil
    }
}

extension MessageMachine {
    /// A random part that is only in the bucket. It may be nil if there are only a few such parts.
    fileprivate func coldPart(seed: UInt64) -> AttachmentPart? {
        var random = SeededRandom(seed: seed)
        var parts = coldPage(from: PartCursor(attachment: AttachmentID(random.next()), offset: 0))
            .parts
        if parts.isEmpty { parts = coldPage(from: .start).parts }
        return parts.isEmpty ? nil : parts[random.below(parts.count)]
    }
}
