import ClusterNode
import LogStorage
import Testing
import Base

/// Node 1 and what its peers tell it.
private struct Guarded {
    static let own = Incarnation(50)
    static let peer = Incarnation(9)
    static let start = Instant(nanoseconds: 0)
    var instance: RollbackGuard
    var hasActed = false

    init(
        saved: LogMarks? = nil, frame: UInt64?, hasReplicas: Bool = false,
        peers: [NodeID] = [NodeID(2), NodeID(3)],
        _ change: (inout RollbackGuard.Circumstances) -> Void = { _ in }
    ) {
        var found = RollbackGuard.Circumstances()
        change(&found)
        instance = RollbackGuard(
            saved: saved, frame: frame, hasReplicas: hasReplicas, peers: peers, found,
            at: Self.start)
    }

    static func report(
        _ remembered: ReportedMark?, frame: UInt64 = 70, began: UInt64 = 60, hasActed: Bool = true
    ) -> LogReport {
        LogReport(
            mark: LogMark(log: 1, frame: frame), began: LogMark(log: 1, frame: began),
            hasActed: hasActed, ofReceiver: remembered, running: SortedMap())
    }

    mutating func hear(_ node: UInt16, _ report: LogReport) -> [RollbackGuard.Directive] {
        instance.receive(
            report, from: NodeID(node), Self.peer, own: Self.own, hasActed: hasActed,
            at: Self.start)
        return instance.takeDirectives()
    }
}

@Suite("The guard against rolled-back disks")
struct RollbackGuardTests {
    private let earlier = Incarnation(40)

    private func remembered(log: UInt32 = 1, _ frame: UInt64) -> ReportedMark {
        ReportedMark(LogMark(log: log, frame: frame), by: earlier)
    }

    private func verdict(_ mark: LogMark, by witness: UInt16 = 2) -> RollbackVerdict {
        RollbackVerdict(number: Guarded.own.rawValue, witness: NodeID(witness), remembered: mark)
    }

    /// Such a log looks new, but has the ids of replicas that have voted since. They would return
    /// as voters that have forgotten everything.
    @Test("leaves a log that was copied before it had a number, and after it had replicas")
    func unnumbered() {
        var node = Guarded(frame: nil, hasReplicas: true)
        #expect(node.hear(2, Guarded.report(remembered(log: 0, 3))) == [])
        let later = remembered(log: 2, 90)
        let directives = node.hear(3, Guarded.report(later))
        #expect(directives == [.leaveLog(verdict(later.mark, by: 3))])
    }

    @Test("lets a node take part once all peers have answered or are known to be gone")
    func whole() {
        var node = Guarded(frame: 100)
        #expect(!node.instance.takesPart)
        #expect(node.hear(2, Guarded.report(remembered(100))) == [])
        node.instance.peerIsSilent(NodeID(3))
        #expect(node.instance.takeDirectives() == [.takePart])
        #expect(node.instance.takesPart)
    }

    @Test("does not wait for silent peers for longer than a second")
    func silence() {
        var node = Guarded(frame: 100)
        #expect(node.instance.nextDeadline == Guarded.start + RollbackGuard.answerTimeout)
        node.instance.timeDidAdvance(to: Guarded.start + RollbackGuard.answerTimeout)
        #expect(node.instance.takesPart)
        var alone = Guarded(frame: 5, peers: [])
        #expect(alone.instance.takeDirectives() == [.takePart])
    }

    @Test("leaves a log of which a peer remembers more, also if the peer comes a little later")
    func rolledBack() {
        let mark = LogMark(log: 1, frame: 101)
        let expected: [RollbackGuard.Directive] = [.leaveLog(verdict(mark))]
        var asking = Guarded(frame: 100)
        #expect(asking.hear(2, Guarded.report(remembered(101))) == expected)
        #expect(!asking.instance.takesPart)
        var late = Guarded(frame: 100)
        late.instance.timeDidAdvance(to: Guarded.start + .seconds(1))
        _ = late.instance.takeDirectives()
        #expect(late.hear(2, Guarded.report(remembered(101))) == expected)
        // Once it has voted or acknowledged, it cannot take that back.
        var active = Guarded(frame: 100)
        active.instance.timeDidAdvance(to: Guarded.start + .seconds(1))
        _ = active.instance.takeDirectives()
        active.hasActed = true
        #expect(active.hear(2, Guarded.report(remembered(101))) == [])
        #expect(active.instance.takesPart)
    }

