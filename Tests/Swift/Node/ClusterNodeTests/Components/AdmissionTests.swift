import Base
import ClusterNode
import NodeRoster
import Placement
import Testing

@Suite("The answer to a call")
struct AdmissionTests {
    private let node = NodeID(4)
    private let caller = NodeRegistration(host: "new", zone: "", incarnation: Incarnation(7))

    private func facts(with record: NodeRecord, format: ClusterFormat = .third) -> AdmissionFacts {
        var roster = Roster()
        roster[node] = record
        var facts = AdmissionFacts(
            known: roster, format: format, files: FileHashes(hooks: 1, appKeys: 2, tokens: 3))
        facts.current = roster
        return facts
    }

    @Test("tells a removed node so, also without a current tree")
    func removed() {
        var facts = facts(with: NodeRecord(caller, state: .gone))
        facts.current = nil
        #expect(facts.decide(on: caller, of: node).answer == .removed)
    }

    @Test("changes the addresses of a record, and keeps its state")
    func moved() {
        var moved = caller
        moved.peerAddress = "elsewhere:7000"
        let decision = facts(with: NodeRecord(caller, state: .draining)).decide(on: moved, of: node)
        #expect(decision.write == NodeRecord(moved, state: .draining))
    }

    @Test("writes nothing before format 3")
    func oldFormat() {
        let decision = facts(with: NodeRecord(), format: .second).decide(on: caller, of: NodeID(5))
        #expect(decision.answer == .format(.second) && decision.write == nil)
    }

    @Test("is read as it was written")
    func bytes() throws {
        let facts = facts(with: NodeRecord(caller))
        let answers: [Admission] = [
            .admitted(facts.known), .later(Roster()), .removed, .alive(Incarnation(3), at: "a:1"),
            .format(.second), .otherFiles(facts.files), .full, .otherClusterID,
        ]
        for answer in answers { #expect(try Admission(decoding: answer.encoded()) == answer) }
    }

    @Test(
        "gives a record only to an empty node, or to one with the cluster id's nonce",
        arguments: [
            (.unknown, true), (ClusterID(origin: 0, nonce: 7), true), (.legacy, false),
            (ClusterID(origin: 0, nonce: 8), false), (ClusterID(origin: 5), false),
        ] as [(ClusterID, Bool)])
    func ids(id: ClusterID, isTaken: Bool) {
        var (facts, caller) = (self.facts(with: NodeRecord(), format: .fourth), self.caller)
        (facts.ids, caller.files) = ((ClusterID(origin: 0, nonce: 7), id), facts.files)
        let decision = facts.decide(on: caller, of: NodeID(5))
        #expect(decision.answer == (isTaken ? .later(facts.known) : .otherClusterID))
        #expect((decision.write != nil) == isTaken)
    }

    @Test(
        "does not end a misfit for a removed namesake, and tells an earlier program what it reads")
    func misfits() {
        var (facts, caller) = (
            self.facts(with: NodeRecord(state: .gone), format: .fourth), self.caller
        )
        facts.ids = (ClusterID(origin: 5, nonce: 7), .legacy)
        #expect(facts.decide(on: caller, of: node).answer == .otherClusterID)
        caller.formats = .first ... .third
        #expect(facts.decide(on: caller, of: node).answer == .format(.oldestServed))
    }

    @Test(
        "names the format of its links to a program that lacks it",
        arguments: [3, 4, 5, 6] as [UInt8], [ClusterFormat.sixth, .oldestServed, .newest])
    func earlierProgram(newest: UInt8, format: ClusterFormat) {
        var (facts, caller) = (self.facts(with: NodeRecord(), format: format), self.caller)
        facts.ids = (ClusterID(origin: 0, nonce: 7), .unknown)
        caller.formats = .first...ClusterFormat(newest)
        #expect(facts.decide(on: caller, of: node).answer == .format(max(format, .oldestServed)))
    }

    @Test(
        "admits the replacement of a lost node while the cluster waits for its upgrade",
        arguments: [ClusterFormat.third, .fourth, .fifth, .sixth])
    func replacement(format: ClusterFormat) {
        let facts = facts(with: NodeRecord(caller), format: format)
        #expect(facts.decide(on: caller, of: node).answer == .admitted(facts.known))
    }

    @Test(arguments: [
        (ClusterFormat.fourth, UInt16(100)), (.fifth, 256), (.sixth, 256), (.seventh, 512),
    ])
    func `takes as many nodes as the format allows`(format: ClusterFormat, limit: UInt16) {
        var (facts, caller) = (self.facts(with: NodeRecord(), format: format), self.caller)
        (caller.files, caller.formats) = (facts.files, ClusterFormat.supported)
        for id in 1..<limit { facts.current?[NodeID(id)] = NodeRecord() }
        #expect(facts.decide(on: caller, of: NodeID(999)).write != nil)
        facts.current?[NodeID(limit)] = NodeRecord()
        #expect(facts.decide(on: caller, of: NodeID(999)).answer == .full)
    }
}
