/// Limits of what apps and moderation store. Like `MembershipBounds`, they are the same on all
/// replicas.
public enum AppBounds {
    /// The longest external id, which is an app's own id for a user or a chat.
    public static let externalBytesMaximum = 128
    /// The most distinct external ids in one request.
    public static let externalIDsMaximum = 1_000
    public static let avatarBytesMaximum = 1_024
    /// The length of a server key's hash, which is a SHA-256.
    public static let keyHashBytes = 32
    /// The most server keys of one bot. Each key is a device of the bot, and this is half the limit
    /// of devices, so a new key never evicts another.
    public static let botKeysMaximum = 16
    /// The most server keys of all bots together. Revoked keys do not count.
    public static let keysMaximum = 256

    /// The longest reason of a report. In a report, a user tells the operator about another user or
    /// a message.
    static let reasonBytesMaximum = 64
    static let reportTextBytesMaximum = 1_024
    /// The largest copy of a reported message. An entry as it is pushed to clients is always
    /// smaller.
    static let reportedEntryBytesMaximum = 64 << 10
    /// The most reports by one user within `reportMilliseconds`. A further report is refused.
    public static let userReportsMaximum = 20
    public static let reportMilliseconds: Int64 = 24 * 3_600_000
    /// The most reports that are kept. A further report replaces the oldest.
    public static let reportsMaximum = 10_000
    public static let reportsBytesMaximum = 16 << 20
    /// A page of reports ends with the report that reaches this size.
    public static let reportPageBytes = 128 << 10
    /// The longest name of a hook. A hook sends reports and other events to an operator's server.
    public static let hookNameBytesMaximum = 64
    /// The most hooks whose progress through the reports is stored. A further hook replaces the one
    /// that has been idle longest.
    public static let hooksMaximum = 16

    /// The most entries of the audit log for each kind of actor, such as users or operators. The
    /// kinds have separate limits, so that users cannot displace the record of what operators did.
    public static let auditEntriesMaximum = 10_000
    static let auditTextBytesMaximum = 512
    /// The most reports or audit entries in one answer.
    public static let pageMaximum = 1_000
}
