import Base
import ClusterNode
import FaultTesting
import HTTPWire

/// The clients of a plan with `revocations`, one for each way to revoke a token. They act side by
/// side, since one call may wait for most of a fault.
///
/// This type only records what happens, and `RevocationsHold` judges the records.
struct Revokers: Caller {
    /// A request that waits for its response.
    private struct Call {
        let node: Int
        let processNumber: UInt32
        /// Nil if the node is down.
        let connection: ConnectionID?
        let began: WorldTime
        let givesUpAt: WorldTime
        /// Whether the node can answer alone. It then must, unless a fault affects that node.
        let needsNoOtherNode: Bool
    }

    private struct Client {
        var script: Revoker
        var calls: [Call] = []
        var sendsAt: WorldTime
        /// When the first request of this stage was sent.
        var stageBegan: WorldTime?
        /// The nodes that were down or slow for a request of this stage. Retries avoid them.
        var slowNodes: [Int] = []
    }

    /// The timeout of all requests but the revoking ones.
    private static let shortTimeout: Int64 = 2 * Nanoseconds.second
    /// Longer than a node waits before it answers `timeout`.
    private static let longTimeout: Int64 = 12 * Nanoseconds.second
    private static let retryDelay: Int64 = 200 * Nanoseconds.millisecond
    /// The mean time for which a client holds a token before it revokes it. So most clients have
    /// one when a fault begins, and revoke it before a node that is cut off has fenced itself.
    private static let meanPause: Int64 = 1_500 * Nanoseconds.millisecond

    var world: Simulation
    var random: SeededRandom
    private var records: [RevocationRecord] = []
    private var scriptsCount: Int = 0
    /// Whether a lagging link is the only fault of the run.
    private let onlyLags: Bool

