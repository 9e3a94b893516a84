import Base

extension TLSIdentity {
    /// The result of a trial handshake: whether a client would accept this server.
    public struct Trial {
        /// Nil if the client accepts the server.
        public let failure: TLSFailure?
        /// The chain from the server's certificate towards an authority, as far as the client could
        /// follow it.
        public let path: [TLSCertificate]
    }

    /// Runs a TLS handshake in memory, with a client that expects `host` and trusts `trust`. So the
    /// result is the same as for a real connection at this moment.
    public func trial(as host: String, before trust: TLSTrust) -> Trial {
        var dialled: TLSSession?
        do throws(TLSFailure) {
            let server = try TLSSession(as: self)
            let client = try TLSSession(to: host, trusting: trust)
            dialled = client
            while !client.isEstablished {
                _ = try server.receive(client.takeOutgoing())
                let answer = try server.takeOutgoing()
                guard client.isEstablished || !answer.isEmpty else {
                    throw TLSFailure(description: "TLS: the handshake does not end")
                }
                _ = try client.receive(answer)
            }
            return Trial(failure: nil, path: client.verifiedPath)
        } catch {
            return Trial(failure: error, path: dialled?.verifiedPath ?? [])
        }
    }
}
