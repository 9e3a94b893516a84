import Base
import ChatWire
import FaultTesting
import Testing

private func at(_ seconds: Double) -> WorldTime { WorldTime(nanoseconds: Int64(seconds * 1e9)) }

/// Three nodes that are ready and vote in all groups, for 200 s. The tests add what goes wrong.
private struct Run: Sendable {
    var record = RunRecord(plan: FaultPlan(name: "test"), history: History(), log: FaultLog())

    init() {
        let nodes = record.plan.nodeIDs
        record.log.loadBegan = at(1)
        record.log.faultsEnded = at(150)
        record.log.healing = FaultLog.Healing(at: at(152), complaints: [])
        record.log.nodeSightings = nodes.map { .init($0, at: at(0), .ready) }
        record.log.groupSightings = record.plan.groups.map {
            .init($0, at: at(0), leader: nodes[0], voters: nodes)
        }
        record.log.listings = (0..<66).map {
            .init(times: at(3 * Double($0))...at(3 * Double($0) + 1), [])
        }
        probe(0, 1...2, .ok)
        send(1...2)
    }

    func finding(_ checker: String) throws -> Finding {
        try #require(Verdict(record).findings.first { $0.checker == checker })
    }

    mutating func fault(
        _ kind: NemesisKind, on nodes: UInt16..., from began: Double, to ended: Double
    ) {
        var fault = FaultLog.Fault(
            PlanStep(kind, atMilliseconds: 0), isPlanned: true, began: at(began))
        (fault.ended, fault.harmed, fault.tookEffect) = (at(ended), nodes.map { NodeID($0) }, true)
        record.log.faults.append(fault)
    }

    mutating func see(_ node: UInt16, _ state: FaultLog.NodeSighting.State, from time: Double) {
        record.log.nodeSightings.append(.init(NodeID(node), at: at(time), state))
    }

    mutating func probe(_ index: Int, _ times: ClosedRange<Double>, _ outcome: Call.Outcome) {
        var call = Call(Probe.op, key: "g100", by: "probe", at: at(times.lowerBound))
        call.node = index
        call.complete(outcome, at: at(times.upperBound))
        record.history.calls.append(call)
    }

    /// The probes of n3 fail from 20 s on, and one succeeds after so many seconds.
    mutating func failProbes(for seconds: Int) {
        for second in 20..<20 + seconds { probe(2, Double(second)...Double(second) + 0.1, .info) }
        probe(2, Double(20 + seconds)...Double(20 + seconds), .ok)
    }

    /// At 10 s, g100000 with these voters takes the place of g1.
    mutating func succeedAccounts(on voters: UInt16...) {
        let voters = voters.map { NodeID($0) }
        record.log.groupSightings += [
            .init(ReplicaGroupID(100_000), at: at(10), leader: voters[0], voters: voters),
            .init(ReplicaGroupID(1), at: at(11), leader: nil, voters: []),
        ]
    }

    /// A request that begins at 20 s and takes 6 s at each of these nodes.
    mutating func request(at indices: Int...) {
        for (place, index) in indices.enumerated() {
            let began = Double(20 + 6 * place)
            record.history.attempts.append(
                .init(
                    client: 0, node: index, request: at(20), times: at(began)...at(began + 6),
                    status: nil))
        }
    }

    mutating func send(
        _ times: ClosedRange<Double>,
        _ outcome: History.Send.Outcome = .accepted(
            seq: SequenceNumber(2), ord: 1, isDuplicate: false)
    ) {
        var send = History.Send(
            client: 0, user: UserID(1), chat: ChatID(1), id: ClientMessageID(high: 0x7000, low: 1),
            text: "m", invoked: at(times.lowerBound))
        (send.completed, send.outcome) = (at(times.upperBound), outcome)
        record.history.sends.append(send)
    }

