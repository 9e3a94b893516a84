/// The peer port of a node, such as `10.0.0.1:7081`, `n1.chat.example:7081` or `[::1]:7081`.
public struct PeerEndpoint: Hashable, Sendable, CustomStringConvertible {
    public let host: String
    public let port: UInt16

    public init(of node: NodeConfiguration) { (host, port) = (node.host, node.peerPort) }

    public init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[colon...].dropFirst()),
            port > 0
        else { return nil }
        let name = text[..<colon]
        let isBracketed = name.hasPrefix("[") && name.hasSuffix("]")
        let host = String(isBracketed ? name.dropFirst().dropLast() : name)
        guard HostName.isValid(host), isBracketed == host.contains(":") else { return nil }
        (self.host, self.port) = (host, port)
    }

    public var description: String { HostName.join(host, port) }
}
