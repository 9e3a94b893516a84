public import Base
import ChatWire
import HTTPWire

/// Checks the frames that one session receives, before the client library can repair anything:
///
/// - Pushes are numbered without gaps.
/// - A pushed entry directly follows the last one that the client knows from pushes or from its
///   chat list, unless a `gap` frame came first.
/// - The positions in delivery receipts and read receipts never fall.
///
/// A message that was sent once is never called a duplicate, if no wall clock jumps
/// (`DuplicatesAreRepeats`).
public struct PushesAreWhole: Sendable {
    private let client: Int
    private var upgrade: HTTPResponseDecoder? = HTTPResponseDecoder()
    private var decoder = WebSocketDecoder(
        role: .client, limits: WebSocketLimits(messageBytesMaximum: 16 << 20))
    private var lastPush: UInt64 = 0
    /// When the connection got `welcome`; nil before that.
    public private(set) var welcomedAt: WorldTime?
    /// The newest entry of each chat that the client knows of.
    private var heads = SortedMap<ChatID, SequenceNumber>()
    /// Changes of the user's own data and relations, and whether a whole chat list has arrived. The
    /// workload reads and clears them.
    private(set) var news: [UserChange] = []
    private(set) var hasNewList = false
    private(set) var isReset = false
    /// When the client learned of new entries from pushes. Chat lists do not count.
    private(set) var arrivals: [History.Arrival] = []
    /// Chats of which the session has got an entry, a `gap` or a change of its membership.
    private var pushedChats: Set<ChatID> = []
    /// Entries that were the first push of their chat. The workload moves them into the history.
    var firstPushes: [History.FirstPush] = []
    /// The highest positions in receipts. Only for lookups: its order is random.
    private var receipts: [ChatID: [UserID: Receipt]] = [:]
    /// The presence of the users that the session watches.
    private(set) var presence = SortedMap<UserID, Presence.State>()

    private var user = UserID(0)
    /// Counts of unread messages. The workload moves them into the history.
    var counts: [CountsAreExact.Told] = []
    /// Counts from `chat` frames. They wait here until the chat's next entry shows at which head
    /// they were made.
    private var openCounts: [CountsAreExact.Told] = []
    private var lastEntries = SortedMap<ChatID, SequenceNumber>()
    /// Set after a resume, when the node may resend pushes that the client had not handled.
    private var mayRepeat = false

    public init(client: Int) { self.client = client }

    /// The client has a new connection, on which the session may go on.
    mutating func reconnect() {
        let new = PushesAreWhole(client: client)
        (upgrade, decoder, welcomedAt, presence) = (new.upgrade, new.decoder, nil, SortedMap())
    }

    /// - Parameter isRecorded: whether arrivals are needed later.
    public mutating func receive(
        _ bytes: Bytes, at now: WorldTime, isRecorded: Bool, into violations: inout [Violation]
    ) {
        do {
            if upgrade != nil {
                upgrade?.append(bytes)
                guard try upgrade?.next()?.status == 101 else { return }
                decoder.append(upgrade?.takeRemainder() ?? Bytes())
                upgrade = nil
            } else {
                decoder.append(bytes)
            }
            while let message = try decoder.next() {
                guard case .text(let text) = message else { continue }
                take(try ServerFrame.decode(text), at: now, isRecorded, &violations)
            }
        } catch {
            violations.append(
                Violation("AnswersAreWellFormed", "client\(client + 1), a frame: \(error)"))
        }
    }

    mutating func forgetNews() {
        news.removeAll(keepingCapacity: true)
        (hasNewList, isReset) = (false, false)
    }

