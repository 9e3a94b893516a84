import Base
import BuildInfo
import ClusterNode
import Configuration
import Glibc
import Settings
import SystemIO

/// `chatnode --config FILE --node ID`: runs one node of a cluster until SIGTERM.
enum ChatNodeCommand {
    static let help = """
        usage: chatnode --config FILE --node ID [--json] [--log-level LEVEL]
                        [--connection-threads COUNT]
                        [--recover-coordination TERM] [--keep-log NUMBER]
                        [--halt GROUP:INDEX[:ERA]]

        Runs one node of the cluster that FILE describes, until SIGTERM.

          --config FILE      the cluster's configuration (reference.json5 explains all keys)
          --node ID          the id of this node. If FILE does not name it, the node runs with
                             the file nID.json5 beside FILE
          --json             print the log as JSON, one object a line
          --log-level LEVEL  leave out lines below debug, info, warn or error (default: info)
          --test-echo        for WebSocket test suites: /echo sends every message back
          --test-hand-over   for test suites: the connection threads also take single writes
          --version          print the version and the commit

          --connection-threads COUNT
                            this many threads write to clients, and as many compute TLS handshakes:
                            1 to 64 (default: a quarter of this node's processors, at least 1;
                            the nodes of one host divide its processors)
          --recover-coordination TERM
                            go on from this node's replica of the coordination group alone, after
                            its majority was lost for good
          --halt GROUP:INDEX[:ERA]
                            run without this group, after "crashed while applying GROUP index
                            INDEX [era ERA]". Its log stays as it is. Repeat the option for other
                            groups. After a recovery of the group, the option does nothing
          --keep-log NUMBER  use the log that this node holds back, or has set aside, because a peer
                             remembers more of it. The node logs the number. What only that peer has
                             is given up. Given again, the option does nothing

        The log goes to standard error. After SIGHUP the node reads FILE again and goes on: the
        limits in "gateway", "trustedNetworks" and the secret "bucket" count at once, all else at
        the next start.

        When a majority of the coordination group (g0) is lost for good, no node serves clients.
        Compare g0 on the nodes that are left ("clusterctl groups --json": highest last_term, then
        highest last). Stop all of them. Start the one with the newest log with
        --recover-coordination and the term that it logs as "g0 recovered at term". What was
        committed after the end of its log is lost. Start the others when it is ready, then run
        "clusterctl group recover --all". Given again, the option does nothing: the term is another.

        exit status: 0 after a graceful stop; 2 for wrong arguments; 78 when the configuration,
        the secrets or the data directory do not allow a start, or the cluster refuses or has
        removed the node; 75 when the machine lacks the node's address or cannot resolve its name,
        so a later start may succeed; 70 when the disk or the system failed.

        """

    static func run(_ arguments: [String]) {
        ProcessSignals.deferReloads()
        switch ChatNodeArguments.parse(Array(arguments.dropFirst())) {
        case .help:
            print(help, terminator: "")
        case .version:
            let commit = Build.commit ?? "unknown"
            print("chatnode \(Release.version) (commit \(commit))\(PlantedFault.versionSuffix)")
        case .wrong(let what):
            StandardError.write("chatnode: \(what)\n\n\(help)")
            exit(2)
        case .run(let arguments):
            PlantedFault.plantFromEnvironment()
            start(arguments)
        }
    }

    private static func start(_ arguments: ChatNodeArguments) {
        var printer = ObservationPrinter(node: arguments.node, format: arguments.log)
        let file: NodeFile
        do {
            try ProcessRestart.restoreName()
            file = try NodeFile(of: arguments.node, startingAt: arguments.config)
        } catch {
            refuse("\(error)", arguments)
        }
        let configuration = file.configuration
        // The node notices a changed certificate by its file's version. Take the versions before
        // reading the files, so that a change in between is noticed too.
        let certificateVersions = configuration.tls?.versions ?? []
        let files = StartFiles(of: configuration)
        guard files.failures.isEmpty, let openSSL = files.openSSL else {
            refuse(files.failures.map(\.text).joined(separator: "\n"), arguments)
        }
        for text in files.warnings { printer.print(ShellObservation.secretWarning(reason: text)) }
        guard let node = configuration.node(arguments.node) else {
            let known = configuration.nodes.map(\.id.digits).joined(separator: ", ")
            let what =
                "\(file.path) has no node \(arguments.node.digits): use --node with one of"
                + " \(known), or put \(arguments.node).json5 beside it"
            refuse(what, arguments)
        }
        let share = MachineShare(
            nodesCount: file.nodesCount(on: node.host, startingAt: arguments.config))
        printer.print(
            ShellObservation.configurationRead(
                path: file.path, nodesCount: share.nodesCount, processors: share.processorsCount))
        var settings = shellSettings(node, of: configuration, share, arguments, tls: openSSL)
        settings.curl = files.checkLibrary
        settings.push = files.push
        settings.mail = files.mail
        settings.proxy = files.proxy
        settings.issuers = files.issuers
        let inspection = FileInspection(
            of: node, in: configuration, configurationFile: arguments.config, files: files,
            certificateVersions: certificateVersions)
        let shell: NodeShell
        do throws(ShellFailure) {
            shell = try NodeShell(
                plan: plan(configuration, files.secrets, share, arguments), settings: settings,
                configuration: configuration, certificates: files.certificates,
                inspection: inspection)
        } catch {
            refuse("\(error)", arguments, as: error.isTemporary ? .temporary : .lasting)
        }
        do throws(SystemCallFailure) {
            try shell.run()
        } catch {
            shell.printer.print(ShellObservation.halted(reason: "\(error)"))
            // Exit with 70 and not 78: another start may well succeed, so a supervisor should try
            // it.
            exit(70)
        }
    }

