import Base
import ClusterRequests
import MembershipWire
import MessageWire

/// Turns the messages of one message group into push notifications, for one webhook or push
/// service. Each device of each member who is not using the app gets one notification, with the
/// newest message that may notify the member. A new member of a group chat without such a message
/// is notified of the join.
///
/// The reader also makes *silent events*, which show nothing. They correct the badge and remove
/// notifications after the user has read on another device. The badge shows the user's *total*: the
/// unread count over all chats.
///
/// The reader handles members in *batches*. A batch makes its events in several queries, one of
/// which asks for the totals.
///
/// Imports, server keys and repairs write joins too, and these must not notify. Only the
/// recipient's account knows that another user has added the recipient. If that user is a friend,
/// the account remembers the friend for a day. Otherwise it has the chat request. The reader asks
/// the account, so neither entries nor rows need a field for this.
///
/// If the account is in another membership group than the chat, a cross-partition command tells it
/// of the addition. The reader asks the account 2 s after the join. If the command takes longer,
/// the join causes no notification. The reader does not remember that, and a chat request notifies
/// only once, so its first message causes none either.
struct NotificationReader: HookReader {
    private struct RunningBatch: Sendable {
        var batch: NotificationBatch
        /// When the batch stops waiting for the unread totals, and goes on without them.
        var deadline: Instant?
    }

    /// The least time between two searches for chats with new entries.
    private static let interval: Duration = .milliseconds(100)
    /// After a batch's totals have missed their deadline, batches ask for no totals for this time.
    static let totalsPause: Duration = .seconds(2)
    private static let batchesMaximum = 8
    /// With more chats or members in memory than these, the reader looks for no further chats.
    private static let chatsMaximum = 3 * HeldChats.countMaximum
    private static let membersMaximum = 1 << 19

    private let target: NotificationTarget
    /// The chats whose members are being notified.
    private var chats: NotifyingChats
    /// Finds the members who need a silent event.
    private var reads = ReadElsewhere()
    /// The running batches, by the number of their open query.
    private var batches = SortedMap<UInt64, RunningBatch>()
    private var lastQuestion: UInt64 = 0
    /// Until then, batches do not ask for totals: see `totalsPause`.
    private var lacksTotalsUntil = Instant(nanoseconds: 0)
    private var timeout = TotalsTimeout()
    /// The users whose silent event had no total. They get another one, not before `recountsAt`.
    private var recounts = SilentUpdates(mergesChats: true)
    private var recountsAt = Instant(nanoseconds: 0)

    init(for target: NotificationTarget, in group: ReplicaGroupID) {
        self.target = target
        chats = NotifyingChats(
            HookBacklog(name: target.name + "/notifications", in: group, interval: Self.interval))
    }

    /// Tracks how far the reader has handled each chat. Nil if it makes only silent events.
    var backlog: HookBacklog? { target.wantsMessages ? chats.backlog : nil }

    mutating func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant? {
        let (due, hadReads) = (chats.backlog.recordChange(), reads.nextDue != nil)
        for change in changes {
            switch change.effect {
            case .appended(let chat, let seq, _, let removed):
                chats.recordEntry(seq, in: chat, at: now)
                if let removed { reads.recordLeave(of: removed, from: chat, seq: seq, at: now) }
            case .deleted(let chat, let seq, let members):
                for user in members { reads.recordLeave(of: user, from: chat, seq: seq, at: now) }
            case .marked(let mark, let left, _):
                // `left` counts what the member has still not read.
                if mark.read != nil || mark.threadRead != nil, left.total == 0 {
                    chats.recordAllRead(by: mark.user, in: mark.chat)
                } else if let read = mark.read, left.replies == 0, !left.hasMore {
                    chats.recordRead(through: read, by: mark.user, in: mark.chat, at: now)
                }
                if target.wantsSilentEvents { reads.record(mark, left: left, at: now) }
            case .threadChanged(let update):
                guard target.wantsSilentEvents, update.isAfterReading else { continue }
                for member in update.members {
                    let mark = Mark(chat: update.chat, user: member.user, read: member.read)
                    reads.record(mark, left: member.left, at: now)
                }
            case .retracted(let positions, let author):
                // A deletion, an edit or an erasure may have lowered these members' unread counts.
                for position in positions {
                    reads.recordRetraction(for: position, author: author, at: now)
                }
            case .answered, .receipts, .repliesChanged: break
            }
        }
        return hadReads ? due : .earliest(due, reads.nextDue)
    }

