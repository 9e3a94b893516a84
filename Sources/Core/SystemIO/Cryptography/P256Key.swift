/// A private key on the curve P-256. Threads may share it, since it never changes.
public final class P256Key: @unchecked Sendable {
    /// The size of a private key, of a coordinate, and of each half of a signature.
    private static let numberBytes = 32
    private static let pointBytes = 65
    /// The first byte of a point with both coordinates (SEC 1 §2.3.3), and OpenSSL's name for it.
    private static let uncompressed: UInt8 = 4

    /// The public key: the byte 4, then x and y.
    public let publicPoint: [UInt8]
    private let key: OpaquePointer
    private let library: Cryptography

    public convenience init(randomUsing library: Cryptography) throws(CryptographyFailure) {
        try self.init(library) { library.curve.generate($0) == 1 }
    }

    /// - Parameter secret: a big-endian number of 32 bytes.
    public convenience init(
        secret: [UInt8], using library: Cryptography
    ) throws(CryptographyFailure) {
        let calls = library.curve
        guard secret.count == Self.numberBytes else {
            throw CryptographyFailure("a key of P-256 has 32 bytes, not \(secret.count)")
        }
        guard let number = calls.readNumber(secret, Int32(secret.count), nil) else {
            throw library.takeFailure("cannot make a key")
        }
        defer { calls.freeNumber(number) }

        guard secret.contains(where: { $0 != 0 }),
            calls.compareNumbers(number, calls.order(calls.group)) < 0
        else {
            throw CryptographyFailure(
                "a key of P-256 must be above zero and below the order of the curve")
        }
        try self.init(library) { key in
            guard let point = calls.newPoint(calls.group) else { return false }
            defer { calls.freePoint(point) }
            return calls.setSecret(key, number) == 1
                && calls.multiply(calls.group, point, calls.secret(key), nil, nil, nil) == 1
                && calls.setPoint(key, point) == 1
        }
    }

    /// - Parameter pem: PKCS #8, as in Apple's `.p8` files, or SEC 1.
    public convenience init(pem: [UInt8], using library: Cryptography) throws(CryptographyFailure) {
        let calls = library.curve
        let evpKey = try library.readKey(pem, of: .ellipticCurve)
        defer { library.openSSL.freeKey(evpKey) }

        guard let key = calls.unwrap(evpKey) else { throw library.takeFailure("cannot read it") }
        defer { calls.freeKey(key) }

        guard calls.curveName(calls.groupOfKey(key)) == CurveCalls.p256 else {
            throw CryptographyFailure("the key is on another curve than P-256")
        }
        guard let secret = calls.secret(key).flatMap({ Self.bytes(of: $0, calls) }) else {
            throw CryptographyFailure("the key is damaged")
        }
        try self.init(secret: secret, using: library)
    }

    /// - Parameter fill: sets the private and the public half of an empty key, and returns false
    ///   after a failure.
    private init(
        _ library: Cryptography, fill: (OpaquePointer) -> Bool
    ) throws(CryptographyFailure) {
        let calls = library.curve
        guard let key = calls.newKey() else { throw library.takeFailure("cannot make a key") }
        var point = [UInt8](repeating: 0, count: Self.pointBytes)
        let form = Int32(Self.uncompressed)
        guard calls.setGroup(key, calls.group) == 1, fill(key),
            calls.writePoint(calls.group, calls.point(key), form, &point, Self.pointBytes, nil)
                == Self.pointBytes
        else {
            calls.freeKey(key)
            throw library.takeFailure("cannot make a key")
        }
        self.key = key
        self.library = library
        publicPoint = point
    }

    deinit { library.curve.freeKey(key) }

    /// ECDH: the x of the shared point, in 32 bytes.
    public func sharedSecret(with peerPoint: [UInt8]) throws(CryptographyFailure) -> [UInt8] {
        let calls = library.curve
        guard peerPoint.count == Self.pointBytes, peerPoint.first == Self.uncompressed else {
            throw CryptographyFailure("the public key is no uncompressed point of 65 bytes")
        }
        guard let point = calls.newPoint(calls.group) else { throw library.takeFailure("ECDH") }
        defer { calls.freePoint(point) }

        // Source: RFC 8291 §7 — a point off the curve can reveal the private key. `readPoint`
        // refuses such a point.
        guard calls.readPoint(calls.group, point, peerPoint, peerPoint.count, nil) == 1 else {
            library.openSSL.clearErrors()
            throw CryptographyFailure("the public key is not on the curve P-256")
        }
        var secret = [UInt8](repeating: 0, count: Self.numberBytes)
        guard calls.agree(&secret, Self.numberBytes, point, key, nil) == Self.numberBytes else {
            throw library.takeFailure("ECDH")
        }
        return secret
    }

    /// ES256: r and then s, in 32 bytes each (RFC 7518 §3.4).
    public func sign(_ message: [UInt8]) throws(CryptographyFailure) -> [UInt8] {
        let calls = library.curve
        let digest = Cryptography.digest(of: message)
        guard let signature = calls.sign(digest, Int32(digest.count), key) else {
            throw library.takeFailure("cannot sign")
        }
        defer { calls.freeSignature(signature) }

        guard let first = Self.bytes(of: calls.firstHalf(signature), calls),
            let second = Self.bytes(of: calls.secondHalf(signature), calls)
        else { throw library.takeFailure("cannot sign") }
        return first + second
    }

    /// Whether this key has made `signature`, as `sign` writes it.
    public func isSignature(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        let calls = library.curve
        guard signature.count == 2 * Self.numberBytes, let pair = calls.newSignature() else {
            return false
        }
        defer { calls.freeSignature(pair) }
        defer { library.openSSL.clearErrors() }

        let halves = [signature.prefix(Self.numberBytes), signature.suffix(Self.numberBytes)].map {
            calls.readNumber(Array($0), Int32($0.count), nil)
        }
        guard calls.setHalves(pair, halves[0], halves[1]) == 1 else {
            for half in halves { calls.freeNumber(half) }
            return false
        }
        let digest = Cryptography.digest(of: message)
        return calls.verify(digest, Int32(digest.count), pair, key) == 1
    }

    /// Nil if the number is too large.
    private static func bytes(of number: OpenSSL.Object, _ calls: CurveCalls) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: numberBytes)
        return calls.writeNumber(number, &bytes, Int32(numberBytes)) == numberBytes ? bytes : nil
    }
}
