import Base
import Configuration
import HTTPWire
import SystemIO

/// Reads from the client API with the token of a user.
struct UserCalls {
    /// How long a call is repeated while nodes are down or say "later".
    private static let retryMaximum = Duration.seconds(15)

    private let nodes: [NodeConfiguration]
    private let client: AdminClient
    /// The place of the node that answered last.
    private var current = 0

    init(_ endpoints: AdminEndpoints, token: String, timeout: Duration?) throws(ControlFailure) {
        nodes = endpoints.nodes.filter { $0.has(.gateway) }
        guard !nodes.isEmpty else { throw .usage("no such node has the role gateway") }
        var trust: TLSTrust?
        if endpoints.configuration.requiresTLS(on: .client) {
            do throws(TLSFailure) {
                trust = try TLSTrust(OpenSSL(), file: endpoints.configuration.tls?.authority)
            } catch { throw .usage("\(error)") }
        }
        client = AdminClient(token: token, trust: trust, timeout: timeout ?? .seconds(12))
    }

    /// The JSON of the answer; nil for 404.
    mutating func get(_ target: String) throws(ControlFailure) -> JSONValue? {
        let deadline = SystemClock.instant() + Self.retryMaximum
        while true {
            let failure: ControlFailure
            switch try exchange(target, with: nodes[current]) {
            case .success(let response) where response.status == 200:
                do throws(JSONFailure) {
                    return try JSONValue.parse(response.body)
                } catch { throw .bad("GET \(target): the answer is no JSON: \(error)") }
            case .success(let response):
                guard response.status != 404 else { return nil }
                let text = Table.printable(String((response.body.text ?? "").prefix(200)))
                failure = .bad("GET \(target): status \(response.status): \(text)")
                guard response.status == 429 || response.status >= 500 else { throw failure }
            case .failure(let reason): failure = reason.asControlFailure("GET \(target): ")
            }
            guard SystemClock.instant() < deadline else { throw failure }
            current = (current + 1) % nodes.count
            try pause(.milliseconds(200))
        }
    }

    private func exchange(
        _ target: String, with node: NodeConfiguration
    ) throws(ControlFailure) -> Result<HTTPResponse, AdminCallFailure> {
        let exchange: AdminExchange
        do {
            let address = try SocketAddress(resolving: node.host, port: node.clientPort)
            let request = HTTPRequest(
                method: .get, target: try HTTPTarget(target), host: "\(address)",
                headers: ["Authorization": "Bearer \(client.token)", "Connection": "close"])
            let tls = try client.trust.map { try TLSSession(to: node.host, trusting: $0) }
            exchange = try AdminExchange(node, at: address, request, tls: tls)
        } catch { return .failure(.notReached("\(error)")) }
        try client.run([exchange])
        return exchange.answer(after: client.timeout).outcome
    }
}
