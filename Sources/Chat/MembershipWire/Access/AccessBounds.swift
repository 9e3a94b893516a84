/// Limits of access to an account. All replicas must use the same.
public enum AccessBounds {
    /// How long a log-in that was never refreshed counts as proof.
    public static let freshMilliseconds: Int64 = 10 * 60_000
    /// Outside identities of one account.
    public static let identitiesMaximum = 8
    /// A reset of the password unlinks the identities that log-ins have linked in this time.
    public static let unlinkedMilliseconds: Int64 = 30 * 86_400_000
    /// Used ID tokens of one account that have not expired.
    public static let assertionsMaximum = 64
    /// How long a used ID token returns the same log-in, because the answer may have been lost.
    public static let repeatedAssertionMilliseconds: Int64 = 60_000
    /// From this many wrong codes in a row on, the next one has to wait, and the user is told.
    public static let freeWrongCodesCount: UInt32 = 5
    /// After this many in a row, only recovery codes work.
    public static let wrongCodesMaximum: UInt32 = 100
    public static let codeDelayMillisecondsMaximum: Int64 = 3_600_000
    /// The length of a client's address, and of an issuer's name.
    public static let labelBytesMaximum = 64
}