    /// The time from which the run has no fault other than a lagging link.
    private var calmFrom: WorldTime { onlyLags ? .start : world.cluster.earliestEndOfFaults }

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 24)
        let kinds: [NemesisKind] = world.nemesis.kinds + world.plan.steps.map(\.kind)
        let plan: FaultPlan = world.plan
        let isDisturbed: Bool =
            plan.grows || plan.lateNodes > 0 || plan.hasWideRanges || plan.hasRollingUpgrade
        onlyLags = !isDisturbed && kinds.allSatisfy { $0 == .laggingLink }
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        while world.phase == .faults, !cluster.members.allSatisfy(world.serves), step() {}
        var clients: [Client] = RevocationRecord.Way.allCases.map { newClient($0) }
        while !clients.isEmpty, step() {
            for index in clients.indices.reversed() {
                try advance(&clients[index])
                guard clients[index].script.stage == .done else { continue }
                let record: RevocationRecord = clients.remove(at: index).script.record
                records.append(record)
                if world.phase == .faults { clients.append(newClient(record.way)) }
            }
        }
        judge()
    }

    private mutating func newClient(_ way: RevocationRecord.Way) -> Client {
        scriptsCount += 1
        return Client(script: Revoker(way, name: "revoker-\(scriptsCount)"), sendsAt: world.now)
    }

    /// Reports the first violation of each rule for each way.
    private mutating func judge() {
        for way in RevocationRecord.Way.allCases {
            var reported: [String] = []
            for record in records where record.way == way {
                let found: [Violation] = RevocationsHold.violations(
                    in: record, calmFrom: calmFrom, countingIn: &cluster.tally)
                for violation in found where !reported.contains(violation.checker) {
                    reported.append(violation.checker)
                    cluster.violations.append(violation)
                }
            }
        }
    }

    // MARK: Requests

    private mutating func advance(_ client: inout Client) throws(Violation) {
        for index in client.calls.indices.reversed() where hasEnded(client.calls[index]) {
            try finish(client.calls.remove(at: index), of: &client)
        }
        guard client.calls.isEmpty, client.script.stage != .done, client.sendsAt <= world.now else {
            return
        }
        client.stageBegan = client.stageBegan ?? world.now
        if client.script.isProbing { probe(&client) } else { attempt(&client) }
    }

    private mutating func probe(_ client: inout Client) {
        for node in 0..<world.nodesCount {
            client.calls.append(
                begin(client.script.request, at: node, timeout: Self.shortTimeout, isLocal: true))
            guard client.script.stage == .probeAfter, let read = client.script.chatRequest else {
                continue
            }
            client.calls.append(begin(read, at: node, timeout: Self.shortTimeout, isLocal: false))
        }
    }

    /// Some clients give up on their first revoking attempt early, as after a lost connection.
    private mutating func attempt(_ client: inout Client) {
        let all: [Int] = Array(0..<world.nodesCount)
        let quick: [Int] = all.filter { !client.slowNodes.contains($0) }
        let node: Int = random.choice(of: quick.isEmpty ? all : quick)
        let waitsLong: Bool =
            client.script.stage == .revoke
            && (!client.script.record.attempts.isEmpty || random.chance(0.6))
        let timeout: Int64 = waitsLong ? Self.longTimeout : Self.shortTimeout
        client.calls = [begin(client.script.request, at: node, timeout: timeout, isLocal: false)]
    }

    private mutating func begin(_ request: Request, at node: Int, timeout: Int64, isLocal: Bool)
        -> Call
    {
        let connection: ConnectionID? = cluster.beginDirectCall(request, to: node)
        return Call(
            node: node, processNumber: cluster.nodes[node].processNumber, connection: connection,
            began: world.now, givesUpAt: world.now.advanced(by: timeout), needsNoOtherNode: isLocal)
    }

    // MARK: Responses

    private func hasEnded(_ call: Call) -> Bool {
        guard let connection = call.connection else { return true }
        return cluster.directCalls[connection]?.response != nil || call.givesUpAt <= world.now
            || !cluster.isCurrentProcess(call.node, call.processNumber)
    }

    private mutating func finish(_ call: Call, of client: inout Client) throws(Violation) {
        let response: HTTPResponse? = call.connection.flatMap {
            cluster.directCalls.removeValue(forKey: $0)?.response
        }
        let isSound: Bool = onlyLags && !cluster.lag.touchedNodes.contains(call.node)
        let exchange: RevocationRecord.Exchange = RevocationRecord.Exchange(
            node: call.node, times: call.began...world.now, status: response?.status,
            mustBeServed: call.needsNoOtherNode && isSound)
        let stage: Revoker.Stage = client.script.stage
        world.recordLine(
            "\(client.script.name) (\(client.script.record.way)) \(stage) at \(exchange)")
        if stage == .revoke { client.script.record.attempts.append(exchange) }
        if client.script.isProbing {
            client.script.record.probes.append(exchange)
            if client.calls.isEmpty { client.script.enterNextStage() }
        } else if let response, response.isDefinite {
            try client.script.receive(response)
        } else {
            try prepareRepeat(of: call, by: &client)
        }
        guard client.script.stage != stage else { return }
        (client.stageBegan, client.slowNodes) = (nil, [])
        if client.script.stage == .revoke {
            client.sendsAt = world.now.advanced(by: random.delay(around: Self.meanPause))
        }
        if client.script.stage == .probeAfter { recordRevocation(by: client.script) }
    }

    private mutating func prepareRepeat(of call: Call, by client: inout Client) throws(Violation) {
        // Creating the chat is not retried. It may need the lagging link, and the script can do
        // without a chat.
        if client.script.stage == .createChat { return client.script.enterNextStage() }
        client.script.abandonAttempt()
        let began: WorldTime = client.stageBegan ?? call.began
        if world.now > RevocationsHold.deadline(after: began, calmFrom: calmFrom) {
            if client.script.stage == .revoke { return client.script.enterNextStage() }
            let text: String = "\(client.script.request) gets no answer since \(began):"
            throw Violation("WorkCompletes", text + world.unfinished)
        }
        // A node that is down refuses at once, and a removed one does so for ever. So it counts as
        // slow too, or retries would prefer it.
        if call.connection == nil || call.began.advanced(by: Self.shortTimeout) <= world.now {
            client.slowNodes.append(call.node)
        }
        client.sendsAt = world.now.advanced(by: Self.retryDelay)
    }

    /// Hands the token to `RevokedTokens`, which tries it again at each node that is fenced now, as
    /// soon as that node serves.
    private mutating func recordRevocation(by script: Revoker) {
        if let user = script.user { cluster.revoked.add(script.token, of: user) }
        let isAccepted: Bool = script.record.confirmation?.isAccepted == true
        cluster.count(isAccepted ? .revocationsAccepted : .revocationsFoundDone)
        if world.now < cluster.lag.lagsUntil { cluster.count(.revocationsWhileLagging) }
    }
}