    mutating func take(
        _ frame: ServerFrame, at now: WorldTime, _ isRecorded: Bool,
        _ violations: inout [Violation]
    ) {
        if let push = frame.push {
            if mayRepeat, push <= lastPush { return }
            mayRepeat = false
            if push != lastPush + 1 { report("push \(push) follows \(lastPush)", &violations) }
            lastPush = push
        }
        switch frame {
        case .welcome(let welcome):
            if !welcome.isResumed {
                var new = PushesAreWhole(client: client)
                (new.upgrade, new.decoder) = (upgrade, decoder)
                self = new
            }
            (welcomedAt, user, mayRepeat) = (now, welcome.user, welcome.isResumed)
        case .entry(_, let entry):
            if let head = heads[entry.chat], entry.seq > head.next {
                report("\(entry.chat):\(entry.seq) follows \(head) without a gap", &violations)
            }
            if pushedChats.insert(entry.chat).inserted, let welcomedAt {
                firstPushes.append(
                    History.FirstPush(
                        client: client, chat: entry.chat, seq: entry.seq, welcomedAt: welcomedAt))
            }
            closeCounts(before: entry)
            learn(entry.seq, of: entry.chat, at: now, isRecorded)
        case .gap(_, let chat, let head):
            pushedChats.insert(chat)
            learn(head, of: chat, at: now, isRecorded)
        case .change(_, .chat(let change)):
            guard change.change != .read else { return recordCounts(in: change) }
            // A member who is added again fetches the entries that were written meanwhile, so the
            // next push need not follow the old head.
            heads[change.chat] = nil
            pushedChats.insert(change.chat)
        case .change(_, let change): news.append(change)
        case .ok(_, .conversations(let page)):
            news += page.changes
            let times = (welcomedAt ?? .start)...now
            counts += page.chats.map { CountsAreExact.Told($0, to: user, during: times) }
            hasNewList = hasNewList || page.isDone
            isReset = isReset || page.isReset
            for row in page.chats {
                // The list may be older than the last pushed entry, which `heads` forgets at a
                // change of the chat.
                let head = max(row.head, lastEntries[row.chat] ?? .zero)
                learn(head, of: row.chat, at: now, false)
            }
        case .receipt(let receipt): check(receipt, &violations)
        case .presence(let users): for one in users { presence[one.user] = one.state }
        case .ok, .error, .typing, .signal, .account, .goaway, .pong, .unknown: return
        }
    }

    private mutating func recordCounts(in change: ConversationChange) {
        guard let read = change.read, let unread = change.unread else { return }
        let head = lastEntries[change.chat]?.rawValue ?? 0
        openCounts.append(
            CountsAreExact.Told(
                user: user, chat: change.chat, read: read, heads: head...head, unread: unread,
                mentions: change.mentions ?? 0, hasMore: change.hasMoreUnread))
    }

    private mutating func closeCounts(before entry: EntryFrame) {
        for var told in openCounts where told.chat == entry.chat {
            told.heads = told.heads.lowerBound...max(told.heads.lowerBound, entry.seq.rawValue - 1)
            counts.append(told)
        }
        openCounts.removeAll { $0.chat == entry.chat }
        lastEntries[entry.chat] = entry.seq
    }

    private mutating func check(_ receipt: Receipt, _ violations: inout [Violation]) {
        var known = receipts[receipt.chat]?[receipt.user] ?? receipt
        for position in [\Receipt.delivered, \.read] {
            guard let seq = receipt[keyPath: position] else { continue }
            if seq < known[keyPath: position] ?? .zero {
                report("\(receipt) follows \(known)", &violations)
            }
            known[keyPath: position] = seq
        }
        receipts[receipt.chat, default: [:]][receipt.user] = known
    }

    private mutating func learn(
        _ head: SequenceNumber, of chat: ChatID, at now: WorldTime, _ isRecorded: Bool
    ) {
        heads[chat] = max(heads[chat] ?? .zero, head)
        if isRecorded {
            arrivals.append(History.Arrival(client: client, chat: chat, through: head, at: now))
        }
    }

    private func report(_ what: String, _ violations: inout [Violation]) {
        violations.append(Violation("PushesAreWhole", "client\(client + 1): \(what)"))
    }
}
