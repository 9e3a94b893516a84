import Base
import ChatWire
import ClientCore
import FaultTesting
import Glibc
import HTTPWire
import Settings
import SystemIO

/// An operator replaces the key that signs tokens. After each restart, a user of its own presents
/// tokens of both keys to all nodes, for `RotationLogsNobodyOut`.
///
/// Source: security.md, "Secrets".
final class SecretRotation: RunPart {
    static let nemeses = [
        Nemesis(
            .rotateSecrets, .operators, on: .nobody, keys: [],
            """
            the three steps of `clusterctl secrets rotate`, each with a restart of all nodes. \
            Before the last one, the old key is dated back by 30 days
            """)
    ]

    private typealias Token = (key: RotationLogsNobodyOut.Key, bytes: Bytes)

    private static let name = "rotation"
    private static let password = Bytes("correct horse battery staple")

    private unowned let run: PlanRun
    /// A rotation that has stopped halfway leaves nodes that lack a key, so none may follow it.
    private var isHalfway = false

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problemsOfRestarts(by: [.rotateSecrets])
    }

    func start() throws(ChaosFailure) {
        guard run.plan.has(.rotateSecrets) else { return }
        let user = UserRequest(name: Self.name, password: Self.password)
        let request = NodeRequest(.createUser(user), to: run.files.nodes[0].clients)
        // An attempt that was answered with 503 may have created the user.
        for answer in try run.turns.ask([request], "register")
        where ![201, 409].contains(answer.status) {
            throw .answered("register: \(answer.status) \(answer.body.text ?? "")")
        }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard !isHalfway else { return fault.refuse("an earlier rotation has not ended") }
        fault.tookEffect = try rotate(Operator(run, fault))
        isHalfway = !fault.tookEffect
        return true
    }

    private func rotate(_ acting: Operator) throws(ChaosFailure) -> Bool {
        let nodes = acting.present
        var tokens: [Token] = [(.old, try logIn(at: nodes[0]))]
        for phase in ["prepared", "switched", "finished"] {
            if phase == "finished" { try letTokensOfOldKeyExpire() }
            let result = try run.clusterctl(["secrets", "rotate", "--json"])
            guard result.isSuccess,
                result.output.text?.split(separator: "\"").contains(phase[...]) == true
            else { return acting.step.refuse("clusterctl secrets rotate: \(result.summary)") }
            run.say("the change of the secrets is \(phase); restarting the nodes one by one")
            for node in nodes {
                guard try acting.restart(node) else { return false }
                if phase == "switched", node == nodes[0] {
                    tokens.append((.new, try logIn(at: node)))
                }
                if phase == "finished" { try show([(.retired, tokens[0].bytes)], to: [node]) }
                try show(phase == "finished" ? [tokens[1]] : tokens, to: nodes)
            }
        }
        return true
    }

    /// Dates the old key's file back. The rotation's last step waits until all tokens of the old
    /// key have expired, and judges that by the file's age. The workload's clients still have such
    /// tokens, and must log in again.
    private func letTokensOfOldKeyExpire() throws(ChaosFailure) {
        let path = run.files.secrets.path(of: "tokens-previous")
        let lifetime = GatewaySettings().refreshLifetime.nanoseconds / Nanoseconds.second
        let seconds = SystemClock.now().wall.milliseconds / 1_000 - lifetime - 1
        let time = timeval(tv_sec: Int(seconds), tv_usec: 0)
        guard utimes(path, [time, time]) == 0 else {
            throw ChaosFailure(SystemCallFailure("utimes", code: errno, subject: path))
        }
    }

    private func logIn(at node: NodeID) throws(ChaosFailure) -> Bytes {
        let session = SessionRequest(name: Self.name, password: Self.password)
        let request = NodeRequest(.openSession(session), to: run.files[node].clients)
        return try run.turns.ask([request], "log in at \(node)", as: SessionAnswer.self)[0].token
    }

    private func show(_ tokens: [Token], to nodes: [NodeID]) throws(ChaosFailure) {
        for token in tokens {
            let requests = nodes.map {
                NodeRequest(HTTPCall(.ownUser, token: token.bytes), to: run.files[$0].clients)
            }
            for (node, answer) in zip(nodes, try run.turns.askOnce(requests)) {
                guard let status = answer?.status else { continue }
                let call = RotationLogsNobodyOut.call(
                    to: node, signedBy: token.key, status: status, at: run.now)
                _ = run.history.begin(call)
            }
        }
    }
}
