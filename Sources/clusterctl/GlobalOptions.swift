import Base
import Configuration
import Glibc

/// The options that every command accepts.
struct GlobalOptions {
    static let described: [CommandDescription.Option] = [
        .init("--config", "FILE", help: "the cluster's configuration (default: \(defaultConfig))"),
        .init("--node", "ID", help: "query this node alone"),
        .init(
            "--timeout", "SECONDS", help: "how long a node may take to answer (default: 5 or 12)"),
        .init("--json", help: "print JSON"),
        .init("--watch", help: "repeat a command that only reads, every 2 seconds"),
        .init("--help", help: "print this help"),
    ]
    /// The example in a checkout; elsewhere the installed cluster, if there is one.
    static let defaultConfig = {
        let example = "cluster-configs/three-nodes.json5"
        let isInstalled =
            access(example, F_OK) != 0 && access(NewCluster.installedFolder, F_OK) == 0
        return isInstalled ? "\(NewCluster.installedFolder)/\(NewCluster.fileName)" : example
    }()

    let config: String
    let node: NodeID?
    /// Nil for the default, which depends on the request.
    let timeout: Duration?
    let printsJSON: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        config = arguments.options["--config"] ?? Self.defaultConfig
        node = try arguments.id("--node", "a node's number")
        timeout = try arguments.seconds("--timeout")
        printsJSON = arguments.has("--json")
    }

    func configuration() throws(ControlFailure) -> ClusterConfiguration {
        do throws(ConfigurationFailure) {
            return try ClusterConfiguration.load(config)
        } catch {
            throw .usage("\(error)\nSet the cluster's configuration with --config FILE.")
        }
    }

    func endpoints() throws(ControlFailure) -> AdminEndpoints {
        let configuration = try configuration()
        return try AdminEndpoints(configuration, only: node, timeout: timeout)
    }
}

extension CommandArguments {
    /// A duration of more than zero and at most one day.
    func seconds(_ option: String) throws(ControlFailure) -> Duration? {
        guard let text = options[option] else { return nil }
        guard let seconds = Double(text), seconds > 0, seconds <= 86_400 else {
            throw .usage("\(option) \(text): it must be a number of seconds up to 86400")
        }
        return .seconds(seconds)
    }

    func id<ID: Identifier>(_ option: String, _ what: String) throws(ControlFailure) -> ID? {
        guard let text = options[option] else { return nil }
        return try Self.id(text, what)
    }

    /// Reads `4`, or `c4` as tables print it.
    static func id<ID: Identifier>(_ text: String, _ what: String) throws(ControlFailure) -> ID {
        let digits = text.hasPrefix(ID.symbol) ? String(text.dropFirst(ID.symbol.count)) : text
        guard let id = ID(digits: digits) else {
            throw .usage("\"\(text)\" is not \(what), such as 1 or \(ID.symbol)1")
        }
        return id
    }
}
