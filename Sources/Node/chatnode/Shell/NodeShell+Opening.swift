import Base
import ClusterNode
import Configuration
import Gateway
import Settings
import SystemIO

/// New connections: accepting and dialing.
extension NodeShell {
    /// Another node that has acknowledged nothing for this long is unreachable.
    private static var silenceMaximum: Duration { .seconds(3) }

    func accept(from listener: Listener) {
        // While too many TLS handshakes are under way, new clients wait in the kernel.
        if listener.port == .client, threads.isBackedUp { return pauseAccepting(on: .client) }
        // Accept only a few at a time, so that many new connections do not hold up the event loop.
        // Accept even fewer while clients wait to be read.
        for _ in 0..<(waiting.isEmpty ? 64 : 8) {
            do throws(SystemCallFailure) {
                guard let socket = try listener.socket.accept() else { return }
                let host = socket.peerAddress?.host ?? "?"
                // Accepted connections get odd ids. The node chooses even ones for those that it
                // dials.
                lastAccepted += 2
                let connection = ShellConnection(
                    id: ConnectionID(lastAccepted), port: listener.port, socket: socket,
                    phase: .open)
                // TLS is not enough here, because it does not say who a ZooKeeper client is.
                if listener.port == .coordination, !isTrusted(connection) {
                    try refuse(connection, .coordinationUntrusted(host: host))
                } else if counts.hasRoom(on: listener.port, for: host, in: descriptors) {
                    try admit(connection, from: host)
                } else {
                    try refuse(
                        connection, .connectionRefused(listener.port, limit: descriptors.limit))
                }
            } catch {
                printer.print(ShellObservation.acceptFailed(error))
                if error.isOutOfDescriptors { pauseAccepting(on: listener.port) }
                return
            }
        }
    }

    /// Turns a connection away. If there are many such, it stays open for a while, so that its
    /// client cannot come back at once.
    private func refuse(_ connection: ShellConnection, _ reason: ShellObservation)
        throws(SystemCallFailure)
    {
        printer.print(reason)
        oldConnections.remove(connection.id)
        guard let end = delayOfRefusal() else { return }
        connection.phase = .refused
        connection.interest = connection.wantedInterest
        try poll.add(connection, key: connection.id.rawValue, for: connection.interest)
        connections[connection.id] = connection
        hold(connection, until: end)
    }

    private func admit(_ connection: ShellConnection, from host: String) throws(SystemCallFailure) {
        // The first byte tells whether the other side speaks TLS. ZooKeeper's clients have no
        // pre-shared key, so they can speak it only if the node has a certificate.
        connection.awaitsFirstByte = connection.port != .coordination || certificates != nil
        connection.host = host
        try open(connection)
        switch connection.port {
        case .client:
            handle(.clientConnected(connection.id, .chat(from: ClientAddress(host: host))))
        case .admin: handle(.clientConnected(connection.id, .admin))
        case .coordination:
            let text = Bytes(connection.transport.socket.peerAddress?.description ?? "?")
            handle(.coordinationClientConnected(connection.id, address: text))
        case .peer: handle(.peerAccepted(connection.id))
        }
    }

    private func open(_ connection: ShellConnection) throws(SystemCallFailure) {
        if connection.port == .peer {
            try connection.transport.socket.noticeSilence(after: Self.silenceMaximum)
        }
        connection.interest = connection.wantedInterest
        try poll.add(connection, key: connection.id.rawValue, for: connection.interest)
        connections[connection.id] = connection
        counts.change(connection.port, of: connection.host, by: 1)
    }

    /// Takes the listener out of the poll for a moment. A listener that is not served stays
    /// readable, and the loop would spin.
    private func pauseAccepting(on port: NodePort) {
        acceptsAgainAt = acceptsAgainAt ?? SystemClock.instant() + .milliseconds(100)
        listen(for: []) { $0 == port }
    }

    func acceptAgain() {
        acceptsAgainAt = nil
        listen(for: .reading) { _ in true }
    }

    private func listen(for interest: EventPoll.Interest, on isChosen: (NodePort) -> Bool) {
        do throws(SystemCallFailure) {
            for (key, listener) in zip(Key.lowest..., listeners) where isChosen(listener.port) {
                try poll.change(listener.socket, key: key, to: interest)
            }
        } catch {
            unreachable("the listeners are in the poll: \(error)")
        }
    }

    /// Adopts the addresses of the node list, and divides the file descriptors anew: the links to
    /// each node leave fewer for clients.
    func locatePeers(_ addresses: SortedMap<NodeID, String>) {
        peers.follow(addresses)
        descriptors = descriptorBudget(bucketsCount: workers.bucketWorker == nil ? 0 : 1)
    }

    func descriptorBudget(bucketsCount: Int) -> DescriptorBudget {
        DescriptorBudget(
            limit: descriptors.limit, otherNodes: peers.nodesCount - 1,
            hooks: configuration.settings.node.hooks,
            providersCount: workers.pushWorkers.count, issuersCount: workers.issuers.count,
            mailServersCount: workers.mailWorker == nil ? 0 : 1,
            mailboxesCount: settings.threads.descriptorsCount, bucketsCount: bucketsCount)
    }

    /// Starts the waiting look-ups of host names. Without a thread or a descriptor to spare, they
    /// wait for the next loop iteration.
    func beginLookUps() {
        for endpoint in peers.takeLookUps() { lookUps.add(endpoint) }
        do throws(SystemCallFailure) { try lookUps.begin() } catch {
            printer.print(ShellObservation.seedUnknown(reason: "\(error)"))
        }
    }

    func lookedUp(_ endpoint: PeerEndpoint, _ result: Result<[SocketAddress], NameFailure>) {
        lookUps.ended(endpoint)
        var addresses: [SocketAddress]?
        switch result {
        case .success(let found): addresses = found
        case .failure(let failure):
            printer.print(
                peers.node(at: endpoint).map { .nameUnknown($0, reason: "\(failure)") }
                    ?? ShellObservation.seedUnknown(reason: "\(failure)"))
        }
        // Tell the node only if the name's addresses have changed. The name may be that of a seed,
        // an address at which this node first contacts the cluster.
        guard peers.lookedUp(endpoint, addresses, at: SystemClock.instant()) else { return }
        handle(.seedResolved("\(endpoint)", addressesCount: addresses?.count ?? 0))
    }

    func dial(_ id: ConnectionID, _ attempt: PeerAddresses.Dial?) {
        guard let attempt else { return handle(.peerDialFailed(id, wasRefused: false)) }
        do {
            let connection = ShellConnection(
                id: id, port: .peer, socket: try StreamSocket.connect(to: attempt.address),
                phase: .connecting)
            connection.dial = attempt
            try beginTLS(dialling: attempt.endpoint.host, over: connection)
            try open(connection)
        } catch {
            peers.failed(attempt)
            let isRefused = (error as? SystemCallFailure)?.isRefused == true
            handle(.peerDialFailed(id, wasRefused: isRefused && peers.isConclusive(attempt)))
        }
    }

    func finishDialing(_ connection: ShellConnection) {
        do throws(SystemCallFailure) {
            try connection.transport.socket.finishConnecting()
        } catch {
            drop(connection)
            // A refusal shows that the peer's process is gone, unless the peer's name has several
            // addresses and it may never have listened on this one.
            let isGone = error.isRefused && connection.dial.map(peers.isConclusive) == true
            return handle(.peerDialFailed(connection.id, wasRefused: isGone))
        }
        if let attempt = connection.dial.take() { peers.connected(attempt) }
        connection.phase = .open
        markDirty(connection)
        handle(.peerDialled(connection.id))
    }
}