    mutating func record(_ badges: [BadgeShare]) {
        guard target.wantsSilentEvents, target.hasBadges else { return }
        for badge in badges { reads.record(badge) }
    }

    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant? {
        let time = now.monotonic
        for (number, running) in batches where running.deadline.map({ $0 <= time }) == true {
            lacksTotalsUntil = time + Self.totalsPause
            continueBatch(number, with: nil, at: time, into: &output)
        }
        chats.advance(to: time, present: present)
        while hasRoom, batches.count < Self.batchesMaximum {
            let limit = PushRecipient.usersMaximum
            // Silent events get at most a quarter of the batch while notifications are waiting.
            var members = reads.updates.takeDue(
                at: time, limit: chats.hasMembersInLine ? limit / 4 : limit)
            members += chats.takeMembers(limit: limit - members.count, at: time)
            if recountsAt <= time {
                members += recounts.takeDue(at: time, limit: limit - members.count)
            }
            guard !members.isEmpty else { break }
            var batch = NotificationBatch(of: members, in: chats.backlog.group, for: target)
            let step = batch.begin(at: now.wall)
            follow(step, of: batch, at: time, into: &output)
        }
        output.observations += chats.givenUp.map { .gaveUp($0) }
        chats.givenUp = []
        let wantsMore =
            target.wantsMessages && chats.busyCount < Self.chatsMaximum
            && chats.membersCount < Self.membersMaximum
        let searchesAt = chats.backlog.advance(to: time, wantsMore: wantsMore, into: &output)
        let mayBegin = hasRoom && batches.count < Self.batchesMaximum
        let silentAt = Instant.earliest(reads.nextDue, recounts.nextDue.map { max($0, recountsAt) })
        return .earliest(
            .earliest(searchesAt, chats.nextDue), mayBegin ? silentAt : nil,
            batches.values.compactMap(\.deadline).min())
    }

    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput
    ) {
        let time = now.monotonic
        switch question {
        case .backlog:
            let found = chats.backlog.found(answer, at: time, into: &output)
            let spans = chats.found(found, at: time)
            guard !spans.isEmpty else { return }
            let query = MessageQuery.unread(spans, reader: chats.backlog.name)
            output.ask(.groupQuery(query, chats.backlog.group), for: .contents(spans))
        case .move: chats.backlog.moved(answer, at: time)
        case .contents(let spans):
            guard case .page(.unread(var unread)) = answer else {
                return chats.retry(spans, until: time + HookOutput.retryDelay)
            }
            if !target.wantsJoins { unread.removeAll(where: \.isOnlyJoin) }
            chats.begin(spans, unread: unread, at: time)
            output.probed += unread.map(\.user)
        case .batch(let number):
            timeout.end(number, with: answer, at: time)
            continueBatch(number, with: answer, at: time, into: &output)
        }
    }

    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant) {
        guard let receiver = event.receiver else { unreachable("\(event.id) is for no device") }
        guard !receiver.isSilent else {
            if fate != .done { reads.updates.retry(event, for: receiver, at: now) }
            return
        }
        if fate == .done, target.wantsSilentEvents {
            reads.recordNotified(receiver.user, in: event.chat)
        }
        chats.settle(event, for: receiver, as: fate, at: now)
    }

    // MARK: Batches

    /// Passes an answer to its batch; nil means that the totals are late. Totals that come after
    /// their deadline find no batch, and are ignored.
    private mutating func continueBatch(
        _ number: UInt64, with answer: ClusterResponse?, at now: Instant,
        into output: inout HookOutput
    ) {
        guard var batch = batches.removeValue(forKey: number)?.batch else { return }
        let step = batch.next(answer)
        // Record the coming notification before the batch fetches its message from the chat. Then
        // any later read mark causes a silent event that removes the notification.
        for member in batch.chosen where target.wantsSilentEvents && !member.isSilent {
            reads.recordNotifying(for: member.user, in: member.chat)
        }
        follow(step, of: batch, at: now, into: &output)
    }

    /// Carries out the batch's next step.
    private mutating func follow(
        _ step: NotificationBatch.Step, of batch: NotificationBatch, at now: Instant,
        into output: inout HookOutput
    ) {
        switch step {
        case .ask(let request): ask(request, for: RunningBatch(batch: batch), into: &output)
        case .askForTotals(let request) where lacksTotalsUntil <= now:
            let deadline = timeout.begin(lastQuestion + 1, deferral: output.queryDeferral, at: now)
            ask(request, for: RunningBatch(batch: batch, deadline: deadline), into: &output)
        case .askForTotals:
            var rest = batch
            let step = rest.next(nil)
            follow(step, of: rest, at: now, into: &output)
        case .done(let events):
            output.events += events.filter { event in
                guard let receiver = event.receiver, !receiver.isSilent else { return true }
                return chats.open(event, for: receiver, at: now)
            }
            if batch.lacksTotals { recount(batch.chosen.filter(\.isSilent), at: now) }
            close(batch, as: .done, at: now)
        case .failed: close(batch, as: .again(now + HookOutput.retryDelay), at: now)
        }
    }

    private mutating func recount(_ members: [NotificationBatch.Member], at now: Instant) {
        recountsAt = now + Self.totalsPause
        for var member in members {
            member.needsTotal = true
            recounts.add(member, at: now)
        }
    }

    private mutating func ask(
        _ request: ClusterRequest, for running: RunningBatch, into output: inout HookOutput
    ) {
        lastQuestion += 1
        batches[lastQuestion] = running
        // Nodes may defer a query, to send it together with other traffic. Do not allow that for a
        // full batch: more members wait behind it, and only a few batches run.
        let isFull = running.batch.members.count >= PushRecipient.usersMaximum
        // Do not defer look-ups of accounts either. That would delay the batch so much that a later
        // silent event could overtake it.
        let isLookUp = if case .lookUp = request { true } else { false }
        output.ask(request, for: .batch(lastQuestion), isDeferrable: !isFull && !isLookUp)
    }

    /// Ends a batch. Unless `fate` is `.done`, its members are tried again.
    private mutating func close(
        _ batch: NotificationBatch, as fate: HookEvent.Fate, at now: Instant
    ) {
        for member in batch.members {
            if !member.isSilent {
                chats.close(member, as: fate, at: now)
            } else if fate != .done {
                reads.updates.add(member, at: now)
            }
        }
    }
}
