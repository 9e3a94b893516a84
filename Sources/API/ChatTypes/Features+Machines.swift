public import Base

// What differs between the rules of the state machines of accounts and messages.
extension Feature {
    // MARK: Format 3

    /// A member's first message or mark in a chat has the effect `answered`, which accepts a chat
    /// request. Before, there were no chat requests.
    public static let acceptanceByAnswer: Feature = Feature(since: .third)
    /// A chat indexes its amendments in a tree. Before, it kept a list of records, and each
    /// spelling of an emoji was another reaction.
    public static let amendmentTrees: Feature = Feature(since: .third)
    /// Attachments, and the messages that use them, record their times. Before, they had none.
    public static let attachmentTimes: Feature = Feature(since: .third)
    /// Nobody can write to a deleted account. Before, its direct chats stayed open.
    public static let closedChatsOfDeletedAccounts: Feature = Feature(since: .third)
    /// A new friendship accepts the friend's chat requests. Before, there were no chat requests.
    public static let friendshipAcceptsRequests: Feature = Feature(since: .third)
    /// Silenced members, bots and disabled accounts inherit a group chat last. Before, only the
    /// role and the time of joining counted.
    public static let heirsByStanding: Feature = Feature(since: .third)
    /// An invite names its author, and ends with the author's rights. Before, it named nobody.
    public static let inviteAuthors: Feature = Feature(since: .third)
    /// The refresh token that was used last is accepted again at any time. Before, that held for
    /// ten minutes.
    public static let lateRefreshRetries: Feature = Feature(since: .third)
    /// A push token can have `pushTokenBytesMaximum` bytes. Before, it could have 1,024.
    public static let longPushTokens: Feature = Feature(since: .third)
    /// A chat records the sender of each mention. Before, it did so only if a mentioned user had
    /// blocked the sender.
    public static let mentionAuthors: Feature = Feature(since: .third)
    /// A push token ends with the log-in that registered it. Before, it stayed with its device.
    public static let pushTokensEndWithLogIns: Feature = Feature(since: .third)
    /// An account remembers whose friend request it has declined. Before, the sender could ask
    /// again at once.
    public static let rememberedDeclines: Feature = Feature(since: .third)
    /// A report about a message that has changed is a new report. Before, it repeated the first
    /// one.
    public static let reportsOfEdits: Feature = Feature(since: .third)
    /// Incoming friend requests have a limit of their own. Before, they counted towards the limit
    /// of friends.
    public static let separateFriendRequestLimit: Feature = Feature(since: .third)

    // MARK: Format 4

    /// A change of what counts as unread has the effect `countingChanged`. Before, it had none.
    public static let badgeCorrections: Feature = Feature(since: .fourth)
    /// A large chat streams the receipts of one command together. Before, each mark had its own
    /// list of readers.
    public static let batchedReceipts: Feature = Feature(since: .fourth)
    /// An MLS commit that admits devices can have attachments. Before, it was refused.
    public static let commitAttachments: Feature = Feature(since: .fourth)
    /// A sealed chat records the sender of each MLS commit. Before, all counted as one sender's.
    public static let commitSenders: Feature = Feature(since: .fourth)
    /// A chat can be deleted, so its files are purged like deleted texts, and a pair of users can
    /// get a second direct chat. Before, chats stayed for ever.
    public static let deletedChats: Feature = Feature(since: .fourth)
    /// A user's sealed chats get an entry when a device comes or goes. Before, they got none.
    public static let deviceNotices: Feature = Feature(since: .fourth)
    /// A chat remembers its last memberships that have ended. Before, it forgot a member who left.
    public static let endedMemberships: Feature = Feature(since: .fourth)
    /// The findings of an amendment say whether its message was imported. Before, they did not.
    public static let importedTargets: Feature = Feature(since: .fourth)
    /// A member can set the expiry of a direct chat only if both may write. Before, the member's
    /// own right was enough.
    public static let mutualExpiry: Feature = Feature(since: .fourth)
    /// An account records the senders of recent requests and additions, to decide which of them
    /// ring. Before, it recorded none.
    public static let requestNotifications: Feature = Feature(since: .fourth)
    /// Threads have read positions, and a chat keeps `RecentMessages` to count what is unread.
    /// Before, a chat had one read position for all its messages.
    public static let threadReadPositions: Feature = Feature(since: .fourth)
    /// Voiding all tokens drops all key packages. Before, they stayed.
    public static let voidedKeyPackages: Feature = Feature(since: .fourth)

    // MARK: Format 5

    /// Members whom a thread's first message names follow the thread. Before, that mention made
    /// nobody follow.
    public static let followersByMention: Feature = Feature(since: .fifth)
    /// A purge spares the history files that have nothing to remove. Before, it rewrote all of
    /// them.
    public static let partialPurges: Feature = Feature(since: .fifth)
    /// After a group has handed over removed attachment parts, it pauses in proportion to the size
    /// of its snapshot. Before, it made no pause.
    public static let removalPauses: Feature = Feature(since: .fifth)

    // MARK: Format 6

    /// A successor keeps only the erasures of its own chats. Before, it kept all of its parent's.
    public static let dividedErasures: Feature = Feature(since: .sixth)
    /// What refers to a deleted account counts towards no limit. Before, it counted.
    public static let limitsWithoutDeletedAccounts: Feature = Feature(since: .sixth)
    /// A join is no activity in a channel. Before, it moved the channel up in all chat lists.
    public static let quietChannelJoins: Feature = Feature(since: .sixth)
    /// An account's updates record all that can outdate a row of its chat list. Before, they had
    /// only what is streamed to devices.
    public static let updatesForSync: Feature = Feature(since: .sixth)

    // MARK: Format 7

    /// A message group keeps the stamp of each seal, and a purged run names that of its purge.
    /// Before, it kept only the last one.
    public static let recordedStamps: Feature = Feature(since: .seventh)
}
