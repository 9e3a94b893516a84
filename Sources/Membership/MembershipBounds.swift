internal import Base
internal import ChatTypes

/// Limits of this module. All replicas must use the same, so a change needs a new version of
/// `MachineRules`.
enum MembershipBounds {
    /// Of an account's name. A longer one is refused with `invalid_field`.
    static let nameBytesMaximum = 64
    static let displayNameBytesMaximum = 256
    /// RFC 5321 §4.5.3.1.3, without the angle brackets.
    static let emailBytesMaximum = 254
    static let aboutBytesMaximum = 1_024
    static let emojiBytesMaximum = 64
    static let statusBytesMaximum = 256
    /// Crypt(3) strings have less than 400 bytes for every method of libcrypt.
    static let passwordHashBytesMaximum = 512
    static let deviceLabelBytesMaximum = 256
    /// Of the name and of the version of a client.
    static let clientBytesMaximum = 64
    static let pushProviderBytesMaximum = 64
    /// APNs tokens have up to 200 digits, and those of FCM a few hundred characters. A Web Push
    /// subscription has an address of any length, and two keys.
    static let pushTokenBytesMaximum = 4_096
    /// Before format 3.
    static let earlierPushTokenBytesMaximum = 1_024
    /// How long a refresh token is valid, see `GatewaySettings.refreshLifetime`.
    static let logInDays: Int64 = 30
    /// Of one user. One more replaces the one that was not used for the longest time.
    static let devicesMaximum = 32
    /// Of one device, with known refresh tokens.
    static let logInsMaximum = 8
    /// How long the refresh token that was used last is accepted again, before format 3.
    static let repeatedRefreshMilliseconds: Int64 = 10 * 60_000
    /// How long revocations are kept: an hour longer than a token can be valid.
    static let revocationMilliseconds = 25 * 3_600_000
    /// What one command adds to the age of revocations at most. Quiet clusters keep them longer.
    private static let stepMillisecondsMaximum: Int64 = 60_000
    /// In one answer.
    static let listedRevocationsMaximum = 512
    static let titleBytesMaximum = GroupEdit.titleBytesMaximum
    /// In one answer, which must fit one frame between nodes.
    static let listedChatsMaximum = 8_192
    /// Of one user, since format 2. Requests to her do not count.
    static let chatsMaximum = 10_000
    static let idempotencyKeyBytesMaximum = 64
    /// Of one user, while they are kept. One more is refused with `limit_reached`.
    static let idempotencyKeysMaximum = 1_024
    static let idempotencyKeyMilliseconds: Int64 = 24 * 3_600_000
    /// Friends of one user, and her own open requests.
    static let friendsMaximum = 1_000
    static let blockedMaximum = 1_000
    /// Values of one user's own data.
    static let valuesMaximum = 64
    static let valueKeyBytesMaximum = 64
    static let valueBytesMaximum = 16 << 10
    /// Of one user, for devices that were away.
    static let updatesMaximum = 256
    /// Groups that one command leaves when an account is deleted.
    static let groupsLeftMaximum = 64
    static let profilesMaximum = 100
    /// Short profiles in one answer: of friends, or of the users in a page.
    static let peopleMaximum = 1_000

    /// How much older revocations become with a command.
    static func step(from last: WallTime, to time: WallTime) -> UInt64 {
        let (passed, overflows) = time.milliseconds.subtractingReportingOverflow(
            last.milliseconds)
        guard !overflows else { return 0 }
        return UInt64(min(max(0, passed), stepMillisecondsMaximum))
    }
}
