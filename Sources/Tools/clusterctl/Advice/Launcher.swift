import AdminWire
import Base
import Configuration

/// What has started a node, and so which commands start it again and show its log.
///
/// A node cannot know how a silent node was started, so its problems suggest only commands that
/// work everywhere. `fitAdvice` replaces them, from evidence on this machine that needs no answer
/// of a node.
public enum Launcher: Hashable, Sendable {
    /// `scripts/cluster`. `config` is its operand CONFIG, or nil for the default.
    case script(config: String?, log: String)
    case kubernetes(pod: String, namespace: String)
    /// The package's `compose.yaml`, whose services have the names of the nodes.
    case compose
    case docker
    case systemd
    /// Somebody ran `chatnode` directly, with this configuration file.
    case byHand(file: String)

    /// What `clusterctl` sees of a cluster without asking a node, since the node may be down.
    public struct Evidence: Sendable {
        /// The path of the configuration file; nil if `--address` is used instead.
        let file: String?
        let stateDirectory: String
        /// The nodes that the file names.
        let nodes: [NodeID]

        public init(file: String?, stateDirectory: String, nodes: [NodeID]) {
            (self.file, self.stateDirectory, self.nodes) = (file, stateDirectory, nodes)
        }
    }

    /// Guesses how the node was started; nil if there is no evidence.
    ///
    /// - Parameter exists: whether this machine has a file.
    public init?(of node: NodeID, on host: String, _ seen: Evidence, exists: (String) -> Bool) {
        // The Helm chart names hosts POD.SERVICE.NAMESPACE.svc.DOMAIN.
        let labels = host.split(separator: ".").map(String.init)
        if labels.count > 3, labels[3] == "svc" {
            self = .kubernetes(pod: labels[0], namespace: labels[2])
        } else if let script = Self.script(of: node, seen, exists: exists) {
            self = script
        } else if Self.isInstalled(seen, exists: exists) {
            let isInContainer =
                ["/.dockerenv", "/run/.containerenv"].contains(where: exists)
                && !exists("/run/systemd/system")
            self = !isInContainer ? .systemd : host == "\(node)" ? .compose : .docker
        } else if let file = seen.file {
            // If the file does not name the node, the command shows the word "FILE".
            self = .byHand(file: seen.nodes.contains(node) ? file : "FILE")
        } else {
            return nil
        }
    }

    /// Recognizes `scripts/cluster` by its files. It keeps `n1.log` in the state directory, and
    /// `n4.added` if it wrote that node's configuration file.
    private static func script(
        of node: NodeID, _ seen: Evidence, exists: (String) -> Bool
    ) -> Launcher? {
        let stem = "\(seen.stateDirectory)/\(node)"
        guard let file = seen.file, exists("\(stem).log") else { return nil }
        // A file that the script wrote for an added node is not the CONFIG with which the script
        // starts the cluster. The command then shows the word "CONFIG".
        let isAddedFile = seen.nodes.contains { exists("\(seen.stateDirectory)/\($0).added") }
        let startsWithFile = !isAddedFile && (seen.nodes.contains(node) || exists("\(stem).added"))
        return .script(
            config: startsWithFile ? Checkout.operand(for: file) : "CONFIG", log: "\(stem).log")
    }

    /// Whether the cluster uses the folders of the installed package.
    private static func isInstalled(_ seen: Evidence, exists: (String) -> Bool) -> Bool {
        guard let file = seen.file else { return exists(NewCluster.installedFolder) }
        return file.hasPrefix(NewCluster.installedFolder + "/")
            || seen.stateDirectory == NewCluster.installedStateDirectory
    }

    /// The command that starts installed nodes, now and after each boot.
    static func enabling(_ nodes: [NodeID]) -> String {
        "systemctl enable --now " + nodes.map { "rookery@\($0.digits)" }.joined(separator: " ")
    }

    /// The command to try first for this problem of `node`; nil if that command does not depend on
    /// how the node was started.
    public func command(for code: ProblemCode, on node: NodeID) -> String? {
        let installedFile = "\(NewCluster.installedFolder)/\(NewCluster.fileName)"
        if code == .nodeSilent { return startOrStatusCommand(of: node) }
        if code == .replicaDamaged || code == .nodeNotReady { return logCommand(of: node) }
        guard let shell = containerShell(of: node) else { return nil }
        if code == .restartBlocked { return "\(shell) clusterctl config check \(installedFile)" }
        guard code == .diskFull || code == .diskFullSoon else { return nil }
        return "\(shell) df -h --output=avail,iavail \(NewCluster.installedStateDirectory)"
    }

    /// The command that starts the node, or that shows why its supervisor has not restarted it.
    private func startOrStatusCommand(of node: NodeID) -> String {
        switch self {
        case .script(let config, _):
            "scripts/cluster start-node \(node.digits)" + (config.map { " \($0.shellWord)" } ?? "")
        case .kubernetes(let pod, let namespace):
            "kubectl --namespace \(namespace.shellWord) describe pod \(pod.shellWord)"
        case .compose: "docker compose start \(node)"
        case .docker: "docker start rookery"
        case .systemd: "systemctl status rookery@\(node.digits)"
        case .byHand(let file): "chatnode --config \(file.shellWord) --node \(node.digits)"
        }
    }

    private func logCommand(of node: NodeID) -> String? {
        switch self {
        case .script(_, let log): "tail --lines 40 \(log.shellWord)"
        case .kubernetes(let pod, let namespace):
            "kubectl --namespace \(namespace.shellWord) logs \(pod.shellWord) --container node"
        case .compose: "docker compose logs \(node)"
        case .docker: "docker logs rookery"
        case .systemd: "journalctl -u rookery@\(node.digits)"
        case .byHand: nil
        }
    }

    /// The words that run a command in the node's container; nil if it has none.
    private func containerShell(of node: NodeID) -> String? {
        switch self {
        case .kubernetes(let pod, let namespace):
            "kubectl --namespace \(namespace.shellWord) exec \(pod.shellWord) --container node --"
        case .compose: "docker compose exec \(node)"
        case .docker: "docker exec rookery"
        case .script, .systemd, .byHand: nil
        }
    }
}

extension String {
    /// Quoted if necessary, so that a printed command can be pasted.
    var shellWord: String {
        let isPlain = allSatisfy { $0.isLetter || $0.isNumber || "-_./".contains($0) }
        return isPlain ? self : "'" + map { $0 == "'" ? "'\\''" : "\($0)" }.joined() + "'"
    }
}
