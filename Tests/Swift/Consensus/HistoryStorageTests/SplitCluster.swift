import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

/// Stores with several groups each. A seed orders the steps of their disks, workers and links, and
/// chooses the crashes.
struct SplitCluster {
    struct Disk: ListedRunFiles {
        var files = SortedMap<FileName, Bytes>()

        func fileNames() -> [FileName] { files.keys }
        func byteCount(of file: FileName) -> Int { files[file]?.count ?? 0 }

        func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
            guard let bytes = files[file] else { throw UnreadableFile("no such file") }
            return bytes.slice(range.clamped(to: 0..<bytes.count))
        }
    }

    struct Replica {
        /// The last flush of the durable snapshot; nil until the replica has a snapshot.
        var kept: UInt64?
        /// The last flush that the store has got, or that it awaits.
        var given: UInt64 = 0
    }

    struct Node {
        var disk = Disk()
        var replicas = SortedMap<ReplicaGroupID, Replica>()
        var store: HistoryStore
        var worker = HistoryWorker(settings: SplitCluster.settings)
        var lane: [StorageDirective] = []
        var pending: [HistoryStore.Directive] = []
        /// The most disk space that the history files have taken.
        var peakBytes = 0

        var runBytes: Int {
            disk.files.reduce(0) { $0 + ($1.key.text.hasPrefix("history") ? $1.value.count : 0) }
        }
    }

    static var settings: HistorySettings {
        var settings = HistorySettings()
        (settings.stepBytes, settings.runsMerged) = (2_000, 4)
        return settings
    }

    var stories = SortedMap<ReplicaGroupID, GroupStory>()
    var nodes: [Node] = []
    /// One step in so many is a crash; 0 for none.
    var crashInterval = 0
    var observations: [HistoryObservation] = []
    private(set) var crashesCount = 0
    private var random: SeededRandom
    private var now = Instant(nanoseconds: 0)
    private var answer: Bytes?

    /// Each node has a replica of the first group.
    init(nodesCount: Int = 1, flushes: UInt64, entryBytes: Int = 0, seed: UInt64 = 1) {
        random = SeededRandom(seed: seed)
        let story = GroupStory(flushesCount: flushes, entryBytes: entryBytes)
        stories[story.share.group] = story
        for index in 0..<nodesCount {
            nodes.append(Node(store: makeStore(Disk())))
            nodes[index].store.begin(at: now)
            open(100, on: index)
        }
        settle()
    }

    subscript(group: UInt32) -> GroupStory {
        get { stories[ReplicaGroupID(group)] ?? GroupStory() }
        set { stories[ReplicaGroupID(group)] = newValue }
    }

    private func makeStore(_ disk: Disk) -> HistoryStore {
        var transfer = ReplicaSettings()
        transfer.snapshotPartBytes = 1_000
        return HistoryStore(
            files: StoredFiles(disk.files), cluster: 1, settings: Self.settings, transfer: transfer,
            random: random)
    }

    // MARK: What nodes do

    /// The group ends. Its successors have `first` and the next number.
    mutating func end(_ group: UInt32, for first: UInt32) {
        self[group].isEnded = true
        for story in self[group].successors(from: first) { stories[story.share.group] = story }
        for index in nodes.indices { nodes[index].store.end(ReplicaGroupID(group)) }
    }

    /// Ends the group, and begins its successors on these nodes.
    mutating func split(_ group: UInt32, for first: UInt32, on indices: [Int]) {
        end(group, for: first)
        for index in indices { for next in first...first + 1 { open(next, on: index) } }
    }

    mutating func open(_ group: UInt32, on index: Int) {
        nodes[index].replicas[ReplicaGroupID(group)] = Replica(kept: self[group].firstCount)
        restore(ReplicaGroupID(group), on: index)
    }

    /// The replica gets the group's state by a snapshot.
    mutating func openEmpty(_ group: UInt32, on index: Int) {
        nodes[index].replicas[ReplicaGroupID(group)] = Replica()
        restore(ReplicaGroupID(group), on: index)
    }

    mutating func close(_ group: UInt32, on index: Int) {
        nodes[index].replicas[ReplicaGroupID(group)] = nil
        nodes[index].store.close(ReplicaGroupID(group), at: now)
    }

    /// Removes the group's replicas, and runs until no node has an orphan or anything to do.
    mutating func retire(_ group: UInt32) {
        for index in nodes.indices { close(group, on: index) }
        settle(discards: true)
    }

    private mutating func restore(_ group: ReplicaGroupID, on index: Int) {
        let (story, kept) = (self[group.rawValue], nodes[index].replicas[group]?.kept)
        nodes[index].replicas[group]?.given = kept ?? 0
        nodes[index].store.open(
            group, at: story.flush(kept ?? 0), kept.map(story.contents) ?? FlushedContents())
        if story.isEnded { nodes[index].store.end(group) }
    }

    mutating func crash(_ index: Int) {
        crashesCount += 1
        let old = nodes[index]
        nodes[index] = Node(disk: old.disk, replicas: old.replicas, store: makeStore(old.disk))
        let groups = old.replicas.keys
        for group in random.below(2) == 0 ? groups : groups.reversed() {
            restore(group, on: index)
            for orphan in nodes[index].store.orphans { nodes[index].store.discard(orphan) }
        }
        nodes[index].store.begin(at: now)
    }

    mutating func scrub(_ index: Int) { nodes[index].store.beginScrub(at: now) }

    /// Gives each replica the flushes or the snapshot that it lacks.
    private mutating func feed(_ index: Int, discards: Bool) {
        for (group, replica) in nodes[index].replicas {
            let story = self[group.rawValue]
            guard replica.given < story.flushesCount else { continue }
            nodes[index].replicas[group]?.given = story.flushesCount
            if replica.kept == nil {
                let last = story.flushesCount
                nodes[index].store.expect(
                    story.flush(last), story.contents(at: last), of: group, at: now)
                continue
            }
            for number in replica.given + 1...story.flushesCount {
                nodes[index].store.write(story.pendingFlush(number), of: group, at: now)
            }
        }
        for orphan in nodes[index].store.orphans where discards {
            nodes[index].store.discard(orphan)
        }
    }

    // MARK: Steps

    /// Runs until ten seconds have passed without a write or a crash.
    mutating func settle(discards: Bool = false) {
        var (roundsLeft, crashesLeft) = (100, 12)
        let end = now + .seconds(120)
        while roundsLeft > 0 {
            guard now < end else {
                Issue.record("the stores do not come to rest")
                return
            }
            roundsLeft -= 1
            now = now + .milliseconds(100)
            for index in nodes.indices {
                feed(index, discards: discards)
                nodes[index].store.timeDidAdvance(to: now)
                nodes[index].store.measured(freeBytes: 1 << 30, isAmple: true, at: now)
            }
            while let index = step() {
                if case .write? = nodes[index].lane.first { roundsLeft = 100 }
                guard crashInterval > 0, crashesLeft > 0, random.below(crashInterval) == 0 else {
                    continue
                }
                crashesLeft -= 1
                roundsLeft = 100
                crash(index)
            }
        }
    }

    /// Returns the node that has done something; nil if all wait.
    private mutating func step() -> Int? {
        for index in nodes.indices {
            for directive in nodes[index].store.takeDirectives() { take(directive, on: index) }
        }
        let busy = nodes.indices.filter { !nodes[$0].lane.isEmpty || !nodes[$0].pending.isEmpty }
        guard !busy.isEmpty else { return nil }
        let index = busy[random.below(busy.count)]
        let count = nodes[index].pending.count
        if !nodes[index].lane.isEmpty, count == 0 || random.below(2) == 0 {
            perform(nodes[index].lane.removeFirst(), on: index)
        } else {
            carryOut(nodes[index].pending.remove(at: random.below(count)), on: index)
        }
        return index
    }

    private mutating func take(_ directive: HistoryStore.Directive, on index: Int) {
        guard case .disk(let steps) = directive else {
            return nodes[index].pending.append(directive)
        }
        nodes[index].lane += steps
    }

    private mutating func carryOut(_ directive: HistoryStore.Directive, on index: Int) {
        let peer = RunPeer(node: NodeID(UInt16(index + 1)), replica: ReplicaID(1))
        switch directive {
        case .work(let job, let work):
            let disk = nodes[index].disk
            let result = nodes[index].worker.run(work, on: disk)
            nodes[index].store.completed(job, with: result, at: now)
        case .ask(let group, let question, let attempt):
            let others = nodes.indices.filter { $0 != index && nodes[$0].replicas[group] != nil }
            guard !others.isEmpty else {
                return nodes[index].store.unanswered(question.job, at: now)
            }
            nodes[others[attempt % others.count]].store
                .receive(question, of: group, from: peer, at: now)
        case .answer(let group, let answer, let peer):
            nodes[Int(peer.node.rawValue) - 1].store.receive(
                answer, of: group, from: peer, at: now)
        case .flushed(let group, let flush, _):
            let isLast = flush.number == self[group.rawValue].flushesCount
            if isLast || random.below(3) == 0 { keep(flush, of: group, on: index) }
        case .arrived(let group, let flush):
            keep(flush, of: group, on: index)
            nodes[index].store.expect(nil, of: group, at: now)
        case .read(_, let bytes, _): answer = bytes
        case .wantLogCheck: nodes[index].store.scrub(nil, at: now)
        case .observe(let observation): observations.append(observation)
        case .disk, .announce, .offer, .outdated, .logChecked, .supply, .bucket: break
        }
    }

    private mutating func keep(_ flush: HistoryFlush, of group: ReplicaGroupID, on index: Int) {
        guard let replica = nodes[index].replicas[group], flush.number > replica.kept ?? 0 else {
            return
        }
        nodes[index].replicas[group]?.kept = flush.number
        nodes[index].store.keep(flush, of: group, at: now)
    }

    private mutating func perform(_ step: StorageDirective, on index: Int) {
        switch step {
        case .create(let name, _): nodes[index].disk.files[name] = Bytes()
        case .write(let name, let offset, let bytes):
            let before = nodes[index].disk.files[name]?.array.prefix(offset) ?? []
            nodes[index].disk.files[name] = Bytes(before + bytes.array)
            nodes[index].peakBytes = max(nodes[index].peakBytes, nodes[index].runBytes)
        case .rename(let name, let other):
            let bytes = nodes[index].disk.files.removeValue(forKey: name)
            #expect(bytes != nil, "\(name) is renamed twice")
            nodes[index].disk.files[other] = bytes
        case .remove(let name):
            #expect(!neededFiles(on: index).contains(name), "\(name) is removed too early")
            nodes[index].disk.files[name] = nil
        case .synchronize, .synchronizeDirectory: break
        case .complete(let token): nodes[index].store.completed(token, at: now)
        }
    }

    // MARK: Checks

    /// The history files that the node's replicas read, and the parts of their durable snapshots.
    func neededFiles(on index: Int) -> Set<FileName> {
        Set(
            nodes[index].replicas.flatMap { group, replica in
                nodes[index].store.runs(of: group).map(\.name.file)
                    + self[group.rawValue].contents(at: replica.kept ?? 0).parts.map(\.file)
            })
    }

    mutating func read(_ place: FlushedPlace, of group: ReplicaGroupID, on index: Int) -> Bytes? {
        nodes[index].store.read(TestStore.Reading(place: place), of: group, ticket: 1, at: now)
        while answer == nil, step() != nil {}
        return answer.take()
    }

    /// Reads all entries and parts of all replicas.
    mutating func expectWhole() {
        for index in nodes.indices {
            for group in nodes[index].replicas.keys {
                let story = self[group.rawValue]
                for chat in story.chats {
                    for seq in 1..<story.flushesCount + 1 {
                        let place = FlushedPlace(
                            chat: chat, seq: SequenceNumber(seq), flush: story.flushesCount)
                        let isPurged = seq.isMultiple(of: 3) && seq <= story.generation
                        let text = isPurged ? "gone" : story.text(of: chat, at: seq)
                        #expect(read(place, of: group, on: index) == text)
                    }
                }
                for part in story.contents(at: story.flushesCount).parts {
                    let bytes = read(FlushedPlace(part), of: group, on: index)
                    #expect(bytes == story.bytes(ofPartAt: part.flush))
                }
            }
        }
    }

    /// Each node has all that it needs, nothing else, and no file with chats of another group.
    mutating func expectTrimmed() {
        for (index, node) in nodes.enumerated() {
            #expect(node.disk.files.keys == neededFiles(on: index).sorted())
            #expect(node.store.shortfalls.isEmpty)
            for group in node.replicas.keys {
                let story = self[group.rawValue]
                #expect(node.store.sharedRunsCount(of: group) == 0)
                #expect(node.store.unpurgedRunsCount(of: group) == 0)
                let runs = node.store.runs(of: group)
                #expect(runs.holes(through: story.flush(story.flushesCount), in: story.scope) == [])
            }
        }
        expectWhole()
    }

    var damagedCount: Int { observations.count { if case .damaged = $0 { true } else { false } } }
}
