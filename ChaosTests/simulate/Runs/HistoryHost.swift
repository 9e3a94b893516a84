import Base
import FaultTesting
import HistoryStorage
import LogStorage
import Settings

/// A `HistoryStore` with its disk, its worker, and as much of a replica as it needs.
struct HistoryHost: Sendable {
    static let group = ReplicaGroupID(100)

    let model: FlushedModel
    let settings: HistorySettings
    var disk: VirtualDisk
    var store: HistoryStore
    var now = Instant(nanoseconds: 0)
    /// What the disk and the worker have yet to do.
    var lane: [StorageDirective] = []
    var works: [(job: HistoryJob, work: HistoryWork)] = []
    var outbox: [HistoryMessage] = []
    /// The attempt number of the last request to a peer. It selects the replica that is asked.
    private(set) var lastAttempt = 0
    /// How many flushes were given to the store, written by it, and included in the durable
    /// snapshot.
    var applied: UInt64
    var written: UInt64
    private(set) var kept: UInt64
    var isKeeping = false
    var isAwaiting = false
    /// How many further writes fail for lack of space.
    var refusalsLeft = 0
    /// The expected answers by ticket, until they are given.
    private(set) var readings = SortedMap<UInt64, Bytes>()
    private var lastTicket: UInt64 = 0
    var violations: [Violation] = []

    /// Starts a process whose snapshot includes `kept` flushes.
    init(_ model: FlushedModel, _ settings: HistorySettings, on disk: VirtualDisk, kept: UInt64 = 0)
    {
        self.model = model
        self.settings = settings
        self.disk = disk
        (applied, written, self.kept) = (kept, kept, kept)
        var transfer = ReplicaSettings()
        transfer.snapshotPartBytes = 400
        store = HistoryStore(
            files: StoredFiles(disk.contents), cluster: 1, settings: settings, transfer: transfer,
            random: SeededRandom(seed: kept))
        store.open(Self.group, at: model.flush(kept))
        store.begin(at: now)
        takeDirectives()
    }

    var isBusy: Bool { !lane.isEmpty || !works.isEmpty || !outbox.isEmpty }

    mutating func applyFlush() {
        store.write(model.flushes[Int(applied)], of: Self.group, at: now)
        applied += 1
    }

    /// Saves a snapshot with `count` flushes. Like a real snapshot file, it waits in the disk's
    /// lane behind all earlier directives.
    mutating func keep(_ count: UInt64) {
        isKeeping = true
        lane += [.synchronizeDirectory, .complete(StorageToken(.snapshot, number: count))]
    }

    /// Applies flushes until there are `count`. After each, it saves a snapshot and lets the store
    /// merge.
    mutating func write(through count: UInt64) {
        while applied < count {
            applyFlush()
            settle()
            keep(applied)
            settle()
        }
    }

    mutating func ask(_ question: HistoryMessage, of peer: inout HistoryHost) {
        let other = RunPeer(node: NodeID(2), replica: ReplicaID(2))
        peer.store.receive(question, of: Self.group, from: other, at: peer.now)
        peer.settle()
        while let answer = peer.outbox.popLast() {
            store.receive(answer, of: Self.group, from: other, at: now)
        }
    }

    mutating func read(_ chat: ChatID) {
        guard let last = model.last(of: chat, at: written) else { return }
        let reading = FlushedModel.Reading(last: last)
        lastTicket += 1
        readings[lastTicket] = model.answer(to: reading)
        store.read(reading, of: Self.group, ticket: lastTicket, at: now)
    }

    mutating func performWork(_ index: Int = 0) {
        let (job, work) = works.remove(at: index)
        var worker = HistoryWorker(settings: settings)
        store.completed(job, with: worker.run(work, on: disk), at: now)
    }

    mutating func performDirective() {
        switch lane.removeFirst() {
        case .complete(let token) where token.purpose == .snapshot:
            (kept, isKeeping) = (token.number, false)
            store.keep(model.flush(kept), of: Self.group, at: now)
            guard isAwaiting, kept == model.count else { return }
            (applied, written, isAwaiting) = (kept, kept, false)
            store.expect(nil, of: Self.group, at: now)
        case .complete(let token): store.completed(token, at: now)
        case .write where refusalsLeft > 0:
            refusalsLeft -= 1
            while !lane.isEmpty {
                guard case .complete(let token) = lane.removeFirst() else { continue }
                return store.ranOutOfSpace(token, at: now)
            }
        case let directive:
            guard !disk.perform(directive) else { return }
            violations.append(Violation("DiskIsUsedRightly", "no such file: \(directive)"))
        }
    }

    /// Goes to the next moment at which something is due, and measures the disk.
    mutating func passTime() {
        now = max(now, min(store.nextDeadline ?? now, now + .seconds(1)))
        store.timeDidAdvance(to: now)
        store.measured(freeBytes: 1 << 30, isAmple: true, at: now)
    }

    mutating func takeDirectives() {
        while store.hasDirectives {
            for directive in store.takeDirectives() { carryOut(directive) }
        }
    }

    private mutating func carryOut(_ directive: HistoryStore.Directive) {
        switch directive {
        case .disk(let steps): lane += steps
        case .work(let job, let work): works.append((job, work))
        case .ask(_, let message, let attempt):
            outbox.append(message)
            lastAttempt = attempt
        case .answer(_, let message, _): outbox.append(message)
        case .read(let ticket, let bytes, let isRefusal):
            guard readings.removeValue(forKey: ticket) != bytes else { return }
            let what = isRefusal ? "is refused" : "differs from the model"
            violations.append(Violation("PagesAreRight", "a reading \(what)"))
        case .flushed(_, let flush, _): written = max(written, flush.number)
        case .arrived(_, let flush): keep(flush.number)
        case .wantLogCheck: store.scrub(nil, at: now)
        case .announce, .offer, .outdated, .logChecked, .supply, .observe, .bucket: break
        }
    }

    /// Does everything that needs no other replica.
    mutating func settle() {
        takeDirectives()
        while !lane.isEmpty || !works.isEmpty || !store.isIdle && outbox.isEmpty {
            if !lane.isEmpty {
                performDirective()
            } else if !works.isEmpty {
                performWork()
            } else {
                passTime()
            }
            takeDirectives()
        }
    }
}
