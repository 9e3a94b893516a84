/// How to open a plain HTTP link of another machine through SSH, so that no password crosses the
/// network unencrypted.
public struct Tunnel: Hashable, Sendable {
    public let command: String
    /// The link at the tunnel's near end.
    public let link: String

    /// Nil if the link needs no tunnel, because it has TLS or leads to loopback.
    public init?(to link: String) {
        let scheme = "http://"
        guard link.hasPrefix(scheme) else { return nil }
        let authority = link.dropFirst(scheme.count).prefix { $0 != "/" }
        guard let remote = PeerEndpoint(String(authority)) ?? PeerEndpoint(authority + ":80"),
            !HostName.isLoopback(remote.host)
        else { return nil }
        // Only root may listen on the lowest ports.
        let port = remote.port < 1_024 ? 8081 : remote.port
        command = "ssh -L \(port):\(HostName.join(remote.host, remote.port)) \(remote.host)"
        self.link = "\(scheme)localhost:\(port)\(link[authority.endIndex...])"
    }
}
