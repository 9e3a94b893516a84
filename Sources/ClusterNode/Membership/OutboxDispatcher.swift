import Base
import ChatTypes
import Gateway
import Membership
import Messages
import Replication
import Settings

/// Sends decided membership changes to the message groups of their chats. It works on the leader of
/// the membership group.
///
///     decided ──applied by the message group──▶ applied ──out of the outbox──▶ forgotten
///       │ ▲                                       │ ▲
///       └─┘ no result: again                      └─┘ no result: again
///
/// - A change is in force when its chat's message group has applied it. Only then does the caller
///   of
///   the decision get a reply.
/// - The outbox belongs to the replicated state. A new leader continues from there, and the version
///   of a change prevents repeats.
package struct OutboxDispatcher: Sendable {
    /// What the dispatcher wants done, in array order.
    package enum Directive: Sendable {
        /// Send the change to the message group of its chat, and report to `changeApplied`.
        case apply(MembershipChange)
        /// The message group has the change at `seq`: take it out of the outbox, and report to
        /// `recordRemoved`.
        case remove(ChatID, version: UInt64, seq: SequenceNumber)
        /// Read the next page of the outbox, with the changes of the chats after this one, and
        /// report to `read`.
        case read(after: ChatID)
        case reply(RequestResult, to: Requester)
        /// The decision revoked tokens at this log index. Reply when all nodes know it.
        case awaitRevocation(LogIndex, RequestResult, for: Requester)
        /// The message group refused the change, or this program does not know its reply. The
        /// dispatcher sends the change again.
        case reportRefusal(ChatID, version: UInt64, reply: String)
    }

    private struct PendingChange: Sendable {
        var record: MembershipChange
        /// Where the message group put it, once it has.
        var seq: SequenceNumber?
    }

    private struct ChangeID: Hashable, Comparable {
        var chat: ChatID
        var version: UInt64

        static func < (left: ChangeID, right: ChangeID) -> Bool {
            (left.chat, left.version) < (right.chat, right.version)
        }
    }

    /// The caller of a decision.
    private struct Caller: Sendable {
        var requester: Requester
        var isNew: Bool
    }

    private static let retryDelay: Duration = .milliseconds(250)
    /// Changes in one page of the outbox. A page with fewer is the last one.
    package static let pageChanges: UInt16 = 256

    private var isLeading = false
    /// Decisions that this node proposed and whose replies may have to wait.
    private var decisions: Set<Requester> = []
    /// The newest change of each chat.
    private var changes: SortedMap<ChatID, PendingChange> = SortedMap()
    /// The last chat whose change was read from the outbox; nil if no more pages are needed.
    private var lastRead: ChatID?
    private var callers: SortedMap<ChangeID, [Caller]> = SortedMap()
    private var retries = DeadlineQueue<ChatID>()
    private var directives = DirectiveQueue<Directive>()

    package init() {}

    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }
    package mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: Decisions

    /// This node proposes a decision. Its reply goes to `decided`.
    package mutating func proposed(by requester: Requester) { decisions.insert(requester) }

    package func awaitsDecision(for requester: Requester) -> Bool { decisions.contains(requester) }

    /// The membership group has decided, or refused to.
    package mutating func decided(_ result: RequestResult, for requester: Requester) {
        decisions.remove(requester)
        guard case .done(let bytes) = result else {
            return directives.append(.reply(result, to: requester))
        }
        let decision = Self.decode(bytes)
        if let index = decision.revocation {
            return directives.append(.awaitRevocation(index, result, for: requester))
        }
        guard case .pending(let chat, let version, let isNew) = decision else {
            return directives.append(.reply(result, to: requester))
        }
        let caller = Caller(requester: requester, isNew: isNew)
        if isPlanted(.removalAnsweredBeforeShard), !isNew, version > 1 {
            return reply(to: caller, chat, version, seq: SequenceNumber(version))
        }
        if !isLeading {
            // The new leader delivers the change, and answers a repeated request.
            directives.append(.reply(.unknown, to: requester))
        } else if let seq = change(of: chat, version: version)?.seq {
            reply(to: caller, chat, version, seq: seq)
        } else {
            callers[ChangeID(chat: chat, version: version), default: []].append(caller)
        }
    }

    private static func decode(_ bytes: Bytes) -> MembershipReply {
        do throws(DecodeFailure) {
            return try MembershipReply(decoding: bytes)
        } catch {
            unreachable("this node's own membership reply does not decode: \(error)")
        }
    }

    private mutating func reply(
        to caller: Caller, _ chat: ChatID, _ version: UInt64, seq: SequenceNumber
    ) {
        let settled = MembershipReply.settled(
            chat: chat, version: version, seq: seq, isNew: caller.isNew)
        directives.append(.reply(.done(settled.encoded()), to: caller.requester))
    }

    // MARK: Leadership

    /// This node leads the membership group now, so it delivers whatever is in the outbox.
    ///
    /// - Parameter outbox: its first page.
    package mutating func leadershipBegan(outbox: [MembershipChange]) {
        isLeading = true
        if isPlanted(.outboxRecordDroppedOnLeaderChange) { return }
        read(outbox)
    }

    /// Delivers a page of the outbox.
    package mutating func read(_ page: [MembershipChange]) {
        guard isLeading else { return }
        for record in page { deliver(record) }
        lastRead = page.count == Int(Self.pageChanges) ? page.last?.chat : nil
    }

    /// Reads the next page once little of the last one is left.
    private mutating func readOn() {
        guard let last = lastRead, changes.count < Int(Self.pageChanges) else { return }
        lastRead = nil
        directives.append(.read(after: last))
    }

    /// The next leader delivers the outbox. Callers do not learn here what became of their changes.
    package mutating func leadershipEnded() {
        isLeading = false
        for caller in callers.values.joined() {
            directives.append(.reply(.unknown, to: caller.requester))
        }
        callers = SortedMap()
        changes = SortedMap()
        lastRead = nil
        retries = DeadlineQueue()
    }

    // MARK: Changes

    /// The membership group's state machine has put a change into the outbox.
    package mutating func recordAdded(_ record: MembershipChange) {
        guard isLeading else { return }
        deliver(record)
    }

    private mutating func deliver(_ record: MembershipChange) {
        if let present = changes[record.chat], present.record.version >= record.version { return }
        changes[record.chat] = PendingChange(record: record)
        directives.append(.apply(record))
    }

    /// What the message group said to a change.
    package mutating func changeApplied(
        _ response: ClusterResponse, to chat: ChatID, version: UInt64, at now: Instant
    ) {
        guard change(of: chat, version: version) != nil else { return }
        guard case .message(let reply) = response else { return retry(chat, at: now) }
        guard case .changed(let seq, _) = reply else {
            directives.append(.reportRefusal(chat, version: version, reply: "\(reply)"))
            return retry(chat, at: now)
        }
        _ = changes.update(chat) { $0.seq = seq }
        directives.append(.remove(chat, version: version, seq: seq))
        let waiting = callers.removeValue(forKey: ChangeID(chat: chat, version: version)) ?? []
        for caller in waiting { self.reply(to: caller, chat, version, seq: seq) }
    }

    /// Whether the membership group took a change out of the outbox.
    package mutating func recordRemoved(
        _ response: ClusterResponse, of chat: ChatID, version: UInt64, at now: Instant
    ) {
        guard change(of: chat, version: version) != nil else { return }
        if case .membership = response {
            changes.removeValue(forKey: chat)
            readOn()
        } else {
            retry(chat, at: now)
        }
    }

    private func change(of chat: ChatID, version: UInt64) -> PendingChange? {
        changes[chat].flatMap { $0.record.version == version ? $0 : nil }
    }

    // MARK: Time

    private mutating func retry(_ chat: ChatID, at now: Instant) {
        retries.set(chat, atNanoseconds: (now + Self.retryDelay).nanoseconds)
    }

    package var nextDeadline: Instant? {
        retries.earliestNanoseconds.map(Instant.init(nanoseconds:))
    }

    package mutating func timeDidAdvance(to now: Instant) {
        while let chat = retries.popDue(atNanoseconds: now.nanoseconds) {
            guard let change = changes[chat] else { continue }
            if let seq = change.seq {
                directives.append(.remove(chat, version: change.record.version, seq: seq))
            } else {
                directives.append(.apply(change.record))
            }
        }
    }
}

extension ReplicaSet {
    /// A page of the changes that the membership group has decided and the message groups may lack,
    /// as this node's replica has them.
    func outbox(after chat: ChatID) -> [MembershipChange] {
        switch answer(.outbox(after: chat, limit: OutboxDispatcher.pageChanges)) {
        case .outbox(let records): records
        case nil: []
        case let other?: unreachable("this node's own outbox is \(other)")
        }
    }
}
