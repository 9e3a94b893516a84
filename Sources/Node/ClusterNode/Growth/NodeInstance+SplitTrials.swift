import Base
import Controller
import HistoryStorage
import NodeReplicas
import Settings

/// Connects `SplitTrials` to the replicas and to a worker. A *trial* splits a copy of a large
/// group's state, to find out whether a real split would make it smaller.
extension NodeInstance {
    /// Begins a trial for a group that this node leads and whose size is over a limit. Call it once
    /// a second.
    mutating func beginSplitTrialIfDue() {
        for group in ledGroups {
            let size = GroupSize(of: group, in: replicas, history: history)
            guard size.isOverLimit(of: group, plan.settings.controller), tables.maySplit(group),
                replicas.isCaughtUpLeader(of: group), let share = tables.share(of: group)
            else { continue }
            let format = replicas.loggedRules(of: group)?.format ?? .first
            let subject = SplitTrials.Subject(group: group, size: size, format: format)
            guard reconciler.read({ $0.trials.isDue(subject) }), let state = trialState(of: group)
            else { continue }
            reconciler.call { $0.trials.begin(SplitTrial(share: share, state: state), of: subject) }
        }
    }

    private func trialState(of group: ReplicaGroupID) -> SplitTrial.State? {
        let runBytes = history.runs(of: group).reduce(0) { $0 + $1.bytes }
        return replicas.withMachine(of: group) { SplitTrial.State.messages($0, runBytes: runBytes) }
            ?? replicas.withMembership(of: group) { SplitTrial.State.accounts($0) }
    }

    mutating func carryOutSplitTrial(into directives: inout [NodeDirective]) {
        guard let trial = reconciler.call({ $0.trials.takeTrial() }) else { return }
        // Nothing is restored: a trial only uses the same kind of job, see `SplitTrial`.
        startWork(.restore(trial), for: .splitTrial, into: &directives)
    }

    /// Whether the last trial has shown that a split would reduce what is over a limit.
    func wouldSplitRelieve(_ group: ReplicaGroupID, of size: GroupSize) -> Bool {
        guard let gain = reconciler.read({ $0.trials.gain(of: group) }) else { return false }
        return size.isRelieved(by: gain, of: group, plan.settings.controller)
    }
}
