public import Base

/// Signs and verifies tokens without any stored state.
///
/// A token is the base64url text of these fields, each shown with its size in bytes:
/// ```
/// kind 1 | key id 1 | user 8 | device 8 | issued 8 | expires 8 | rest 16 | HMAC-SHA256 32
/// ```
/// The rest depends on the kind:
///
/// | kind | rest |
/// | --- | --- |
/// | 1, access of generation 0 | random 16 |
/// | 2, access of another generation | generation 4, random 12 |
/// | 129, refresh of cluster format 1 | random 16, of which the first 8 name the log-in |
/// | 130, refresh | log-in 8, generation 4, serial number 4 |
///
/// Revoking the tokens of a device raises its generation. The serial number counts the refreshes of
/// one log-in.
///
/// Numbers are big-endian, and the HMAC covers everything before it. It also covers the
/// `TokenEpoch`, a number that the cluster stores and the token does not contain. When an operator
/// replaces that number, all earlier tokens become invalid at once. Tokens from before cluster
/// format 3 have `TokenEpoch.first`, which the HMAC leaves out. `verify` checks the HMAC before it
/// uses any other field except the key id, which selects the key.
///
/// Several keys may be valid. One signs new tokens; tokens of the others are accepted as well, so
/// that a change of keys logs nobody out.
public struct TokenSigner: Sendable {
    /// The length of every token.
    public static let textBytes = (tokenBytes * 4 + 2) / 3

    private enum Kind: UInt8 {
        case access = 0x01
        /// An access token of a generation above 0.
        case laterAccess = 0x02
        /// The oldest kind of refresh token. It is still accepted, but no longer issued.
        case firstRefresh = 0x81
        case refresh = 0x82
    }

    private struct Key {
        let id: UInt8
        let code: HMAC
    }

    private struct Claims {
        let user: UserID
        let device: DeviceID
        let issued: WallTime
        let expires: WallTime
        /// The last 16 bytes of the claims. Their meaning depends on the kind of token.
        let rest: TokenNonce
    }

    private static let claimsBytes = 50
    private static let tokenBytes = claimsBytes + HMAC.codeBytes

    private let current: Key
    private var others: [Key] = []

    /// - Parameters:
    ///   - key: at least 32 random bytes.
    ///   - keyID: identifies the key inside tokens.
    public init(key: Bytes, keyID: UInt8) {
        current = Key(id: keyID, code: HMAC(key: key))
    }

    /// A copy of this signer that also accepts tokens of another key.
    public func accepting(key: Bytes, keyID: UInt8) -> TokenSigner {
        var signer = self
        signer.others.append(Key(id: keyID, code: HMAC(key: key)))
        return signer
    }

    public func issue(_ token: AccessToken) -> String {
        let isFirst = token.generation == 0
        let rest = TokenNonce(
            high: isFirst
                ? token.nonce.high
                : UInt64(token.generation) << 32 | token.nonce.high & 0xFFFF_FFFF,
            low: token.nonce.low)
        return sign(
            isFirst ? .access : .laterAccess,
            Claims(
                user: token.user, device: token.device, issued: token.issued,
                expires: token.expires, rest: rest), in: token.epoch ?? .first)
    }

    public func issue(_ token: RefreshToken) -> String {
        sign(
            .refresh,
            Claims(
                user: token.user, device: token.device, issued: token.issued,
                expires: token.expires,
                rest: TokenNonce(
                    high: token.logIn, low: UInt64(token.generation) << 32 | UInt64(token.serial))),
            in: token.epoch)
    }

    /// Verifies an access token and returns its claims.
    public func verify(
        _ text: String, in epoch: TokenEpoch = .first, at now: WallTime
    ) throws(TokenFailure) -> AccessToken {
        let (kind, claims) = try check(text, [.access, .laterAccess], in: epoch, at: now)
        let isFirst = kind == .access
        return AccessToken(
            user: claims.user, device: claims.device,
            generation: isFirst ? 0 : UInt32(claims.rest.high >> 32), issued: claims.issued,
            expires: claims.expires,
            nonce: TokenNonce(
                high: isFirst ? claims.rest.high : claims.rest.high & 0xFFFF_FFFF,
                low: claims.rest.low), epoch: epoch)
    }

