import Base
import MembershipWire
import MessageWire

/// The chats whose members a `NotificationReader` is sending push notifications to. Each has a
/// `Job` for a span of its entries. Chats are served round-robin, so a large group chat delays no
/// other.
///
///     waiting ──2 s──▶ sending ──all done──▶ finished
///        ▲               ▲ └──some failed──▶ held
///        │               └──for those, later──┤
///        └──────────────────a new entry───────┘
///
/// A job first waits for the **reading time**, in which a member who has the app open can read the
/// message. Then it sends the notifications, by handing the members to batches
/// (`NotificationBatch`). Each notification for one device is an *event*. If some notifications
/// fail, the chat is **held** until their retry, or until it gets a new entry.
///
/// An event whose answer is late counts as failed, so that the chat can go on. Its device gets no
/// other event of the chat until the answer has come.
///
/// A member who is **present**, that is, using the app, is not notified yet but postponed
/// (`PostponedMembers`). A chat in which only such members are left is **parked** until they are
/// due, they have read it, or it gets a new entry.
struct NotifyingChats: Sendable {
    typealias Member = NotificationBatch.Member

    private struct Job: Sendable {
        let span: ChatSpan
        /// The members who are not in a batch yet.
        var members: ArraySlice<Member> = []
        var inBatchesCount = 0
        /// The devices whose events are still unanswered, with their users.
        var sent: [DeviceID: UserID] = [:]
        /// When the events in `sent` count as late. Set only once the job waits for nothing else.
        var lateAt: Instant?
        /// Whether the chat is in `line`.
        var isInLine = false
        /// The members whose notification must be retried at `retryAt`.
        var failed: Set<UserID> = []
        var retryAt: Instant?
        var hasNotified = false
        /// When the first entry after the span came.
        var nextEntryAt: Instant?
        /// Set during the reading time: the members who have not read the chat since it began, each
        /// with the postponement that applies if the member is present when that time ends.
        var unread: PostponedMembers.Waits?

        mutating func retry(_ users: some Sequence<UserID>, at time: Instant) {
            failed.formUnion(users)
            retryAt = min(time, retryAt ?? time)
        }
    }

    static let readingTime: Duration = .milliseconds(WantedNotice.readingMilliseconds)
    /// The members' devices have at least this long to answer the ping that shows whether the app
    /// is in use.
    private static let pingTime: Duration = .milliseconds(500)
    /// A chat with this many members and events in progress lets other chats go first.
    private static let openMaximum = 256
    /// How long a chat waits for answers.
    private static let answerTimeout: Duration = .milliseconds(500)

    /// A dictionary's order is random, so nothing may depend on it, here and in the next three.
    private var jobs: [ChatID: Job] = [:]
    /// The newest message of which each device was notified. It may lie after the job's span.
    private var notifiedSeqs: [ChatID: [DeviceID: SequenceNumber]] = [:]
    /// The devices whose event of the chat has counted as failed, and still has no answer.
    private var late: [ChatID: Set<DeviceID>] = [:]
    /// For a chat that got a new entry during a job that notified nobody, when that entry came. Its
    /// reading time counts from then. This happens when a message is answered at once.
    private var earlyEntries: [ChatID: Instant] = [:]
    /// The chats in their reading time, ascending by its end.
    private var waiting: ArraySlice<(chat: ChatID, due: Instant)> = []
    /// The chats that wait only for answers, each with its job's `lateAt`.
    private var awaitingAnswers: ArraySlice<(chat: ChatID, due: Instant)> = []
    /// The chats with members for the next batches, in the order in which they are served.
    private var line: ArraySlice<ChatID> = []
    private var held = HeldChats()
    private var postponed = PostponedMembers()
    private var parked = HeldChats()
    /// The number of members in all jobs who are not in a batch yet.
    private(set) var membersCount = 0
    /// Finds the chats with entries beyond the reader's *position*, which the message group stores
    /// for each chat. It does not find a chat a second time until `finish` has moved the position,
    /// or `release` has given the chat back with its position unchanged.
    var backlog: HookBacklog
    /// Chats whose failed notifications are not retried. The reader takes them, and logs them.
    var givenUp: [ChatID] = []

    init(_ backlog: HookBacklog) { self.backlog = backlog }

    var nextDue: Instant? {
        .earliest(
            waiting.first?.due, awaitingAnswers.first?.due, .earliest(held.nextDue, parked.nextDue))
    }
    /// The chats in progress, without the parked ones, which have a limit of their own.
    var busyCount: Int { backlog.takenCount - parked.count }
    var hasMembersInLine: Bool { !line.isEmpty }

