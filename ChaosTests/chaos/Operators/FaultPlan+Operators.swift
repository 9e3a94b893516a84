import Base
import FaultTesting

/// Checks of a plan that several operators' steps share.
extension FaultPlan {
    /// Refuses those of `kinds` that the plan wants at random.
    func problems(ifRandom kinds: [NemesisKind]) -> [PlanFailure.Problem] {
        kinds.filter { nemeses?.contains($0) == true }.map {
            problem(with: $0.rawValue, "\"\($0)\" cannot come at random; make it a step")
        }
    }

    /// A problem at the first line that names the nemesis. Its message is that name, followed by
    /// `text`.
    func problem(of kind: NemesisKind, _ text: String) -> PlanFailure.Problem {
        PlanFailure.Problem(
            line: steps.first { $0.kind == kind }?.line ?? lines[kind.rawValue],
            "\"\(kind)\" \(text)")
    }

    /// Refuses those of `kinds` that the plan has, if it starts with fewer than three nodes. They
    /// restart nodes, which `--may-stop` would never allow.
    func problemsOfRestarts(by kinds: [NemesisKind]) -> [PlanFailure.Problem] {
        guard firstNodes.count < 3 else { return [] }
        return kinds.filter(has).map {
            problem(
                of: $0, "restarts nodes while the others serve, so it needs three from the start")
        }
    }

    /// The nodes that run from the beginning.
    var firstNodes: [NodeID] { (0..<nodes - lateNodes).map { NodeID(UInt16($0 + 1)) } }
}
