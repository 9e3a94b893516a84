/// Help texts of the commands in which all clients come at once.
extension HelpTopic {
    static let retryStormText = """
        usage: chatbench [--config FILE] [--json] retry-storm [OPTIONS]

        Finds the best rate of acknowledged messages. Then clients write three times as much, and
        retry each refused message after its after_ms. Then they write half of the rate that they
        reach with one message in flight each, until their backlog is gone and the latency is
        normal. Users do not move to their home nodes, so the cluster's configuration needs
        gateway.goawayPerSecondMaximum: 0.

          --connections N      users, each with one socket and one chat (1000)
          --in-flight M        a client with M unacknowledged messages writes no new one (64)
          --seconds S          length of the overload (60)
          --text-bytes N       length of a text (100)
          --at PLACE           home (the default), leaders, any, or numbers such as 4,5: where
                               clients connect

        """

    static let reconnectText = """
        usage: chatbench [--config FILE] [--json] reconnect [OPTIONS]

        Pairs of users connect with the client library. When a line on standard error says so,
        restart all nodes within two minutes. One of each pair writes a message meanwhile. Prints
        the time from the first lost connection until all have synced and got that message.

          --connections N      users, each with one socket; an even number (18000)

        """
}
