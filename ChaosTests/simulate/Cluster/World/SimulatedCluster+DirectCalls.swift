import Gateway
import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire

/// An HTTP request that reaches a node without the network, and its response so far.
struct DirectCall: Sendable {
    var decoder = HTTPResponseDecoder()
    var response: HTTPResponse?

    static func request(_ method: String, _ target: String, token: String?, body: Bytes) -> Bytes {
        var writer = ByteWriter()
        writer.writeRaw(
            Bytes(
                "\(method) \(target) HTTP/1.1\r\nHost: simulated\r\n"
                    + (token.map { "Authorization: Bearer \($0)\r\n" } ?? "")
                    + "Content-Type: application/json\r\nContent-Length: \(body.count)\r\n"
                    + "Connection: close\r\n\r\n"))
        writer.writeRaw(body)
        return writer.take()
    }
}

extension SimulatedCluster {
    /// Sends an operator's request on its own connection, and ignores the response.
    mutating func sendAdminRequest<Answer>(_ call: AdminCall<Answer>, to node: Int) {
        let request = DirectCall.request(
            call.request.method.rawValue, call.request.target, token: ClusterBlueprint.adminToken,
            body: call.request.body)
        guard let connection = beginDirectCall(request, isAdmin: true, to: node) else { return }
        directCalls[connection] = nil
    }

    /// The caller removes the call from `directCalls`. Returns nil if the node is down.
    mutating func beginDirectCall(_ request: Bytes, isAdmin: Bool, to node: Int) -> ConnectionID? {
        guard nodes[node].isUp else { return nil }
        operatorsCount += 1
        let connection = ConnectionID(rawValue: 1 << 62 + operatorsCount)
        directCalls[connection] = DirectCall()
        // Each call has its own address, so that no limit of an address applies.
        let address = ClientAddress(host: "caller\(operatorsCount)")
        notify(node, .clientConnected(connection, isAdmin ? .admin : .chat(from: address)))
        notify(node, .clientReceived(connection, request))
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