    mutating func list(_ code: String, of nodes: UInt16..., during times: ClosedRange<Double>) {
        let problem = FaultLog.Problem(code, nodes: nodes.map { NodeID($0) }, text: "")
        record.log.listings = record.log.listings.map {
            let isDuring = $0.times.overlaps(at(times.lowerBound)...at(times.upperBound))
            return .init(times: $0.times, $0.problems + (isDuring ? [problem] : []))
        }
    }

    /// The process of n1 ends at 20 s.
    mutating func end(
        _ request: FaultLog.ProcessEnd.Request, status: Int32? = nil, signal: Int32? = nil
    ) {
        record.log.ends.append(
            .init(NodeID(1), at: at(20), request, exitCode: status, signal: signal))
    }
}

@Suite("The checkers of service")
private struct ServiceCheckerTests {
    struct Scenario: CustomTestStringConvertible, Sendable {
        enum Result { case passes, violates, doubts }

        let result: Result
        let testDescription: String
        let change: @Sendable (inout Run) -> Void

        init(_ result: Result, _ name: String, _ change: @escaping @Sendable (inout Run) -> Void) {
            self.result = result
            testDescription = name
            self.change = change
        }

        func check(_ checker: String) throws {
            var run = Run()
            change(&run)
            let finding = try run.finding(checker)
            #expect(finding.violations.isEmpty == (result != .violates), "\(finding.violations)")
            #expect(finding.doubts.isEmpty == (result != .doubts), "\(finding.doubts)")
            #expect(finding.violations.allSatisfy { $0.times != nil })
        }
    }

    static let waits = [
        Scenario(.passes, "a short pause") { $0.failProbes(for: 9) },
        Scenario(.violates, "one node serves nobody") { $0.failProbes(for: 11) },
        Scenario(.doubts, "one group refuses every probe") {
            var call = Call(Probe.op, key: "g101", by: "probe", at: at(1))
            call.complete(.fail, at: at(2))
            $0.record.history.calls.append(call)
        },
        Scenario(.violates, "a probe is never answered") { $0.probe(2, 20...31, .info) },
        Scenario(.violates, "another node is harmed") {
            $0.failProbes(for: 11)
            $0.fault(.isolate, on: 1, from: 19, to: 60)
        },
        Scenario(.violates, "a retired group needs no majority") {
            $0.succeedAccounts(on: 1, 2, 3)
            $0.failProbes(for: 11)
            $0.fault(.isolate, on: 1, from: 19, to: 60)
        },
        Scenario(.passes, "a successor of the membership group has no majority") {
            $0.succeedAccounts(on: 1)
            $0.failProbes(for: 11)
            $0.fault(.isolate, on: 1, from: 19, to: 60)
        },
        Scenario(.passes, "the node itself is harmed") {
            $0.failProbes(for: 30)
            $0.fault(.isolate, on: 3, from: 19, to: 45)
        },
        Scenario(.violates, "the wait goes on after the harm") {
            $0.failProbes(for: 40)
            $0.fault(.isolate, on: 3, from: 19, to: 45)
        },
        Scenario(.passes, "a majority is harmed") {
            $0.failProbes(for: 30)
            $0.fault(.partition, on: 1, 2, from: 19, to: 45)
        },
        Scenario(.passes, "two nodes are harmed in turn") {
            $0.failProbes(for: 14)
            $0.fault(.pause, on: 1, from: 19, to: 27)
            $0.fault(.pause, on: 2, from: 29, to: 34)
        },
        Scenario(.passes, "the node is catching up") {
            $0.failProbes(for: 30)
            $0.see(3, .down, from: 19)
            $0.see(3, .behind, from: 21)
        },
        Scenario(.violates, "the node never catches up") {
            $0.failProbes(for: 50)
            $0.see(3, .down, from: 19)
            $0.see(3, .behind, from: 21)
        },
        Scenario(.passes, "the group needs the harmed node") {
            $0.failProbes(for: 30)
            $0.fault(.pause, on: 1, from: 19, to: 50)
            $0.record.log.groupSightings.append(
                .init(
                    ReplicaGroupID(rawValue: 100), at: at(9), leader: nil,
                    voters: [NodeID(1), NodeID(3)]))
        },
        Scenario(.passes, "the way around a broken link is harmed") {
            $0.record.plan.hasBrokenLink = true
            $0.probe(0, 20...40, .info)
            $0.fault(.pause, on: 3, from: 19, to: 40)
        },
        Scenario(.passes, "the run itself is held up") {
            $0.failProbes(for: 12)
            $0.record.log.stalls = [at(22)...at(25)]
        },
        Scenario(.violates, "two unharmed nodes fail a request") { $0.request(at: 1, 2) },
        Scenario(.passes, "a request is slow at a harmed node") {
            $0.request(at: 0, 1)
            $0.fault(.pause, on: 1, from: 19, to: 40)
        },
        Scenario(.violates, "a session waits") { $0.send(20...31) },
        Scenario(.passes, "a session may have waited for a harmed node") {
            $0.send(20...35)
            $0.fault(.pause, on: 1, from: 19, to: 60)
        },
        Scenario(.violates, "a session never leaves a harmed node") {
            $0.send(20...60)
            $0.fault(.pause, on: 1, from: 19, to: 60)
        },
        Scenario(.doubts, "all probes are refused") {
            $0.record.history.calls = []
            $0.probe(0, 1...2, .fail)
        },
    ]

