import AdminWire
import Base
import ClientCore
import HTTPWire
import SystemIO

/// An HTTP request of `chaos` to a node.
struct NodeRequest {
    let address: SocketAddress
    let bytes: Bytes

    /// A request of the client API.
    init(_ call: HTTPCall, to address: SocketAddress) {
        self.address = address
        bytes = call.encoded(for: ServerAddress(host: address.host, port: address.port))
    }

    /// An admin request.
    init<Answer>(_ call: AdminCall<Answer>, to address: SocketAddress, token: String) {
        let request = call.request
        self.address = address
        do throws(HTTPFailure) {
            bytes = HTTPRequest(
                method: request.method == .post ? .post : .get,
                target: try HTTPTarget(request.target),
                host: "\(address.host):\(address.port)",
                headers: [
                    "Authorization": "Bearer \(token)", "Content-Type": "application/json",
                ],
                body: request.body
            ).encoded()
        } catch {
            unreachable("invalid request target \(request.target): \(error)")
        }
    }
}
