/// The help texts of most commands of `chatbench`. Those of `send` and `latency` are in the main
/// file of `HelpTopic`.
extension HelpTopic {
    static let deliverText = """
        usage: chatbench [--config FILE] [--json] deliver [OPTIONS]

        Writes to group chats whose members are all connected. An operation is one delivery, from
        sending to arrival at one member. In case fanoutMxN, N messages are in flight at a time,
        each for M members.

          --audience N         members of each group chat besides the sender (100); the cluster's
                               configuration must allow one more
          --chats N            group chats, each with its own sender (1)
          --in-flight M        unacknowledged messages of one sender (1)
          --seconds S          length of the measured window (10)
          --warm-up S          time before it (2)
          --text-bytes N       length of a text (100)
          --at PLACE           home (the default), leaders, any, or a number: where senders connect

        """

    static let membersText = """
        usage: chatbench [--config FILE] [--json] members [OPTIONS]

        The owners of group chats of nine remove a member and add it again, by HTTP at their home
        nodes. An operation is one change, answered when it is in force.

          --connections N      owners, each with one chat and one change at a time (64)
          --seconds S          length of the measured window (10)
          --warm-up S          time before it (2)

        """

    static let logInsText = """
        usage: chatbench [--config FILE] [--json] log-ins [OPTIONS]

        Users register, then log in again and again, each on one device. The calls go to all nodes.
        The rate depends on accounts.passwordHashCost in the cluster's configuration.

          --connections N      users, each with one log-in at a time (64)
          --seconds S          length of the measured window (10)
          --warm-up S          time before it (2)

        """

    static let accountsText = """
        usage: chatbench [--config FILE] [--json] accounts [OPTIONS]

        Imports accounts through the admin ports, then gives each a device. An operation is one
        import. account_bytes is how much a node's resident memory has grown for each account.

          --count N            number of accounts (1000000)
          --memberships N      put each into N groups of 10, and print membership_bytes (0)
          --connections N      calls at a time (64)

        """

    static let listsText = """
        usage: chatbench [--config FILE] [--json] lists [OPTIONS]

        One user has many direct chats. An operation is the first page of their list, by HTTP: 50
        rows with their people, and the unread totals of all chats. The calls go to all nodes.

          --chats N            the user's chats (64)
          --connections N      calls at a time (64)
          --seconds S          length of the measured window (10)
          --warm-up S          time before it (2)

        """

    static let searchText = """
        usage: chatbench [--config FILE] [--json] search [OPTIONS]

        One user writes messages in three languages, then searches them for a word that none has.
        An operation is one page. whole_search_us is the longest time for all pages of a search.

          --count N            messages (100000)
          --chats N            chats among which they are divided (64)
          --seconds S          length of the measurement (10)

        """

    static let crowdText = """
        usage: chatbench [--config FILE] [--json] crowd --at NODE [OPTIONS]

        Users connect to one node and send only heartbeats. Prints the node's memory for each
        socket, and its share of a processor. For a whole cluster, start one process for each node.

          --connections N      users, each with one socket (64)
          --seconds S          length of the measurement; 30 cover one heartbeat of each user (10)
          --meet FOLDER        a new folder in which the processes of all nodes wait for each other
          --kill NODE          with --meet: that node's process kills it, and prints when all its
                               users are back. At the others 16 pairs talk; they print the longest
                               time in which one of them got no message

        """

    static let messengerText = """
        usage: chatbench [--config FILE] [--json] messenger CASE [OPTIONS]

        Each user has one socket and one chat. Random users write at random times, however fast the
        servers answer, and every other member must get each message once. With typing, a sender
        types for a second first. With receipts, a receiver marks a message as delivered at once,
        and as read 0.5 to 1.5 s later. Users do not move to their home nodes, so the cluster needs
        gateway.goawayPerSecondMaximum: 0. The cases are:

        \(MessengerSettings.cases.map(line).joined(separator: "\n"))

          --connections N      users; a multiple of the members
          --members N          of each chat; 2 makes direct chats
          --rate N             messages a second, of all users together
          --overload N         raises the rate until it finds the cluster's capacity, and then
                               offers N times as much; for direct chats with typing
          --hook-port N        with phone: also measures notifications. The configuration needs a
                               hook at http://127.0.0.1:N for the event notify
          --receipts WHICH     off: no marks; each: sessions get each member's receipt; summary:
                               they ask for summaries, as in the cases with receipts
          --marks HOW          frames: each mark is a frame; calls: each is a call on the socket;
                               library, the default: as the JavaScript library does, which takes
                               the frame only for "delivered"
          --tls                sockets use TLS. The configuration needs a section tls that
                               requires it neither on the client port nor on the admin port
          --seconds S          length of the measured load (10)
          --warm-up S          length of the load before it (2)

        """

