import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("Last copies and lost files")
struct LastCopyTests {
    private static let group = TestStore.group
    private static let second = TestStore.name(2...2)

    /// A replica with three history files, which has just started.
    private func replica(without lost: RunName? = nil) -> TestStore {
        var writer = TestStore()
        writer.advance(from: 1, through: 3)
        if let lost { writer.files[lost.file] = nil }
        var replica = TestStore(files: writer.files, flushes: 3)
        replica.pass(.seconds(2))
        return replica
    }

    private func formerReplica(offeringTo leaders: [TestStore]) -> TestStore {
        var former = replica()
        former.store.close(Self.group, at: former.now)
        former.peer = leaders
        offer(&former)
        return former
    }

    /// The second offer collects the reply that follows the leader's reading.
    private func offer(_ former: inout TestStore) {
        for _ in 0..<2 {
            former.store.offer(Self.group, to: [Self.group], at: former.now)
            former.settle()
            for index in former.peer.indices { former.peer[index].pass(.seconds(1)) }
        }
    }

    @Test func `files stay while no leader answers, and are reported after an hour`() {
        let former = formerReplica(offeringTo: [])
        #expect(former.files.count == 3 && former.store.keptHistory(at: former.now).isEmpty)
        #expect(former.store.keptHistory(at: former.now + .seconds(3_601)).count == 3)
    }

    /// More than one offer looks at.
    private static let parts = (0..<1_200 as Range<UInt64>).map {
        AttachmentPart(
            group: group, flush: 1 + $0 / 40, attachment: AttachmentID($0 + 1), offset: 0,
            bytesCount: 1, hash: 0)
    }

    private func formerReplicaWithParts() -> TestStore {
        var files = SortedMap<FileName, Bytes>()
        for part in Self.parts { files[part.file] = "x" }
        var former = TestStore(files: files)
        former.store.close(Self.group, at: former.now)
        former.settle()
        return former
    }

    @Test func `of many parts, only the one that the leader lacks stays`() {
        var (former, contents) = (formerReplicaWithParts(), FlushedContents())
        let lacked = Self.parts[700]
        contents.parts = [lacked]
        former.peer = [TestStore(flushes: 30, contents: contents)]
        offer(&former)
        #expect(former.files.keys == [lacked.file] && former.store.hasFiles)
        #expect(former.store.keptHistory(at: former.now) == [.part(lacked)])
    }

    @Test func `the reply of one of two readers removes nothing, and brings one new offer`() {
        var (former, leader) = (formerReplicaWithParts().store, replica().store)
        let (peer, now) = (RunPeer(node: NodeID(2), replica: ReplicaID(2)), Instant(nanoseconds: 0))
        former.offer(Self.group, to: [Self.group, ReplicaGroupID(101)], at: now)
        for case .offer(Self.group, let offer) in former.takeDirectives() {
            leader.receive(offer, of: Self.group, from: peer, at: now)
        }
        for case .answer(_, let reply, _) in leader.takeDirectives() {
            former.receive(reply, of: Self.group, from: peer, at: now)
        }
        let readers = former.takeDirectives().map { directive -> ReplicaGroupID? in
            guard case .offer(let reader, _) = directive else { return nil }
            return reader
        }
        #expect(readers == [Self.group])
    }

    @Test func `a leader finds its own damage before it releases a copy, and fetches that`() {
        var leader = replica()
        let whole = leader.files
        leader.files[Self.second.file] = "damaged"
        var former = formerReplica(offeringTo: [leader])
        #expect(former.files.keys == [Self.second.file])
        #expect(former.store.keptHistory(at: former.now) == [.run(Self.second)])
        leader = former.peer.removeLast()
        leader.peer = [former]
        leader.pass(.seconds(2))
        #expect(leader.files == whole)
        former.peer = [leader]
        offer(&former)
        #expect(former.files.isEmpty && former.store.orphans.isEmpty)
    }

    @Test(arguments: [true, false])
    func `a kept run of unknown stamp is used only if there was no recovery`(hasOneHistory: Bool) {
        var leader = replica(without: Self.second)
        leader.store.record(hasOneHistory: hasOneHistory, of: Self.group)
        let former = formerReplica(offeringTo: [leader])
        #expect(former.files.keys == [Self.second.file])
        leader.peer = [former]
        leader.pass(.seconds(2))
        #expect((leader.shortfall == nil) == hasOneHistory)
    }

    @Test func `a snapshot does without a run that a replica calls lost`() {
        var new = TestStore()
        new.peer = [replica(without: Self.second)]
        new.expect(3)
        new.pass(.seconds(3))
        #expect(new.arrived != nil)
        #expect(new.shortfall?.flushes == [2...2])
    }

    @Test(arguments: [true, false])
    func `a new replica keeps the last copy that its node has`(hasOneHistory: Bool) {
        var new = TestStore(files: replica().files)
        new.store.record(hasOneHistory: hasOneHistory, of: Self.group)
        new.peer = [replica(without: Self.second)]
        new.expect(3)
        new.pass(.seconds(3))
        #expect(new.files.count == 3 && (new.arrived != nil) == hasOneHistory)
        #expect(new.store.keptHistory(at: new.now) == (hasOneHistory ? [] : [.run(Self.second)]))
    }

    @Test func `an input of a merge that is still there outlasts damage to the merged run`() {
        var store = TestStore { $0.runsMerged = 2 }
        let first = TestStore.name(1...1)
        store.write(1...2)
        // A transfer keeps the input on the disk for a while.
        store.store.receive(
            HistoryMessage(job: HistoryJob(1), .wantPiece(first, offset: 0, count: 1)),
            of: Self.group, from: RunPeer(node: NodeID(2), replica: ReplicaID(2)), at: store.now)
        store.keep(2)
        #expect(store.flushes == [1...2])
        store.files[TestStore.name(1...2).file] = "damaged"
        store.store.beginScrub(at: store.now)
        store.pass(.seconds(30))
        store.measure()
        #expect(store.files[first.file] != nil && store.shortfall?.flushes == [2...2])
    }
}
