public import Base
internal import ChatTypes

/// Limits of the membership groups. All replicas must use the same, so a change needs a new version
/// of `MachineRules`.
public enum MembershipBounds {
    /// The length of an account's name. A longer one is refused with `invalid_field`.
    static let nameBytesMaximum = 64
    public static let displayNameBytesMaximum = 256
    public static let emailBytesMaximum = EmailAddress.bytesMaximum
    static let aboutBytesMaximum = 1_024
    static let emojiBytesMaximum = 64
    static let statusBytesMaximum = 256
    /// Crypt(3) strings have less than 400 bytes for every method of libcrypt.
    public static let passwordHashBytesMaximum = 512
    public static let deviceLabelBytesMaximum = 256
    /// The length of a client's name, and of its version.
    static let clientBytesMaximum = 64
    static let pushProviderBytesMaximum = 64
    /// APNs tokens have up to 200 digits, and those of FCM a few hundred characters. A Web Push
    /// subscription has an address of any length, and two keys.
    static let pushTokenBytesMaximum = 4_096
    /// Before format 3.
    static let earlierPushTokenBytesMaximum = 1_024
    /// How long a refresh token is valid, see `GatewaySettings.refreshLifetime`.
    public static let logInDays: Int64 = 30
    /// Devices of one user. One more replaces the one that was not used for the longest time.
    public static let devicesMaximum = 32
    /// Log-ins of one device. One more ends the one that was not used for the longest time.
    public static let logInsMaximum = 8
    /// How long the refresh token that was used last is accepted again, before format 3.
    public static let repeatedRefreshMilliseconds: Int64 = 10 * 60_000
    /// How long revocations are kept: an hour longer than a token can be valid.
    public static let revocationMilliseconds = 25 * 3_600_000
    /// What one command adds to the age of revocations at most. Quiet clusters keep them longer.
    private static let stepMillisecondsMaximum: Int64 = 60_000
    /// In one answer.
    public static let listedRevocationsMaximum = 512
    public static let titleBytesMaximum = GroupEdit.titleBytesMaximum
    /// In one answer, which must fit one frame between nodes.
    public static let listedChatsMaximum = 8_192
    /// Chats of one user. Requests to the user and direct chats with deleted accounts do not
    /// count.
    public static let chatsMaximum = 10_000
    /// Chats of one user with personal settings or a request. The largest answers assume it.
    /// One more replaces the settings of the oldest chat with a deleted account.
    public static let chatSettingsMaximum = chatsMaximum + RequestBound.chats.maximum
    public static let idempotencyKeyBytesMaximum = 64
    /// Keys of one user, while they are kept. One more is refused with `limit_reached`.
    public static let idempotencyKeysMaximum = 1_024
    public static let idempotencyKeyMilliseconds: Int64 = 24 * 3_600_000
    /// The friends of one user, together with that user's own open requests.
    public static let friendsMaximum = 1_000
    public static let blockedMaximum = 1_000
    /// Values of one user's own data.
    public static let valuesMaximum = 64
    public static let valueKeyBytesMaximum = 64
    public static let valueBytesMaximum = 16 << 10
    /// Updates that are kept for one user's devices that were away.
    public static let updatesMaximum = 256
    /// Groups that one command leaves when an account is deleted.
    public static let groupsLeftMaximum = 64
    public static let profilesMaximum = 100
    /// Short profiles in one answer: of friends, or of the users in a page.
    public static let peopleMaximum = 1_000
    /// Accounts in one answer of the directory, and in one page of a search.
    public static let directoryMatchesMaximum = 20
    /// Accounts in all pages of one search, so that no text lists a large cluster.
    public static let directoryResultsMaximum = 200

    /// How much older revocations become with a command.
    public static func step(from last: WallTime, to time: WallTime) -> UInt64 {
        let (passed, overflows) = time.milliseconds.subtractingReportingOverflow(
            last.milliseconds)
        guard !overflows else { return 0 }
        return UInt64(min(max(0, passed), stepMillisecondsMaximum))
    }
}
