/// Limits and times for log-ins, passwords and the second factor. All replicas must use the same.
public enum AccessBounds {
    /// For this long after the user has authenticated, a log-in may make sensitive changes without
    /// the password, unless it was refreshed.
    public static let freshMilliseconds: Int64 = 10 * 60_000
    /// The most outside identities of one account. An outside identity is a user's id at an app's
    /// server or at an identity provider.
    public static let identitiesMaximum = 8
    /// A password reset unlinks the identities that were linked by a log-in within this time,
    /// because a thief may have linked them.
    public static let unlinkedMilliseconds: Int64 = 30 * 86_400_000
    /// The most single-use assertions that one account remembers as used until they expire. An
    /// assertion is a signed token, such as an OpenID Connect ID token, with which a user logs in.
    public static let assertionsMaximum = 64
    /// How long a used assertion returns the same log-in, because the answer may have been lost.
    public static let repeatedAssertionMilliseconds: Int64 = 60_000
    /// After this many wrong one-time codes in a row, each further attempt is delayed, and the user
    /// is told.
    public static let freeWrongCodesCount: UInt32 = 5
    /// After this many wrong one-time codes in a row, only recovery codes work.
    public static let wrongCodesMaximum: UInt32 = 100
    /// The longest delay after a wrong one-time code.
    public static let codeDelayMillisecondsMaximum: Int64 = 3_600_000
    /// The longest IP address of a client, and the longest name of an issuer of assertions.
    public static let labelBytesMaximum = 64
}
