import FaultTesting
import Raft
import Base

/// The operations of clients, and how hosts serve them.
extension RaftWorld {
    // MARK: Clients

    mutating func beginClients() {
        for client in clients.all.indices { scheduleClient(client) }
    }

    private mutating func scheduleClient(_ client: Int) {
        let pause = 1 + clients.random.delay(around: layout.thinkTime)
        events.schedule(
            .client(client, operation: clients.all[client].operation),
            at: now.advanced(by: pause))
    }

    /// A client begins an operation, or its request has timed out.
    mutating func run(_ client: Int, _ operation: UInt32) {
        guard clients.all[client].operation == operation else { return }
        if clients.all[client].isWaiting {
            guard now.nanoseconds >= clients.all[client].givesUpAt else { return }
            return retry(client, clients.random.below(hosts.count))
        }
        guard !clients.isStopped else { return }
        let isRead = clients.random.below(100) < layout.readPercent
        begin(client, isRead ? .read : .write(count: 1))
    }

    mutating func begin(_ client: Int, _ kind: OperationKind) {
        guard !clients.all[client].isWaiting else { return }
        clients.begin(client, kind)
        transcript.mix(UInt64(bitPattern: now.nanoseconds), 0xC11E << 32 | UInt64(client))
        sendRequest(client)
    }

    private mutating func retry(_ client: Int, _ target: Int) {
        clients.all[client].attempts += 1
        clients.all[client].target = target
        if case .read = clients.all[client].kind {
            // An unanswered read has no effect, so a new one replaces it.
            clients.begin(client, .read)
        }
        sendRequest(client)
    }

    private mutating func sendRequest(_ client: Int) {
        let asked = clients.all[client]
        let deadline = now.advanced(by: RaftClients.timeout)
        clients.all[client].givesUpAt = deadline.nanoseconds
        let confirmation: LeaderConfirmation? = takeConfirmation(for: asked)
        let request = ClientRequest(
            client: client, operation: asked.operation, kind: asked.kind,
            confirmation: confirmation)
        let delay = 20 * Nanoseconds.microsecond + clients.random.delay(around: layout.delayMean)
        events.schedule(.request(request, host: asked.target), at: now.advanced(by: delay))
        events.schedule(.client(client, operation: asked.operation), at: deadline)
    }

    /// Reads pass through each host in turn, whose replica may confirm the leader.
    private mutating func takeConfirmation(for asked: RaftClients.Client) -> LeaderConfirmation? {
        let host: Int = Int(asked.operation) % hosts.count
        guard asked.kind == .read, hosts[host].status == .running else { return nil }
        let target: NodeID = hosts[asked.target].node
        guard let confirmation = hosts[host].raft.confirmation(of: target) else { return nil }
        checkSupersededCopy(of: host, confirming: target)
        return confirmation
    }

    /// A client receives a response.
    mutating func receive(_ answer: ClientAnswer) {
        let client = answer.client
        guard clients.all[client].isWaiting, clients.all[client].operation == answer.operation
        else { return }
        switch answer.outcome {
        case .done(let index):
            transcript.mix(UInt64(bitPattern: now.nanoseconds), index.rawValue)
            clients.end(client, at: index, into: &violations)
            if let deposed = deposedLeader, clients.all[client].kind != .read {
                clients.all[client].target = deposed
                clients.deposedReadsCount += 1
                return begin(client, .read)
            }
            if !clients.isStopped { scheduleClient(client) }
        case .refused(let leader):
            let isKnown = leader != nil && leader != clients.all[client].target
            clients.all[client].target =
                isKnown ? leader ?? 0 : clients.random.below(hosts.count)
            let pause = (isKnown ? 1 : 20) * Nanoseconds.millisecond
            clients.all[client].givesUpAt = now.nanoseconds + pause
            events.schedule(
                .client(client, operation: answer.operation), at: now.advanced(by: pause))
        }
    }

    /// The host that refuses connections, while it still leads although a later term has a leader.
    ///
    /// That lasts a fraction of a second, so random operations would seldom show a stale read.
    /// Clients write at the successor as soon as it leads, and then read at this host.
    private var deposedLeader: Int? {
        guard let host = links.refusingHost, hosts[host].isUp, hosts[host].raft.role == .leader,
            leader != host
        else { return nil }
        return host
    }

