import AdminWire
import Base
import FaultTesting
import SystemIO

/// The course of a run:
///
///     start ──▶ calm ──▶ faults ──▶ healing under load ──▶ writing ──▶ reading ──▶ ending
extension PlanRun {
    /// The time under load before the first fault.
    private static let calm = Duration.seconds(3)

    /// Runs the plan to its end. If the run has to stop, its record says that it proves nothing.
    ///
    /// - Returns: false if a signal has interrupted the run.
    func run() -> Bool {
        var isWhole = true
        do throws(ChaosFailure) {
            try begin()
            try injectFaults()
            try settle()
            for part in parts { try part.finish() }
            try schedule.performEnding()
        } catch {
            log.doubts.append("the run stopped: \(error)")
            isWhole = error != .interrupted
        }
        log.doubts += schedule.doubts
        for part in parts {
            do throws(ChaosFailure) { try part.close() } catch { log.doubts.append("\(error)") }
        }
        return isWhole
    }

    private func begin() throws(ChaosFailure) {
        _ = try writeConfiguration(for: nil)
        var folders = [operatorsPrograms]
        if options.programs != operatorsPrograms { folders.append(options.programs) }
        for folder in folders {
            let version = try start(folder.path(of: "chatnode"), ["--version"])
            let text = try version.wait(within: .seconds(10), turns).output.text ?? ""
            log.versions.append(String(text.prefix { $0 != "\n" }))
        }
        // Nodes of the previous release found the cluster without an order.
        _ = try turns.holds(within: .seconds(60)) {
            watch.areAllEmpty || watch.isReady() || !log.ends.isEmpty
        }
        if watch.areAllEmpty {
            let orders = machines.filter(\.isWanted).map {
                request(AdminRoutes.foundCluster(), to: $0.id)
            }
            _ = try turns.ask(orders, "the order to found the cluster")
        }
        _ = try turns.holds(within: .seconds(60)) { watch.isReady() || !log.ends.isEmpty }
        if let end = log.ends.first {
            throw .nodeEnded(
                end.node, how: "it does not start; see \(files[end.node].observations)")
        }
        guard watch.isReady() else { throw .timedOut("all nodes are ready") }
        say("the cluster of \(members.count.counting("node")) is ready; clients begin to chat")
        (hasLoad, log.loadBegan) = (true, now)
        clients.take(.begin)
        try turns.wait(for: "all users have logged in") { clients.workload.hasAllUsers }
        for part in parts { try part.start() }
        try turns.pause(Self.calm)
    }

    private func injectFaults() throws(ChaosFailure) {
        log.faultsBegan = now
        say("the faults begin; the plan's `at` counts from now")
        schedule.begin()
        while !schedule.isOver {
            try schedule.performOperatorsStep()
            try turns.pause(.milliseconds(20))
        }
        try schedule.endAll()
        log.faultsEnded = now
        say("all faults have ended; waiting for the cluster to recover")
    }

    private func settle() throws(ChaosFailure) {
        try heal()
        while parts.contains(where: \.needsLoad) { try turns.pause(.milliseconds(200)) }
        hasLoad = false
        say("each client writes once more, and reads all its chats")
        clients.workload.finishOperations()
        try complete("complete all operations")
        // Check the pushes before anybody writes again, because a later message would hide a
        // missing push.
        try complete("show all messages") {
            clients.workload.unshownMessage ?? clients.workload.wrongPresence
        }
        clients.take(.sendOnceMore)
        try complete("write once more")
        clients.take(.readEverything)
        try complete("read everything")
        clients.workload.finishSessions()
    }

    /// Waits until all requests have answers, and nothing is `missing`.
    private func complete(_ what: String, missing: () -> String? = { nil }) throws(ChaosFailure) {
        var (answered, since) = (history.attempts.count { $0.status ?? 500 < 500 }, now)
        let latest = now.advanced(
            by: (plan.faultSeconds + 20 * plan.healSeconds) * Nanoseconds.second)
        while !clients.workload.isIdle || !clients.workload.hasCaughtUp || missing() != nil {
            try turns.pause(.milliseconds(100))
            // A long history takes long to read, so the time counts from the last answer.
            // Clients that get answers and never finish must still end the run.
            let count = history.attempts.count { $0.status ?? 500 < 500 }
            if count > answered, now < latest { (answered, since) = (count, now) }
            guard now > since.advanced(by: plan.healSeconds * Nanoseconds.second) else { continue }
            let text = "\(plan.healSeconds) s without faults were not enough to \(what)"
            report(
                Violation("WorkCompletes", "\(text): \(missing() ?? clients.workload.unfinished)"))
            throw .timedOut("the clients \(what)")
        }
    }
}
