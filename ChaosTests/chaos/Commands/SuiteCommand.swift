import Base
import Configuration
import Settings
import SystemIO

/// `chaos kills`, `ring` and `rolling`: fixed runs with many connections, which measure pauses.
enum SuiteCommand {
    static let help = """
        usage: chaos kills [--sends 20000 | --kills N] [--how kill|stop|transfer]
                           [--stay-away SECONDS] [--connections 50] [--rate 600]
                           [--config FILE] [--seed N] [--keep]
               chaos ring  [--connections 3000] [--rate 400] [--pace 500]
                           [--config FILE] [--seed N] [--keep]
               chaos rolling [--connections 50] [--rate 600] [--config FILE] [--seed N] [--keep]

        kills starts a cluster and sends messages over WebSocket connections. Every 3 s it kills the
        leader of a group with SIGKILL and starts it again. At the end it kills all nodes at once
        and reads every chat back from each node. No acknowledged message may be lost, duplicated or
        out of order.

        ring starts five nodes and clients that keep sending, each connected to its home node. It
        stops one node, and starts it again when the others have taken over its arcs and clients.
        Only the necessary arcs may move, clients may move no faster than configured, and every send
        must succeed.

        rolling restarts every node of a cluster that serves clients, one after the other. Meanwhile it
        changes a limit, adds a node, removes another, and restarts all nodes once more. The checks at
        the end are those of kills.

          --sends N        number of messages to send
          --kills N        kill this many leaders, and send until then
          --how WAY        kill: SIGKILL (default). stop: SIGTERM and restart, as in an update.
                           transfer: transfer the leadership of one group. At the end all nodes are
                           killed in any case
          --stay-away N    start killed nodes again after N seconds, and report the longest silence
                           of a connected device meanwhile. Default: at once
          --connections N  WebSocket connections, each of a different user
          --rate N         sends per second, over all connections
          --pace N         clients that a node may relocate per second
          --config FILE    take the number of nodes and the settings from this file, but not its
                           ports and directories. Default: three or five nodes, cheap password
                           hashes, no rate limits
          --seed N         choose chats, texts and victims from this seed
          --keep           keep the nodes' files

        exit status: 0 no violation found, 1 violation or failed run, 2 wrong arguments.

        """

    /// - Returns: the exit status.
    static func run(_ arguments: [String]) -> Int32 {
        switch SuiteArguments.parse(arguments, seed: SystemRandom.seed() >> 32) {
        case .help:
            print(help, terminator: "")
            return 0
        case .wrong(let what):
            StandardError.write("chaos: \(what)\n\n\(help)")
            return 2
        case .run(let arguments): return run(arguments) ? 0 : 1
        }
    }

    private static func run(_ arguments: SuiteArguments) -> Bool {
        do {
            let configuration = try arguments.config.map(ClusterConfiguration.load)
            let chatnode = try Folder.ofThisProgram().path(of: "chatnode")
            try DescriptorLimit.raise()
            return switch arguments.suite {
            case .kills:
                ChaosSuite.kills(
                    killPlan(arguments),
                    draft(
                        configuration, nodesCount: 3, configuration?.settings ?? ownSettings()),
                    chatnode: chatnode)
            case .ring: ring(arguments, configuration, chatnode: chatnode)
            case .rolling: rolling(arguments, configuration, chatnode: chatnode)
            }
        } catch {
            StandardError.write("chaos: \(error)\n")
            return false
        }
    }

    private static func killPlan(_ arguments: SuiteArguments) -> KillPlan {
        var plan = KillPlan(seed: arguments.seed)
        plan.way = arguments.way
        plan.killsCount = arguments.killsCount
        plan.absence = .seconds(arguments.absenceSeconds ?? 0)
        plan.sendsCount = arguments.sendsCount ?? plan.sendsCount
        plan.connectionsCount = arguments.connectionsCount ?? plan.connectionsCount
        plan.sendsPerSecond = arguments.sendsPerSecond ?? plan.sendsPerSecond
        plan.keepsFiles = arguments.keepsFiles
        return plan
    }

    private static func ring(
        _ arguments: SuiteArguments, _ configuration: ClusterConfiguration?, chatnode: String
    ) -> Bool {
        var settings = configuration?.settings ?? ownSettings()
        if configuration == nil {
            // A client that gave up on a dead node and connected elsewhere stays there for this
            // delay. The default of 30 s would only make the run longer.
            settings.node.gateway.relocationDelay = .seconds(3)
        }
        if let pace = arguments.departuresPerSecond {
            settings.node.gateway.goawayPerSecondMaximum = pace
        }
        let gateway = settings.node.gateway
        var plan = ChurnPlan(
            seed: arguments.seed, departuresPerSecond: gateway.goawayPerSecondMaximum,
            admissionsPerSecond: gateway.admissionsPerSecondMaximum)
        plan.connectionsCount = arguments.connectionsCount ?? plan.connectionsCount
        plan.sendsPerSecond = arguments.sendsPerSecond ?? plan.sendsPerSecond
        plan.keepsFiles = arguments.keepsFiles
        let draft = draft(configuration, nodesCount: 5, settings)
        return ChaosSuite.ring(plan, draft, chatnode: chatnode)
    }

    private static func rolling(
        _ arguments: SuiteArguments, _ configuration: ClusterConfiguration?, chatnode: String
    ) -> Bool {
        var settings = configuration?.settings ?? ownSettings()
        // The default of minutes would only make the run longer.
        settings.node.controller.replicaGrace = .seconds(5)
        var plan = RollingPlan(seed: arguments.seed)
        plan.connectionsCount = arguments.connectionsCount ?? plan.connectionsCount
        plan.sendsPerSecond = arguments.sendsPerSecond ?? plan.sendsPerSecond
        plan.keepsFiles = arguments.keepsFiles
        let draft = draft(configuration, nodesCount: 4, settings)
        return ChaosSuite.rolling(plan, draft, chatnode: chatnode)
    }

    // MARK: Clusters

    private static func draft(
        _ configuration: ClusterConfiguration?, nodesCount: Int, _ settings: ClusterSettings
    ) -> ClusterDraft {
        guard let configuration else {
            return ClusterDraft(
                zones: Array(repeating: "", count: nodesCount), shardsCount: 4, replicas: 3,
                settings: text(settings))
        }
        return ClusterDraft(
            zones: configuration.nodes.map(\.zone), shardsCount: configuration.shardsCount,
            replicas: configuration.replicas, settings: text(settings))
    }

    private static func ownSettings() -> ClusterSettings {
        var settings = ClusterSettings()
        settings.passwords.hashCost = 1
        settings.node.gateway.messagesPerSecond = 0
        return settings
    }

    /// All settings in the syntax of a configuration file.
    private static func text(_ settings: ClusterSettings) -> String {
        SettingTable.sections.map { section in
            var keys = SettingTable.keys(of: section).map {
                "\($0.name): \($0.value(in: settings))"
            }
            if section == "accounts" { keys += ClusterDraft.accounts }
            return "  \(section): { \(keys.joined(separator: ", ")) },\n"
        }.joined()
    }
}
