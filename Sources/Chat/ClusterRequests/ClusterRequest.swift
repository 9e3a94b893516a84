public import Base
public import MembershipWire
public import MessageWire

/// A request to a replica group, from the gateway or any other part of a node.
/// The answer arrives within about 10 seconds.
///
/// Large cases are indirect, because a request is copied several times on its way. `command` is
/// not, so that a message needs no allocation.
public enum ClusterRequest: Hashable, Sendable {
    /// A command for the membership groups that may change a chat's members. It is answered when it
    /// is refused, or when the chat's message group has applied the change too. So the reply is
    /// never `MembershipReply.pending`, which would leave that wait to the caller.
    indirect case decide(MembershipCommand)
    /// A command for the membership groups that changes no chat's members. It is answered when it
    /// is committed.
    indirect case record(MembershipCommand)
    /// A linearizable read of the membership groups.
    indirect case lookUp(MembershipQuery)
    /// A linearizable read of this membership group.
    indirect case lookUpIn(MembershipQuery, ReplicaGroupID)
    /// Answered when this membership group has committed the command.
    indirect case recordIn(MembershipCommand, ReplicaGroupID)
    /// A command for the chat's message group. It is answered when it is committed.
    case command(MessageCommand, chat: ChatID)
    /// Answered when this message group has committed the command.
    indirect case groupCommand(MessageCommand, ReplicaGroupID)
    /// Moves a member's delivered or read position. It is answered at once: the node collects marks
    /// and proposes them together.
    case mark(Mark)
    /// A linearizable read of the chat's message group.
    indirect case query(MessageQuery, chat: ChatID)
    /// A linearizable read of this message group.
    indirect case groupQuery(MessageQuery, ReplicaGroupID)
    /// A search, a list of threads or unread totals. `partitions` says where the chats of each user
    /// in the query are. Only their groups are asked, and the answers are merged.
    indirect case merged(MessageQuery, partitions: [[PartitionID]])
    /// A page of a chat list. The answers of the user's groups are merged.
    indirect case list(ListRequest)
    /// This node reads a range of an attachment from the bucket. The answer is the same as for
    /// `AttachmentQuery.bytes`.
    indirect case coldBytes(ColdRange)
    /// Asks for the log index up to which a replica of the coordination group must have applied its
    /// log to give linearizable answers.
    case treeIndex
}

/// A page of the chats of `user` that changed after `since`, the newest first.
public struct ListRequest: Hashable, Sendable {
    public var user: UserID
    /// For each group, the log index after which changes are wanted. A group that is missing here
    /// counts from 0.
    public var since: [HeadsPosition]
    /// Only chats that come after this place in the list, and so are older; nil for the first page.
    public var before: ListPlace?
    public var limit: Int

    public init(user: UserID, since: [HeadsPosition], before: ListPlace?, limit: Int) {
        self.user = user
        self.since = since
        self.before = before
        self.limit = limit
    }
}

/// The answer to a `ListRequest`.
public struct ListedChats: Hashable, Sendable {
    public var user: UserID
    /// Counts the changes of the user's chat list in the membership group.
    public var stream: UInt64
    /// The position of each group that was asked.
    public var positions: [HeadsPosition]
    /// The rows of the list, the newest chat first, and at most as many as requested.
    public var heads: [EncodedRow]
    /// Nil until `written` is set.
    private var writtenRows: WrittenRows?
    /// Whether this is the last page.
    public var isDone: Bool
    /// Groups that did not answer in time, each with the log index after which its changes are
    /// missing.
    public var missing: [HeadsPosition] = []
    /// Groups of the request that were split, or in which the user has left the last chat. The
    /// client's next cursor, which has a log index for each group, leaves them out.
    public var ended: [ReplicaGroupID] = []
    /// Personal settings of the user's chats, where there are some.
    public var settings: SortedMap<ChatID, ChatSettings> = SortedMap()
    /// What has changed for the user besides the chats.
    public var updates: [UserUpdate] = []
    /// Whether the client must read everything again. That is so if its cursor is from before a
    /// restore or a recovery, or if the membership group no longer has all updates since.
    public var isOutdated = false
    /// The user's unread counts over all chats; nil if a group did not answer in time.
    public var totals: UnreadTotals?
    /// A count for each of the user's devices that has stored MLS key packages, with which others
    /// add it to end-to-end encrypted chats.
    public var keyPackages: [KeyPackageCount] = []
    /// Rises with each security event of the account, such as a log-in or a new password.
    public var accountVersion: UInt64 = 0

    /// `heads` as a client gets them. Whoever runs an operation sets this to the result of
    /// `RowWriter.write`, before the operation gets the list.
    ///
    /// - Precondition: it is set before it is read. An empty default would list no chats.
    public var written: WrittenRows {
        get {
            guard let rows: WrittenRows = writtenRows else {
                unreachable("no RowWriter has written the chat list of \(user)")
            }
            return rows
        }
        set { writtenRows = newValue }
    }

    public init(
        user: UserID, stream: UInt64, positions: [HeadsPosition], heads: [EncodedRow], isDone: Bool
    ) {
        self.user = user
        self.stream = stream
        self.positions = positions
        self.heads = heads
        self.isDone = isDone
    }
}

/// The index up to which a replica group had applied its log when it answered for a chat list. A
/// client's cursor consists of these positions.
public struct HeadsPosition: Hashable, Comparable, Sendable {
    public var group: ReplicaGroupID
    public var index: LogIndex
    public var timeline: TimelineID

    public init(group: ReplicaGroupID, index: LogIndex, timeline: TimelineID = .unnamed) {
        self.group = group
        self.index = index
        self.timeline = timeline
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.group, left.index) < (right.group, right.index)
    }
}

/// The answer to a `ClusterRequest`: the case that belongs to it, or `.failed`.
public enum ClusterResponse: Hashable, Sendable {
    /// Answers `decide`, `record` and `recordIn`.
    indirect case membership(MembershipReply)
    /// Answers `lookUp` and `lookUpIn`.
    indirect case found(MembershipAnswer)
    /// Answers `command`, `groupCommand` and `mark`.
    case message(MessageReply)
    /// Answers `query`, `groupQuery`, `merged` and `coldBytes`.
    indirect case page(MessageAnswer)
    indirect case list(ListedChats)
    case treeIndex(LogIndex)
    case failed(GatewayFailure)
}

/// Why a request has no answer.
public enum GatewayFailure: Hashable, Sendable {
    /// The group has no leader with a quorum. Nothing was changed.
    case noQuorum
    /// The outcome is unknown.
    case timeout
    /// The leader's answer cannot be decoded, so the outcome is unknown, too.
    case undecodable
    /// Too many requests are in progress. Nothing was changed.
    case overloaded
    /// The disk of the group's leader is full. Nothing was changed.
    case diskFull
    /// This node has not caught up since it started, or the cluster's format is too old for the
    /// command. Nothing was changed.
    case notReady
    /// The request named a group that has ended in a split. The node's partition map has its
    /// successors, so the caller can begin anew at once. Requests about one chat never fail in this
    /// way.
    case groupEnded
}
