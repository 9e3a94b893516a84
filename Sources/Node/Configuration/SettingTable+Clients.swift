import Base
import Settings

/// The configuration keys about clients, accounts, the coordination service and the controller.
/// Each has its section, name, setting, range, and the description for `reference.json5`. In the
/// descriptions, a number such as 4001 is a WebSocket close code, and `goaway` is the frame that
/// relocates a client: it asks the client to connect to another node.
extension SettingTable {
    static let clients: [SettingKey] = connections + requests + accounts + coordination + controller

    private static let connections: [SettingKey] = [
        SettingKey(
            "gateway", "attachmentBytesMaximum", .bytes(\.node.gateway.attachments.bytesMaximum),
            0...1_073_741_824, "Bytes of one attachment. With 0 nothing can be uploaded."),
        SettingKey(
            "gateway", "attachmentQuotaBytes", .bytes(\.node.gateway.attachments.quotaBytes),
            0...1_125_899_906_842_624,
            "Bytes of all attachments of one user. Each counts 64 KiB at least."),
        SettingKey(
            "gateway", "connectionsMaximum",
            .count(\.node.gateway.connectionsMaximum, of: "connections"),
            1...10_000_000,
            "Client connections; further ones get 503. The process needs as many file"
                + " descriptors."),
        SettingKey(
            "gateway", "connectionsPerAddressMaximum",
            .count(\.node.gateway.connectionsPerAddressMaximum, of: "connections"), 0...10_000_000,
            "Connections from one IPv4 address or IPv6 /64; further ones get 429. 0 means no"
                + " limit. It does not count behind proxies."),
        SettingKey(
            "gateway", "sessionsPerUserMaximum",
            .count(\.node.gateway.sessionsPerUserMaximum, of: "sessions"), 0...10_000_000,
            "Connected sessions of one user on a node; further ones get rate_limited. 0 means"
                + " no limit."),
        SettingKey(
            "gateway", "requestsPerAddressPerSecond",
            .count(\.node.gateway.requestsPerAddressPerSecond, of: "requests"), 0...10_000_000,
            "Frames and HTTP requests from one IPv4 address or IPv6 /64 on a node, three times"
                + " as many at once. 0 means no limit."),
        SettingKey(
            "gateway", "requestsPerUserPerSecond",
            .count(\.node.gateway.requestsPerUserPerSecond, of: "requests"), 0...10_000_000,
            "Frames and HTTP requests of one user on a node, three times as many at once. 0"
                + " means no limit."),
        SettingKey(
            "gateway", "helloTimeoutMilliseconds", .milliseconds(\.node.gateway.helloTimeout),
            10...600_000, "Time limit from the upgrade to a complete hello; then 4001."),
        SettingKey(
            "gateway", "heartbeatMilliseconds", .milliseconds(\.node.gateway.heartbeat),
            1_000...3_600_000,
            "Interval between pings of a client. Lower: dead connections are found sooner, more"
                + " traffic."
        ),
        SettingKey(
            "gateway", "sessionQueueBytesMaximum",
            .bytes(\.node.gateway.sessionQueueBytesMaximum), 1_024...1_073_741_824,
            "Bytes queued for one session before a chat's entries are replaced by a gap."),
        SettingKey(
            "gateway", "connectionQueueBytesMaximum",
            .bytes(\.node.gateway.connectionQueueBytesMaximum), 1_025...2_147_483_648,
            "Bytes queued for one connection that no gap can replace; then 4006."),
        SettingKey(
            "gateway", "stuckSocketMilliseconds", .milliseconds(\.node.gateway.stuckSocket),
            10...3_600_000,
            "How long a connection may accept no byte while some are queued; then 4006."),
        SettingKey(
            "gateway", "announcementTimeoutMilliseconds",
            .milliseconds(\.node.gateway.announcementTimeout), 10...600_000,
            "How long a new session waits until all nodes know of it; then it begins anyway."),
        SettingKey(
            "gateway", "goawayPerSecondMaximum",
            .count(\.node.gateway.goawayPerSecondMaximum, of: "clients"), 0...1_000_000,
            "Clients that a node relocates in a second: to their home node, and to others when it"
                + " stops. With 0 clients are not sent to their home node."),
        SettingKey(
            "gateway", "relocationDelayMilliseconds", .milliseconds(\.node.gateway.relocationDelay),
            0...86_400_000,
            "How long a client may stay on a node that is not its home node before it is"
                + " relocated."),
        SettingKey(
            "gateway", "admissionsPerSecondMaximum",
            .count(\.node.gateway.admissionsPerSecondMaximum, of: "sockets"), 0...10_000_000,
            "New WebSocket connections in a second; further ones get 503 and a time to retry. 0: no"
                + " limit."),
        SettingKey(
            "gateway", "admissionsBurst",
            .count(\.node.gateway.admissionsBurst, of: "sockets"), 1...10_000_000,
            "New WebSocket connections accepted at once after a quiet period."),
        SettingKey(
            "gateway", "goawayJitterMilliseconds", .milliseconds(\.node.gateway.goawayJitter),
            0...600_000,
            "A stopping node relocates its clients over this time, or longer if"
                + " goawayPerSecondMaximum demands it. Higher: less load on the other nodes."),
        SettingKey(
            "gateway", "goawayGraceMilliseconds", .milliseconds(\.node.gateway.goawayGrace),
            0...600_000,
            "How long a client may stay on a stopping node after the time in its goaway."),
        SettingKey(
            "gateway", "drainTimeoutMilliseconds", .milliseconds(\.node.drainTimeout), 0...600_000,
            "How long a stopping node waits for its clients to leave; longer if"
                + " goawayPerSecondMaximum demands it."
                + " See \"clusterctl config show stopSeconds\"."),
    ]

