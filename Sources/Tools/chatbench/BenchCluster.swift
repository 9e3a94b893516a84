import AdminWire
import Base
import ChatWire
import ClientCore
import Configuration
import HTTPWire
import SystemIO

/// The measured cluster: its configuration, and the token for its admin ports.
struct BenchCluster {
    let configuration: ClusterConfiguration
    private let adminToken: String

    init(config: String) throws(BenchFailure) {
        do throws(ConfigurationFailure) {
            configuration = try ClusterConfiguration.load(config)
        } catch {
            throw .usage("\(error)\nName a configuration with --config FILE.")
        }
        do throws(SecretsFailure) {
            adminToken = try Secrets.adminToken(configuration.secretDirectory)
        } catch {
            throw .usage("\(error)")
        }
    }

    /// When a node refuses plain text, the network has seen the admin token already. So this
    /// provokes the refusal with requests that have no token.
    func checkPlainText() throws(BenchFailure) {
        let probe = HTTPCall(APIRoute("GET", "/v1/logins"))
        var calls: [PooledCall] = []
        for node in configuration.nodes {
            var ports = [ServerAddress(host: node.adminHost, port: node.adminPort)]
            if node.has(.gateway) {
                ports.append(ServerAddress(host: node.host, port: node.clientPort))
            }
            for port in ports where port.isExposed {
                let server = try Self.address(port.host, port.port)
                calls.append(PooledCall(server: server, request: probe.encoded(for: port)))
            }
        }
        var pool = try CallPool()
        let responses = try pool.perform(calls, timeout: .seconds(2))
        for (call, response) in zip(calls, responses) where response?.status == 403 {
            _ = try Self.body(of: response, call.server.description)
        }
    }

    /// Encodes a request for a node's admin port. A `CallPool` sends it.
    func call<Answer>(_ call: AdminCall<Answer>, to node: NodeConfiguration) throws(BenchFailure)
        -> PooledCall
    {
        let request = call.request
        let server = try Self.address(node.adminHost, node.adminPort)
        let headers: HTTPHeaders = [
            "Authorization": "Bearer \(adminToken)", "Content-Type": "application/json",
        ]
        do throws(HTTPFailure) {
            let request = HTTPRequest(
                method: request.method == .post ? .post : .get,
                target: try HTTPTarget(request.target), host: server.description, headers: headers,
                body: request.body)
            return PooledCall(server: server, request: request.encoded())
        } catch {
            throw .usage("cannot make this request: \(error)")
        }
    }

    /// Encodes a request for a node's client port. A `CallPool` sends it.
    func call(_ call: HTTPCall, to node: NodeID) throws(BenchFailure) -> PooledCall {
        let node = try self.node(node)
        let host = ServerAddress(host: node.host, port: node.clientPort)
        return PooledCall(
            server: try clientAddress(of: node.id), request: call.encoded(for: host))
    }

    func clientAddress(of id: NodeID) throws(BenchFailure) -> SocketAddress {
        let node = try self.node(id)
        return try Self.address(node.host, node.clientPort)
    }

    func node(_ id: NodeID) throws(BenchFailure) -> NodeConfiguration {
        guard let node = configuration.node(id) else {
            throw .usage("the configuration has no node \(id.digits)")
        }
        return node
    }

    private static func address(
        _ host: String, _ port: UInt16
    ) throws(BenchFailure) -> SocketAddress {
        do throws(NameFailure) { return try SocketAddress(resolving: host, port: port) } catch {
            throw .usage("\(error)")
        }
    }

    // MARK: Reading answers

    /// Decodes an admin response.
    static func decode<Answer>(
        _ response: HTTPResponse?, of what: String,
        _ read: (Bytes) throws(AdminFailure) -> Answer
    ) throws(BenchFailure) -> Answer {
        let body = try body(of: response, what)
        do throws(AdminFailure) {
            return try read(body)
        } catch {
            throw .answer("\(what): the answer cannot be read: \(error)")
        }
    }

    /// The body of a successful response.
    static func body(of response: HTTPResponse?, _ what: String) throws(BenchFailure) -> Bytes {
        guard let response else {
            throw .unreachable("\(what): no answer. Is the cluster running?")
        }
        guard 200...299 ~= response.status else {
            throw .answer("\(what): \(response.status) \(response.body.text ?? "")")
        }
        return response.body
    }
}
