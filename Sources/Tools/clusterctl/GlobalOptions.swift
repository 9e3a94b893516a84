import Base
import Configuration
import Glibc
import SystemIO

/// The options that every command accepts.
struct GlobalOptions {
    static let described: [CommandDescription.Option] = [
        .init("--config", "FILE", help: "the cluster's configuration (default: \(defaultConfig))"),
        .init("--address", "HOSTS", help: "admin ports in place of a file, such as 10.0.0.1:9081"),
        .init("--token-file", "FILE", help: "the admin token: the file \"admin\" of the secrets"),
        .init("--node", "ID", help: "query this node alone"),
        .init(
            "--timeout", "SECONDS", help: "how long a node may take to answer (default: 5 to 60)"),
        .init("--json", help: "print JSON, also for an error"),
        .init("--watch", help: "repeat a command that only reads, every 2 seconds"),
        .init("--help", help: "print this help"),
    ]
    /// The default configuration: the sample file if the working directory is a checkout of
    /// Rookery's repository, and elsewhere the file of the installed cluster, if there is one.
    static let defaultConfig = {
        let example = Checkout.defaultSample
        let isInstalled =
            access(example, F_OK) != 0 && access(NewCluster.installedFolder, F_OK) == 0
        return isInstalled ? "\(NewCluster.installedFolder)/\(NewCluster.fileName)" : example
    }()

    /// The path of the configuration file.
    let config: String
    /// False if only an address is given, and no configuration file.
    let hasFile: Bool
    /// The text of `--address` or `ROOKERY_ADDRESS`. It is parsed later, so that a wrong variable
    /// does not stop commands that need no cluster.
    let address: (text: String, source: String)?
    let tokenFile: String?
    let node: NodeID?
    /// Nil for the default, which depends on the request.
    private(set) var timeout: Duration?
    let printsJSON: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let named = arguments.options["--config"]
        config = named.map(Checkout.file(named:)) ?? Self.defaultConfig
        let inEnvironment = named == nil ? Self.variable("ROOKERY_ADDRESS") : nil
        address =
            arguments.options["--address"].map { ($0, "--address") }
            ?? inEnvironment.map { ($0, "ROOKERY_ADDRESS") }
        hasFile = named != nil || address == nil
        tokenFile = arguments.options["--token-file"]
        node = try arguments.id("--node", "a node's number")
        timeout = try arguments.seconds("--timeout")
        printsJSON = arguments.has("--json")
    }

    /// Nil if the environment variable is not set, or empty.
    static func variable(_ name: String) -> String? {
        getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// Loads the configuration file, for commands that cannot work without it.
    func configuration() throws(ControlFailure) -> ClusterConfiguration {
        // Do not fall back to the default file, which may be that of another cluster than the
        // address leads to.
        if let address, !hasFile {
            throw .usage(
                "this command reads the cluster's configuration, which \(address.source) does not"
                    + " give: add --config FILE")
        }
        do throws(ConfigurationFailure) {
            return try ClusterConfiguration.load(config)
        } catch {
            throw .usage("\(error)\nSet the cluster's configuration with --config FILE.")
        }
    }

    /// These options with a longer default timeout, for a request that the node carries out in
    /// several writes of up to 10 s each.
    var forSeveralWrites: GlobalOptions {
        var options = self
        options.timeout = timeout ?? .seconds(60)
        return options
    }

    func endpoints() throws(ControlFailure) -> AdminEndpoints {
        try AdminEndpoints(ClusterAccess(self), only: node, timeout: timeout)
    }

    /// Like `endpoints()`, but it asks the addresses again until one answers or `deadline` has
    /// passed.
    func endpoints(waitingUntil deadline: Instant) throws(ControlFailure) -> AdminEndpoints {
        while true {
            do throws(ControlFailure) {
                return try endpoints()
            } catch {
                let isTemporary = error.status == .unreachable || error.code == "not_ready"
                guard isTemporary, SystemClock.instant() < deadline else { throw error }
            }
            try pause(.milliseconds(200))
        }
    }
}

extension CommandArguments {
    /// A duration of more than zero and at most one day, such as `90`, `5m` or `1h30m`.
    func seconds(_ option: String) throws(ControlFailure) -> Duration? {
        guard let text = options[option] else { return nil }
        guard let seconds = Double(text) ?? Quantity.seconds(in: text), seconds > 0,
            seconds <= 86_400
        else {
            throw .usage(
                "\(option) \(text): it must be a number of seconds up to 86400,"
                    + " or a time such as 90s, 5m or 1h30m")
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
