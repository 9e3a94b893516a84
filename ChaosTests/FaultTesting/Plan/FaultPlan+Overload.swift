extension FaultPlan {
    /// Whether overload is the plan's only fault, so that nothing else can explain an election.
    public var hasOnlyOverloads: Bool {
        ((nemeses ?? []) + steps.map(\.kind)).allSatisfy { $0 == .overload } && !hasWideRanges
            && !hasBrokenLink && lateNodes + splits + accountSplits + nodeChanges == 0
    }

    /// What the plan lacks for a simulated overload. The simulated nodes are then so slow that they
    /// must have little else to do.
    var problemsOfOverloads: [PlanFailure.Problem] {
        guard has(.overload) else { return [] }
        let hasOtherUsers: Bool =
            isLive || coordinationClients + acquaintances > 0 || hasCorrespondents || hasOpposites
            || hasCursors || hasCheck || hasThefts || hasRevocations || hasBucket
        let needs: [(isMet: Bool, what: String)] = [
            (shards == 1, "\"shards\": 1"),
            (healSeconds >= 60, "\"healSeconds\" of 60 or more"),
            (
                operationIntervalMilliseconds >= 80 * Int64(clients),
                "\"operationIntervalMilliseconds\" of 80 or more for each client"
            ),
            (!hasOtherUsers, "a plan without \"live\", ZooKeeper clients or scripted users"),
        ]
        let line: Int? = lines["overload"] ?? steps.first { $0.kind == .overload }?.line
        return needs.filter { !$0.isMet }.map {
            PlanFailure.Problem(line: line, "the simulator's \"overload\" needs \($0.what)")
        }
    }
}