    private static func line(of load: MessengerSettings) -> String {
        let rate = Int(exactly: load.rate).map { "\($0)" } ?? "\(load.rate)"
        let parts = [
            "\(load.connections) sockets", load.members > 2 ? "groups of \(load.members)" : nil,
            load.rate > 0 ? "\(rate)/s" : nil, load.hasTyping ? "typing" : nil,
            load.receipts == .off ? nil : "receipts", load.usesTLS ? "TLS" : nil,
            load.marks == .library ? nil : "marks by \(load.marks.rawValue)",
            load.hasPhones ? "19 more chats each, syncs" : nil,
        ]
        return "  " + load.name + String(repeating: " ", count: 21 - load.name.count)
            + parts.compactMap { $0 }.joined(separator: ", ")
    }

    static let planCostsText = """
        usage: chatbench [--config FILE] [--json] plan-costs [OPTIONS]

        Measures what an account, a chat, a connection, a message, a delivery, receipts and a log-in
        cost. "clusterctl plan --costs FILE" reads the JSON. Use a new cluster on this machine, and
        run nothing else: all traffic on the loopback interface counts. It opens 18,000 sockets.

          --seconds S          messages are sent for 8 times S (10); the rest takes about 3 minutes

        """

    static let historyText = """
        usage: chatbench --config FILE [--json] history [OPTIONS]
               scripts/bench --history [--built] [OPTIONS]

        Starts the nodes of a new cluster on this machine, with the chatnode beside this program,
        and fills them with history. Measures writing, disk, pages, memory and restarts. Then, on
        a new cluster, measures sends while a wiped replica joins. Prints each figure with its
        target; a missed target does not change the exit status. The data directories must be
        empty, and a complete run empties them again. scripts/bench makes configuration and secrets.

          --messages N         messages of 100 bytes, in bursts of 10 to one chat (20000000)
          --chats N            direct chats (100000)
          --seconds S          length of the measurement of pages (3)
          --join GIB           only the joining replica, with so much history (5 in a whole run)
          --no-join            all but the joining replica
          --catch-up GIB       instead: a node misses so much history, and catches up beside sends

        """

    static let ceilingText = """
        usage: chatbench [--json] ceiling [fan-out|sync] [OPTIONS]

        Measures what this machine can do at best, without a cluster.

        fan-out (the default): one thread writes a WebSocket frame to many TCP connections in turn
        (epoll, send); another one only reads them.

          --connections N      number of sockets to write to (1000)
          --bytes N            payload of a frame (200)
          --frames-per-send N  frames per system call (1)
          --seconds S          length of the measurement (5)

        sync: one thread writes into a preallocated file, with an fdatasync after each write.

          --directory FOLDER   folder for the file (.)
          --bytes N            bytes written before each sync (4096)
          --seconds S          length of the measurement (5)

        """

    static let failoverText = """
        usage: chatbench [--json] failover --ports PORT,PORT --kill PROCESS [--peer NAME]

        Kills the leader of a coordination service, Rookery or ZooKeeper, while one client of each
        surviving node writes. Prints the time until a write is accepted that was sent afterwards.

          --ports PORT,PORT    client ports of the surviving nodes, at 127.0.0.1
          --kill PROCESS       process id of the leader
          --peer NAME          name of the system, printed as peer=NAME (\(Comparison.ourName))

        """

    static let compareText = """
        usage: chatbench [--json] compare [--check] FILE...
               chatbench compare --peers

        Reads lines such as `peer=NAME case=NAME ops_s=N p50_us=N ...` from files and takes the
        medians of lines of the same system and case. Prints them as tables in Markdown, with
        Rookery's figures as multiples of the others. Lines that begin with "# " are remarks and
        are printed first.
        With lines of peer=\(Comparison.otherCheckoutName), prints only the medians of paired ratios.

          --check              fail, with a line for each missed target
          --peers              print only the names of the systems to compare with

        """
}
