import Configuration
import SystemIO

/// One open port. A class, because an array cannot store a noncopyable type.
final class Listener {
    let port: NodePort
    let socket: ListeningSocket

    init(_ port: NodePort, on address: SocketAddress) throws(ShellFailure) {
        let socket: ListeningSocket
        do throws(SystemCallFailure) { socket = try ListeningSocket(on: address) } catch {
            throw .listener(setting: "\(port.rawValue)Port", error)
        }
        self.port = port
        self.socket = socket
    }
}
