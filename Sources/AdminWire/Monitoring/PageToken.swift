public import Base

/// Lets the operator's page read until a time, so that the admin token stays out of browsers.
public struct PageToken: Sendable {
    private static let lifetimeMilliseconds: Int64 = 8 * 3_600_000

    public let expires: WallTime

    public init(issuedAt now: WallTime) {
        expires = WallTime(milliseconds: now.milliseconds + Self.lifetimeMilliseconds)
    }

    /// What `text` claims. It is true only if signing it gives the same text.
    public init?(claimedBy text: String) {
        guard let milliseconds = Int64(text.prefix { $0 != "." }) else { return nil }
        expires = WallTime(milliseconds: milliseconds)
    }

    public func text(signedWith adminToken: Bytes) -> String {
        let code = HMAC(key: adminToken).code(for: Bytes("page until \(expires)"))
        return "\(expires).\(HexDigits.encode(code))"
    }
}