    @Test("does not mind what peers have heard of the present process")
    func presentProcess() {
        var node = Guarded(frame: 100)
        let present = ReportedMark(LogMark(log: 1, frame: 120), by: Guarded.own)
        #expect(node.hear(2, Guarded.report(present)) == [])
    }

    @Test("gives a new log the next number, so that the old disk is recognized")
    func numbers() throws {
        var new = Guarded(frame: nil)
        _ = new.hear(2, Guarded.report(remembered(log: 3, 500)))
        #expect(new.hear(3, Guarded.report(nil)).count == 1)
        #expect(!new.instance.takesPart)
        new.instance.didSave()
        #expect(new.instance.takeDirectives() == [.takePart])
        #expect(new.instance.began == LogMark(log: 4, frame: 0))
        // An empty disk ends what was decided about the log before it.
        var after = Guarded(saved: LogMarks(log: 1, isLeft: true), frame: nil, peers: [])
        guard case .save(let marks)? = after.instance.takeDirectives().first else {
            Issue.record("no number is saved")
            return
        }
        #expect(marks == LogMarks(log: 2))
        var old = Guarded(saved: LogMarks(log: 3), frame: 900)
        let directives = old.hear(2, Guarded.report(remembered(log: 4, 20)))
        #expect(directives == [.leaveLog(verdict(LogMark(log: 4, frame: 20)))])
    }

    @Test("keeps a node aside if its peers have gone on with an older disk, also after a restart")
    func standsAside() throws {
        var saved = LogMarks(log: 1)
        saved.peers[NodeID(2)] = remembered(65)
        var node = Guarded(saved: saved, frame: 100)
        let directives = node.hear(2, Guarded.report(remembered(90), frame: 80, began: 60))
        let mark = LogMark(log: 1, frame: 65)
        #expect(directives.first == RollbackGuard.Directive.foundRolledBack(NodeID(2), mark))
        guard case .save(let marks)? = directives.last else {
            Issue.record("nothing is saved: \(directives)")
            return
        }
        #expect(marks.isLeft)
        #expect(marks.peers[NodeID(2)]?.mark == mark)
        var next = Guarded(saved: marks, frame: 100)
        next.instance.timeDidAdvance(to: Guarded.start + .seconds(5))
        #expect(!next.instance.takesPart)
        // A peer that has not acted yet leaves its own log instead.
        var first = Guarded(saved: saved, frame: 100)
        let report = Guarded.report(remembered(90), frame: 60, began: 60, hasActed: false)
        #expect(first.hear(2, report) == [])
    }

    @Test("saves what it heard ten seconds later, and later still after a peer's start")
    func saves() {
        var node = Guarded(frame: 100)
        _ = node.hear(2, Guarded.report(nil))
        _ = node.hear(3, Guarded.report(nil))
        let due = Guarded.start + .seconds(10)
        #expect(node.instance.nextDeadline == due)
        node.instance.peerReached(75, NodeID(2), Guarded.peer, at: Guarded.start + .seconds(4))
        node.instance.peerReached(99, NodeID(3), earlier, at: Guarded.start + .seconds(4))
        #expect(node.instance.nextDeadline == due)
        node.instance.timeDidAdvance(to: due)
        guard case .save(let marks)? = node.instance.takeDirectives().last else {
            Issue.record("nothing is saved")
            return
        }
        #expect(marks.peers[NodeID(2)]?.mark == LogMark(log: 1, frame: 75))
        #expect(marks.peers[NodeID(3)]?.mark == LogMark(log: 1, frame: 70))
        #expect(node.instance.nextDeadline == nil)
    }

