public import Base
public import MessageWire
public import Messages
public import Settings

/// Copies, deletes and probes the objects of the groups that this node leads.
///
/// The node runs one `BucketBatch` at a time, and the groups take turns. All progress is in the
/// groups' ledgers, so a batch can be dropped at any moment. Two leaders need no fence: they write
/// the same bytes under the same name, and delete only what a committed command has doomed.
public struct BucketUpkeep: Sendable {
    /// Names what a directive has begun, for `handle`.
    public struct Ticket: Hashable, Sendable {
        let batch: UInt64
        /// The place of a part in the batch; nil for the owner check and the proposal.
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
        case answered(ObjectResult)
        /// The bytes are empty if no replica has the part.
        case loaded(Bytes)
        case proposed(isApplied: Bool)
    }

    private var schedules = SortedMap<ReplicaGroupID, BucketSchedule>()
    private var batch: BucketBatch?
    private var batchesCount: UInt64 = 0
    private var lastGroup = ReplicaGroupID(0)

    public init() {}

    public var isIdle: Bool { batch == nil }
    public var hasGroups: Bool { !schedules.isEmpty }
    public var reports: [BucketReport] { schedules.values.map(\.report) }

    /// Call it about once a second, and when `handle` has left it idle.
    ///
    /// - Parameters:
    ///   - led: the states of the groups that this node leads, ascending.
    ///   - owner: this cluster's `ownerObject`.
    ///   - mayDelete: false while a backup may still need the objects of ended attachments.
    public mutating func advance(
        _ led: [MessageMachine], owner: Bytes, _ settings: BucketSettings, mayDelete: Bool,
        at now: Moment, into directives: inout [Directive]
    ) {
        var kept = SortedMap<ReplicaGroupID, BucketSchedule>()
        for machine in led {
            guard let ledger = machine.bucketLedger else { continue }
            let known = schedules[machine.group].flatMap { $0.epoch == ledger.epoch ? $0 : nil }
            var schedule =
                known ?? BucketSchedule(of: machine.group, ledger, settings, at: now.monotonic)
            if let event = schedule.review(ledger, at: now) {
                directives.append(.observe(machine.group, event))
            }
            kept[machine.group] = schedule
        }
        schedules = kept
        if let batch, schedules[batch.group]?.epoch == batch.epoch { return }
        batch = nil
        let first = led.count { $0.group <= lastGroup }
        for turn in led.indices {
            let machine = led[(first + turn) % led.count]
            guard let ledger = machine.bucketLedger,
                let work = schedules[machine.group]?.next(
                    in: machine, mayDelete: mayDelete, at: now)
            else { continue }
            (batchesCount, lastGroup) = (batchesCount + 1, machine.group)
            var begun = BucketBatch(batchesCount, work, of: machine.group, ledger, owner: owner)
            begun.followsOwnerFailure = schedules[machine.group]?.ownerFailure != nil
            batch = begun
            return directives.append(begun.firstRequest)
        }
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
        schedules[current.group]?.note(current, at: now)
        if current.work.chore == .cool, current.hasSucceeded, current.copiedCount > 0 {
            directives.append(.observe(current.group, .cooled(partsCount: current.copiedCount)))
        }
    }
}

/// The reading for `BucketUpkeep.Directive.load`.
public struct WholePartReading: HistoryReading {
    private let part: AttachmentPart

    public init(_ part: AttachmentPart) { self.part = part }

    public var refusal: Bytes { Bytes() }

    public func run(loading load: ChunkLoader) throws(SealedPlace) -> Bytes {
        try load(SealedPlace(part)).first?.bytes ?? refusal
    }
}
