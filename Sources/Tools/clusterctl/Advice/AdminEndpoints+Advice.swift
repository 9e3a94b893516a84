import AdminWire
import Base
import Configuration
import Settings

extension AdminEndpoints {
    /// One node's report on the whole cluster, with advice that fits it.
    func overview() throws(ControlFailure) -> Overview {
        var overview = try read(AdminRoutes.overview())
        overview.problems = fitAdvice(of: overview.problems)
        return overview
    }

    /// Replaces each problem's suggested command with one that fits how this cluster was started
    /// and where its configuration is.
    func fitAdvice(of problems: [Problem]) -> [Problem] {
        problems.map { problem in
            var fitted = problem
            fitted.command = command(for: problem)
            return fitted
        }
    }

    private func command(for problem: Problem) -> String? {
        if let node = problem.node, let code = ProblemCode(rawValue: problem.code) {
            if let command = launcher(of: node)?.command(for: code, on: node) { return command }
            // For a node that does not answer, the other nodes suggest `clusterctl status`, in the
            // hope that this program can tell how to start the node. Here it cannot tell, so
            // suggest nothing.
            if code == .nodeSilent { return nil }
            if code == .restartBlocked, let file {
                return "clusterctl config check \(file.shellWord) --node \(node.digits)"
            }
        }
        // Add `--config` unless `clusterctl` would choose this configuration file by default.
        guard let command = problem.command, command.hasPrefix("clusterctl "), let file,
            file != GlobalOptions.defaultConfig, let operand = Checkout.operand(for: file)
        else { return problem.command }
        return "\(command) --config \(operand.shellWord)"
    }

    /// What has started the node, such as systemd or Docker; nil if that cannot be guessed.
    private func launcher(of node: NodeID) -> Launcher? {
        let evidence = Launcher.Evidence(
            file: file, stateDirectory: configuration.stateDirectory,
            nodes: configuration.nodes.map(\.id))
        let host = places.first { $0.id == node }?.host ?? ""
        return Launcher(of: node, on: host, evidence, exists: Checkout.exists)
    }
}
