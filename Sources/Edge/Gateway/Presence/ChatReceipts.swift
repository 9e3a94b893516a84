import Base
import MessageWire

/// The delivery and read receipts of one chat that wait to be sent. They are either every member's
/// receipts, or the candidates for a **summary**, which tells only the highest positions in a chat.
///
/// Receipts are sent in **rounds**. A round has the marks that were waiting when it began.
/// `ReceiptQueue` serves the chats in rotation. In its **turn**, a chat sends a limited number of
/// receipts, so a large round needs several turns. For a summary, or with more members than
/// `promptMembersMaximum`, at most one round begins in a second.
///
/// `delivered` is ranked separately from `read`. Otherwise the member that a summary names would
/// reveal a read position that this member hides. A hidden read starts the pause between rounds
/// too. So timing can show that somebody has read, but not who.
struct ChatReceipts: Sendable {
    /// A chat's turn ends with the receipt that reaches this number of recipients.
    static let turnRecipientsMaximum = 1_024
    /// Up to this size, a chat sends each member's receipts without a pause between its rounds.
    private static let promptMembersMaximum = 256
    private static let pause: Duration = .seconds(1)
    /// Beyond this number of waiting marks, those of further members or threads are dropped.
    private static let marksMaximum = 4_096
    /// A summary keeps this many members with the highest positions of each kind. The kinds are
    /// delivered, read, and read in a thread. If a block hides the highest position from a
    /// recipient, that recipient gets the next one.
    private static let holdersMaximum = 64
    /// How many members' positions of each kind a summary sends in one turn. Two usually suffice:
    /// the member with the highest position gets the second highest, and everybody else the
    /// highest.
    private static let turnHoldersMaximum = 2

    private let isSummary: Bool
    /// The chat's members who are connected to this node. For a summary, only those who have
    /// written in the chat.
    private(set) var readers: [UserID] = []
    private var membersCount = 0
    /// The marks for the next round. For a summary, each has a single position (see `Mark.parts`),
    /// and they are sorted by `SummaryPosition.precedes`.
    private var waiting: [Mark] = []
    /// The marks of the present round that are not sent yet.
    private var round: [Mark] = []
    private(set) var pausedUntil = Instant(nanoseconds: 0)

    init(isSummary: Bool) { self.isSummary = isSummary }

    /// A measure of the memory that the chat takes.
    var size: Int { readers.count + waiting.count + round.count }
    var hasWaiting: Bool { !waiting.isEmpty }
    var isInRound: Bool { !round.isEmpty }

    /// Returns the change of `size`.
    mutating func add(_ marks: [Mark], for readers: [UserID], membersCount: Int) -> Int {
        let earlierSize = size
        (self.readers, self.membersCount) = (readers, membersCount)
        for mark in marks {
            if isSummary {
                for part in mark.parts { rank(part) }
            } else {
                merge(mark)
            }
        }
        return size - earlierSize
    }

    /// Keeps one mark for each member and thread.
    private mutating func merge(_ mark: Mark) {
        var isMerged = false
        for index in waiting.indices where waiting[index].user == mark.user {
            if waiting[index].thread == mark.thread {
                (waiting[index], isMerged) = (mark.merged(with: waiting[index]), true)
            } else if waiting[index].delivered != nil, mark.delivered != nil {
                // The waiting mark may be sent after the new one, and `delivered` must never
                // decrease.
                waiting[index].delivered = mark.delivered
            }
        }
        if !isMerged, waiting.count < Self.marksMaximum { waiting.append(mark) }
    }

    /// Keeps the highest positions of each kind, at most one for each member.
    private mutating func rank(_ part: Mark) {
        let position = SummaryPosition(part)
        let start = waiting.indices.lowerBound { SummaryPosition(waiting[$0]).kind < position.kind }
        let place = waiting.indices.lowerBound { !position.precedes(SummaryPosition(waiting[$0])) }
        let hasRoom = part.thread == nil || waiting.count < Self.marksMaximum
        guard place - start < Self.holdersMaximum, hasRoom else { return }
        waiting.insert(part, at: place)
        let end = waiting.indices.lowerBound { SummaryPosition(waiting[$0]).kind <= position.kind }
        if let earlier = (place + 1..<end).first(where: { waiting[$0].user == part.user }) {
            waiting.remove(at: earlier)
        } else if end - start > Self.holdersMaximum {
            waiting.remove(at: end - 1)
        }
    }

    /// Begins a round unless one goes on. Returns false if the chat has nothing to send.
    mutating func beginRound(at now: Instant) -> Bool {
        guard round.isEmpty else { return true }
        swap(&round, &waiting)
        if isSummary || membersCount > Self.promptMembersMaximum { pausedUntil = now + Self.pause }
        return isInRound
    }

    /// Takes the next receipts out of the round. Returns none only if the round is over.
    mutating func takeTurn(for sessions: ReceiptSessions, in table: SessionTable)
        -> [PendingReceipt]
    {
        if isSummary { return takeHighest(for: sessions, in: table) }
        // In a larger chat, the sessions that have asked for summaries get only those.
        let audience: ReceiptSessions.Audience =
            membersCount <= ReceiptLimits.smallChatMaximum ? .all : .withoutSummaries
        let users = readers.filter { sessions.hasSession($0, of: audience, in: table) }
        var (receipts, taken, count) = ([PendingReceipt](), 0, 0)
        for mark in round where count < Self.turnRecipientsMaximum {
            let others = users.filter { $0 != mark.user }
            (taken, count) = (taken + 1, count + others.count)
            if !others.isEmpty { receipts.append(PendingReceipt(mark, to: others, audience)) }
        }
        round.removeFirst(taken)
        return receipts
    }

    /// Addresses the next highest positions of each kind to the sessions that know only lower ones.
    /// If a session does not get them, for example because of a block, the next turn tries the
    /// following ones.
    private mutating func takeHighest(for sessions: ReceiptSessions, in table: SessionTable)
        -> [PendingReceipt]
    {
        var (receipts, rest, count) = ([PendingReceipt](), [Mark](), 0)
        var (kind, taken, isKnownToAll) = (SummaryPosition.Kind?.none, 0, false)
        for part in round {
            let position = SummaryPosition(part)
            if position.kind != kind { (kind, taken, isKnownToAll) = (position.kind, 0, false) }
            guard !isKnownToAll else { continue }
            guard taken < Self.turnHoldersMaximum, count < Self.turnRecipientsMaximum else {
                rest.append(part)
                continue
            }
            let users = readers.filter { sessions.lacks(position, $0, in: table) }
            let others = users.filter { $0 != part.user }
            isKnownToAll = users.isEmpty
            guard !others.isEmpty else { continue }
            receipts.append(PendingReceipt(part, to: others, .withSummaries))
            (taken, count) = (taken + 1, count + others.count)
        }
        round = rest
        return receipts
    }
}
