/// Limits of what apps and moderation store. Like `MembershipBounds`, they are the same on all
/// replicas.
public enum AppBounds {
    public static let externalBytesMaximum = 128
    /// Different external ids in one request.
    public static let externalIDsMaximum = 1_000
    public static let avatarBytesMaximum = 1_024
    /// SHA-256.
    public static let keyHashBytes = 32
    /// Keys of one bot. Half of its devices, so that keys never replace each other.
    public static let botKeysMaximum = 16
    /// Keys of all bots. Revoked keys do not count.
    public static let keysMaximum = 256

    static let reasonBytesMaximum = 64
    static let reportTextBytesMaximum = 1_024
    /// The size of the copy of a reported message. Pushed entries are smaller.
    static let reportedEntryBytesMaximum = 64 << 10
    /// Reports of one user within `reportMilliseconds`. One more is refused.
    public static let userReportsMaximum = 20
    public static let reportMilliseconds: Int64 = 24 * 3_600_000
    /// Reports of all users. One more replaces the oldest.
    public static let reportsMaximum = 10_000
    public static let reportsBytesMaximum = 16 << 20
    /// A page of reports ends with the one that reaches this.
    public static let reportPageBytes = 128 << 10
    public static let hookNameBytesMaximum = 64
    /// With a position among the reports. One more replaces the one that has rested longest.
    public static let hooksMaximum = 16

    /// Entries for each kind of actor, so that users cannot displace what operators did.
    public static let auditEntriesMaximum = 10_000
    static let auditTextBytesMaximum = 512
    public static let pageMaximum = 1_000
}
