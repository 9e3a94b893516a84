import Base
import ChatWire
import FaultTesting
import SystemIO

/// The plan's `steadyClients`, which are the load generator of `chaos kills` (`ClusterRun`). They
/// send far more messages than a history can keep. So `HistoryCheck` judges them, and the history
/// gets only the slowest send of each second.
final class SteadyClients: RunPart {
    private static let sendsPerSecondEach = 5
    private static let violationsMaximum = 100

    private unowned let run: PlanRun
    private var load: ClusterRun?

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        guard plan.steadyClients > 0 else { return [] }
        let endsTokens = plan.has(.rotateSecrets)
        guard plan.steadyClients < 6 || plan.usesTLS || endsTokens else { return [] }
        let text = "\"steadyClients\" must be at least 6, without \"tls\" and \"rotateSecrets\""
        return [plan.problem(with: "steadyClients", text)]
    }

    func start() throws(ChaosFailure) {
        let count = run.plan.steadyClients
        guard count > 0 else { return }
        let plan = LoadPlan(
            connectionsCount: count, sendsPerSecond: count * Self.sendsPerSecondEach,
            largestChatMembersCount: min(count, 20), seed: run.options.seed)
        let load = ClusterRun(
            plan, run.files, chatnode: run.options.programs.path(of: "chatnode"), sharing: run.turns
        )
        self.load = load
        usePresentNodes(load)
        try load.createUsers(knowing: run.machines.filter { !$0.isWanted }.map(\.files))
        try load.createChats()
        try load.connectDevices()
        load.beginSending()
    }

    var nextDeadline: Instant? { load?.nextDeadline }

    func advance() throws(ChaosFailure) {
        if !run.hasLoad { load?.endSending() }
        try load?.advance()
    }

    func finish() throws(ChaosFailure) {
        guard let load else { return }
        usePresentNodes(load)
        try run.turns.wait(for: "the steady clients have all answers") { !load.hasUnanswered }
        try load.check()
        try waitForHook(load)
    }

    func close() {
        guard let load else { return }
        for violation in load.violations.prefix(Self.violationsMaximum) {
            run.report(Violation("SteadyMessagesAreWhole", "\(violation)"))
        }
        let (start, now) = (run.instant(.start), SystemClock.instant())
        func times(_ message: SentMessage) -> ClosedRange<WorldTime> {
            let end = if case .acknowledged(_, let at) = message.outcome { at } else { now }
            return WorldTime(
                nanoseconds: (message.sentAt - start).nanoseconds)...WorldTime(
                    nanoseconds: (end - start).nanoseconds)
        }
        let seconds = Dictionary(grouping: load.messages) {
            ($0.sentAt - start).nanoseconds / Nanoseconds.second
        }
        for (_, sent) in seconds.sorted(by: { $0.key < $1.key }) {
            guard let slowest = sent.max(by: { times($0).nanoseconds < times($1).nanoseconds })
            else { continue }
            _ = run.history.begin(
                SendsArePrompt.call(to: slowest.chat, times(slowest), among: sent.count))
        }
    }

    /// Tells the load generator which nodes to ask. It never starts their processes.
    private func usePresentNodes(_ load: ClusterRun) {
        load.nodes = run.machines.filter(\.isWanted).map {
            NodeProcess(
                $0.files, program: $0.programs.path(of: "chatnode"),
                configuration: run.files.configuration)
        }
    }

    /// Waits until the hook has the last message of each chat. `HooksGetEverything` checks that no
    /// earlier entry was left out.
    private func waitForHook(_ load: ClusterRun) throws(ChaosFailure) {
        guard run.plan.isLive else { return }
        var missing: [ChatID: SequenceNumber] = [:]
        for message in load.messages {
            guard let seq = message.receipt?.seq else { continue }
            missing[message.chat] = max(seq, missing[message.chat] ?? seq)
        }
        var seenCount = 0
        _ = try run.turns.holds(within: .seconds(run.plan.healSeconds)) {
            for event in run.history.hook.accepted[seenCount...]
            where event.user == nil && missing[event.chat] == event.seq {
                missing[event.chat] = nil
            }
            seenCount = run.history.hook.accepted.count
            return missing.isEmpty
        }
        for (chat, seq) in missing.sorted(by: { $0.key < $1.key }) {
            run.report(Violation("HooksGetEverything", "\(chat):\(seq) never came"))
        }
    }
}
