public import Base
public import ChatWire

/// All requests and results of the clients, as the clients saw them.
///
/// `chaos` runs its checkers on the history that it reads back from `history.jsonl`. So a new
/// property must also be added to `HistoryWriter` and `HistoryReader`.
public struct History: Sendable {
    /// One message that a client wanted to send.
    public struct Send: Sendable {
        public let client: Int
        public let user: UserID
        public let chat: ChatID
        public let id: ClientMessageID
        public let text: String
        public let invoked: WorldTime
        public var completed: WorldTime?
        public var outcome = Outcome.pending
        /// The index of the node that answered.
        public var node: Int?

        public enum Outcome: Sendable {
            case pending
            case accepted(seq: SequenceNumber, ord: UInt64, isDuplicate: Bool)
            case refused(ErrorCode)
            /// The last attempt got an error, but an earlier attempt may have taken effect.
            case unknown
        }

        public init(
            client: Int, user: UserID, chat: ChatID, id: ClientMessageID, text: String,
            invoked: WorldTime
        ) {
            self.client = client
            self.user = user
            self.chat = chat
            self.id = id
            self.text = text
            self.invoked = invoked
        }

        public var acceptedAt: SequenceNumber? {
            if case .accepted(let seq, _, _) = outcome { seq } else { nil }
        }
    }

    /// One change of a chat's members.
    public struct Change: Sendable {
        public enum Kind: Sendable { case create, add(UserID), remove(UserID) }

        public let client: Int
        public let kind: Kind
        public var chat: ChatID?
        public let invoked: WorldTime
        public var completed: WorldTime?
        /// The position in the chat's log from which the change applies.
        public var seq: SequenceNumber?
        /// How often the client has sent the request of a creation.
        public var attemptsCount = 0

        public init(client: Int, kind: Kind, chat: ChatID?, invoked: WorldTime) {
            self.client = client
            self.kind = kind
            self.chat = chat
            self.invoked = invoked
        }
    }

    /// One page of a chat's log, as a user received it.
    public struct Reading: Sendable {
        public let client: Int
        public let user: UserID
        public let chat: ChatID
        public let invoked: WorldTime
        public let completed: WorldTime
        /// Nil if access to the chat was denied.
        public let entries: [EntryFrame]?
        public let head: SequenceNumber
        /// The index of the node that answered.
        public var node: Int?

        public init(
            client: Int, user: UserID, chat: ChatID, times: ClosedRange<WorldTime>,
            entries: [EntryFrame]?, head: SequenceNumber
        ) {
            self.client = client
            self.user = user
            self.chat = chat
            invoked = times.lowerBound
            completed = times.upperBound
            self.entries = entries
            self.head = head
        }
    }

    /// A user wanted to read or write, and was told that the chat does not exist.
    public struct Denial: Sendable {
        public let user: UserID
        public let chat: ChatID
        public let times: ClosedRange<WorldTime>

        public init(user: UserID, chat: ChatID, times: ClosedRange<WorldTime>) {
            self.user = user
            self.chat = chat
            self.times = times
        }
    }

    /// One entry that a device displayed, as a push or while it caught up.
    public struct Showing: Sendable {
        public let client: Int
        public let user: UserID
        public let entry: EntryFrame
        public let at: WorldTime

        public init(client: Int, user: UserID, entry: EntryFrame, at: WorldTime) {
            self.client = client
            self.user = user
            self.entry = entry
            self.at = at
        }
    }

    /// A user's whole chat list.
    public struct List: Sendable {
        public let user: UserID
        public internal(set) var rows: [ConversationHead]

        public init(user: UserID, rows: [ConversationHead]) {
            self.user = user
            self.rows = rows
        }
    }

    /// A user blocked another one, or no longer does.
    public struct Block: Sendable {
        public let by: UserID
        public let user: UserID
        public let isBlocked: Bool
        public let invoked: WorldTime
        public var completed: WorldTime?
        /// Whether a delayed attempt of the request may still take effect.
        public var isUncertain = true

        public init(by: UserID, user: UserID, isBlocked: Bool, invoked: WorldTime) {
            self.by = by
            self.user = user
            self.isBlocked = isBlocked
            self.invoked = invoked
        }
    }

    /// A user asked for the direct chat with another one, and got it.
    public struct Direct: Sendable {
        public let chat: ChatID
        public let by: UserID
        public let with: UserID
        public let isNew: Bool
        public let times: ClosedRange<WorldTime>

        public init(
            chat: ChatID, by: UserID, with: UserID, isNew: Bool, times: ClosedRange<WorldTime>
        ) {
            self.chat = chat
            self.by = by
            self.with = with
            self.isNew = isNew
            self.times = times
        }
    }

