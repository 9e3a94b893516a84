import AdminWire
import Base
import Configuration
import HTTPWire
import SystemIO

/// Sends a request to several nodes at once and waits no longer than `timeout` for all of them.
struct AdminClient {
    /// The admin token from the cluster's secrets. It proves that the caller is an operator.
    let token: String
    /// The pre-shared key for TLS; nil for a health probe, which has no secret.
    let key: TLSKey?
    let timeout: Duration

    /// - Returns: an answer for each of `nodes`, ascending by node.
    func ask(
        _ nodes: [NodeConfiguration], _ request: AdminRequest
    ) throws(ControlFailure) -> [NodeAnswer] {
        let target = try Self.target(of: request)
        var exchanges: [AdminExchange] = []
        var failed: [NodeAnswer] = []
        for node in nodes {
            do throws(AdminCallFailure) {
                exchanges.append(try open(node, request, target))
            } catch {
                failed.append(NodeAnswer(node: node, outcome: .failure(error)))
            }
        }
        try run(exchanges)
        let answers = exchanges.map { $0.answer(after: timeout) } + failed
        return answers.sorted { $0.node.id < $1.node.id }
    }

    /// Sends one node several requests at once. The answers are in the same order.
    func ask(
        _ node: NodeConfiguration, each requests: [AdminRequest]
    ) throws(ControlFailure) -> [NodeAnswer] {
        var exchanges: [AdminExchange] = []
        for request in requests {
            let target = try Self.target(of: request)
            do throws(AdminCallFailure) {
                exchanges.append(try open(node, request, target))
            } catch {
                return requests.map { _ in NodeAnswer(node: node, outcome: .failure(error)) }
            }
        }
        try run(exchanges)
        return exchanges.map { $0.answer(after: timeout) }
    }

    private static func target(of request: AdminRequest) throws(ControlFailure) -> HTTPTarget {
        do throws(HTTPFailure) {
            return try HTTPTarget(request.target)
        } catch {
            throw .usage("\(request.target) is not a valid request target: \(error)")
        }
    }

    private func open(
        _ node: NodeConfiguration, _ adminRequest: AdminRequest, _ target: HTTPTarget
    ) throws(AdminCallFailure) -> AdminExchange {
        let address: SocketAddress
        let tls: TLSSession?
        do {
            address = try SocketAddress(resolving: node.reachableAdminHost, port: node.adminPort)
            tls = try key.map { try TLSSession(offering: $0) }
        } catch { throw .notReached("\(error)") }
        let request = HTTPRequest(
            method: adminRequest.method == .post ? .post : .get, target: target,
            host: "\(address)",
            headers: [
                "Authorization": "Bearer \(token)", "Content-Type": "application/json",
                "Accept": "application/json", "Connection": "close",
            ], body: adminRequest.body)
        do throws(SystemCallFailure) {
            return try AdminExchange(node, at: address, request, tls: tls)
        } catch {
            throw .notReached("\(error). Is the node running?")
        }
    }

    /// Advances all exchanges until each has ended or the time is up.
    func run(_ exchanges: [AdminExchange]) throws(ControlFailure) {
        let deadline = SystemClock.instant() + timeout
        do throws(SystemCallFailure) {
            var poll = try EventPoll(eventsMaximum: max(1, exchanges.count))
            for (index, exchange) in exchanges.enumerated() {
                try poll.add(exchange.socket, key: UInt64(index), for: .writing)
            }
            let buffer = ReadBuffer()
            var ready: [EventPoll.Ready] = []
            while exchanges.contains(where: { $0.interest != nil }) {
                let left = deadline - SystemClock.instant()
                guard left > .zero else { return }
                try poll.wait(timeout: left, into: &ready)
                for event in ready {
                    try Self.advance(exchanges[Int(event.key)], event.key, buffer, poll)
                }
            }
        } catch {
            throw .unreachable("cannot poll sockets: \(error)")
        }
    }

    private static func advance(
        _ exchange: AdminExchange, _ key: UInt64, _ buffer: borrowing ReadBuffer,
        _ poll: borrowing EventPoll
    ) throws(SystemCallFailure) {
        exchange.advance(buffer)
        if let interest = exchange.interest {
            try poll.change(exchange.socket, key: key, to: interest)
        } else {
            try poll.remove(exchange.socket)
        }
    }
}
