/// Writes the few values of ASN.1 in which OpenSSL takes public keys and signatures (X.690).
enum DER {
    /// The contents of an AlgorithmIdentifier. Source: RFC 3279 §2.3.1, RFC 5480 §2, RFC 8410 §3.
    static let rsa: [UInt8] = [6, 9, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1, 5, 0]
    static let p256: [UInt8] = ellipticCurve + [6, 8, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7]
    static let p384: [UInt8] = ellipticCurve + [6, 5, 0x2B, 0x81, 4, 0, 0x22]
    static let p521: [UInt8] = ellipticCurve + [6, 5, 0x2B, 0x81, 4, 0, 0x23]
    static let ed25519: [UInt8] = [6, 3, 0x2B, 0x65, 0x70]
    private static let ellipticCurve: [UInt8] = [6, 7, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1]

    /// A SubjectPublicKeyInfo. Tag 3 is a bit string, whose first byte says that no bit is unused.
    static func publicKey(_ bits: [UInt8], of algorithm: [UInt8]) -> [UInt8] {
        sequence(sequence(algorithm) + value(tag: 3, [0] + bits))
    }

    static func sequence(_ contents: [UInt8]) -> [UInt8] { value(tag: 0x30, contents) }

    /// An integer (tag 2). A leading zero keeps a set top bit from making it negative.
    ///
    /// - Parameter magnitude: big-endian, without a sign.
    static func integer(_ magnitude: some Collection<UInt8>) -> [UInt8] {
        let digits = Array(magnitude.drop { $0 == 0 })
        return value(tag: 2, digits.isEmpty || digits[0] >= 0x80 ? [0] + digits : digits)
    }

    private static func value(tag: UInt8, _ contents: [UInt8]) -> [UInt8] {
        guard contents.count >= 0x80 else { return [tag, UInt8(contents.count)] + contents }
        let length = withUnsafeBytes(of: contents.count.bigEndian) { Array($0.drop { $0 == 0 }) }
        let head: [UInt8] = [tag, 0x80 | UInt8(length.count)]
        return head + length + contents
    }
}