    private static let coordination: [SettingKey] = [
        SettingKey(
            "coordination", "tickMilliseconds", .milliseconds(\.node.coordination.tick),
            20...60_000,
            "Sessions expire at multiples of it. Nodes report active clients to the leader four"
                + " times in this interval. Lower: dead clients are noticed sooner, more"
                + " messages."),
        SettingKey(
            "coordination", "sessionTimeoutMillisecondsMinimum",
            .milliseconds(\.node.coordination.sessionTimeoutMinimum), 1...3_600_000,
            "The shortest session timeout that clients can request; at least a tick."),
        SettingKey(
            "coordination", "sessionTimeoutMillisecondsMaximum",
            .milliseconds(\.node.coordination.sessionTimeoutMaximum), 1...86_400_000,
            "The longest session timeout. Higher: locks of dead clients may last longer."),
        SettingKey(
            "coordination", "connectionsPerHostMaximum",
            .count(\.node.coordination.connectionsPerHostMaximum, of: "connections"),
            0...10_000_000, "Connections from one address; further ones are closed. 0: no limit."),
        SettingKey(
            "coordination", "extraSessionsPerHostMaximum",
            .count(\.node.coordination.extraSessionsPerHostMaximum, of: "sessions"),
            0...10_000_000,
            "Sessions that one address may have opened on a node beyond connectionsPerHostMaximum."
                + " No limit if that is 0."),
        SettingKey(
            "coordination", "watchBytesPerHostMaximum",
            .bytes(\.node.coordination.watchBytesPerHostMaximum), 1_024...1_099_511_627_776,
            "Memory for the watches of one address, each with its path and 128 bytes; further ones"
                + " are refused."),
        SettingKey(
            "coordination", "unfinishedBytesPerHostMaximum",
            .bytes(\.node.coordination.unfinishedBytesPerHostMaximum),
            2_097_152...1_099_511_627_776,
            "Memory for incomplete requests of one address; the connection that exceeds it is"
                + " closed."),
        SettingKey(
            "coordination", "pathBytesMaximum", .bytes(\.node.coordination.pathBytesMaximum),
            256...1_048_576, "The longest path of a new znode."),
        SettingKey(
            "coordination", "pathDepthMaximum",
            .count(\.node.coordination.pathDepthMaximum, of: "names"), 8...1_048_576,
            "Names in the path of a new znode. Higher: recursive watches may cost more."),
        SettingKey(
            "coordination", "outstandingMaximum",
            .count(\.node.coordination.outstandingMaximum, of: "requests"), 1...1_000_000,
            "Unanswered requests of one connection; then the node stops reading from it."),
        SettingKey(
            "coordination", "backlogBytesMaximum",
            .bytes(\.node.coordination.backlogBytesMaximum), 2_097_152...1_073_741_824,
            "Bytes that a client may leave unread before its connection is closed."),
        SettingKey(
            "coordination", "leaderlessMilliseconds",
            .milliseconds(\.node.coordination.leaderlessTimeout), 100...600_000,
            "How long connections wait while there is no leader; then they are closed or become"
                + " read-only."),
    ]

