import Configuration
import SystemIO

/// The machine does not have an address on which its node should listen. That may be temporary,
/// because the network or the resolver may not be up yet.
struct MissingAddress: Error, CustomStringConvertible {
    let description: String
}

extension NodeConfiguration {
    /// Where the node listens. Waits for the system's resolver.
    func listeningAddresses() throws(MissingAddress) -> [(NodePort, SocketAddress)] {
        var addresses: [(NodePort, SocketAddress)] = []
        for port in NodePort.allCases {
            guard let (host, number) = binding(of: port) else { continue }
            let address: SocketAddress
            do throws(NameFailure) {
                address = try SocketAddress(resolving: host, port: number)
            } catch {
                throw MissingAddress(
                    description: "cannot find the address for \(port.rawValue)Port: \(error)")
            }
            do throws(SystemCallFailure) {
                try ListeningSocket.tryBinding(toHostOf: address)
            } catch {
                // The listener reports all other failures, with its port.
                if error.isAddressMissing {
                    let failure = ShellFailure.listener(setting: "\(port.rawValue)Port", error)
                    throw MissingAddress(description: "\(failure)")
                }
            }
            addresses.append((port, address))
        }
        return addresses
    }
}
