import Base
import Configuration
import HTTPWire
import SystemIO

/// Calls the client API with the token of a user, or with a server key.
struct UserCalls {
    private struct Call {
        let method: HTTPMethod
        let target: String
        var body = Bytes()
        var user: String?
        var range: Range<Int>?

        var name: String { "\(method == .get ? "GET" : "POST") \(target)" }
    }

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
        try call(Call(method: .get, target: target))
    }

    /// Only for calls that may be repeated.
    mutating func post(
        _ target: String, _ body: Bytes, onBehalfOf user: String?
    ) throws(ControlFailure) -> JSONValue {
        try call(Call(method: .post, target: target, body: body, user: user)) ?? .null
    }

    /// As many bytes of the range as the file has; nil for 404.
    mutating func read(_ range: Range<Int>, of id: AttachmentID) throws(ControlFailure) -> Bytes? {
        try body(of: Call(method: .get, target: "/v1/attachments/\(id.text)", range: range))
    }

    private mutating func call(_ call: Call) throws(ControlFailure) -> JSONValue? {
        guard let body = try body(of: call) else { return nil }
        do throws(JSONFailure) {
            return try JSONValue.parse(body)
        } catch { throw .bad("\(call.name): the answer is no JSON: \(error)") }
    }

    private mutating func body(of call: Call) throws(ControlFailure) -> Bytes? {
        let name = call.name
        let deadline = SystemClock.instant() + Self.retryMaximum
        while true {
            let failure: ControlFailure
            switch try exchange(call, with: nodes[current]) {
            case .success(let response) where [200, 201, 206].contains(response.status):
                return response.body
            case .success(let response) where response.status == 416: return Bytes()
            case .success(let response):
                guard response.status != 404 || call.method != .get else { return nil }
                let text = Table.printable(String((response.body.text ?? "").prefix(200)))
                failure = .bad("\(name): status \(response.status): \(text)")
                guard response.status == 429 || response.status >= 500 else { throw failure }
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
            if let range = call.range { headers.append("Range", ByteRange.field(for: range)) }
            let request = HTTPRequest(
                method: call.method, target: try HTTPTarget(call.target), host: "\(address)",
                headers: headers, body: call.body)
            let tls = try client.trust.map { try TLSSession(to: node.host, trusting: $0) }
            exchange = try AdminExchange(node, at: address, request, tls: tls)
        } catch { return .failure(.notReached("\(error)")) }
        try client.run([exchange])
        return exchange.answer(after: client.timeout).outcome
    }
}
