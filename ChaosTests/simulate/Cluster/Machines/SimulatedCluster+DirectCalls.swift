import Gateway
import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// An HTTP request that reaches a node without the network, and its response so far.
struct DirectCall: Sendable {
    var decoder = HTTPResponseDecoder()
    var response: HTTPResponse?

    static func bytes(of request: Request) -> Bytes {
        let (route, body) = (request.route, request.body)
        let token = request.isAdmin ? ClusterBlueprint.adminToken : request.token?.text
        let authorization: String = token.map { "Authorization: Bearer \($0)\r\n" } ?? ""
        let key: String = request.idempotencyKey.map { "Idempotency-Key: \($0)\r\n" } ?? ""
        var writer = ByteWriter()
        writer.writeRaw(
            Bytes(
                "\(route.method) \(route.target.text ?? "") HTTP/1.1\r\nHost: simulated\r\n"
                    + authorization + key
                    + "Content-Type: application/json\r\nContent-Length: \(body.count)\r\n"
                    + "Connection: close\r\n\r\n"))
        writer.writeRaw(body)
        return writer.take()
    }
}

extension SimulatedCluster {
    /// Sends an operator's request on its own connection, and ignores the response.
    mutating func sendAdminRequest<Answer>(_ call: AdminCall<Answer>, to node: Int) {
        guard let connection = beginDirectCall(Request(call), to: node) else { return }
        directCalls[connection] = nil
    }

    /// Sends the request to the node, or returns nil if the node is down. The caller must remove
    /// the call from `directCalls` when it has read the response.
    mutating func beginDirectCall(_ request: Request, to node: Int) -> ConnectionID? {
        guard let connection = connectDirectly(to: node, isAdmin: request.isAdmin) else {
            return nil
        }
        directCalls[connection] = DirectCall()
        notify(node, .clientReceived(connection, DirectCall.bytes(of: request)))
        return connection
    }

    /// Opens a connection that bypasses the network. Returns nil if the node is down.
    mutating func connectDirectly(to node: Int, isAdmin: Bool) -> ConnectionID? {
        guard nodes[node].isUp else { return nil }
        operatorsCount += 1
        let connection = ConnectionID(rawValue: 1 << 62 + operatorsCount)
        // Each call has its own address, so that no limit per client address applies.
        let address = ClientAddress(host: "caller\(operatorsCount)")
        notify(node, .clientConnected(connection, isAdmin ? .admin : .chat(from: address)))
        return connection
    }

    mutating func receiveForDirectCall(_ bytes: Bytes, over connection: ConnectionID) {
        guard var call = directCalls[connection], call.response == nil else { return }
        call.decoder.append(bytes)
        do throws(HTTPFailure) {
            call.response = try call.decoder.next()
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "HTTP: \(error)"))
        }
        directCalls[connection] = call
    }
}
