/// The subject of a help text: the program or one of its commands.
public enum HelpTopic: CaseIterable, Hashable, Sendable {
    case program
    case send
    case latency
    case deliver
    case members
    case logIns
    case accounts
    case lists
    case search
    case crowd
    case messenger
    case retryStorm
    case reconnect
    case planCosts
    case history
    case ceiling
    case failover
    case compare

    /// The command's name on the command line.
    var word: String? {
        switch self {
        case .program: nil
        case .send: "send"
        case .latency: "latency"
        case .deliver: "deliver"
        case .members: "members"
        case .logIns: "log-ins"
        case .accounts: "accounts"
        case .lists: "lists"
        case .search: "search"
        case .crowd: "crowd"
        case .messenger: "messenger"
        case .retryStorm: "retry-storm"
        case .reconnect: "reconnect"
        case .planCosts: "plan-costs"
        case .history: "history"
        case .ceiling: "ceiling"
        case .failover: "failover"
        case .compare: "compare"
        }
    }

    /// The options of a command that accepts only some of those for `LoadSettings`; nil for the
    /// other commands.
    var options: [String]? {
        switch self {
        case .members, .logIns: ["--connections", "--seconds", "--warm-up"]
        case .accounts: ["--connections", "--count", "--memberships"]
        case .lists: ["--chats", "--connections", "--seconds", "--warm-up"]
        case .search: ["--chats", "--count", "--seconds"]
        case .crowd: ["--at", "--connections", "--kill", "--meet", "--seconds"]
        case .retryStorm: ["--at", "--connections", "--in-flight", "--seconds", "--text-bytes"]
        case .reconnect: ["--connections"]
        case .planCosts: ["--seconds"]
        case .program, .send, .latency, .deliver, .messenger, .history, .ceiling, .failover,
            .compare:
            nil
        }
    }

    /// The text that `--help` prints.
    public var text: String {
        switch self {
        case .program: Self.programText
        case .send: Self.sendText
        case .latency: Self.latencyText
        case .deliver: Self.deliverText
        case .members: Self.membersText
        case .logIns: Self.logInsText
        case .accounts: Self.accountsText
        case .lists: Self.listsText
        case .search: Self.searchText
        case .crowd: Self.crowdText
        case .messenger: Self.messengerText
        case .retryStorm: Self.retryStormText
        case .reconnect: Self.reconnectText
        case .planCosts: Self.planCostsText
        case .history: Self.historyText
        case .ceiling: Self.ceilingText
        case .failover: Self.failoverText
        case .compare: Self.compareText
        }
    }

    private static let programText = """
        usage: chatbench [--config FILE] [--json] COMMAND [OPTIONS]

        Loads a running cluster with messages and measures it. At the end it reads all chats and
        checks that every acknowledged message is there once.

          send       many connections: throughput, latencies, cost for the servers
          latency    one connection with one message at a time: how long each takes
          deliver    group chats with many connected members: deliveries and their cost
          members    add and remove members of group chats: changes a second
          log-ins    log in with passwords: log-ins a second
          accounts   create many accounts: the servers' memory for each
          lists      one user's chat list, again and again: lists a second
          search     look for a word that no message has: how long that takes
          crowd      many idle sockets: their cost, and how they fare when a node dies
          messenger  thousands of users at a fixed rate, with typing and receipts: cost and delay
          retry-storm clients write three times the capacity and retry: what is served, recovery
          reconnect  thousands of clients while all nodes restart: how soon they have synced again
          plan-costs what accounts, sockets and messages cost, for "clusterctl plan"
          history    a large history on nodes of its own: writing, pages, restarts, a new replica
          ceiling    the machine itself, without a cluster: writing to many sockets, syncing
          failover   kill the leader of a coordination service: how long it accepts no write
          compare    compare figures of Rookery with those of other systems

          --config FILE        the cluster's configuration
                               (default: \(Invocation.configDefault))
          --json               print the figures as one JSON object
          --help               print help; after a command, on that command
          --version            print the version

        It leaves its accounts and chats behind, so use a cluster only for measurements, as
        cluster-configs/bench.json5 describes. That file turns off the limits that protect a
        cluster against abuse.

        exit status: 0 every check passed; 1 a message was lost, doubled, changed or rejected;
        2 wrong usage, configuration or secrets; 3 no answer.

        """

    private static let sendText = """
        usage: chatbench [--config FILE] [--json] send [OPTIONS]

        A closed loop: each connection sends its next message when one of its messages is
        acknowledged. Messages with a temporary error are counted, and sent again with the same
        client id.

          --connections N      number of sending sockets (64)
          --in-flight M        unacknowledged messages of one connection (1)

        \(sharedText)
        """

    private static let latencyText = """
        usage: chatbench [--config FILE] [--json] latency [OPTIONS]

        One connection sends its next message when the last one is acknowledged. Prints a histogram
        of the latencies.

        \(sharedText)
        """

    private static let sharedText = """
          --seconds S          length of the measured window (10)
          --warm-up S          time before it (2)
          --chats N            direct chats, shared among the senders (64). Connections beyond this
                               number are further devices of the same senders and receive their
                               messages as well
          --text-bytes N       length of a text (100)
          --log-ins N          log-ins a second beside the messages (0). Their passwords are hashed
                               at the default cost, whatever the cluster's configuration says
          --receivers WHO      online: receivers are connected, and deliveries are measured as well;
                               offline (the default): they are not connected
          --transport HOW      socket (the default): over a WebSocket, which also receives all
                               entries of the sender's chats; http: a POST for each message;
                               nothing is pushed, and requests of a connection run one by one
          --at PLACE           home (the default): senders connect where GET /v1/gateway says;
                               leaders: the same, with senders and chats chosen so that this node
                               also leads the chat's group; any: clients connect to all nodes in
                               turn; a number, or several such as 4,5: they connect to these nodes

        """
}
