import Base
import Configuration
import FaultTesting
import HTTPWire
import Settings
import SystemIO

/// The server behind the hook (webhook) in a plan with `live`. It gets all events. While faults
/// last, it refuses some requests and leaves others without an answer.
final class HookServer: RunPart, SocketOwner {
    private static let name = "app"

    private unowned let run: PlanRun
    private var random: SeededRandom
    private var address: SocketAddress?
    private var decoders: [UInt64: HTTPRequestDecoder] = [:]

    init(_ run: PlanRun) throws(ChaosFailure) {
        self.run = run
        random = run.chance.stream(.process, member: 1)
        guard run.plan.isLive else { return }
        let secret = HexDigits.encode(Bytes(SystemRandom.bytes(32)))
        try system { () throws(SystemCallFailure) in
            try run.files.secrets.replace(Secrets.file(ofHook: Self.name), by: Bytes(secret + "\n"))
        }
        let address = try run.files.takeAddresses(1)[0]
        _ = try run.turns.sockets.listen(on: address, for: self)
        self.address = address
    }

    func configure(_ configuration: inout ClusterFiles.Configuration) {
        guard let address else { return }
        let url = "http://\(address.host):\(address.port)/events"
        configuration.sections.append(
            "hooks: [{ name: \"\(Self.name)\", url: \"\(url)\", events: \(HookSettings.kinds) }]")
    }

    /// From now on the hook must get every entry. A leader starts to track the hook before it does
    /// anything else, and all groups had leaders before the users registered.
    func start() {
        let now = run.now
        if address != nil { run.history.hook.since = now }
    }

    /// Waits for the remaining events. If they stop too early, `HooksGetEverything` reports what is
    /// missing.
    func finish() throws(ChaosFailure) {
        guard address != nil else { return }
        while !run.history.hasAllHookEvents {
            let count = run.history.hook.accepted.count
            let goesOn = try run.turns.holds(within: .seconds(run.plan.healSeconds)) {
                run.history.hook.accepted.count > count
            }
            guard goesOn, run.now < deadline else { return }
            // The check reads the whole history, so let more events arrive first.
            try run.turns.pause(.milliseconds(300))
        }
    }

    /// The end of that wait, in case the cluster resends its events for ever.
    private var deadline: WorldTime {
        let seconds = 10 * run.plan.healSeconds + run.plan.faultSeconds
        return (run.log.faultsEnded ?? .start).advanced(by: seconds * Nanoseconds.second)
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        switch event {
        case .connected: decoders[key] = HTTPRequestDecoder()
        case .closed: decoders[key] = nil
        case .received(let bytes):
            decoders[key]?.append(bytes)
            do {
                while let request = try decoders[key]?.next() { try answer(request, over: key) }
            } catch {
                run.report(Violation("AnswersAreWellFormed", "to the hook: \(error)"))
                hangUp(key)
            }
        }
    }

    private func answer(_ request: HTTPRequest, over key: UInt64) throws(JSONFailure) {
        let isReliable = run.log.faultsBegan == nil || run.log.faultsEnded != nil
        let percentile = isReliable ? 100 : random.below(100)
        if percentile >= 6 { try run.history.hook.accept(request.body) }
        switch percentile {
        case 0..<3: run.turns.sockets.send(HTTPResponse(status: 500).encoded(), over: key)
        case 3..<9: hangUp(key)
        // Rare, because the node waits 15 s for the answer.
        case 9: break
        default: run.turns.sockets.send(HTTPResponse(status: 204).encoded(), over: key)
        }
    }

    private func hangUp(_ key: UInt64) {
        decoders[key] = nil
        run.turns.sockets.close(key)
    }
}