    // MARK: Format 4

    private let id = ClusterID(origin: 0, nonce: 7)
    private let groups = [ReplicaGroupID(0), ReplicaGroupID(100)]

    /// Its log has two groups. Its marks have a verdict if `remembered` is given.
    private func member(remembered: LogMark? = nil, keepsLog: Bool = false) -> Guarded {
        var saved = LogMarks(log: 1)
        saved.verdict = remembered.map { verdict($0) }
        return Guarded(saved: saved, frame: 100) {
            ($0.clusterID, $0.groups, $0.keepsLog) = (id, groups, keepsLog)
        }
    }

    private func releasing(_ group: ReplicaGroupID, log: UInt32 = 1) -> LogReport {
        var report = Guarded.report(remembered(log: log, 101))
        report.released = [group]
        return report
    }

    @Test("saves its verdict, and leaves the log only when each of its groups has released it")
    func release() {
        var node = member()
        let found = verdict(remembered(101).mark)
        var saved = LogMarks(log: 1)
        (saved.clusterID, saved.verdict) = (id, found)
        #expect(node.hear(2, Guarded.report(remembered(101))) == [.save(saved), .wait(found)])
        for _ in 0..<2 { #expect(node.hear(3, releasing(groups[0])) == []) }
        node.instance.timeDidAdvance(to: Guarded.start + .seconds(5))
        #expect(node.instance.phase == .waiting)
        #expect(node.hear(2, releasing(groups[1])) == [.leaveLog(found)])
    }

    @Test("waits again after a restart, also if no peer objects")
    func savedVerdict() {
        var node = member(remembered: remembered(101).mark)
        for peer: UInt16 in [2, 3] { _ = node.hear(peer, Guarded.report(nil)) }
        node.instance.timeDidAdvance(to: Guarded.start + .seconds(60))
        #expect(node.instance.phase == .waiting)
    }

    @Test("numbers a kept log above all that peers remember, without the groups that went on")
    func keeps() throws {
        var node = member(remembered: remembered(log: 2, 101).mark, keepsLog: true)
        #expect(node.hear(3, releasing(groups[1], log: 4)) == [])
        #expect(node.instance.nextDeadline == Guarded.start + .seconds(3))
        node.instance.timeDidAdvance(to: Guarded.start + .seconds(3))
        let directives = node.instance.takeDirectives()
        #expect(directives.first == .keepLog(except: [groups[1]]))
        guard case .save(let marks)? = directives.last else {
            Issue.record("nothing is saved: \(directives)")
            return
        }
        #expect(marks.log == 5 && marks.verdict == nil && !node.instance.takesPart)
        node.instance.didSave()
        #expect(node.hear(3, Guarded.report(remembered(log: 4, 101))) == [.takePart])
    }

    @Test("does not leave a log that it is told to keep, even if all groups went on")
    func keepsReleasedLog() {
        var node = member(remembered: remembered(101).mark, keepsLog: true)
        for group in groups { #expect(node.hear(3, releasing(group)) == []) }
        node.instance.timeDidAdvance(to: Guarded.start + .seconds(3))
        let directives = node.instance.takeDirectives()
        #expect(directives.first == .keepLog(except: groups))
    }

    @Test("does not hold the report of a second process against the first one")
    func secondProcess() {
        var node = Guarded(frame: 100)
        _ = node.hear(2, Guarded.report(nil))
        #expect(node.hear(3, Guarded.report(nil)) == [.takePart])
        node.instance.receive(
            Guarded.report(nil, frame: 80, began: 80, hasActed: false), from: NodeID(2),
            Incarnation(10), own: Guarded.own, hasActed: false, at: Guarded.start)
        #expect(node.hear(2, Guarded.report(nil, frame: 90)) == [])
    }
}
