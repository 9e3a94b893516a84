import AdminWire
import Base
import Configuration
import HTTPWire
import SystemIO

/// Calls the client API with a server key.
struct UserCalls {
    struct Answer {
        let status: Int
        let body: JSONValue
        /// Why the cluster has refused the call.
        let refusal: String?

        func get() throws(ControlFailure) -> JSONValue {
            if let refusal { throw .bad(refusal) }
            return body
        }
    }

    private struct Call {
        let method: HTTPMethod
        let target: String
        let body: Bytes
        /// The user on whose behalf the call is made; nil for the key's own bot.
        let user: String?

        var name: String { "\(method.rawValue) \(target)" }
    }

    /// How long a call is retried while nodes are down or answer with status 408, 429 or 5xx.
    private static let retryMaximum = Duration.seconds(15)

    private let nodes: [NodeConfiguration]
    private let client: AdminClient
    /// The index of the node that answered last.
    private var current = 0

    init(_ endpoints: AdminEndpoints, token: String, timeout: Duration?) throws(ControlFailure) {
        nodes = endpoints.nodes.filter { $0.has(.gateway) }
        guard !nodes.isEmpty else { throw .usage("no such node has the role gateway") }
        // Check the cluster through the admin ports, because client ports do not say which cluster
        // they belong to.
        try endpoints.requireOneCluster()
        client = AdminClient(token: token, key: endpoints.key, timeout: timeout ?? .seconds(12))
    }

    /// Makes a call, with retries, so use it only for idempotent calls. The caller decides what a
    /// refusal means.
    mutating func attempt(
        _ method: HTTPMethod, _ target: String, _ body: Bytes = Bytes(), as user: String? = nil
    ) throws(ControlFailure) -> Answer {
        let call = Call(method: method, target: target, body: body, user: user)
        let response = try response(to: call)
        do throws(JSONFailure) {
            let body = response.body.isEmpty ? .null : try JSONValue.parse(response.body)
            let reason = Table.printable(body["message"]?.string ?? "status \(response.status)")
            return Answer(
                status: response.status, body: body, refusal: response.status < 300 ? nil : reason)
        } catch { throw .bad("\(call.name): the answer is no JSON: \(error)") }
    }

    private mutating func response(to call: Call) throws(ControlFailure) -> HTTPResponse {
        let name = call.name
        let deadline = SystemClock.instant() + Self.retryMaximum
        while true {
            let failure: ControlFailure
            switch try exchange(call, with: nodes[current]) {
            case .success(let response):
                let isTemporary = [408, 429].contains(response.status) || response.status >= 500
                // 401 refuses the key itself, so it is thrown and not left to the caller.
                guard isTemporary || response.status == 401 else { return response }
                let text = Table.printable(String((response.body.text ?? "").prefix(200)))
                failure = .bad("\(name): status \(response.status): \(text)")
                guard isTemporary else { throw failure }
            case .failure(let reason): failure = reason.asControlFailure("\(name): ")
            }
            guard SystemClock.instant() < deadline else { throw failure }
            current = (current + 1) % nodes.count
            try pause(.milliseconds(200))
        }
    }

    private func exchange(
        _ call: Call, with node: NodeConfiguration
    ) throws(ControlFailure) -> Result<HTTPResponse, AdminCallFailure> {
        let exchange: AdminExchange
        do {
            let address = try SocketAddress(resolving: node.host, port: node.clientPort)
            var headers: HTTPHeaders = [
                "Authorization": "Bearer \(client.token)", "Connection": "close",
            ]
            if let user = call.user { headers.append("On-Behalf-Of", user) }
            let request = HTTPRequest(
                method: call.method, target: try HTTPTarget(call.target), host: "\(address)",
                headers: headers, body: call.body)
            let tls = try client.key.map { try TLSSession(offering: $0) }
            exchange = try AdminExchange(node, at: address, request, tls: tls)
        } catch { return .failure(.notReached("\(error)")) }
        try client.run([exchange])
        return exchange.answer(after: client.timeout).outcome
    }
}
