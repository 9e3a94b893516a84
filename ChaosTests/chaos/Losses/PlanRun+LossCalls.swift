import Base
import FaultTesting
import SystemIO

/// Records what the checkers of backups, losses and erasures read.
extension PlanRun {
    /// - Returns: the index of the call.
    func begin(_ kind: LossCall, key: String, _ input: JSONValue = .null) -> Int {
        // A loss and an erasure get a caller of their own, because they overlap other calls.
        let caller = kind == .loss || kind == .erase ? "operator" : "witness"
        return history.begin(Call(kind.rawValue, key: key, input, by: caller, at: now))
    }

    func complete(_ call: Int, as outcome: Call.Outcome, _ output: JSONValue = .null) {
        let now = now
        history.calls[call].complete(outcome, output, at: now)
    }

    func complete(_ call: Int, with result: Command.Result) {
        complete(
            call, as: result.isSuccess ? .ok : .fail,
            result.isSuccess ? .null : .text(result.summary))
    }

    /// Retries a command until it succeeds, for as long as a `Witness` retries a call.
    func repeatClusterctl(_ arguments: [String]) throws(ChaosFailure) -> Command.Result {
        let end = SystemClock.instant() + Witness.timeout
        while true {
            let result = try clusterctl(arguments)
            if result.isSuccess || SystemClock.instant() >= end { return result }
            try turns.pause(.milliseconds(500))
        }
    }

    /// Records a command that must succeed, and stops the run if it fails.
    func require(_ name: String, _ command: () throws(ChaosFailure) -> Command.Result)
        throws(ChaosFailure)
    {
        let call = begin(.command, key: name)
        let result = try command()
        complete(call, with: result)
        guard result.isSuccess else { throw .answered("\(name) failed") }
    }

    func require(_ name: String, _ arguments: [String]) throws(ChaosFailure) {
        try require(name) { () throws(ChaosFailure) in
            try clusterctl(arguments, within: .seconds(300))
        }
    }
}
