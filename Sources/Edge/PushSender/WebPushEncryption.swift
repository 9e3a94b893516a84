public import Base
public import PushWire
public import SystemIO

/// Encrypts one payload, so that only the browser that subscribed can read it.
///
/// Source: RFC 8291 §3.4 and §4, RFC 8188 §2.
public struct WebPushEncryption {
    private static let recordBytes: UInt32 = 4096
    /// What is left of 4,096 bytes after the header (86), the delimiter (1) and the authentication
    /// tag (16).
    private static let payloadBytesMaximum = 3993

    private let subscription: WebPushSubscription
    private let salt: Bytes
    private let publicKey: Bytes
    private let sharedSecret: Bytes

    /// Throws if the subscription's key is not on the curve.
    ///
    /// Each payload needs a new `key`, and a new `salt` of 16 bytes.
    public init(
        for subscription: WebPushSubscription, key: P256Key, salt: Bytes
    ) throws(CryptographyFailure) {
        self.subscription = subscription
        self.salt = salt
        publicKey = Bytes(key.publicPoint)
        sharedSecret = Bytes(try key.sharedSecret(with: subscription.publicKey.array))
    }

    /// Returns the body of the request: a header and one record.
    public consuming func encrypt(
        _ payload: Bytes, using cryptography: Cryptography
    ) throws(CryptographyFailure) -> Bytes {
        invariant(payload.count <= Self.payloadBytesMaximum, "a payload of \(payload)")
        let material = Self.expand(
            HMAC(key: HMAC(key: subscription.authSecret).code(for: sharedSecret)), "WebPush: info",
            context: subscription.publicKey.array + publicKey.array)
        let secret = HMAC(key: HMAC(key: salt).code(for: material))
        let key = Self.expand(secret, "Content-Encoding: aes128gcm").slice(0..<16)
        let nonce = Self.expand(secret, "Content-Encoding: nonce").slice(0..<12)
        var body = ByteWriter()
        body.writeRaw(salt)
        body.writeBigEndian(Self.recordBytes)
        body.write(UInt8(publicKey.count))
        body.writeRaw(publicKey)
        // The delimiter 2 ends the last record.
        body.writeRaw(
            try cryptography.encrypt(payload.array + [2], key: key.array, nonce: nonce.array))
        return body.take()
    }

    /// The first block of HKDF-Expand (RFC 5869 §2.3).
    private static func expand(_ secret: HMAC, _ label: String, context: [UInt8] = []) -> Bytes {
        var info = Array(label.utf8)
        info.append(0)
        info += context
        info.append(1)
        return secret.code(for: Bytes(info))
    }
}
