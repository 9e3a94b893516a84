import Base
import ChatWire
import ClientCore
import HTTPWire

/// One user with one device: a live connection through `ClientCore`, and HTTP requests, one at a
/// time.
struct SimulatedClient: Sendable {
    let index: Int
    let name: String
    let password: Bytes
    /// The device's clock, which may be ahead or behind, as the clocks of phones are.
    var clock: VirtualClock
    var random: SeededRandom

    var user: UserID?
    var token: Bytes?
    var device: DeviceID?
    var session: ChatClientInstance?
    /// The node that the session has dialled last.
    var sessionNode: Int?
    /// What the session's connection has received.
    var received: PushesAreWhole?
    /// The current request, and the queued ones.
    var attempt: RequestAttempt?
    var queuedRequests: [ChatRequest] = []
    var kept: KeptConnection?
    /// Whether the request that waits for a new token may already have taken effect with the old
    /// one.
    var repeatsUncertainRequest = false
    var lastConnection: UInt64 = 0
    /// When the client acts next without an event.
    var wakesAt: WorldTime?
    var nextOperation = WorldTime.start
    var nextSend: WorldTime = .start
    /// Chats in which the client believes to be a member, with the last entry that it has seen.
    var chats = SortedMap<ChatID, SequenceNumber>()
    /// The last entry of each chat that `session` has shown.
    var shown = SortedMap<ChatID, SequenceNumber>()
    /// Unacknowledged sends over the live connection; only for lookups: its order is random.
    var waitingSends: [ClientMessageID: Int] = [:]
    /// Whether the client starts no new operations.
    var isFinishing = false
    /// The token of the live connection.
    var sessionToken: Bytes?
    /// Tokens that were logged out, and when the log-out was answered.
    var revokedTokens: [(token: Bytes, at: WorldTime)] = []
    /// The versions of the user's own data, as far as the live connection told them.
    var versions = SortedMap<String, UInt64>()
    /// The versions that the cluster has stored at the end of the run.
    var storedVersions = SortedMap<String, UInt64>()
    /// Whether the client must read all its own data, because a new live connection reports only
    /// later changes.
    var mustReadValues = false

    init(index: Int, clock: VirtualClock, random: SeededRandom) {
        self.index = index
        name = "user-\(index + 1)"
        password = Bytes("password of \(index + 1)")
        self.clock = clock
        self.random = random
        queuedRequests = [.register, .openSession]
    }

    /// Whether no request is outstanding or queued.
    var isIdle: Bool { attempt == nil && queuedRequests.isEmpty && waitingSends.isEmpty }

    mutating func nextConnection() -> ConnectionID {
        lastConnection += 1
        return ConnectionID(lastConnection)
    }

    /// A new message id with the time of the client's own clock.
    mutating func makeMessageID(at now: WorldTime) -> ClientMessageID {
        ClientMessageID(
            time: clock.moment(at: now).wall, random: (random.next(), random.next()))
    }
}