    /// Verifies a refresh token and returns its claims.
    public func verifyRefresh(
        _ text: String, in epoch: TokenEpoch = .first, at now: WallTime
    ) throws(TokenFailure) -> RefreshToken {
        let (kind, claims) = try check(text, [.firstRefresh, .refresh], in: epoch, at: now)
        let numbers = kind == .refresh ? claims.rest.low : 0
        return RefreshToken(
            user: claims.user, device: claims.device, generation: UInt32(numbers >> 32),
            logIn: claims.rest.high, serial: UInt32(truncatingIfNeeded: numbers),
            issued: claims.issued, expires: claims.expires, epoch: epoch)
    }

    /// The user that a token names, without verifying the token. Use it only to look up the
    /// `TokenEpoch` in which to verify it.
    public static func uncheckedUser(of text: String) -> UserID? {
        guard text.utf8.count == textBytes, let bytes = Base64URL.decode(text),
            bytes.count == tokenBytes
        else { return nil }
        return claims(in: bytes.slice(0..<claimsBytes))?.user
    }

    /// Derives a secret, such as that of an invitation, from a nonce that others may be able to
    /// guess. Nobody without the key can calculate these 128 bits.
    public func secret(from nonce: TokenNonce) -> TokenNonce {
        // This message is shorter than the claims of a token, so its HMAC can never pass as the
        // signature of a token.
        var message = ByteWriter(reserving: 16)
        nonce.encode(into: &message)
        return current.code.code(for: message.take()).withUnsafeBytes { code in
            TokenNonce(
                high: UInt64(bigEndian: code.loadUnaligned(as: UInt64.self)),
                low: UInt64(bigEndian: code.loadUnaligned(fromByteOffset: 8, as: UInt64.self)))
        }
    }

    /// The HMACs of a message that is not a token, one for each valid key. That of the signing key
    /// comes first.
    func codes(for message: Bytes) -> [Bytes] {
        ([current] + others).map { $0.code.code(for: message) }
    }

    private func sign(_ kind: Kind, _ claims: Claims, in epoch: TokenEpoch) -> String {
        var writer = ByteWriter(reserving: Self.tokenBytes)
        writer.write(kind.rawValue)
        writer.write(current.id)
        writer.writeBigEndian(claims.user.rawValue)
        writer.writeBigEndian(claims.device.rawValue)
        writer.writeBigEndian(claims.issued.milliseconds)
        writer.writeBigEndian(claims.expires.milliseconds)
        claims.rest.encode(into: &writer)
        let message = writer.take()
        writer.writeRaw(message)
        writer.writeRaw(current.code.code(for: Self.signed(message, in: epoch)))
        return Base64URL.encode(writer.take())
    }

    private func check(
        _ text: String, _ kinds: [Kind], in epoch: TokenEpoch, at now: WallTime
    ) throws(TokenFailure) -> (Kind, Claims) {
        guard text.utf8.count == Self.textBytes, let bytes = Base64URL.decode(text),
            bytes.count == Self.tokenBytes
        else { throw .malformed }
        let message = bytes.slice(0..<Self.claimsBytes)
        let code = bytes.suffix(from: Self.claimsBytes)
        let signed = Self.signed(message, in: epoch)
        guard signs(current, signed, code) || others.contains(where: { signs($0, signed, code) })
        else { throw .forged }
        guard let kind = Kind(rawValue: message[0]), kinds.contains(kind),
            let claims = Self.claims(in: message)
        else { throw .malformed }
        guard now < claims.expires else { throw .expired(at: claims.expires) }
        return (kind, claims)
    }

    /// What the HMAC covers.
    private static func signed(_ claims: Bytes, in epoch: TokenEpoch) -> Bytes {
        guard epoch != .first else { return claims }
        var writer = ByteWriter(reserving: claimsBytes + 8)
        writer.writeRaw(claims)
        writer.writeBigEndian(epoch.rawValue)
        return writer.take()
    }

    private func signs(_ key: Key, _ message: Bytes, _ code: Bytes) -> Bool {
        key.id == message[1] && ConstantTime.equal(key.code.code(for: message), code)
    }

    private static func claims(in message: Bytes) -> Claims? {
        var reader = ByteReader(message.suffix(from: 2))
        do throws(DecodeFailure) {
            let claims = Claims(
                user: UserID(try reader.readBigEndian()),
                device: DeviceID(try reader.readBigEndian()),
                issued: WallTime(milliseconds: try reader.readBigEndian()),
                expires: WallTime(milliseconds: try reader.readBigEndian()),
                rest: try TokenNonce(from: &reader))
            try reader.expectEnd()
            return claims
        } catch {
            return nil
        }
    }
}
