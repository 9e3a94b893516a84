import Base
import Configuration

/// `clusterctl config check`
struct ConfigCheckCommand: Command {
    static let description = CommandDescription(
        path: ["config", "check"], summary: "Lists all errors in a configuration file.",
        operands: [.init("FILE", help: "the configuration file")],
        details: """
            Also reads the secrets and certificates as a start does; root reads them as the owner
            of the secrets. Files that do not exist are only a warning. The certificate must fit
            the node given with --node, or else any node. Exits with 1 if nodes would not start or
            the certificate does not fit. If FILE does not list the node of --node, that node's
            own file in the same folder is checked, such as n7.json5.
            JSON: {file, good, problems, warnings}.
            """)

    private struct Findings {
        var problems: [(line: Int?, message: String)] = []
        var warnings: [String] = []
    }

    private let file: String

    init(_ arguments: CommandArguments) { file = Checkout.file(named: arguments.operands[0]) }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let configuration: ClusterConfiguration
        let retired: [String]
        do throws(ConfigurationFailure) {
            var path = file
            if let node = options.node {
                let own = try NodeFile(of: node, startingAt: file)
                (path, configuration) = (own.path, own.configuration)
            } else {
                configuration = try ClusterConfiguration.load(file)
            }
            retired = try RetiredKeys.warnings(inFile: path)
        } catch {
            let findings = Findings(problems: error.problems.map { ($0.line, $0.message) })
            if options.printsJSON { console.write(json(findings)) }
            for problem in error.problems { console.writeError("\(problem)") }
            return .bad
        }
        let nodes = configuration.nodes.filter { options.node == nil || $0.id == options.node }
        guard !nodes.isEmpty else { throw .usage("\(file) has no such node") }
        var findings = Self.checkFiles(of: configuration, for: nodes)
        findings.warnings += retired + configuration.plainTextWarnings()
        if options.printsJSON {
            console.write(json(findings))
        } else if findings.problems.isEmpty {
            console.write(text(configuration))
        }
        for problem in findings.problems { console.writeError(problem.message) }
        for warning in findings.warnings { console.writeError("warning: \(warning)") }
        return findings.problems.isEmpty ? .good : .bad
    }

    /// Checks the secrets and certificates that a node reads at its start.
    private static func checkFiles(
        of configuration: ClusterConfiguration, for nodes: [NodeConfiguration]
    ) -> Findings {
        do throws(SecretsFailure) {
            // Root could read files that a node cannot. So if this process runs as root, it first
            // becomes the owner of the secrets.
            try StartFiles.becomeReader(of: configuration)
        } catch {
            return Findings(warnings: ["secrets and certificates are not checked: \(error)"])
        }
        let files = StartFiles(of: configuration)
        var problems = files.failures.filter { !$0.isMissing }.map(\.text)
        let misfits = nodes.compactMap {
            files.certificates?.misfit(for: $0, nodesCount: configuration.nodes.count)
        }
        // Report a problem only if the certificate fits no node, because each machine may have its
        // own certificate under the same path.
        if misfits.count == nodes.count {
            for misfit in misfits where !problems.contains(misfit) { problems.append(misfit) }
        }
        return Findings(
            problems: problems.map { (nil, $0) },
            warnings: files.failures.filter(\.isMissing).map(\.text) + files.warnings)
    }

    private func text(_ configuration: ClusterConfiguration) -> String {
        "\(file) is valid: cluster \(configuration.cluster), \(configuration.nodes.count) nodes,"
            + " \(configuration.shardsCount) message groups,"
            + " \(configuration.replicas) replicas each\n"
    }

    private func json(_ findings: Findings) -> String {
        var json = JSONWriter()
        json.beginObject()
        json.member("file", file)
        json.member("good", findings.problems.isEmpty)
        json.key("problems")
        json.beginArray()
        for problem in findings.problems {
            json.beginObject()
            json.member("line", ifAny: problem.line.map { Int64($0) })
            json.member("message", problem.message)
            json.endObject()
        }
        json.endArray()
        json.key("warnings")
        json.beginArray()
        for warning in findings.warnings { json.value(warning) }
        json.endArray()
        json.endObject()
        return json.take().line
    }
}
