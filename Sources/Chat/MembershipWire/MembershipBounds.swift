public import Base
internal import ChatTypes

/// Limits of the membership groups. All replicas must use the same, so a change needs a new version
/// of `MachineRules`.
public enum MembershipBounds {
    /// The length of an account's name. A longer one is refused with `invalid_field`.
    static let nameBytesMaximum = AccountBounds.nameBytesMaximum
    public static let displayNameBytesMaximum = AccountBounds.displayNameBytesMaximum
    public static let emailBytesMaximum = EmailAddress.bytesMaximum
    static let aboutBytesMaximum = AccountBounds.aboutBytesMaximum
    /// The emoji of a user's status. The next limit is for the status's text.
    static let emojiBytesMaximum = AccountBounds.emojiBytesMaximum
    static let statusBytesMaximum = AccountBounds.statusBytesMaximum
    /// Crypt(3) strings have less than 400 bytes for every method of libcrypt.
    public static let passwordHashBytesMaximum = 512
    public static let deviceLabelBytesMaximum = 256
    /// The length of a client's name, and of its version.
    static let clientBytesMaximum = 64
    static let pushProviderBytesMaximum = AccountBounds.pushProviderBytesMaximum
    static let pushTokenBytesMaximum = AccountBounds.pushTokenBytesMaximum
    /// The limit of a push token before format 3.
    static let earlierPushTokenBytesMaximum = 1_024
    /// How long a refresh token is valid, see `GatewaySettings.refreshLifetime`.
    public static let logInDays: Int64 = 30
    /// The most devices of one user. A further device evicts the least recently used one.
    public static let devicesMaximum = 32
    /// The most log-ins of one device. A further log-in ends the least recently used one.
    public static let logInsMaximum = 8
    /// How long the refresh token that was used last is accepted again, so that a refresh can be
    /// retried. From format 3 on there is no such limit.
    public static let repeatedRefreshMilliseconds: Int64 = 10 * 60_000
    /// How long revocations are kept: an hour longer than an access token can be valid.
    public static let revocationMilliseconds = 25 * 3_600_000
    /// Revocations expire by a clock that advances with each command. This is the most that one
    /// command advances it, so that a jump of log time cannot expire them. As a result, a cluster
    /// with few commands keeps them longer.
    private static let stepMillisecondsMaximum: Int64 = 60_000
    /// The most revocations in one answer.
    public static let listedRevocationsMaximum = 512
    public static let titleBytesMaximum = GroupEdit.titleBytesMaximum
    /// The most chats in one answer, which must fit one frame between nodes.
    public static let listedChatsMaximum = 8_192
    /// The most chats of one user. Chat requests to the user and direct chats with deleted accounts
    /// do not count.
    public static let chatsMaximum = 10_000
    /// The same for a bot, which may be in the chat of each of an app's orders. Deleting the bot
    /// and syncing its list take time for each chat, so it has a limit too.
    public static let botChatsMaximum = 250_000
    /// The most chats for which one user has personal settings or a chat request. The sizes of the
    /// largest answers rely on this limit. Beyond it, the oldest chat with a deleted account loses
    /// its settings. Only a bot can have more other chats, and it gets a refusal.
    public static let chatSettingsMaximum = chatsMaximum + RequestBound.chats.maximum
    public static let idempotencyKeyBytesMaximum = 64
    /// The most unexpired idempotency keys of one user. A further key is refused with
    /// `limit_reached`.
    public static let idempotencyKeysMaximum = 1_024
    public static let idempotencyKeyMilliseconds: Int64 = 24 * 3_600_000
    /// The friends of one user, together with that user's own open friend requests.
    public static let friendsMaximum = 1_000
    public static let blockedMaximum = 1_000
    /// The most values in one user's own data, a key-value store that only that user's devices can
    /// read.
    public static let valuesMaximum = 64
    public static let valueKeyBytesMaximum = 64
    public static let valueBytesMaximum = 16 << 10
    /// The most `UserUpdate`s that are kept for one user's offline devices.
    public static let updatesMaximum = 256
    /// The most group chats from which one command removes a user whose account is being deleted.
    public static let groupsLeftMaximum = 64
    /// The most chats of any kind that one such command leaves or closes.
    public static let deletionPageChatsMaximum: Int = 1_000
    /// The most full profiles in one answer.
    public static let profilesMaximum = 100
    /// The most short profiles in one answer: of friends, or of the users in a page.
    public static let peopleMaximum = 1_000
    /// The most accounts in one answer of the directory, where users search for others by name, and
    /// in one page of a search.
    public static let directoryMatchesMaximum = 20
    /// The most accounts in all pages of one search, so that nobody can list a large cluster's
    /// users by searching.
    public static let directoryResultsMaximum = 200

    /// The milliseconds by which a command at `time` advances the clock of revocations, if the
    /// previous command was at `last`.
    public static func step(from last: WallTime, to time: WallTime) -> UInt64 {
        let (passed, overflows) = time.milliseconds.subtractingReportingOverflow(
            last.milliseconds)
        guard !overflows else { return 0 }
        return UInt64(min(max(0, passed), stepMillisecondsMaximum))
    }
}
