import Base
import HistoryStorage
import LogStorage
import Settings

/// A store whose disk and workers take no time. `simulate --history` has the crashes.
struct TestStore: RunFiles {
    struct Sealing: MachineSealing {
        let seal: Seal
        var chunks: [EntryChunk]

        mutating func nextChunk() -> EntryChunk? { chunks.isEmpty ? nil : chunks.removeFirst() }
        func packRows() -> any Sendable { seal }
    }

    /// The bytes of the chunk with one entry.
    struct Reading: HistoryReading {
        let place: SealedPlace

        var refusal: Bytes { "refused" }

        func run(loading load: ChunkLoader) throws(SealedPlace) -> Bytes {
            try load(place).first { $0.contains(place.seq) }?.bytes ?? "missing"
        }
    }

    static let group = ReplicaGroupID(100)

    var files: SortedMap<FileName, Bytes>
    var store: HistoryStore
    private(set) var worker: HistoryWorker
    var now = Instant(nanoseconds: 0)
    var observations: [HistoryObservation] = []
    /// Another replica, which answers this one's questions.
    var peer: [TestStore] = []
    private var answers: [HistoryMessage] = []
    private var answer: Bytes?

    init(
        files: SortedMap<FileName, Bytes> = SortedMap(), seals: UInt64 = 0, cluster: UInt64 = 1,
        _ change: (inout HistorySettings) -> Void = { _ in }
    ) {
        var settings = HistorySettings()
        settings.blockBytes = 24
        settings.pageBlocks = 2
        change(&settings)
        self.files = files
        worker = HistoryWorker(settings: settings)
        store = HistoryStore(
            files: StoredFiles(files), cluster: cluster, settings: settings,
            transfer: ReplicaSettings(), random: SeededRandom(seed: 1))
        store.open(Self.group, at: Self.seal(seals))
        store.begin(at: now)
        settle()
    }

    static func seal(_ number: UInt64) -> Seal { Seal(lineage: 7, number: number, stamp: number) }

    var seals: [ClosedRange<UInt64>] { store.runs(of: Self.group).map(\.name.seals) }

    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        guard let bytes = files[file] else { throw UnreadableFile("no such file") }
        return bytes.slice(range.clamped(to: 0..<bytes.count))
    }

    /// Chat c gets one entry in each seal whose number is a multiple of c.
    mutating func write(_ numbers: ClosedRange<UInt64>) {
        for number in numbers {
            let chunks = (1...3).filter(number.isMultiple).map { chat in
                EntryChunk(
                    chat: ChatID(chat), first: SequenceNumber(number / chat), count: 1,
                    previousSeal: number - chat, bytes: Bytes("\(chat):\(number / chat)"))
            }
            store.write(Sealing(seal: Self.seal(number), chunks: chunks), of: Self.group, at: now)
        }
        settle()
    }

    mutating func keep(_ number: UInt64) {
        store.keep(Self.seal(number), of: Self.group, at: now)
        pass(.seconds(1))
    }

    mutating func entry(_ seq: UInt64, of chat: UInt64, at seals: UInt64) -> String? {
        let place = SealedPlace(
            chat: ChatID(chat), seq: SequenceNumber(seq), seal: seals / chat * chat)
        store.read(Reading(place: place), of: Self.group, ticket: 1, at: now)
        settle()
        return answer.take()?.text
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
            for directive in store.takeDirectives() {
                switch directive {
                case .disk(let steps): for step in steps { perform(step) }
                case .work(let job, let work):
                    let files = self
                    store.completed(job, with: worker.run(work, on: files), at: now)
                case .ask(_, let message, _): ask(message)
                case .answer(_, let message, _): answers.append(message)
                case .read(_, let bytes, _): answer = bytes
                case .wantLogCheck: store.scrub(nil, at: now)
                case .observe(let observation): observations.append(observation)
                case .sealed, .arrived, .outdated, .logChecked: break
                }
            }
        }
    }

    private mutating func ask(_ question: HistoryMessage) {
        guard !peer.isEmpty else { return store.unanswered(question.job, at: now) }
        let other = RunPeer(node: NodeID(2), replica: ReplicaID(2))
        peer[0].store.receive(question, of: Self.group, from: other, at: now)
        peer[0].settle()
        while let answer = peer[0].answers.popLast() {
            store.receive(answer, of: Self.group, from: other, at: now)
        }
    }

    private mutating func perform(_ step: StorageDirective) {
        switch step {
        case .create(let name, _): files[name] = Bytes()
        case .write(let name, _, let bytes):
            files[name] = Bytes((files[name]?.array ?? []) + bytes.array)
        case .rename(let name, let other): files[other] = files.removeValue(forKey: name)
        case .remove(let name): files[name] = nil
        case .synchronize, .synchronizeDirectory: break
        case .complete(let token): store.completed(token, at: now)
        }
    }
}