    mutating func writeAtSuccessor(_ host: Int) {
        guard deposedLeader != nil else { return }
        for client in clients.all.indices where !clients.all[client].isWaiting {
            clients.all[client].target = host
            begin(client, .write(count: 1))
        }
    }

    // MARK: Hosts

    mutating func handle(_ request: ClientRequest, _ host: Int) {
        switch hosts[host].status {
        case .down: return
        case .paused: return hosts[host].backlog.append(.request(request, host: host))
        case .running: break
        }
        switch request.kind {
        case .read:
            let moment = hosts[host].clock.monotonic(at: now)
            let id = RequestID(UInt64(request.client) << 32 | UInt64(request.operation))
            if let confirmation = request.confirmation,
                let index = hosts[host].raft.readIndex(confirmedBy: confirmation)
            {
                checkQuorum(of: confirmation, at: host)
                checkWipedCopy(of: confirmation, at: host)
                directives.append(.readReady([id], at: index))
            } else {
                hosts[host].raft.requestRead(id, at: moment, into: &directives)
            }
        case .write(let count): propose(request, count, host)
        }
        finishStep(host)
    }

    private mutating func propose(_ request: ClientRequest, _ count: Int, _ host: Int) {
        let command = RegisterCommand(client: request.client, operation: request.operation)
        let filler = RegisterCommand(client: 0xFFFF, operation: request.operation)
        var payloads: [Bytes] = []
        for number in 1..<max(2, count) where count > 1 {
            payloads.append(filler.payload(filling: number % 64))
        }
        payloads.append(command.payload(filling: 0))
        let moment = hosts[host].clock.monotonic(at: now)
        switch hosts[host].raft.propose(payloads, at: moment, into: &directives) {
        case .accepted(let first, let term):
            let index = first.advanced(by: payloads.count - 1)
            hosts[host].pendingWrites.removeAll { $0.index >= first }
            hosts[host].pendingWrites.append(
                RaftHost.PendingWrite(
                    index: index, term: term, client: request.client,
                    operation: request.operation))
        case .refused(let refusal):
            var leader: Int?
            switch refusal {
            case .notLeader(let node): leader = node.map { Int($0.rawValue) - 1 }
            case .transferring(let node): leader = Int(node.rawValue) - 1
            case .overloaded: break
            }
            answer(request.client, request.operation, .refused(leader: leader))
        }
    }

    mutating func answerWrites(_ host: Int, _ entry: LogEntry) {
        while let first = hosts[host].pendingWrites.first, first.index <= entry.index {
            hosts[host].pendingWrites.removeFirst()
            guard first.index == entry.index, first.term == entry.term else { continue }
            guard
                let index = hosts[host].machine.index(
                    ofOperation: first.operation, client: first.client)
            else { continue }
            answer(first.client, first.operation, .done(at: index))
        }
    }

    mutating func answerReads(_ host: Int) {
        let applied = hosts[host].machine.applied
        var kept = 0
        for position in hosts[host].waitingReads.indices {
            let waiting = hosts[host].waitingReads[position]
            if waiting.index <= applied {
                let read = waiting.read.rawValue
                answer(
                    Int(read >> 32), UInt32(truncatingIfNeeded: read), .done(at: applied))
            } else {
                hosts[host].waitingReads[kept] = waiting
                kept += 1
            }
        }
        hosts[host].waitingReads.removeLast(hosts[host].waitingReads.count - kept)
    }

    mutating func refuse(_ read: RequestID, _ host: Int) {
        let leader = hosts[host].raft.leader.map { Int($0.rawValue) - 1 }
        answer(
            Int(read.rawValue >> 32), UInt32(truncatingIfNeeded: read.rawValue),
            .refused(leader: leader))
    }

    private mutating func answer(
        _ client: Int, _ operation: UInt32, _ outcome: ClientAnswer.Outcome
    ) {
        let delay = 20 * Nanoseconds.microsecond + clients.random.delay(around: layout.delayMean)
        events.schedule(
            .answer(ClientAnswer(client: client, operation: operation, outcome: outcome)),
            at: now.advanced(by: delay))
    }
}
