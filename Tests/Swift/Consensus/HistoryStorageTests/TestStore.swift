import Base
import HistoryStorage
import LogStorage
import Settings

/// A store whose disk and workers take no time. `simulate --history` has the crashes.
struct TestStore: ListedRunFiles {
    struct Flush: PendingFlush {
        let flush: HistoryFlush
        var chunks: [EntryChunk]
        var changes = FlushChanges()

        mutating func nextChunk() -> EntryChunk? { chunks.isEmpty ? nil : chunks.removeFirst() }
        func packRows() -> any Sendable { flush }
    }

    /// The bytes of the chunk with one entry.
    struct Reading: HistoryReading {
        let place: FlushedPlace

        var refusal: Bytes { "refused" }

        func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes {
            try load(place).first { $0.contains(place.seq) }?.bytes ?? "missing"
        }
    }

    static let group = ReplicaGroupID(100)

    var files: SortedMap<FileName, Bytes>
    var store: HistoryStore
    private(set) var worker: HistoryWorker
    var now = Instant(nanoseconds: 0)
    var observations: [HistoryObservation] = []
    /// The other replicas, which answer this one's questions.
    var peer: [TestStore] = []
    /// The replica names history files, but sends none of their bytes.
    var silentPeer: Int?
    /// Entries are filled up to this size.
    var entryBytes = 0
    var filler: UInt8 = 0
    private(set) var arrived: HistoryFlush?
    private(set) var supplyReport: SupplyReport?
    /// What the silent replica was asked for.
    private(set) var ignoredRuns: Set<RunName> = []
    /// How often the store has asked and then waited.
    private(set) var roundsCount = 0
    private(set) var questions: [HistoryMessage.Content] = []
    /// Of all files, also those that were removed again.
    private(set) var writtenBytes = 0
    /// For all other replicas.
    private(set) var announcements: [HistoryMessage] = []
    private var answers: [HistoryMessage] = []
    private var answer: Bytes?
    /// The requests to the bucket that have no result yet.
    var requests: [(job: HistoryJob, request: ObjectRequest)] = []
    /// The results of all readings; nil for a refusal.
    var results: [Bytes?] = []

    init(
        files: SortedMap<FileName, Bytes> = SortedMap(), flushes: UInt64 = 0, cluster: UInt64 = 1,
        transfer: ReplicaSettings = ReplicaSettings(),
        contents: FlushedContents = FlushedContents(),
        indexer: (any ChunkIndexer)? = nil, _ change: (inout HistorySettings) -> Void = { _ in }
    ) {
        var settings = HistorySettings()
        settings.blockBytes = 24
        settings.pageBlocks = 2
        change(&settings)
        self.files = files
        worker = HistoryWorker(settings: settings)
        store = HistoryStore(
            files: StoredFiles(files), cluster: cluster, settings: settings,
            transfer: transfer, indexer: indexer, random: SeededRandom(seed: 1))
        store.open(Self.group, at: Self.flush(flushes), contents)
        store.begin(at: now)
        settle()
    }

    static func flush(_ number: UInt64) -> HistoryFlush {
        HistoryFlush(lineage: 7, number: number, stamp: number)
    }

    var flushes: [ClosedRange<UInt64>] { store.runs(of: Self.group).map(\.name.flushes) }

    var bytes: Int { files.values.reduce(0) { $0 + $1.count } }
    var fetchedBytes: Int { Int(store.counts.fetchedBytes) }
    var shortfall: HistoryShortfall? { store.shortfall(of: Self.group) }

    static func name(_ flushes: ClosedRange<UInt64>) -> RunName {
        RunName(group: group, first: flushes.lowerBound, last: flush(flushes.upperBound))
    }

