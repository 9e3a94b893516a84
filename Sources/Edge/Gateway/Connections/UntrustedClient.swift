/// A client on another machine, whose address is not in `trustedNetworks`. It cannot be a proxy
/// that speaks for others. Without TLS it gets only health checks, since the network would read its
/// passwords, tokens and messages.
public enum UntrustedClient: Hashable, Sendable {
    case encrypted
    /// `host` is a numeric address.
    case plain(host: String)
    /// Until the upgrade is finished, `tls.required` refuses plain text from every address.
    case lacksRequiredTLS

    /// Why the client's requests are refused; nil if they are not.
    public var refusal: String? {
        switch self {
        case .encrypted: nil
        case .plain(let host):
            "plain HTTP from \(host) is refused, because the network can read it: use https, with a"
                + " certificate in \"tls\", or add this address to \"trustedNetworks\""
        case .lacksRequiredTLS: "this port requires TLS: use https"
        }
    }
}
