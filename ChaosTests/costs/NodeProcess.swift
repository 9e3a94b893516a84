import Base
import ClusterNode
import HistoryStorage
import LogStorage
import Placement
import PushWire
import Raft
import Settings

/// A running node. It makes the same calls into the node as `chatnode`'s threads, and only these
/// calls are counted. A turn is one iteration of the node's event loop.
///
/// The script finds `countedLeaderTurn` and `countedWork` in Callgrind's profile by their names.
final class NodeProcess {
    var inbox: [NodeEvent] = []
    var directives: [NodeDirective] = []
    /// When the node needs a turn without an event, in nanoseconds.
    private(set) var deadline: Int64 = 0
    private var instance: NodeInstance
    private var worker: HistoryWorker
    private let meter: Meter
    private var sampledSecond: Int64 = 0
    private var leadsCoordination = false
    private var wasted = SeededRandom(seed: 0)

    init(_ plan: NodePlan, files: StoredFiles, meter: Meter, at moment: Moment) throws {
        let incarnation = UInt64(moment.wall.milliseconds)
        instance = try NodeInstance.start(
            plan, files: files, incarnation: Incarnation(incarnation),
            seed: incarnation << 16 | UInt64(plan.node.rawValue), at: moment, into: &directives)
        worker = HistoryWorker(settings: plan.settings.history)
        self.meter = meter
        instance.beginMonitoring(pages: [], replicasCount: plan.replicasCount ?? plan.nodes.count)
    }

    var status: JSONValue {
        [
            "ready": .bool(instance.isReadyForClients),
            "leads": .array(instance.groups.filter(leads).map { .integer(Int64($0.rawValue)) }),
            "runs": .integer(Int64(instance.groups.flatMap { instance.runs(of: $0) }.count)),
        ]
    }

    func recordLeadership() { leadsCoordination = leads(GroupNumbers.coordination) }

    private func leads(_ group: ReplicaGroupID) -> Bool {
        instance.consensus(of: group)?.role == .leader
    }

    func turn(at moment: Moment) {
        meter.countTurn {
            if leadsCoordination { countedLeaderTurn(at: moment) } else { countedTurn(at: moment) }
        }
    }

    @inline(never) @_optimize(none)
    private func countedLeaderTurn(at moment: Moment) { countedTurn(at: moment) }

    @inline(never)
    private func countedTurn(at moment: Moment) {
        let second = moment.monotonic.nanoseconds / 1_000_000_000
        if second != sampledSecond {
            inbox.append(.diskMeasured(DiskSpace(freeBytes: 1 << 39, totalBytes: 1 << 40)))
            inbox.append(.sampleRequested(logged: []))
        }
        for event in inbox { instance.handle(event, at: moment, into: &directives) }
        inbox.removeAll(keepingCapacity: true)
        if deadline <= moment.monotonic.nanoseconds {
            instance.timeDidAdvance(to: moment, into: &directives)
        }
        instance.endTurn(at: moment, into: &directives)
        sampledSecond = second
        deadline = Self.deadline(of: &instance)?.nanoseconds ?? .max
        for _ in 0..<meter.waste { _ = wasted.next() }
    }

    /// Takes the node by reference: reading a property of a class would copy this large value.
    private static func deadline(of node: inout NodeInstance) -> Instant? { node.nextDeadline }

    /// Does a worker's task. Passwords are not hashed, because a setting decides what that costs.
    @inline(never)
    func countedWork(_ request: WorkRequest, on disk: MemoryDisk) -> WorkResult {
        switch request {
        case .hash(let password): .hashed(password)
        case .verify(let password, let hash): .verified(password == hash)
        case .encode(let snapshot): .encoded(snapshot.encode())
        case .restore(let restoration), .makeSuccessor(let restoration), .diagnose(let restoration):
            .restored(restoration.restore())
        case .release: .released
        case .history(let work): .history(worker.run(work, on: disk))
        case .push: .pushed(PushAnswer(.delivered, reason: ""))
        case .post, .mail, .check, .checkMessage: .failed
        case .bucket: .bucket(.failure("there is no bucket"))
        }
    }
}