    @Test("A majority serves", arguments: waits)
    func majority(_ scenario: Scenario) throws { try scenario.check("MajorityServes") }

    static let healings = [
        Scenario(.passes, "in time") { _ in },
        Scenario(.violates, "a replica stays behind") {
            $0.record.log.healing = .init(at: at(180), complaints: ["n2 is not in step"])
        },
        Scenario(.violates, "too late") {
            $0.record.log.healing = .init(at: at(181), complaints: [])
        },
        Scenario(.passes, "late on a machine that stood still") {
            $0.record.log.healing = .init(at: at(181), complaints: [])
            $0.record.log.stalls = [at(160)...at(165)]
        },
    ]

    @Test("Replicas catch up", arguments: healings)
    func healing(_ scenario: Scenario) throws { try scenario.check("ReplicasCatchUp") }

    static let lists = [
        Scenario(.passes, "a long fault is listed") {
            $0.fault(.stayAway, on: 2, from: 10, to: 100)
            $0.list("node_silent", of: 2, during: 15...100)
        },
        Scenario(.violates, "it is not listed") { $0.fault(.stayAway, on: 2, from: 10, to: 100) },
        Scenario(.violates, "another node is named") {
            $0.fault(.isolate, on: 2, from: 10, to: 100)
            $0.list("node_silent", of: 1, during: 15...100)
        },
        Scenario(.violates, "it is listed too late") {
            $0.fault(.diskStall, on: 2, from: 10, to: 140)
            $0.list("disk_stalled", of: 2, during: 110...140)
        },
        Scenario(.violates, "it leaves the list too early") {
            $0.fault(.diskStall, on: 2, from: 10, to: 140)
            $0.list("disk_stalled", of: 2, during: 15...100)
        },
        Scenario(.passes, "a shorter fault") { $0.fault(.stayAway, on: 2, from: 10, to: 99) },
        Scenario(.passes, "a mild fault") { $0.fault(.slowLinks, on: 2, from: 10, to: 100) },
        Scenario(.violates, "a mild fault that stops a node") {
            $0.fault(.slowLinks, on: 2, from: 10, to: 100)
            $0.see(2, .unready, from: 12)
        },
        Scenario(.violates, "a problem stays") { $0.list("node_silent", of: 2, during: 100...200) },
        Scenario(.passes, "a problem ends late") {
            $0.list("node_silent", of: 2, during: 100...160)
        },
        Scenario(.passes, "the machine's disk is slow") {
            $0.list("disk_slow", of: 2, during: 0...200)
        },
        Scenario(.passes, "the plan's link stays broken") {
            $0.record.plan.hasBrokenLink = true
            $0.list("link_broken", of: 1, 2, during: 0...200)
        },
        Scenario(.violates, "another link stays broken") {
            $0.record.plan.hasBrokenLink = true
            $0.list("link_broken", of: 1, 3, during: 0...200)
        },
        Scenario(.doubts, "there are no lists") { $0.record.log.listings = [] },
    ]

