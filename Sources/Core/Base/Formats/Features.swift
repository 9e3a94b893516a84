/// A behaviour or an encoding that a format has introduced.
///
/// Code asks `format.has(.nestedParts)` or `rules.has(.threadReadPositions)`, and does not compare
/// formats. So each check says what it decides, and this file lists how the formats differ.
public struct Feature: Sendable {
    /// The first format that has it.
    public let format: ClusterFormat

    @inlinable
    public init(since format: ClusterFormat) { self.format = format }
}

extension ClusterFormat {
    @inlinable
    public func has(_ feature: Feature) -> Bool { self >= feature.format }
}

extension MachineRules {
    @inlinable
    public func has(_ feature: Feature) -> Bool { format.has(feature) }
}

extension Feature {
    // MARK: Format 2

    /// A write to the coordination tree names the leader's term, and obeys ZooKeeper's quotas on
    /// subtrees. Before, it did neither.
    @inlinable public static var checkedTreeWrites: Self { Self(since: .second) }
    /// Every node has a replica of the tree. Before, a group had at most seven learners.
    @inlinable public static var learnersOnAllNodes: Self { Self(since: .second) }
    /// Limits and the version of the rules are stored in the cluster's tables and in each group's
    /// log. Before, each replica followed its own configuration file.
    @inlinable public static var loggedRules: Self { Self(since: .second) }

    // MARK: Format 3

    /// A member's first message or receipt in a chat produces the effect `answered`, which accepts
    /// a chat request. Before, there were no chat requests.
    @inlinable public static var acceptanceByAnswer: Self { Self(since: .third) }
    /// A chat indexes its edits, deletions, reactions and pins in a tree. Before, it kept a list of
    /// records, and each spelling of an emoji was another reaction.
    @inlinable public static var amendmentTrees: Self { Self(since: .third) }
    /// Attachments, and the messages that use them, record their times. Before, they had none.
    @inlinable public static var attachmentTimes: Self { Self(since: .third) }
    /// Nobody can write to a deleted account. Before, its direct chats stayed open.
    @inlinable public static var closedChatsOfDeletedAccounts: Self { Self(since: .third) }
    /// Messages can expire, and the cluster has a retention. Before, they stayed until deleted.
    @inlinable public static var expiry: Self { Self(since: .third) }
    /// A new friendship accepts the friend's chat requests. Before, there were no chat requests.
    @inlinable public static var friendshipAcceptsRequests: Self { Self(since: .third) }
    /// When the owner of a group chat leaves, another member inherits the chat. Members who may not
    /// write (silenced ones), bots and disabled accounts are chosen last. Before, only the role and
    /// the time of joining counted.
    @inlinable public static var heirsByStanding: Self { Self(since: .third) }
    /// An invite names its author, and ends with the author's rights. Before, it named nobody.
    @inlinable public static var inviteAuthors: Self { Self(since: .third) }
    /// The refresh token that was used last is accepted again at any time. Before, that held for
    /// ten minutes.
    @inlinable public static var lateRefreshRetries: Self { Self(since: .third) }
    /// A push token can have `pushTokenBytesMaximum` bytes. Before, it could have 1,024.
    @inlinable public static var longPushTokens: Self { Self(since: .third) }
    /// A chat records the sender of each mention. Before, it did so only if a mentioned user had
    /// blocked the sender.
    @inlinable public static var mentionAuthors: Self { Self(since: .third) }
    /// A push token ends with the log-in that registered it. Before, it stayed with its device.
    @inlinable public static var pushTokensEndWithLogIns: Self { Self(since: .third) }
    /// An account remembers whose friend request it has declined. Before, the sender could ask
    /// again at once.
    @inlinable public static var rememberedDeclines: Self { Self(since: .third) }
    /// A report about a message that has changed is a new report. Before, it counted as a duplicate
    /// of the first one.
    @inlinable public static var reportsOfEdits: Self { Self(since: .third) }
    /// The cluster stores its node list, in the tables and in each node's file `marks`. A new node
    /// can join through seeds, which are addresses of running nodes. Before, only the configuration
    /// files named the nodes.
    @inlinable public static var roster: Self { Self(since: .third) }
    /// Incoming friend requests have a limit of their own. Before, they counted towards the limit
    /// of friends.
    @inlinable public static var separateFriendRequestLimit: Self { Self(since: .third) }
    /// A replica group's assignment, which is its record in the tables, names its partitions, and a
    /// group can be split into two successors. Before, the groups were fixed.
    @inlinable public static var splits: Self { Self(since: .third) }
    /// A new, recovered or restored group begins a timeline. Before, clients could not notice a
    /// loss.
    @inlinable public static var timelines: Self { Self(since: .third) }

    // MARK: Format 4

