public import Base

/// A short-lived, read-only token for the operator's web page, so that the admin token stays out of
/// browsers.
public struct PageToken: Sendable {
    /// What the token may read. The raw value is part of the token's signed text.
    public enum Scope: String, Sendable {
        /// All that the web page shows, except for the reports of users.
        case usual = ""
        /// Also the reports of users, which quote private messages.
        case reports = ".reports"
    }

    private static let lifetimeMilliseconds: Int64 = 8 * 3_600_000

    public let expires: WallTime
    private let scope: Scope

    public init(issuedAt now: WallTime, scope: Scope) {
        self.scope = scope
        expires = WallTime(milliseconds: now.milliseconds + Self.lifetimeMilliseconds)
    }

    /// Reads the expiry and the scope from a token's text, without verifying its signature. The
    /// caller must check that `text(signedWith:)` gives the same text.
    public init?(claimedBy text: String) {
        guard let milliseconds = Int64(text.prefix { $0 != "." }) else { return nil }
        expires = WallTime(milliseconds: milliseconds)
        scope = text.drop { $0 != "." }.hasPrefix(Scope.reports.rawValue) ? .reports : .usual
    }

    /// Whether the token may use a route that needs this access.
    public func permits(_ access: AdminPath.Access) -> Bool {
        access == .pages || access == .pagesWithReports && scope == .reports
    }

    public func text(signedWith adminToken: Bytes) -> String {
        let code = HMAC(key: adminToken).code(for: Bytes("page until \(expires)\(scope.rawValue)"))
        return "\(expires)\(scope.rawValue).\(HexDigits.encode(code))"
    }
}