    @Test("The operator is told", arguments: lists)
    func problems(_ scenario: Scenario) throws { try scenario.check("OperatorIsTold") }

    static let ends = [
        Scenario(.passes, "killed") { $0.end(.kill, signal: 9) },
        Scenario(.passes, "stopped") { $0.end(.stop, status: 0) },
        Scenario(.violates, "a crash") { $0.end(.none, signal: 4) },
        Scenario(.violates, "a crash just before the kill") { $0.end(.kill, signal: 4) },
        Scenario(.violates, "killed by the kernel") { $0.end(.none, signal: 9) },
        Scenario(.violates, "a failed stop") { $0.end(.stop, status: 70) },
        Scenario(.violates, "SIGTERM is not handled") { $0.end(.stop, signal: 15) },
        Scenario(.passes, "a stop while the disk hangs") {
            $0.fault(.diskStall, on: 1, from: 5, to: 40)
            $0.end(.stop, status: 70)
        },
        Scenario(.violates, "no start after a wipe") {
            $0.fault(.wipe, on: 1, from: 18, to: 19)
            $0.end(.none, status: 78)
        },
        Scenario(.passes, "no start after a wipe on a full disk") {
            $0.fault(.diskFull, on: 1, from: 5, to: 40)
            $0.fault(.wipe, on: 1, from: 10, to: 11)
            $0.end(.none, status: 78)
        },
        Scenario(.passes, "a failed sync") {
            $0.fault(.failSync, on: 1, from: 19, to: 20)
            $0.end(.none, status: 70)
        },
        Scenario(.violates, "a failed sync with another status") {
            $0.fault(.failSync, on: 1, from: 19, to: 20)
            $0.end(.none, status: 0)
        },
        Scenario(.violates, "a failed sync of another node") {
            $0.fault(.failSync, on: 2, from: 19, to: 20)
            $0.end(.none, status: 70)
        },
        Scenario(.violates, "a failed sync long ago") {
            $0.fault(.failSync, on: 1, from: 5, to: 6)
            $0.end(.none, status: 70)
        },
    ]

    @Test("Nodes end for a reason", arguments: ends)
    func ending(_ scenario: Scenario) throws { try scenario.check("NodesEndForAReason") }

    static let loads = [
        Scenario(.doubts, "no message") { $0.record.history.sends = [] },
        Scenario(.doubts, "most operations fail without a fault") { $0.request(at: 0, 1) },
        Scenario(.passes, "they fail at nodes that join later") {
            $0.request(at: 1, 2)
            $0.record.plan.lateNodes = 2
        },
        Scenario(.passes, "they fail after the first fault") {
            $0.request(at: 0, 1)
            $0.fault(.killAll, on: 1, 2, 3, from: 19, to: 40)
        },
    ]

    @Test("A run without service proves nothing", arguments: loads)
    func load(_ scenario: Scenario) throws { try scenario.check("LoadIsServed") }
}

@Suite struct SlowNodeCheckerTests {
    @Test("sends beside a slow node may take twice their usual time", arguments: [1.9, 2.1])
    func median(seconds: Double) throws {
        var run = Run()
        run.record.plan.hasWideRanges = true
        run.fault(.slowDisk, on: 1, from: 10, to: 60)
        run.record.log.faults[0].step.value = 300
        // Neither the slow node's own probes count, nor those before the others have taken over.
        run.probe(0, 40...50, .ok)
        run.probe(1, 11...21, .ok)
        run.probe(1, 40...40 + seconds, .ok)
        #expect(try run.finding("SlowNodeCostsNothing").violations.count == (seconds > 2 ? 1 : 0))
    }
}