    func fileNames() -> [FileName] { files.keys }
    func byteCount(of file: FileName) -> Int { files[file]?.count ?? 0 }

    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        guard let bytes = files[file] else { throw UnreadableFile("no such file") }
        return bytes.slice(range.clamped(to: 0..<bytes.count))
    }

    /// Chat c gets one entry in each flush whose number is a multiple of c.
    mutating func write(_ numbers: ClosedRange<UInt64>, changes: FlushChanges = FlushChanges()) {
        for number in numbers {
            let chunks = (1...3).filter(number.isMultiple).map { chat in
                EntryChunk(
                    chat: ChatID(chat), first: SequenceNumber(number / chat), count: 1,
                    previousFlush: number - chat, bytes: filled("\(chat):\(number / chat)"))
            }
            store.write(
                Flush(flush: Self.flush(number), chunks: chunks, changes: changes), of: Self.group,
                at: now)
        }
        settle()
    }

    private func filled(_ text: String) -> Bytes {
        Bytes(text.utf8 + Array(repeating: filler, count: max(0, entryBytes - text.utf8.count)))
    }

    mutating func advance(from first: UInt64, through last: UInt64) {
        write(first...last)
        keep(last)
    }

    mutating func expect(_ number: UInt64?) {
        store.expect(number.map(Self.flush), of: Self.group, at: now)
        settle()
    }

    mutating func measure() {
        store.measured(freeBytes: 1 << 30, isAmple: true, at: now)
        settle()
    }

    mutating func keep(_ number: UInt64) {
        store.keep(Self.flush(number), of: Self.group, at: now)
        pass(.seconds(1))
    }

    mutating func entry(_ seq: UInt64, of chat: UInt64, at flushes: UInt64) -> String? {
        let place = FlushedPlace(
            chat: ChatID(chat), seq: SequenceNumber(seq), flush: flushes / chat * chat)
        return read(Reading(place: place))?.text
    }

    mutating func read(_ reading: any HistoryReading) -> Bytes? {
        store.read(reading, of: Self.group, ticket: 1, at: now)
        settle()
        return answer.take()
    }

    mutating func pass(_ duration: Duration) {
        let end = now + duration
        settle()
        while let deadline = store.nextDeadline, deadline <= end {
            now = max(now, deadline)
            store.timeDidAdvance(to: now)
            settle()
        }
        now = end
    }

    mutating func settle() {
        while store.hasDirectives {
            let directives = store.takeDirectives()
            if case .ask? = directives.last { roundsCount += 1 }
            for directive in directives {
                switch directive {
                case .disk(let steps): for step in steps { perform(step) }
                case .work(let job, let work):
                    let files = self
                    store.completed(job, with: worker.run(work, on: files), at: now)
                case .ask(_, let message, let attempt): ask(message, attempt: attempt)
                case .offer(_, let message): ask(message, attempt: 0)
                case .answer(_, let message, _): answers.append(message)
                case .announce(_, let message): announcements.append(message)
                case .read(_, let bytes, let isRefusal):
                    answer = bytes
                    results.append(isRefusal ? nil : bytes)
                case .bucket(let job, let request): requests.append((job, request))
                case .wantLogCheck: store.scrub(nil, at: now)
                case .observe(let observation): observations.append(observation)
                case .arrived(_, let flush): arrived = flush
                case .supply(let report): supplyReport = report
                case .flushed, .outdated, .logChecked: break
                }
            }
        }
    }

    private mutating func ask(_ question: HistoryMessage, attempt: Int) {
        questions.append(question.content)
        guard !peer.isEmpty else { return store.unanswered(question.job, at: now) }
        let index = attempt % peer.count
        let other = RunPeer(node: NodeID(2 + .init(index)), replica: ReplicaID(2))
        if index == silentPeer, case .wantPiece(let name, _, _) = question.content {
            ignoredRuns.insert(name)
            return
        }
        let time = peer[index].now
        peer[index].store.receive(question, of: Self.group, from: other, at: time)
        peer[index].settle()
        while let answer = peer[index].answers.popLast() {
            store.receive(answer, of: Self.group, from: other, at: now)
        }
    }

    private mutating func perform(_ step: StorageDirective) {
        switch step {
        case .create(let name, _): files[name] = Bytes()
        case .write(let name, let offset, let bytes):
            var array = files[name]?.array ?? []
            array.replaceSubrange(
                offset..<min(offset + bytes.count, array.count), with: bytes.array)
            files[name] = Bytes(array)
            writtenBytes += bytes.count
        case .rename(let name, let other): files[other] = files.removeValue(forKey: name)
        case .remove(let name): files[name] = nil
        case .synchronize, .synchronizeDirectory: break
        case .complete(let token): store.completed(token, at: now)
        }
    }
}
