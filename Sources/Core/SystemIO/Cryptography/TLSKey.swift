public import Base

/// A pre-shared key (PSK) for TLS 1.3, derived from a secret that two of our programs have. It
/// proves each side to the other, and needs no certificate, host name or clock. Each connection
/// still makes its own keys, so a secret that is stolen later decrypts no recorded traffic.
///
/// A key never changes, so threads may share it.
///
/// Source: RFC 8446 §2.2, §4.2.9.
public struct TLSKey: @unchecked Sendable {
    /// Which of the cluster's secrets the key comes from. A client sends this as its PSK identity.
    public enum Name: String, Sendable { case cluster, admin }

    let name: Name
    let bytes: [UInt8]
    /// For a client, and for a server without a certificate. It trusts no authority.
    let context: TLSContext

    public init(_ name: Name, secret: Bytes, _ library: OpenSSL) throws(TLSFailure) {
        self.name = name
        bytes = HMAC(key: secret).code(for: Bytes("rookery tls 1")).array
        context = try TLSContext(library)
        try context.allowOnlyPreSharedKeys()
    }
}
