import Base
import ChatWire
import FaultTesting
import Settings
import SystemIO

/// Erases accounts and messages, and checks that their texts leave the disks.
final class Erasures: RunPart {
    static let nemeses = [
        Nemesis(
            .erase, .operators, on: .nobody, keys: [.on],
            """
            a new account writes texts, edits and files, some of which are flushed into a history \
            file; another account deletes single messages. Then `user erase` and `storage purge` \
            run. The nodes `on` are down from the erasure until the others have purged
            """)
    ]

    private unowned let run: PlanRun
    /// The texts whose purge was ordered.
    private var erased: [MarkedTexts] = []
    /// Texts that are written before all backups, and erased after them.
    private var backedUp: MarkedTexts?

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        let found = plan.steps.filter { $0.kind == .erase && $0.on == .all }.map {
            PlanFailure.Problem(line: $0.line, "\"erase\" needs a majority that is not in \"on\"")
        }
        let maximum = ReplicaSettings().sealBytes
        guard plan.has(.erase), plan.sealBytes > maximum else { return found }
        let text = "\"erase\" fills a run, so it needs a \"sealBytes\" of at most \(maximum)"
        return found + [plan.problem(with: "sealBytes", text)]
    }

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        do throws(ChaosFailure) {
            var texts = try MarkedTexts(run, random: fault.random)
            try texts.flushHistory()
            try texts.write()
            try texts.search(.written)
            for node in fault.nodes { try run[node].kill(for: fault) }
            try erase(texts)
            // Keep these nodes down until the others have finished their purge.
            if !fault.nodes.isEmpty { try awaitPurge(of: [texts], except: fault.nodes) }
            (fault.tookEffect, fault.detail) = (true, "erased \(texts.author.name)")
            return true
        } catch {
            // Other faults may stop the service, or invalidate tokens and clocks. That only refuses
            // this step.
            switch error {
            case .timedOut, .answered: return fault.refuse("\(error)")
            case .system, .nodeEnded, .interrupted: throw error
            }
        }
    }

    /// Waits for the purges, and records what they have left.
    func finish() throws(ChaosFailure) {
        try awaitPurge(of: erased, except: [])
        for texts in erased { try texts.search(.purged) }
    }

    /// Waits until no file has the texts, at most for `healSeconds`.
    private func awaitPurge(of all: [MarkedTexts], except absent: [NodeID]) throws(ChaosFailure) {
        let end = SystemClock.instant() + .seconds(run.plan.healSeconds)
        for texts in all {
            while try texts.areOnDisk(except: absent), SystemClock.instant() < end {
                try run.turns.pause(.milliseconds(500))
            }
        }
    }

    private func erase(_ texts: MarkedTexts) throws(ChaosFailure) {
        let call = run.begin(.erase, key: texts.author.name, texts.marks)
        do throws(ChaosFailure) {
            try texts.deleteMessages()
            let user = texts.author.user.digits
            for command in [
                ["user", "erase", "--id", user, "--accept-loss"], ["storage", "purge"],
            ] {
                let result = try run.repeatClusterctl(command)
                guard result.isSuccess else { throw .answered(result.summary) }
            }
        } catch {
            run.complete(call, as: .info)
            throw error
        }
        run.complete(call, as: .ok)
        erased.append(texts)
        try texts.search(.erased)
    }

    // MARK: Around a restore

    private var list: String { run.files.folder.path(of: "erasures.jsonl") }

    func writeForBackups() throws(ChaosFailure) {
        backedUp = try MarkedTexts(run, random: run.chance.stream(.nemesis, member: 2))
    }

    /// Erases what the backup has, and exports the list while the old cluster still answers.
    func exportList() throws(ChaosFailure) {
        if let backedUp {
            try backedUp.search(.written)
            try erase(backedUp)
        }
        let result = try run.repeatClusterctl(["erasures", "export", list])
        guard result.isSuccess else { throw .answered("erasures export: \(result.summary)") }
    }

    /// Texts from after `backupBegan` are lost with their accounts, and are not searched again.
    func applyList(after backupBegan: WorldTime) throws(ChaosFailure) {
        try backedUp?.search(.restored)
        erased.removeAll { $0.writtenAt >= backupBegan }
        let call = run.begin(.command, key: "erasures apply")
        let result = try run.clusterctl(
            ["erasures", "apply", list, "--accept-loss"], within: .seconds(300))
        run.complete(call, with: result)
        try finish()
    }
}