    /// A change of what counts as unread produces the effect `countingChanged`, so that the unread
    /// total on an app's icon (its badge) can be corrected. Before, `apply` returned no effect for
    /// such a change.
    @inlinable public static var badgeCorrections: Self { Self(since: .fourth) }
    /// A large chat streams the delivery and read receipts of one command together. Before, each
    /// receipt had its own list of readers.
    @inlinable public static var batchedReceipts: Self { Self(since: .fourth) }
    /// Logs, handshakes and the tables carry the cluster's id. Before, only its name told clusters
    /// apart.
    @inlinable public static var clusterID: Self { Self(since: .fourth) }
    /// An MLS commit that admits devices can have attachments. Before, it was refused.
    @inlinable public static var commitAttachments: Self { Self(since: .fourth) }
    /// An end-to-end encrypted chat records the sender of each MLS commit. Before, it recorded the
    /// same fixed value for all senders.
    @inlinable public static var commitSenders: Self { Self(since: .fourth) }
    /// A chat can be deleted, so its files are purged like deleted texts, and a pair of users can
    /// get a second direct chat. Before, chats stayed for ever.
    @inlinable public static var deletedChats: Self { Self(since: .fourth) }
    /// A user's end-to-end encrypted chats get an entry when a device is added or removed. Before,
    /// they got none.
    @inlinable public static var deviceNotices: Self { Self(since: .fourth) }
    /// A chat remembers the members who left it most recently. Before, it forgot a member who left.
    @inlinable public static var endedMemberships: Self { Self(since: .fourth) }
    /// When the leader looks up the flushed message that a command changes, the result says whether
    /// that message was imported from another messenger. Before, it did not.
    @inlinable public static var importedTargets: Self { Self(since: .fourth) }
    /// A member can set the expiry of a direct chat only if both may write. Before, the member's
    /// own right was enough.
    @inlinable public static var mutualExpiry: Self { Self(since: .fourth) }
    /// An account records the senders of recent chat requests, friend requests and additions to
    /// chats, to decide which of them cause a notification. Before, it recorded none.
    @inlinable public static var requestNotifications: Self { Self(since: .fourth) }
    /// Threads have read positions, and a chat keeps `RecentMessages` to count what is unread.
    /// Before, a chat had one read position for all its messages.
    @inlinable public static var threadReadPositions: Self { Self(since: .fourth) }
    /// When an operator invalidates all tokens (`clusterctl token void`), all MLS key packages are
    /// dropped too. Before, they stayed.
    @inlinable public static var voidedKeyPackages: Self { Self(since: .fourth) }

    // MARK: Format 5

    /// Attachment parts can be in a bucket. Before, they were only on the nodes' disks.
    @inlinable public static var attachmentsInBucket: Self { Self(since: .fifth) }
    /// Members who are mentioned in a thread's first message follow the thread. Before, that
    /// mention made nobody follow.
    @inlinable public static var followersByMention: Self { Self(since: .fifth) }
    /// A cluster can have 256 nodes. Before, it could have 100.
    @inlinable public static var largeClusters: Self { Self(since: .fifth) }
    /// A node offers the files of a group that it has left to the group's leader, which may lack
    /// them. Before, the node removed them at once.
    @inlinable public static var lastCopyOffers: Self { Self(since: .fifth) }
    /// A purge skips the history files that have nothing to remove. Before, it rewrote all of them.
    @inlinable public static var partialPurges: Self { Self(since: .fifth) }
    /// Removing the files of deleted attachments costs a flush and a whole snapshot. So the group
    /// waits between two removals, for a time that grows with its snapshot. Before, it did not
    /// wait.
    @inlinable public static var removalPauses: Self { Self(since: .fifth) }

    // MARK: Format 6

    /// After a split, a successor keeps the records of deleted messages (`Erasures`) only for its
    /// own chats. Before, it kept all of its parent's.
    @inlinable public static var dividedErasures: Self { Self(since: .sixth) }
    /// References to deleted accounts do not count towards any limit. Before, they counted.
    @inlinable public static var limitsWithoutDeletedAccounts: Self { Self(since: .sixth) }
    /// New attachment parts lie in subdirectories. Before, all lay in the data directory itself.
    @inlinable public static var nestedParts: Self { Self(since: .sixth) }
    /// A join does not count as activity in a channel. Before, it moved the channel up in all chat
    /// lists.
    @inlinable public static var quietChannelJoins: Self { Self(since: .sixth) }
    /// An account stores every kind of update that can outdate an item of its chat list, so that
    /// the next `sync` corrects that item. Before, it stored only the updates that are also pushed
    /// to devices.
    @inlinable public static var updatesForSync: Self { Self(since: .sixth) }

    // MARK: Format 7

    /// Nodes agree on the time by comparing their clocks. If a node knows only two clocks, and they
    /// disagree, it may follow the later one. Before, it always followed the earlier one, so a
    /// leader of an older release would refuse message ids with a time from the later clock.
    @inlinable public static var laterClockMayCount: Self { Self(since: .seventh) }
    /// A message group keeps the stamp of each flush, a hash that tells it from a flush with the
    /// same number in another history. A purged history file names the stamp of its purge. Before,
    /// the group kept only its last stamp.
    @inlinable public static var recordedStamps: Self { Self(since: .seventh) }
    /// After a membership group's recovery, the other groups send it the blocks between users again
    /// for all direct chats that it stores. Before, the group could lose a block for good if the
    /// chat was created before a split.
    @inlinable public static var resentBlocks: Self { Self(since: .seventh) }
    /// A group can have more than 255 learners, and so a cluster more than 256 nodes.
    @inlinable public static var twoByteLearnerCount: Self { Self(since: .seventh) }

