/// A curve for ECDSA in JSON Web Tokens. Each has one algorithm (RFC 7518 §3.4).
struct SigningCurve {
    /// Source: NID_secp384r1 and NID_secp521r1 in openssl/obj_mac.h.
    static let all = [
        Self(name: "P-256", id: CurveCalls.p256, der: DER.p256, algorithm: .es256, numberBytes: 32),
        Self(name: "P-384", id: 715, der: DER.p384, algorithm: .es384, numberBytes: 48),
        Self(name: "P-521", id: 716, der: DER.p521, algorithm: .es512, numberBytes: 66),
    ]

    /// The `crv` of a JSON Web Key.
    let name: String
    /// OpenSSL's number for it.
    let id: Int32
    /// The curve's AlgorithmIdentifier in DER.
    let der: [UInt8]
    let algorithm: PublicKey.Algorithm
    /// The size of a coordinate, and of each half of a signature.
    let numberBytes: Int
}