    /// Takes the spans that the backlog has found. Returns those for which the caller must look up
    /// the unread members and call `begin`. The other chats are retried, held, parked or finished
    /// here.
    mutating func found(_ spans: [ChatSpan], at now: Instant) -> [ChatSpan] {
        spans.compactMap { behind in
            let (span, isDue) = postponed.work(in: behind, at: now)
            guard !isDue else { return span }
            guard span.after < span.through else {
                finish(span, mayPark: !postponed.hasEntry(after: span))
                return nil
            }
            guard let job = jobs[span.chat], job.span == span, let time = job.retryAt else {
                return span
            }
            guard time <= now else {
                held.hold(span.chat, until: min(time, postponed.nextDue(in: span.chat) ?? time))
                return nil
            }
            let members = job.failed.sorted().map {
                Member(chat: span.chat, user: $0, after: span.after)
            }
            jobs[span.chat] = Job(span: span, members: members[...])
            membersCount += members.count
            review(span.chat, at: now)
            return nil
        }
    }

    /// Creates a job for each span, and starts its reading time.
    ///
    /// - Parameter unread: the members with unread messages, in the order of the spans.
    mutating func begin(_ spans: [ChatSpan], unread: [UnreadMessage], at now: Instant) {
        var rest = unread[...]
        for span in spans {
            let all = rest.prefix { $0.chat == span.chat }
            rest = rest.dropFirst(all.count)
            let (waited, newAfter) = postponed.begin(span)
            let newWait = PostponedMembers.Wait(after: newAfter, at: now)
            var (members, waits) = ([Member](), PostponedMembers.Waits(minimumCapacity: all.count))
            for message in all {
                let wait = waited[message.user] ?? newWait
                guard message.seq > wait.after else { continue }
                waits[message.user] = wait
                members.append(
                    Member(
                        chat: span.chat, user: message.user, after: max(wait.after, span.after),
                        mayBeMentioned: message.mention != nil, isOnlyJoin: message.isOnlyJoin))
            }
            jobs[span.chat] = Job(span: span, members: members[...], unread: waits)
            membersCount += members.count
            let start = earlyEntries.removeValue(forKey: span.chat) ?? now
            let due = max(start + Self.readingTime, now + Self.pingTime)
            let place = waiting.indices.lowerBound { waiting[$0].due <= due }
            waiting.insert((span.chat, due), at: place)
        }
    }

    /// Holds back the chats of spans whose group has not answered.
    mutating func retry(_ spans: [ChatSpan], until time: Instant) {
        for span in spans { held.hold(span.chat, until: time) }
    }

    /// The user has nothing unread in the chat, and so need not be checked again.
    mutating func recordAllRead(by user: UserID, in chat: ChatID) {
        jobs[chat]?.unread?[user] = nil
        if postponed.remove(user, from: chat), parked.remove(chat) { backlog.release(chat) }
    }

    /// The user has read up to `seq`, so the longest time for which their notification may be
    /// postponed (ten minutes) begins anew. `recordAllRead` is not enough: in a busy chat, a member
    /// who is reading along may never have read everything.
    mutating func recordRead(
        through seq: SequenceNumber, by user: UserID, in chat: ChatID, at now: Instant
    ) {
        jobs[chat]?.unread?[user]?.recordRead(through: seq, at: now)
        postponed.recordRead(through: seq, by: user, in: chat, at: now)
    }

    mutating func recordEntry(_ seq: SequenceNumber, in chat: ChatID, at now: Instant) {
        postponed.recordEntry(seq, in: chat)
        if parked.remove(chat) { backlog.release(chat) }
        guard let index = jobs.index(forKey: chat) else { return }
        if jobs.values[index].nextEntryAt == nil { jobs.values[index].nextEntryAt = now }
        // A new entry ends the pause before a retry: other members must not wait for a failing
        // device.
        if held.remove(chat) { backlog.release(chat) }
    }

    mutating func advance(to now: Instant, present: PresenceProbe) {
        for chat in held.takeDue(at: now) + parked.takeDue(at: now) { backlog.release(chat) }
        while let (chat, due) = waiting.first, due <= now {
            waiting.removeFirst()
            endReadingTime(of: chat, at: now) { present.isPresent($0, at: now) }
            review(chat, at: now)
        }
        while let (chat, due) = awaitingAnswers.first, due <= now {
            awaitingAnswers.removeFirst()
            guard jobs[chat]?.lateAt == due, let sent = jobs[chat]?.sent else { continue }
            late[chat, default: []].formUnion(sent.keys)
            jobs[chat]?.sent = [:]
            jobs[chat]?.retry(sent.values, at: now + Self.answerTimeout * 2)
            review(chat, at: now)
        }
    }

    /// Takes the members who are present out of the job: those who have read the chat, and those
    /// whose notification can be postponed.
    private mutating func endReadingTime(
        of chat: ChatID, at now: Instant, isPresent: (UserID) -> Bool
    ) {
        guard var job = jobs[chat], let unread = job.unread.take() else {
            unreachable("\(chat) waits without a job")
        }
        let waits = unread.filter { now < $0.value.endsAt && isPresent($0.key) }
        let withoutRoom = postponed.add(waits, during: job.span, at: now)
        let notified = job.members.filter { member in
            guard unread[member.user] != nil else { return !isPresent(member.user) }
            return waits[member.user] == nil || withoutRoom.contains(member.user)
        }
        membersCount -= job.members.count - notified.count
        job.members = notified[...]
        jobs[chat] = job
    }