    // MARK: Format 8

    /// A search can name what its user has cleared, and then skips it. Before, it returned empty
    /// pages until it had passed those hits. Also, one look-up gives it the cleared positions and
    /// the profiles of the senders.
    @inlinable public static var clearedInSearch: Self { Self(since: .eighth) }
    /// A membership group records a cross-partition command as applied only after it has run.
    /// Before, a forwarded creation of a direct chat could take its own command for a new block.
    @inlinable public static var commandsCountAfterwards: Self { Self(since: .eighth) }
    /// A follower's query confirms its leader, which then often needs no round of heartbeats.
    /// Before, every read waited for such a round.
    @inlinable public static var confirmingQueries: Self { Self(since: .eighth) }
    /// Every election begins a timeline, in which ids and zxids jump ahead, and groups check the
    /// positions in cursors. Before, a return to copies of the disks gave the same numbers again.
    @inlinable public static var electionTimelines: Self { Self(since: .eighth) }
    /// A restore or a recovery of a membership group ends its tokens and suspends its server keys,
    /// and a chat that an account gets back is a chat request. Before, the loss revived credentials
    /// whose revocation it lost, and such a chat counted as accepted.
    @inlinable public static var endedCredentials: Self { Self(since: .eighth) }
    /// A server key can freeze a group chat, so that its members add no entries. Before, a group
    /// chat had no such setting.
    @inlinable public static var frozenChats: Self { Self(since: .eighth) }
    /// A full purge frees deleted chats: only their ids remain. Before, each kept a record in its
    /// membership group, a row in its message group, and its entries without their content.
    @inlinable public static var freedChats: Self { Self(since: .eighth) }
    /// The digest that clients see covers only an entry's header. Before, it covered the text too,
    /// so it confirmed a guess at a deleted text.
    @inlinable public static var headerDigests: Self { Self(since: .eighth) }
    /// Nodes connect to each other with TLS and a pre-shared key, and other machines need TLS or a
    /// place in `trustedNetworks`. Before, all used plain text unless `tls.required` forbade it.
    @inlinable public static var keyedLinks: Self { Self(since: .eighth) }
    /// Only the leader counts what is unread after a reply, and may leave out the chat's counts.
    /// Before, every replica counted for all followers.
    @inlinable public static var lateReplies: Self { Self(since: .eighth) }
    /// The rows of a chat list have only the beginning of a long text. Before, they had all of it,
    /// because the gateway showed its hash.
    @inlinable public static var cutRowTexts: Self { Self(since: .eighth) }
    /// The rows of a chat list have their places and lengths in front. Before, the asking node had
    /// to decode them all.
    @inlinable public static var encodedRows: Self { Self(since: .eighth) }
    /// The queries for a chat list only name a user's unchanged settings. Before, each had all.
    @inlinable public static var knownSettings: Self { Self(since: .eighth) }
    /// A large chat records that its list of former members is complete. Before, an export read the
    /// chat unless its few entries proved that.
    @inlinable public static var completeFormerMembers: Self { Self(since: .eighth) }
    /// A group that turns a bucket on lists its attachment parts over several log entries. Before,
    /// it listed all in one entry, which stalled the nodes of a large group.
    @inlinable public static var pagedBucketListing: Self { Self(since: .eighth) }
    /// A bot can be in many more chats than a person. Before, both had the same limit.
    @inlinable public static var manyChatsForBots: Self { Self(since: .eighth) }
    /// While a chat is a request to a user, its other members learn when the user is online only if
    /// they may see the user's presence. Before, `offline` and delivery receipts told them.
    @inlinable public static var presenceInRequests: Self { Self(since: .eighth) }
    /// A profile by id goes only to users who have something to do with its owner. Before, any user
    /// got it, unless the cluster confined users to their chats. Also, only an admin inherits a
    /// channel. Before, any member could, and then saw all others.
    @inlinable public static var privateProfiles: Self { Self(since: .eighth) }
    /// The reply to a command about a chat's roles, bans or settings says whether it has changed
    /// anything. Before, it did not, so the audit log recorded every such command as done.
    @inlinable public static var reportedChanges: Self { Self(since: .eighth) }
    /// Summaries of receipts go only to the members who have written in the chat. Before, all
    /// members got them in a chat with up to 1,024 members.
    @inlinable public static var summariesForWriters: Self { Self(since: .eighth) }
    /// A message's lifetime begins when it is written, even if its chat's time is far ahead.
    /// Before, it began at the entry's time, so such a message outlived the retention.
    @inlinable public static var writtenTimes: Self { Self(since: .eighth) }
    /// A backup has the state of the coordination group. Before, it had no znodes, and nodes did
    /// not know the step that captures them.
    @inlinable public static var znodesInBackups: Self { Self(since: .eighth) }
}
