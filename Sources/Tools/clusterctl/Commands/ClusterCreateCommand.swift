import Base
import Configuration

/// `clusterctl cluster create`
struct ClusterCreateCommand: Command {
    static let description = CommandDescription(
        path: ["cluster", "create"], summary: "Writes the files of a new cluster.",
        operands: [
            .init("NAME", help: "the cluster's name, of a-z, 0-9 and \"-\""),
            .init("HOSTS", help: "a name or address for each machine: 10.0.0.1,10.0.0.2,10.0.0.3"),
        ],
        options: [
            .init("--directory", "DIR", help: "where to write the files (default: NAME)"),
            .init(
                NodesPerMachine.flag, "N",
                help: "one node for every two cores is best (default: 1)"),
            .init("--shards", "N", help: "message groups (default: two for each node)"),
        ],
        details: """
            Writes a configuration and new secrets. All machines get the same files. Never replaces
            a file. HOST@ZONE names a node's rack or data centre; give one for all nodes or for none.
            The files are for installed nodes. For scripts/cluster, copy a file of cluster-configs.
            JSON: {file, secretDirectory}.
            """)

    private let cluster: NewCluster
    private let folder: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let name = arguments.operands[0]
        let hosts = arguments.operands[1].split(separator: ",", omittingEmptySubsequences: false)
        let nodesPerHost = try NodesPerMachine.count(in: arguments) ?? 1
        guard nodesPerHost == 1 || Set(hosts).count == hosts.count else {
            throw .usage("with \(NodesPerMachine.flag), name each machine once")
        }
        let nodesCount = hosts.count * nodesPerHost
        guard nodesCount <= ClusterConfiguration.nodesMaximum else {
            throw .usage("a cluster has at most \(ClusterConfiguration.nodesMaximum) nodes")
        }
        let shards = arguments.options["--shards"] ?? String(2 * nodesCount)
        guard let shardsCount = Int(shards) else {
            throw .usage("--shards \(shards): it must be a whole number")
        }
        folder = PathResolver.current.resolve(arguments.options["--directory"] ?? name)
        do throws(ConfigurationFailure) {
            cluster = try NewCluster(
                name: name, hosts: hosts.map(String.init), nodesPerHost: nodesPerHost,
                shardsCount: shardsCount, folder: folder)
        } catch {
            throw .usage(error.problems[0].message)
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let secrets = cluster.configuration.secretDirectory
        do {
            try cluster.save()
            _ = try Secrets.create(secrets)
        } catch {
            throw .bad("\(error)")
        }
        let json: JSONValue = ["file": .text(cluster.file), "secretDirectory": .text(secrets)]
        console.write(options.printsJSON ? json.encoded().line : text)
        return .good
    }

    private var text: String {
        let nodes = cluster.configuration.nodes
        var seen: Set<String> = []
        let starts = nodes.map(\.host).filter { seen.insert($0).inserted }.map { host in
            ("  on \(host):", Launcher.enabling(nodes.filter { $0.host == host }.map(\.id)))
        }
        return """
            Wrote \(NewCluster.fileName) and secrets to \(folder).
            Copy both to \(NewCluster.installedFolder) on each machine, owned by the user rookery. Then:
            \(Table.facts(starts).text)When all nodes run, found the cluster, once: clusterctl cluster init
            Apps on other machines need a certificate in "tls", or their network in "trustedNetworks".

            """
    }
}
