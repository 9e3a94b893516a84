public import Base
public import MessageWire
public import Messages
public import Settings

/// Moves old attachment parts into the S3 bucket, for the groups that this node leads. It also
/// deletes the objects of deleted attachments, and probes: it reads a random object to see whether
/// the bucket still has it.
///
/// The node runs one `BucketBatch` at a time, and serves the groups in rotation. All progress is in
/// each group's replicated `BucketLedger`, so a batch can be dropped at any moment. An old and a
/// new leader need not exclude each other: they write the same bytes under the same name, and
/// delete only what a committed command has marked as pending deletion.
public struct BucketMaintenance: Sendable {
    /// Identifies the request of a directive. Pass it to `handle` with the result.
    public struct Ticket: Hashable, Sendable {
        let batch: UInt64
        /// The place of a part in the batch; nil for the proposal, and for the read of the object
        /// that names the cluster which owns the bucket's prefix.
        let place: Int?
    }

    public enum Directive: Sendable {
        case request(ObjectRequest, Ticket)
        /// Read the part from this node's disk or another replica.
        case load(AttachmentPart, ReplicaGroupID, Ticket)
        /// Without a ticket, nothing waits for the reply.
        case propose(BucketCommand, ReplicaGroupID, Ticket?)
        case observe(ReplicaGroupID, BucketEvent)
    }

    public enum Event: Sendable {
        /// With an expiry, the bucket has announced that a rule will delete the object.
        case answered(ObjectResult, expiry: String? = nil)
        /// The bytes are empty if no replica has the part.
        case loaded(Bytes)
        case proposed(isApplied: Bool)
    }

    /// What the rest of the node knows.
    public struct Circumstances: Sendable {
        /// The content of the object that names this cluster as the owner of the bucket's prefix.
        let owner: Bytes
        let settings: BucketSettings
        /// False while a backup may still need the objects of deleted or expired attachments.
        public var mayDelete = true
        /// A part of any group whose object this node's downloads find missing or wrong.
        public var lostPart: AttachmentPart?

        /// - Parameter owner: this cluster's `ownerObject`.
        public init(owner: Bytes, _ settings: BucketSettings) {
            (self.owner, self.settings) = (owner, settings)
        }
    }

    private var schedules = SortedMap<ReplicaGroupID, BucketSchedule>()
    private var batch: BucketBatch?
    private var batchesCount: UInt64 = 0
    private var lastGroup = ReplicaGroupID(0)
    private var lastProbe: (group: ReplicaGroupID, time: Instant)?
    private var lastLostPart: AttachmentPart?

    public init() {}

    public var isIdle: Bool { batch == nil }
    public var hasGroups: Bool { !schedules.isEmpty }
    public var reports: [BucketReport] { schedules.values.map(\.report) }

    /// Call it about once a second, and when `handle` has left it idle.
    ///
    /// - Parameter led: the states of the groups that this node leads, ascending.
    public mutating func advance(
        _ led: [MessageMachine], _ given: Circumstances, at now: Moment,
        into directives: inout [Directive]
    ) {
        review(led, given, at: now, into: &directives)
        assignProbe(every: given.settings.probeInterval, at: now.monotonic)
        // All groups use one bucket, so the worst result of their probes counts for all of them.
        let levels = schedules.values.map(\.failedProbes.level)
        let probeFailure = given.lostPart == nil ? levels.max() ?? .absent : .confirmed
        // If the bucket has lost an object, the parts that are not evicted yet are uploaded again.
        if probeFailure == .confirmed {
            for machine in led { schedules[machine.group]?.distrustCopies(in: machine) }
        }
        // Let the running batch go on, unless this node no longer leads its group, or the group's
        // bucket was turned off or on again (a new `epoch`).
        if let batch, schedules[batch.group]?.epoch == batch.epoch { return }
        batch = nil
        let first = led.count { $0.group <= lastGroup }
        for turn in led.indices {
            let machine = led[(first + turn) % led.count]
            guard let ledger = machine.bucketLedger,
                let work = schedules[machine.group]?.next(
                    in: machine, mayDelete: given.mayDelete, probeFailure: probeFailure, at: now)
            else { continue }
            (batchesCount, lastGroup) = (batchesCount + 1, machine.group)
            let begun = BucketBatch(
                batchesCount, work, of: machine.group, ledger, owner: given.owner)
            batch = begun
            return directives.append(begun.firstDirective)
        }
    }

    /// Keeps exactly one schedule for each led group, and brings it up to date. Proposes the next
    /// page of each ledger that is still listing its parts.
    private mutating func review(
        _ led: [MessageMachine], _ given: Circumstances, at now: Moment,
        into directives: inout [Directive]
    ) {
        var kept = SortedMap<ReplicaGroupID, BucketSchedule>()
        for machine in led {
            guard let ledger = machine.bucketLedger else { continue }
            let known = schedules[machine.group].flatMap { $0.epoch == ledger.epoch ? $0 : nil }
            var schedule =
                known
                ?? BucketSchedule(of: machine.group, ledger, given.settings, at: now.monotonic)
            // `schedule.review` drops the part again unless it belongs to this group.
            if let part = given.lostPart, part != lastLostPart { schedule.failedProbes.adopt(part) }
            if let event = schedule.review(machine, ledger, at: now) {
                directives.append(.observe(machine.group, event))
            }
            // A proposal that is lost is made again at the next call, and a duplicate is ignored.
            if let start: AttachmentID = ledger.firstUnlisted {
                let command = BucketCommand.step(.list(from: start), epoch: ledger.epoch)
                directives.append(.propose(command, machine.group, nil))
            }
            kept[machine.group] = schedule
        }
        (schedules, lastLostPart) = (kept, given.lostPart)
    }

    /// Storage services bill the bytes that are read, so the groups share one probe in each
    /// interval.
    private mutating func assignProbe(every interval: Duration, at now: Instant) {
        if let lastProbe, now < lastProbe.time + interval { return }
        let (groups, last) = (schedules.keys, lastProbe?.group ?? ReplicaGroupID(0))
        guard let group = groups.first(where: { $0 > last }) ?? groups.first else { return }
        schedules[group]?.isProbeDue = true
        lastProbe = (group, now)
    }

    public mutating func handle(
        _ event: Event, for ticket: Ticket, mayDelete: Bool, at now: Instant,
        into directives: inout [Directive]
    ) {
        guard batch?.number == ticket.batch, var current = batch.take() else { return }
        if !mayDelete, current.work.chore.deletes { current.stop() }
        directives += current.handle(event, at: ticket.place)
        guard current.hasEnded else {
            batch = current
            return
        }
        schedules[current.group]?.record(current, at: now)
        if current.work.chore == .cool, current.hasSucceeded, current.copiedCount > 0 {
            directives.append(.observe(current.group, .cooled(partsCount: current.copiedCount)))
        }
    }
}

/// Reads one whole attachment part, for `BucketMaintenance.Directive.load`.
public struct WholePartReading: HistoryReading {
    private let part: AttachmentPart

    public init(_ part: AttachmentPart) { self.part = part }

    /// The result if no replica can read the part.
    public var refusal: Bytes { Bytes() }

    public func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes {
        try load(FlushedPlace(part)).first?.bytes ?? refusal
    }
}