    private static func plan(
        _ configuration: ClusterConfiguration, _ secrets: NodeSecrets, _ share: MachineShare,
        _ arguments: ChatNodeArguments
    ) -> NodePlan {
        var plan = NodePlan(
            cluster: configuration.cluster, node: arguments.node,
            nodes: configuration.descriptions,
            groups: configuration.groups, ring: configuration.ring,
            partitions: configuration.partitions, secrets: secrets,
            settings: configuration.settings.node)
        plan.settings.gateway.passwordWorkersCount = HashingWorkers.count(for: share)
        plan.settings.gateway.servesEcho = arguments.servesEcho
        plan.lostCoordinationTerm = arguments.lostCoordinationTerm
        plan.keptLog = arguments.keptLog
        plan.halts = arguments.halts
        plan.seeds = configuration.seeds.map(\.description)
        plan.replicasCount = configuration.replicas
        plan.commit = Build.commit
        plan.restoreAll = { SharedRestoration.restore($0) }
        return plan
    }

    private static func shellSettings(
        _ node: NodeConfiguration, of configuration: ClusterConfiguration, _ share: MachineShare,
        _ arguments: ChatNodeArguments, tls: OpenSSL
    ) -> ShellSettings {
        let addresses: [(NodePort, SocketAddress)]
        do throws(MissingAddress) {
            // Check the addresses before the log is recovered. Otherwise each of a supervisor's
            // attempts would repeat that slow recovery.
            addresses = try node.listeningAddresses()
        } catch {
            refuse("\(error)", arguments, as: .temporary)
        }
        let threads = arguments.threads(for: share)
        return ShellSettings(
            node: node.id, configurationFile: arguments.config, addresses: addresses,
            dataDirectory: Folder(node.dataDirectory),
            passwordCost: configuration.settings.passwords.hashCost,
            log: arguments.log, descriptors: descriptorBudget(configuration, threads, arguments),
            threads: threads, share: share, tls: tls)
    }

    /// Raises the limit of file descriptors, and divides it between clients and the node's other
    /// needs. If it is too low for `connectionsMaximum`, this warns at the start, before the node
    /// has to reject clients.
    private static func descriptorBudget(
        _ configuration: ClusterConfiguration, _ threads: ConnectionThreads.Options,
        _ arguments: ChatNodeArguments
    ) -> DescriptorBudget {
        let limit: Int
        do throws(SystemCallFailure) {
            limit = try DescriptorLimit.raise()
        } catch {
            refuse("\(error)", arguments)
        }
        let budget = DescriptorBudget(
            limit: limit, otherNodes: configuration.nodesCountMinimum - 1,
            hooks: configuration.settings.node.hooks,
            providersCount: configuration.settings.node.push.providers.count,
            issuersCount: configuration.settings.node.issuers.count,
            mailServersCount: configuration.settings.node.mail == nil ? 0 : 1,
            mailboxesCount: threads.descriptorsCount)
        guard budget.clientsMaximum > 0 else {
            refuse(
                "this process may open only \(limit) descriptors, which leaves none for clients:"
                    + " raise the limit (ulimit -n, LimitNOFILE)", arguments)
        }
        var printer = ObservationPrinter(node: arguments.node, format: arguments.log)
        printer.print(
            ShellObservation.descriptorsFound(limit: limit, clients: budget.clientsMaximum))
        let connections = configuration.settings.node.gateway.connectionsMaximum
        if budget.clientsMaximum < connections {
            printer.print(
                ShellObservation.descriptorsLimited(
                    to: limit, needed: connections + limit - budget.clientsMaximum,
                    connections: connections))
        }
        return budget
    }

    /// The exit statuses of sysexits.h. A supervisor tries again after a temporary refusal.
    private enum Refusal: Int32 {
        case temporary = 75
        case lasting = 78
    }

    /// Ends the process with one log line for each reason why the node does not start.
    private static func refuse(
        _ reasons: String, _ arguments: ChatNodeArguments, as refusal: Refusal = .lasting
    ) -> Never {
        var printer = ObservationPrinter(node: arguments.node, format: arguments.log)
        for reason in reasons.split(separator: "\n") {
            printer.print(ShellObservation.startFailed(reason: String(reason)))
        }
        exit(refusal.rawValue)
    }
}
