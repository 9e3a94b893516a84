/// A client on another machine, whose address is not in `trustedNetworks`. It cannot be a proxy that
/// speaks for others. Without TLS it gets only health checks, since the network would read its
/// passwords, tokens and messages.
public struct UntrustedClient: Hashable, Sendable {
    /// A numeric address.
    private let host: String
    private let usesTLS: Bool

    public init(host: String, usesTLS: Bool) { (self.host, self.usesTLS) = (host, usesTLS) }

    /// Why the client's requests are refused; nil if it uses TLS.
    public var refusal: String? {
        guard !usesTLS else { return nil }
        return "plain HTTP from \(host) is refused, because the network can read it: use https,"
            + " with a certificate in \"tls\", or add this address to \"trustedNetworks\""
    }
}