    /// The versions of a user's own data at the end.
    public struct OwnData: Sendable {
        public let user: UserID
        /// The versions that the user's live connection has reported.
        public let heard: SortedMap<String, UInt64>
        public let stored: SortedMap<String, UInt64>

        public init(
            user: UserID, heard: SortedMap<String, UInt64>, stored: SortedMap<String, UInt64>
        ) {
            self.user = user
            self.heard = heard
            self.stored = stored
        }
    }

    /// A session learned that a chat has entries up to `through`, from a pushed entry or a `gap`.
    public struct Arrival: Sendable {
        public let client: Int
        public let chat: ChatID
        public let through: SequenceNumber
        public let at: WorldTime

        public init(client: Int, chat: ChatID, through: SequenceNumber, at: WorldTime) {
            self.client = client
            self.chat = chat
            self.through = through
            self.at = at
        }
    }

    /// The first entry of a chat that was pushed to a session.
    public struct FirstPush: Sendable {
        public let client: Int
        public let chat: ChatID
        public let seq: SequenceNumber
        public let welcomedAt: WorldTime

        public init(client: Int, chat: ChatID, seq: SequenceNumber, welcomedAt: WorldTime) {
            self.client = client
            self.chat = chat
            self.seq = seq
            self.welcomedAt = welcomedAt
        }
    }

    /// One try of an HTTP request at one node.
    public struct Attempt: Sendable {
        public let client: Int
        /// The index of the node.
        public let node: Int
        /// When the client began the request's first attempt.
        public let request: WorldTime
        public let times: ClosedRange<WorldTime>
        /// Nil if the connection broke or the client gave up.
        public let status: Int?

        public init(
            client: Int, node: Int, request: WorldTime, times: ClosedRange<WorldTime>, status: Int?
        ) {
            self.client = client
            self.node = node
            self.request = request
            self.times = times
            self.status = status
        }
    }

    public static let fileName = "history.jsonl"

    public var attempts: [Attempt] = []
    /// All operations that have no list of their own, in the order in which they began.
    public var calls: [Call] = []
    public var hook = HookRecord()
    /// In nanoseconds: how long a push may take after the faults.
    public var pushDelayMaximum = Nanoseconds.second
    /// What the clients and the run found wrong while it lasted.
    public var violations: [Violation] = []
    public var sends: [Send] = []
    public var changes: [Change] = []
    public var readings: [Reading] = []
    public var denials: [Denial] = []
    public var firstPushes: [FirstPush] = []
    public var showings: [Showing] = []
    /// Whole chats, read page by page at the end of the run.
    public var finalReadings: [Reading] = []
    /// Read page by page at the end of the run.
    public var finalLists: [List] = []
    /// Each user's blocks and unblocks are in the order in which that user made them.
    public var blocks: [Block] = []
    public var directs: [Direct] = []
    public var ownData: [OwnData] = []
    var amendments: [MessagesAreCurrent.Request] = []
    var files: [FilesAreWhole.File] = []
    /// Each page as it was received. Only runs with edits, deletions, reactions and pins keep them.
    var pages: [(user: UserID, page: EntryPage)] = []
    var counts: [CountsAreExact.Told] = []
    /// The user who never connects, and since when that user must get push notifications.
    public var away: (user: UserID, since: WorldTime)?
    /// The chats that the `away` user has muted, and since when.
    var mutes = SortedMap<ChatID, WorldTime>()
    /// The chat requests that the `away` user has accepted, and since when.
    var accepts = SortedMap<ChatID, WorldTime>()
    /// When the clients began to send after the end of the faults.
    public var faultsOver: WorldTime?
    /// What the sessions have learned since `faultsOver`.
    public var arrivals: [Arrival] = []
    /// When each session that lasted to the end was welcomed, by client.
    public var connectedSince = SortedMap<Int, WorldTime>()
    /// How many requests with a revoked token got an answer.
    var probesCount = 0
    /// What the clients compared as the answers came. Only the simulator reads it, so the file
    /// leaves it out.
    var comparedLive: Tally = Tally()
    /// False if the run stopped before its clients had read everything.
    public var isReadToEnd = true
    /// Whether nodes of an earlier release took part. Only people who read the file need this.
    public var hasEarlierNodes = false
    /// Whether the operator may have set a retention, so that any message may have expired.
    var mayHaveRetention = false
    /// The lowest `chats.recentMessagesCount` of the run.
    public var recentMessagesCount = MachineLimits().recentMessagesCount

    public init() {}

    /// The title of the group chat that the change with this index creates.
    static func title(ofChange index: Int) -> String { "g\(index)" }

    mutating func begin(_ send: Send) -> Int {
        sends.append(send)
        return sends.count - 1
    }

    mutating func finish(_ send: Int, _ outcome: Send.Outcome, at time: WorldTime) {
        guard case .pending = sends[send].outcome else { return }
        sends[send].outcome = outcome
        sends[send].completed = time
    }
}
