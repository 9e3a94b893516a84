public import Base
public import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import Placement
public import Replication
import Settings

/// Sends decided membership changes to the message groups of their chats. It works on the leader of
/// one membership group.
///
///     waiting ──has room──▶ sent ──applied by the message group──▶ applied ──removed──▶ forgotten
///        ▲                   │                                       │ ▲
///        └─────no result─────┘                                       └─┘ no result: again
///
/// - A *decision* is a command that may put a change into the outbox, where the change is also
///   called a *record*. The change is in force when its chat's message group has applied it. Only
///   then does the decision's caller get its reply.
/// - The outbox belongs to the replicated state. A new leader continues from there, and the version
///   of a change keeps it from being applied twice.
/// - The dispatcher sends nothing before the leader has applied an entry of its own term. Until
///   then the outbox may list changes that later log entries have already removed.
/// - Each message group has two queues, called lanes: the live lane for new changes and those with
///   callers, and one for the backlog. Each has a bounded number of changes in flight. So neither a
///   stuck group nor a long backlog delays the callers of other changes.
/// - When the group is split, callers are told that their change is still pending. Their nodes ask
///   the successor, see `AccountCall`.
public struct OutboxDispatcher: Sendable {
    /// What the dispatcher wants done, in array order.
    public enum Directive: Sendable {
        /// Send the change to the message group of its chat, and report to `changeApplied`.
        case apply(MembershipChange)
        /// The message group has the change at `seq`: take it out of the outbox, and report to
        /// `recordRemoved`.
        case remove(ChatID, version: UInt64, seq: SequenceNumber)
        /// Read the chat's next change from the outbox, and report to `read`.
        case read(ChatID)
        case reply(RequestResult, to: Requester)
        /// The decision revoked tokens at this log index. Reply when all nodes know it.
        case awaitRevocation(LogIndex, RequestResult, for: Requester)
        /// The message group refused the change, or this program does not know its reply. The
        /// dispatcher sends the change again.
        case reportRefusal(ChatID, version: UInt64, reply: String)
    }

    private enum Phase: Sendable {
        /// This node does not lead the group.
        case following
        /// This node leads, and still applies the entries of earlier terms.
        case catchingUp
        /// This node leads and sends. The map of the message groups serves only to choose lanes, so
        /// it may lag behind the node's map for a moment.
        case sending(PartitionMap)
        /// The group was split, and its successors have its outbox.
        case ended
    }

    private struct PendingChange: Sendable {
        /// Nil while the change is being read from the outbox.
        var record: MembershipChange?
        /// The lane in which the change counts as in flight.
        var lane: OutboxLane.ID?
        /// The change's position in the chat, once the message group has applied it.
        var seq: SequenceNumber?
    }

    /// The caller of a decision.
    private struct Caller: Sendable {
        var requester: Requester
        var version: UInt64
        /// False if the decision has found an existing chat or member.
        var isNew: Bool
        /// The membership group's reply. It may also list work in other groups, such as
        /// cross-partition commands, for which the caller must wait too.
        var reply: MembershipReply
    }

    private static let retryDelay: Duration = .milliseconds(250)
    /// The most changes in flight to one message group that were just decided or have callers.
    package static let liveChangesMaximum = 1_024
    /// The most other changes in flight to one message group.
    package static let backlogChangesMaximum = 256

    private var phase = Phase.following
    /// How often this node has proposed each decision whose reply may have to wait. A request and
    /// its retry can arrive together, and the caller takes whichever reply comes first.
    private var decisions: [Requester: Int] = [:]
    /// The changes in progress, at most one for each chat. The others wait in the lanes.
    private var changes: [ChatID: PendingChange] = [:]
    private var lanes: [OutboxLane.ID: OutboxLane] = [:]
    private var callers: [ChatID: [Caller]] = [:]
    private var retries = DeadlineQueue<ChatID>()
    private var directives = DirectiveQueue<Directive>()

