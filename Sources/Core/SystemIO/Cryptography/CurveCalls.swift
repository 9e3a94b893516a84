/// The functions of OpenSSL's libcrypto for the curve P-256. `init` shows the C name of each.
///
/// These are the low-level functions, which OpenSSL 3 and 4 still have. The general (EVP) functions
/// would be slow: they look up a provider and build the curve anew for each key, and each Web Push
/// message needs a new key.
final class CurveCalls {
    typealias Object = OpenSSL.Object
    typealias Input = Cryptography.Input
    typealias Output = Cryptography.Output

    /// Source: NID_X9_62_prime256v1 in openssl/obj_mac.h.
    static let p256: Int32 = 415

    /// The curve.
    let group: OpaquePointer
    let order: @convention(c) (Object) -> Object
    let curveName: @convention(c) (Object) -> Int32
    private let freeGroup: @convention(c) (Object) -> Void

    let readNumber: @convention(c) (Input, Int32, Object) -> Object
    let writeNumber: @convention(c) (Object, Output, Int32) -> Int32
    let compareNumbers: @convention(c) (Object, Object) -> Int32
    let freeNumber: @convention(c) (Object) -> Void

    let newPoint: @convention(c) (Object) -> Object
    let freePoint: @convention(c) (Object) -> Void
    let readPoint: @convention(c) (Object, Object, Input, Int, Object) -> Int32
    let writePoint: @convention(c) (Object, Object, Int32, Output, Int, Object) -> Int
    let multiply: @convention(c) (Object, Object, Object, Object, Object, Object) -> Int32

    let newKey: @convention(c) () -> Object
    let freeKey: @convention(c) (Object) -> Void
    /// Gets the elliptic-curve key out of a general key (EVP_PKEY).
    let unwrap: @convention(c) (Object) -> Object
    let generate: @convention(c) (Object) -> Int32
    let groupOfKey: @convention(c) (Object) -> Object
    let setGroup: @convention(c) (Object, Object) -> Int32
    let secret: @convention(c) (Object) -> Object
    let setSecret: @convention(c) (Object, Object) -> Int32
    let point: @convention(c) (Object) -> Object
    let setPoint: @convention(c) (Object, Object) -> Int32
    /// Computes the shared secret of ECDH.
    let agree: @convention(c) (Output, Int, Object, Object, Object) -> Int32

    let sign: @convention(c) (Input, Int32, Object) -> Object
    let verify: @convention(c) (Input, Int32, Object, Object) -> Int32
    let newSignature: @convention(c) () -> Object
    let freeSignature: @convention(c) (Object) -> Void
    /// The two halves of an ECDSA signature are its numbers r and s.
    let firstHalf: @convention(c) (Object) -> Object
    let secondHalf: @convention(c) (Object) -> Object
    let setHalves: @convention(c) (Object, Object, Object) -> Int32

    init(_ symbols: Cryptography.Symbols) throws(CryptographyFailure) {
        order = try symbols.find("EC_GROUP_get0_order")
        curveName = try symbols.find("EC_GROUP_get_curve_name")
        freeGroup = try symbols.find("EC_GROUP_free")
        readNumber = try symbols.find("BN_bin2bn")
        writeNumber = try symbols.find("BN_bn2binpad")
        compareNumbers = try symbols.find("BN_cmp")
        freeNumber = try symbols.find("BN_clear_free")
        newPoint = try symbols.find("EC_POINT_new")
        freePoint = try symbols.find("EC_POINT_free")
        readPoint = try symbols.find("EC_POINT_oct2point")
        writePoint = try symbols.find("EC_POINT_point2oct")
        multiply = try symbols.find("EC_POINT_mul")
        newKey = try symbols.find("EC_KEY_new")
        freeKey = try symbols.find("EC_KEY_free")
        unwrap = try symbols.find("EVP_PKEY_get1_EC_KEY")
        generate = try symbols.find("EC_KEY_generate_key")
        groupOfKey = try symbols.find("EC_KEY_get0_group")
        setGroup = try symbols.find("EC_KEY_set_group")
        secret = try symbols.find("EC_KEY_get0_private_key")
        setSecret = try symbols.find("EC_KEY_set_private_key")
        point = try symbols.find("EC_KEY_get0_public_key")
        setPoint = try symbols.find("EC_KEY_set_public_key")
        agree = try symbols.find("ECDH_compute_key")
        sign = try symbols.find("ECDSA_do_sign")
        verify = try symbols.find("ECDSA_do_verify")
        newSignature = try symbols.find("ECDSA_SIG_new")
        freeSignature = try symbols.find("ECDSA_SIG_free")
        firstHalf = try symbols.find("ECDSA_SIG_get0_r")
        secondHalf = try symbols.find("ECDSA_SIG_get0_s")
        setHalves = try symbols.find("ECDSA_SIG_set0")
        let newGroup: @convention(c) (Int32) -> Object =
            try symbols.find("EC_GROUP_new_by_curve_name")
        guard let group = newGroup(Self.p256) else {
            throw CryptographyFailure("\(symbols.name) lacks the curve P-256")
        }
        self.group = group
    }

    deinit { freeGroup(group) }
}
