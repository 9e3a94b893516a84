import Base
import FaultTesting

/// The nemeses of links, and the checks of their steps.
extension LinkFaults {
    private static let all: [Nemesis.Key] = [.on, .to, .value]
    /// The usual length of a cut. Some cuts end before the nodes give up their connections, and
    /// some after.
    private static let cut = Nemesis.Manner.lasting(500...5_000)

    static let nemeses = [
        Nemesis(.partition, cut, on: .nobody, "cuts the nodes of `on` off from the others"),
        Nemesis(.isolate, cut, "cuts all links of a node"),
        Nemesis(.isolateLeader, cut, on: .leader, "cuts all links of a group's leader"),
        Nemesis(
            .refusingPartition, cut, on: .leader,
            """
            ends a running leader's connections, and refuses new ones. Its followers take it for \
            dead, and elect another leader at once
            """),
        Nemesis(
            .oneWay, cut, keys: all,
            "cuts one direction: a node cannot send (`value` 0) or cannot receive (1)"),
        Nemesis(
            .partialPartition, cut, keys: [.on, .to],
            "cuts the links between `on` and `to`; several steps make bridges and rings"),
        Nemesis(
            .flap, .lasting(4_000...10_000), keys: all,
            "cuts and restores links again and again; each phase lasts `value` ms"),
        Nemesis(.slowLinks, cut, keys: all, "links delay bytes by `value` ms on average"),
        Nemesis(
            .laggingLink, .lasting(LinkLag.lengthMilliseconds), on: .leader, keys: all,
            """
            one link falls up to `value` ms behind, in one direction or both, and is never silent. \
            The delay grows by 2 s each second, and is gone when the fault ends, by default after \
            50 to 60 s
            """),
        Nemesis(
            .narrowLinks, .lasting(2_000...8_000), keys: all,
            "each connection carries `value` bytes a second in each direction"),
        Nemesis(
            .noise, cut, on: .all, keys: all,
            """
            delays bytes as TCP does when `value` % of packets are lost, and others are reordered
            """),
        Nemesis(
            .largeFramesLost, .lasting(8_000...20_000), keys: all,
            """
            a connection stands still once more than `value` bytes come at once, as with a wrong \
            MTU
            """),
        Nemesis(
            .breakConnections, .lasting(1_100...1_500), keys: all,
            "`value` % of a node's connections end, mostly within a frame"),
        Nemesis(
            .flippedByte, .lasting(1_100...1_500), keys: all,
            "one bit flips in `value` % of a node's connections"),
        Nemesis(
            .stallConnections, .lasting(200...2_000), keys: all,
            "`value` % of a node's connections pass nothing for `seconds`, and stay open"),
        Nemesis(
            .loseReplies, .lasting(1_500...3_000),
            """
            a node sends but receives nothing; then its connections are reset, so that it may \
            retry its requests. Use it with the key `opposites`
            """),
        Nemesis(
            .linksStick, .lasting(8_000...12_000), keys: [.on, .to],
            "a node's open connections never pass anything again; new ones work"),
    ]

    /// The ranges from which a missing `value` is drawn.
    static let usualValues: [NemesisKind: ClosedRange<Int64>] = [
        .oneWay: 0...1,
        .flap: 200...2_000,
        .slowLinks: 5...100,
        .laggingLink: LinkLag.peakMilliseconds,
        .narrowLinks: 1_000...10_000,
        .noise: 1...15,
        .largeFramesLost: 1_400...1_400,
        .breakConnections: 25...100,
        .flippedByte: 25...100,
        .stallConnections: 25...100,
    ]

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        let kinds = nemeses.map(\.kind)
        var found = plan.steps.filter { kinds.contains($0.kind) }.compactMap { step in
            problem(of: step, nodesCount: plan.nodes).map {
                PlanFailure.Problem(line: step.line, "\"\(step.kind)\" \($0)")
            }
        }
        for kind in kinds where plan.nodes < 2 && plan.has(kind) {
            found.append(plan.problem(with: "nodes", "\"\(kind)\" needs two nodes or more"))
        }
        if plan.hasBrokenLink, plan.nodes - plan.lateNodes < 3 {
            found.append(plan.problem(with: "brokenLink", "\"brokenLink\" needs a third node"))
        }
        return found
    }

    private static func problem(of step: PlanStep, nodesCount: Int) -> String? {
        var near: [NodeID] = []
        if case .nodes(let nodes)? = step.on { near = nodes }
        if case .nodes(let far)? = step.to, let both = far.first(where: near.contains) {
            return "has \(both) in both \"on\" and \"to\""
        }
        let needsOthers = [.partition, .partialPartition, .laggingLink].contains(step.kind)
        guard step.on == .all || Set(near).count == nodesCount, needsOthers || step.to != nil else {
            return nil
        }
        return "has all nodes in \"on\", so none is on the other side"
    }
}