    /// The members for the next batch: a fair share from each chat that is next in line.
    mutating func takeMembers(limit: Int, at now: Instant) -> [Member] {
        var members: [Member] = []
        while members.count < limit, let chat = line.popFirst() {
            guard var job = jobs.removeValue(forKey: chat) else {
                unreachable("\(chat) has no job")
            }
            let share = max(1, (limit - members.count) / (line.count + 1))
            let next = job.members.prefix(share)
            members += next
            job.members = job.members.dropFirst(next.count)
            job.inBatchesCount += next.count
            job.isInLine = false
            jobs[chat] = job
            review(chat, at: now)
        }
        membersCount -= members.count
        return members
    }

    /// Registers an event before it is sent. Returns false if it must not be sent now. Call it
    /// before `close` for the event's member.
    mutating func open(_ event: HookEvent, for receiver: HookEvent.Receiver, at now: Instant)
        -> Bool
    {
        let device = receiver.device.device
        // Do not notify a device twice. Only the first message of a chat request notifies. But
        // while another device fails, the chat's position does not move, so each new message would
        // be taken for the first.
        if let seq = notifiedSeqs[event.chat]?[device], seq >= event.seq || receiver.isRequest {
            return false
        }
        guard late[event.chat]?.contains(device) != true else {
            jobs[event.chat]?.retry([receiver.user], at: now + Self.answerTimeout * 2)
            return false
        }
        jobs[event.chat]?.sent[device] = receiver.user
        jobs[event.chat]?.hasNotified = true
        return true
    }

    /// Records that the batch with this member has ended.
    mutating func close(_ member: Member, as fate: HookEvent.Fate, at now: Instant) {
        jobs[member.chat]?.inBatchesCount -= 1
        if case .again(let time) = fate { jobs[member.chat]?.retry([member.user], at: time) }
        review(member.chat, at: now)
    }

    /// Records the outcome of an event: it is done, or must be retried.
    mutating func settle(
        _ event: HookEvent, for receiver: HookEvent.Receiver, as fate: HookEvent.Fate,
        at now: Instant
    ) {
        let (chat, device) = (event.chat, receiver.device.device)
        if fate == .done, jobs[chat] != nil { notifiedSeqs[chat, default: [:]][device] = event.seq }
        guard late[chat]?.remove(device) == nil else {
            if late[chat]?.isEmpty == true { late[chat] = nil }
            return
        }
        jobs[chat]?.sent[device] = nil
        if case .again(let time) = fate { jobs[chat]?.retry([receiver.user], at: time) }
        review(chat, at: now)
    }

    /// Puts the chat in line for another batch, lets it wait for answers, or ends its job.
    private mutating func review(_ chat: ChatID, at now: Instant) {
        guard let job = jobs[chat], !job.isInLine else { return }
        if !job.members.isEmpty, job.inBatchesCount + job.sent.count < Self.openMaximum {
            jobs[chat]?.isInLine = true
            jobs[chat]?.lateAt = nil
            return line.append(chat)
        }
        guard job.inBatchesCount == 0 else { return }
        guard job.sent.isEmpty else {
            guard job.lateAt == nil else { return }
            jobs[chat]?.lateAt = now + Self.answerTimeout
            return awaitingAnswers.append((chat, now + Self.answerTimeout))
        }
        jobs[chat]?.lateAt = nil
        // After failures, let the backlog find the chat again, with any new entries. If too many
        // chats are held, give the failed notifications up, so that other devices still get theirs.
        if !job.failed.isEmpty, held.count < HeldChats.countMaximum { return backlog.release(chat) }
        if !job.failed.isEmpty { givenUp.append(chat) }
        jobs[chat] = nil
        if !job.hasNotified { earlyEntries[chat] = job.nextEntryAt }
        // Store who is still postponed, so that a new leader does not notify the others again.
        if notifiedSeqs[chat] != nil, let rest = postponed.postponement(after: job.span) {
            backlog.store(rest)
        }
        finish(job.span, mayPark: false)
    }

    /// Moves the chat's position as far as its postponed members allow.
    ///
    /// - Parameter mayPark: whether the span is known to end at the chat's newest entry.
    private mutating func finish(_ span: ChatSpan, mayPark: Bool) {
        let (chat, done) = (span.chat, postponed.finish(span))
        let later = notifiedSeqs[chat]?.filter { $0.value > done.through }
        notifiedSeqs[chat] = later?.isEmpty == false ? later : nil
        guard done.after == done.through, let due = postponed.nextDue(in: chat) else {
            return backlog.finish(done)
        }
        if mayPark { parked.hold(chat, until: due) } else { backlog.release(chat) }
    }
}