    private static let controller: [SettingKey] = [
        SettingKey(
            "controller", "coalesceMilliseconds",
            .milliseconds(\.node.controller.coalesceDelay), 1...60_000,
            "Changes of the ring within this time become one epoch. Lower: users of a lost node"
                + " get a new home node sooner, more epochs."),
        SettingKey(
            "controller", "crashGraceMilliseconds",
            .milliseconds(\.node.controller.crashGrace), 0...3_600_000,
            "How long a node keeps its arcs after its session has ended. Lower: its users get a"
                + " new home node sooner, but move needlessly if the node returns."),
        SettingKey(
            "controller", "firstSightGraceMilliseconds",
            .milliseconds(\.node.controller.firstSightGrace), 0...3_600_000,
            "Like crashGraceMilliseconds, for a node that has not registered yet, such as at the"
                + " start of a cluster."),
        SettingKey(
            "controller", "arcsPerStepMaximum",
            .count(\.node.controller.arcsPerStepMaximum, of: "arcs"), 1...16_384,
            "Arcs of live nodes that move in one step. Lower: a join or a drain takes longer, fewer"
                + " clients move at once."),
        SettingKey(
            "controller", "stepMilliseconds",
            .milliseconds(\.node.controller.stepInterval), 1...3_600_000,
            "Interval between two steps that move arcs."),
        SettingKey(
            "controller", "flapDelayMilliseconds",
            .milliseconds(\.node.controller.flapDelay), 0...3_600_000,
            "How long a node that often leaves must stay before it gets arcs or replicas again."),
        SettingKey(
            "controller", "replicaGraceMilliseconds",
            .milliseconds(\.node.controller.replicaGrace), 1_000...86_400_000,
            "How long a node must be absent before its replicas are replaced. Lower: groups are"
                + " complete again sooner, more copying for nodes that return."),
        SettingKey(
            "controller", "leaderGraceMilliseconds",
            .milliseconds(\.node.controller.leaderGrace), 0...86_400_000,
            "How long a node must be absent before other nodes are preferred as leaders of its"
                + " groups."
        ),
        SettingKey(
            "controller", "splitStateBytes", .bytes(\.node.controller.splitStateBytes),
            0...1_073_741_824,
            "A message group with a larger snapshot is split, a membership group at eight times as"
                + " much. 0: never. Lower: more groups, shorter pauses of their splits."),
        SettingKey(
            "controller", "splitHistoryBytes", .bytes(\.node.controller.splitHistoryBytes),
            0...1_125_899_906_842_624,
            "A group whose history files and attachments are larger is split. 0: never. Lower:"
                + " more groups, quicker moves."),
    ]

    private static let requests: [SettingKey] = [
        SettingKey(
            "gateway", "messagesPerSecond",
            .count(\.node.gateway.messagesPerSecond, of: "messages"),
            0...10_000_000,
            "Frames and HTTP requests of one connection in a second. 0: no limit, for benchmarks."),
        SettingKey(
            "gateway", "messagesBurst", .count(\.node.gateway.messagesBurst, of: "messages"),
            1...10_000_000, "Requests that a connection may send at once after a quiet period."),
        SettingKey(
            "gateway", "outstandingMaximum",
            .count(\.node.gateway.outstandingMaximum, of: "requests"),
            1...10_000_000, "Requests of one connection that are processed at the same time."),
        SettingKey(
            "gateway", "waitingMaximum", .count(\.node.gateway.waitingMaximum, of: "requests"),
            1...10_000_000,
            "Queued requests of one connection; further ones are rejected as overloaded."),
        SettingKey(
            "gateway", "passwordJobsMaximum",
            .count(\.node.gateway.passwordJobsMaximum, of: "jobs"),
            1...1_000_000,
            "Passwords that are hashed or wait for it; further log-ins are rejected as"
                + " overloaded."),
        SettingKey(
            "gateway", "proxiesCount", .count(\.node.gateway.proxiesCount, of: "proxies"), 0...16,
            "Proxies between clients and nodes, each of which adds its client to X-Forwarded-For."
                + " With 0, clients behind a proxy wait for each other's wrong passwords."),
        SettingKey(
            "gateway", "httpHeadTimeoutMilliseconds",
            .milliseconds(\.node.gateway.httpHeadTimeout), 10...600_000,
            "Time limit from the first byte of a request to the end of its header."),
        SettingKey(
            "gateway", "bodyTimeoutMilliseconds", .milliseconds(\.node.gateway.bodyTimeout),
            10...600_000, "How long a body may pause, or fall behind 4 KiB a second."),
        SettingKey(
            "gateway", "idleTimeoutMilliseconds", .milliseconds(\.node.gateway.idleTimeout),
            10...3_600_000, "Time limit between two HTTP requests of one connection."),
    ]

    private static let accounts: [SettingKey] = [
        SettingKey(
            "accounts", "tokenLifetimeSeconds", .seconds(\.node.gateway.tokenLifetime),
            1...86_400, "How long an access token is valid; at most a day."),
        SettingKey(
            "accounts", "logInSecondsMaximum", .seconds(\.node.gateway.logInLifetime),
            0...315_360_000,
            "How long a log-in lasts, however often it is refreshed. With 0 there is no limit."),
        SettingKey(
            "accounts", "passwordHashCost", .count(\.passwords.hashCost, of: "doublings"), 1...11,
            "Cost of yescrypt. Each step doubles the time and memory of log-ins, and of guesses."),
    ]
}