    package init() {}

    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }
    /// Takes back the array from `takeDirectives`, to reuse its memory.
    package mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: Decisions

    /// This node proposes a decision. Its reply goes to `decided`.
    package mutating func proposed(by requester: Requester) {
        decisions[requester, default: 0] += 1
    }

    /// Whether the dispatcher has no proposed decision without a result, and no directives.
    var isIdle: Bool { decisions.isEmpty && !hasDirectives }

    package func awaitsDecision(for requester: Requester) -> Bool { decisions[requester] != nil }

    /// The membership group has decided, or refused to.
    package mutating func decided(_ result: RequestResult, for requester: Requester) {
        decisions[requester] = decisions[requester].flatMap { $0 > 1 ? $0 - 1 : nil }
        guard case .done(let bytes) = result, let whole = Self.decode(bytes) else {
            return directives.append(.reply(result, to: requester))
        }
        if let index = whole.revocation {
            return directives.append(.awaitRevocation(index, result, for: requester))
        }
        guard case .pending(let chat, let version, let isNew) = whole.decision, !hasEnded else {
            return directives.append(.reply(result, to: requester))
        }
        let caller = Caller(requester: requester, version: version, isNew: isNew, reply: whole)
        if isPlanted(.removalAnsweredBeforeShard), !isNew, version > 1 {
            return reply(to: caller, chat, seq: SequenceNumber(version))
        }
        if case .following = phase {
            // The new leader delivers the change, and answers the caller's retry.
            directives.append(.reply(.unknown, to: requester))
        } else if let seq = change(of: chat, version: version)?.seq {
            reply(to: caller, chat, seq: seq)
        } else {
            let isFirst = callers[chat] == nil
            callers[chat, default: []].append(caller)
            // The chat may be far back in the backlog, so it is queued in the live lane too.
            if isFirst, changes[chat] == nil { enqueue(chat) }
        }
    }

    /// Nil if the bytes are no reply to a decision. That happens if a faulty peer has sent a query
    /// under the request number of a pending decision. The result then goes back as it is. If the
    /// bytes are really damaged, the requesting node logs that when it decodes them.
    private static func decode(_ bytes: Bytes) -> MembershipReply? {
        do throws(DecodeFailure) { return try MembershipReply(decoding: bytes) } catch {
            return nil
        }
    }

    private mutating func reply(to caller: Caller, _ chat: ChatID, seq: SequenceNumber) {
        let settled = MembershipReply.settled(
            chat: chat, version: caller.version, seq: seq, isNew: caller.isNew)
        let whole = caller.reply.with(decision: settled)
        directives.append(.reply(.done(whole.encoded()), to: caller.requester))
    }

    private mutating func takeCallers(of chat: ChatID, through version: UInt64) -> [Caller] {
        guard let all = callers.removeValue(forKey: chat) else { return [] }
        guard all.contains(where: { $0.version > version }) else { return all }
        callers[chat] = all.filter { $0.version > version }
        return all.filter { $0.version <= version }
    }

    /// Tells the callers that the result is unknown. Another leader delivers these changes, or has
    /// done so, and answers the callers' retries.
    private mutating func dismissCallers(of chat: ChatID, through version: UInt64) {
        for caller in takeCallers(of: chat, through: version) {
            directives.append(.reply(.unknown, to: caller.requester))
        }
    }

    // MARK: Leadership

    /// This node leads the membership group now. The dispatcher waits for `caughtUp`.
    package mutating func leadershipBegan() { if !hasEnded { phase = .catchingUp } }

    package var isCatchingUp: Bool { if case .catchingUp = phase { true } else { false } }

    /// The leader has applied an entry of its own term, so it delivers whatever is in the outbox.
    ///
    /// - Parameter outbox: the chats that have changes there.
    package mutating func caughtUp(outbox: [ChatID], partitions: PartitionMap) {
        phase = .sending(partitions)
        for chat in callers.keys.sorted() { enqueue(chat) }
        for chat in outbox where callers[chat] == nil { enqueue(chat) }
    }

    /// The next leader delivers the outbox. Callers do not learn here what became of their changes.
    package mutating func leadershipEnded() {
        if !hasEnded { phase = .following }
        for chat in callers.keys.sorted() { dismissCallers(of: chat, through: .max) }
        forgetChanges()
    }

    private var hasEnded: Bool { if case .ended = phase { true } else { false } }

    /// The group was split, so all callers are answered at once. Waiting would hold up their nodes,
    /// whose routers send nothing to the successors until each request to the parent has a result.
    package mutating func groupEnded() {
        guard !hasEnded else { return }
        phase = .ended
        for chat in callers.keys.sorted() {
            for caller in takeCallers(of: chat, through: .max) {
                directives.append(.reply(.done(caller.reply.encoded()), to: caller.requester))
            }
        }
        forgetChanges()
    }

    private mutating func forgetChanges() {
        changes = [:]
        lanes = [:]
        retries = DeadlineQueue()
    }

    // MARK: Lanes

    /// Takes the node's new partition map. The successors of a split message group get their own
    /// lanes, and the chats that wait in the parent's lanes are still served there.
    package mutating func follow(_ partitions: PartitionMap) {
        if case .sending = phase { phase = .sending(partitions) }
    }

    /// Nil unless the dispatcher sends.
    private func lane(_ kind: OutboxLane.ID.Kind, of chat: ChatID) -> OutboxLane.ID? {
        guard case .sending(let partitions) = phase else { return nil }
        return OutboxLane.ID(group: partitions.group(of: chat), kind: kind)
    }

    private func hasRoom(in lane: OutboxLane.ID) -> Bool {
        let maximum = lane.kind == .live ? Self.liveChangesMaximum : Self.backlogChangesMaximum
        return lanes[lane]?.inFlightCount ?? 0 < maximum
    }

    /// Queues the chat in a lane. It may wait in both lanes. That is harmless, because the second
    /// visit finds nothing to send.
    private mutating func enqueue(_ chat: ChatID) {
        guard let lane = lane(callers[chat] == nil ? .backlog : .live, of: chat) else { return }
        lanes[lane, default: OutboxLane()].append(chat)
        fill(lane)
    }

    private mutating func fill(_ lane: OutboxLane.ID) {
        while hasRoom(in: lane), let chat = lanes[lane]?.popFirst() {
            guard changes[chat] == nil else { continue }
            admit(chat, to: lane)
            directives.append(.read(chat))
        }
    }

    private mutating func admit(_ chat: ChatID, to lane: OutboxLane.ID) {
        changes[chat] = PendingChange(lane: lane)
        lanes[lane, default: OutboxLane()].inFlightCount += 1
    }

    /// Stops counting the chat's change as in flight, so that its lane can send the next one.
    private mutating func leaveLane(_ chat: ChatID) {
        guard let lane = changes[chat]?.lane else { return }
        changes[chat]?.lane = nil
        lanes[lane]?.inFlightCount -= 1
        fill(lane)
    }

    private mutating func forget(_ chat: ChatID) {
        leaveLane(chat)
        changes[chat] = nil
        _ = retries.cancel(chat)
    }

    // MARK: Changes

    /// The membership group's state machine has announced a change in the outbox.
    public mutating func recordAdded(_ record: MembershipChange) {
        let chat = record.chat
        guard let live = lane(.live, of: chat) else { return }
        if let present = changes[chat]?.record {
            guard present.version < record.version else { return }
            forget(chat)
        }
        if changes[chat] == nil {
            guard hasRoom(in: live) else { return enqueue(chat) }
            admit(chat, to: live)
        }
        send(record)
    }

    /// Takes the result of the directive `read`: the chat's next change, or nil if there is none.
    public mutating func read(_ record: MembershipChange?, of chat: ChatID) {
        guard let change = changes[chat], change.record == nil else { return }
        if let record { return send(record) }
        dismissCallers(of: chat, through: .max)
        forget(chat)
    }

    private mutating func send(_ record: MembershipChange) {
        dismissCallers(of: record.chat, through: record.version - 1)
        changes[record.chat]?.record = record
        directives.append(.apply(record))
    }

    /// What the message group said to a change.
    package mutating func changeApplied(
        _ response: ClusterResponse, to chat: ChatID, version: UInt64, at now: Instant
    ) {
        guard let change = change(of: chat, version: version) else { return }
        guard case .message(let reply) = response else { return retry(chat, at: now) }
        guard case .changed(let seq, _) = reply else {
            directives.append(.reportRefusal(chat, version: version, reply: "\(reply)"))
            return retry(chat, at: now)
        }
        changes[chat]?.seq = seq
        directives.append(.remove(chat, version: version, seq: seq))
        for caller in takeCallers(of: chat, through: version) {
            self.reply(to: caller, chat, seq: seq)
        }
        // Free the live lane before the removal. While a backup is being taken, removals from the
        // outbox wait, which may delay the backlog but must not delay callers.
        if change.lane?.kind == .live { leaveLane(chat) }
    }

    /// Takes the membership group's response to the directive `remove`.
    package mutating func recordRemoved(
        _ response: ClusterResponse, of chat: ChatID, version: UInt64, at now: Instant
    ) {
        guard change(of: chat, version: version) != nil else { return }
        if case .membership = response { forget(chat) } else { retry(chat, at: now) }
    }

    private func change(of chat: ChatID, version: UInt64) -> PendingChange? {
        changes[chat].flatMap { $0.record?.version == version ? $0 : nil }
    }

    // MARK: Time

    /// The change keeps its place in the lane meanwhile, which limits the rate of failures.
    private mutating func retry(_ chat: ChatID, at now: Instant) {
        retries.set(chat, atNanoseconds: (now + Self.retryDelay).nanoseconds)
    }

    package var nextDeadline: Instant? {
        retries.earliestNanoseconds.map(Instant.init(nanoseconds:))
    }

    package mutating func timeDidAdvance(to now: Instant) {
        while let chat = retries.popDue(atNanoseconds: now.nanoseconds) {
            guard let change = changes[chat], let record = change.record else { continue }
            if let seq = change.seq {
                directives.append(.remove(chat, version: record.version, seq: seq))
            } else {
                // Back to the end of the lane, so that stuck chats cannot occupy it.
                forget(chat)
                enqueue(chat)
            }
        }
    }
}
