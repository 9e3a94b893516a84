import AdminWire
import Backup
import Base
import Configuration
import HTTPWire
import SystemIO

/// The real nodes and the system's clock, as the module `Backup` uses them.
struct LiveBackupEnvironment: BackupEnvironment {
    private let endpoints: AdminEndpoints

    init(_ endpoints: AdminEndpoints) { self.endpoints = endpoints }

    var cluster: String { endpoints.configuration.cluster }
    var nodes: [NodeID] { endpoints.nodes.map(\.id) }
    var now: Moment { SystemClock.now() }

    func ask(_ nodes: [NodeID], _ request: AdminRequest, wait: AnswerWait) throws -> [BackupAnswer]
    {
        let asked: AdminEndpoints =
            switch wait {
            case .group: endpoints
            case .node(let limit): endpoints.limited(to: limit)
            }
        let chosen = endpoints.nodes.filter { nodes.contains($0.id) }
        return try asked.ask(all: chosen, AdminCall<Bytes>(request: request)).map(Self.answer)
    }

    func ask(_ node: NodeID, each requests: [AdminRequest]) throws -> [BackupAnswer] {
        guard let chosen = endpoints.node(node) else { unreachable("\(node) is no known node") }
        let calls = requests.map { AdminCall<Bytes>(request: $0) }
        return try endpoints.ask(chosen, each: calls).map(Self.answer)
    }

    func pause(_ duration: Duration) throws { try clusterctl.pause(duration) }

    func randomNumber() -> UInt64 { SystemRandom.seed() }

    private static func answer(_ answer: NodeAnswer) -> BackupAnswer {
        BackupAnswer(of: answer.node.id, answer.outcome.map { ($0.status, $0.body) })
    }
}

extension ControlFailure {
    /// The failure for an error of the module `Backup`, or for one that has passed through it.
    init(ofBackup error: any Error) {
        self =
            switch error {
            case let failure as ControlFailure: failure
            case let failure as AdminCallFailure: failure.asControlFailure()
            case is OtherClusterName: .usage("\(error)")
            default: .bad("\(error)")
            }
    }
}

/// Runs code of the module `Backup`, and turns its errors into failures of the command.
func translating<Value>(_ body: () throws -> Value) throws(ControlFailure) -> Value {
    do {
        return try body()
    } catch {
        throw ControlFailure(ofBackup: error)
    }
}
