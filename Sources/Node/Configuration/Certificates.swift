import Base
public import SystemIO

/// The certificate that a node presents in TLS, and the authorities that it trusts. After a reload,
/// open connections keep the certificates that they began with.
public struct Certificates: Sendable {
    public let identity: TLSIdentity
    private let files: TLSConfiguration
    private let library: OpenSSL
    /// The trusted authorities, or why they cannot be read. The node starts without them, unless it
    /// dials other nodes with TLS.
    private let authority: Result<TLSTrust, TLSFailure>

    public init(_ files: TLSConfiguration) throws(TLSFailure) {
        let library = try OpenSSL()
        self.files = files
        self.library = library
        identity = try TLSIdentity(library, certificate: files.certificate, key: files.key)
        authority = Result { () throws(TLSFailure) in try TLSTrust(library, file: files.authority) }
        if files.required.contains(.peer) { _ = try authority.get() }
    }

    /// The authorities to trust when dialling other nodes. Nil unless they are dialled with TLS.
    public var trust: TLSTrust? {
        guard files.required.contains(.peer), case .success(let trust) = authority else {
            return nil
        }
        return trust
    }

    /// Why other nodes or the `clusterctl` of release 0.9 refuse the certificate now; nil if they
    /// accept it, or do not check it. They check it only until the upgrade is finished.
    public func misfit(for node: NodeConfiguration, nodesCount: Int) -> String? {
        let hasPeers = files.required.contains(.peer) && nodesCount > 1
        guard hasPeers || files.required.contains(.admin),
            let failure = failure(as: node.host, before: authority)
        else { return nil }
        let checker = hasPeers ? "other nodes refuse" : "clusterctl refuses"
        // The others judge the certificate's dates by their own clocks.
        let condition = failure.dependsOnClock ? "unless this machine's clock is wrong, " : ""
        return "\(condition)\(checker) \(files.certificate) for \(node.host): \(failure)"
    }

    /// Why these certificates must not replace `old`: a client that accepts `old` now would refuse
    /// them. Nil if there is no such reason.
    public func objection(toReplacing old: Certificates, on node: NodeConfiguration) -> String? {
        for host in [node.host] + [node.publicHost].compactMap({ $0 }) {
            for client in Client.allCases {
                if let failure = failure(as: host, before: client),
                    old.failure(as: host, before: client) == nil
                {
                    return "clients refuse \(files.certificate) for \(host): \(failure)"
                }
            }
        }
        return nil
    }

    /// The kinds of TLS client. The node cannot know of which kind its clients are, so it tests
    /// both.
    private enum Client: CaseIterable {
        /// Has the certificate itself, and so checks only its names, dates and purpose.
        case pinning
        /// Trusts `authority` and the system's authorities.
        case verifying
    }

    /// Why a client of this kind that connects to `host` would refuse the certificate; nil if it
    /// would accept it. This runs a TLS handshake in memory.
    private func failure(as host: String, before client: Client) -> TLSFailure? {
        switch client {
        case .pinning:
            let own = Result { () throws(TLSFailure) in
                try TLSTrust(library, only: [identity.certificates[0]])
            }
            return failure(as: host, before: own)
        case .verifying:
            guard let refusal = failure(as: host, before: authority) else { return nil }
            let system = Result { () throws(TLSFailure) in try TLSTrust(library) }
            return failure(as: host, before: system) == nil ? nil : refusal
        }
    }

    private func failure(as host: String, before trust: Result<TLSTrust, TLSFailure>) -> TLSFailure?
    {
        switch trust {
        case .success(let trust): identity.trial(as: host, before: trust).failure
        case .failure(let failure): failure
        }
    }

    /// The chain of authorities that have signed the node's certificate, up to the root, without
    /// those in the certificate's own file. Of two authorities that have signed the same
    /// certificate, it takes the one that expires later.
    public func authorities(for node: NodeConfiguration) -> [TLSCertificate] {
        guard case .success(let trust) = authority else { return [] }
        let shown = identity.certificates
        // The system's authorities cannot be listed, but a handshake finds the right one.
        let trusted =
            trust.certificates.isEmpty
            ? identity.trial(as: node.host, before: trust).path : trust.certificates
        var path = [shown[0]]
        while let last = path.last, !last.hasSigned(last) {
            func signer(among all: [TLSCertificate]) -> TLSCertificate? {
                all.filter { one in one.hasSigned(last) && !path.contains { $0.isSame(as: one) } }
                    .max { $0.end < $1.end }
            }
            // Prefer a trusted signer to one in the node's own file, as clients do.
            guard let next = signer(among: trusted) ?? signer(among: shown) else { break }
            path.append(next)
        }
        return path.filter { found in !shown.contains { $0.isSame(as: found) } }
    }
}

extension NodeConfiguration {
    /// The host in `publicURL`; nil if no such URL is set.
    fileprivate var publicHost: String? {
        guard let place = publicURL?.split(separator: "/").dropFirst().first else { return nil }
        return String(
            place.hasPrefix("[")
                ? place.dropFirst().prefix { $0 != "]" } : place.prefix { $0 != ":" })
    }
}
