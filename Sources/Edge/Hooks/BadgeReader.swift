import Base
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// Corrects the badge on a user's devices after the user has muted, archived or cleared a chat, has
/// blocked somebody, or has undone one of these. It serves one destination, a webhook or a push
/// service, and sends it a silent event: a push that shows nothing and has the new unread total.
///
/// A change that affects no unread message causes no event. That is checked at once, before the
/// user reads the messages or gets new ones:
///
/// - After a change to a chat, the reader looks at the chat's row in the user's chat list, which
///   has the unread count.
/// - After a block, it compares the user's unread totals with and without the block.
///
/// One second later, a `NotificationBatch` looks up the user's devices and the new total, and makes
/// the events. The changes wait only in memory.
struct BadgeReader: HookReader {
    /// The most changes that wait. A further one replaces the oldest.
    private static let waitingMaximum = 4_096
    private static let checksMaximum = 64
    private static let batchesMaximum = 4

    /// The destination, which decides which devices are served.
    private let target: NotificationTarget
    private let group: ReplicaGroupID
    /// The changes that wait for their check, ascending by `due`.
    private var waiting: ArraySlice<(change: CountingChange, due: Instant)> = []
    /// The users who need a silent event.
    private var updates = SilentUpdates(mergesChats: true)
    /// The changes that are being checked. The key, here and in `batches`, is the number of the
    /// query whose answer is awaited.
    private var checks = SortedMap<UInt64, CountingChange>()
    private var batches = SortedMap<UInt64, (batch: NotificationBatch, totalsDeadline: Instant?)>()
    private var timeout = TotalsTimeout()
    private var lastNumber: UInt64 = 0
    /// After a batch has failed, no other batch begins before this time.
    private var pausedUntil = Instant(nanoseconds: 0)

    init(for target: NotificationTarget, in group: ReplicaGroupID) {
        (self.target, self.group) = (target, group)
    }

    var backlog: HookBacklog? { nil }

    func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant? { nil }

    mutating func add(_ news: AccountNews, at now: Instant) {
        if isPlanted(.ownChoiceKeepsBadge) { return }
        guard case .counting(let change) = news else { return }
        wait(change, until: now)
    }

    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant? {
        let time = now.monotonic
        while checks.count < Self.checksMaximum, let (change, due) = waiting.first, due <= time {
            waiting.removeFirst()
            ask(Self.firstQuestion(about: change, at: now.wall), about: change, into: &output)
        }
        while hasRoom, pausedUntil <= time, batches.count < Self.batchesMaximum {
            let members = updates.takeDue(at: time, limit: PushRecipient.usersMaximum)
            guard !members.isEmpty else { break }
            var batch = NotificationBatch(of: members, in: group, for: target)
            let step = batch.begin(at: now.wall)
            follow(step, of: batch, at: time, into: &output)
        }
        let mayBegin = hasRoom && batches.count < Self.batchesMaximum
        return .earliest(
            checks.count < Self.checksMaximum ? waiting.first?.due : nil,
            mayBegin ? updates.nextDue.map { max($0, pausedUntil) } : nil)
    }

    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput
    ) {
        guard case .batch(let number) = question else { unreachable("nobody asked \(question)") }
        let time = now.monotonic
        if let change = checks.removeValue(forKey: number) {
            return check(change, with: answer, at: time, into: &output)
        }
        guard let (asked, deadline) = batches.removeValue(forKey: number) else {
            unreachable("no batch has asked \(question)")
        }
        timeout.end(number, with: answer, at: time)
        // Retry if the total is missing or late. The event is useless without a total, and an old
        // total could replace a newer one on the device.
        if let deadline {
            guard case .page(.totals) = answer, time <= deadline else {
                return follow(.failed, of: asked, at: time, into: &output)
            }
        }
        var batch = asked
        let step = batch.next(answer)
        follow(step, of: batch, at: time, into: &output)
    }

    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant) {
        guard let receiver = event.receiver else { unreachable("\(event.id) is for no device") }
        if fate != .done { updates.retry(event, for: receiver, at: now) }
    }

    // MARK: Whether a change affects an unread message

    private static func firstQuestion(about change: CountingChange, at time: WallTime)
        -> ClusterRequest
    {
        switch change.subject {
        case .chat(let chat): row(of: chat, for: change.user)
        case .sender: .lookUp(.filteringRecipients(among: [change.user], at: time))
        }
    }

    private static func row(of chat: ChatID, for user: UserID) -> ClusterRequest {
        .query(.shownRow(chat: chat, user: user, cleared: .zero), chat: chat)
    }

    /// Takes an answer in the check of a change. Then it asks the next question, plans the silent
    /// event, or drops a change that affects no unread message.
    private mutating func check(
        _ change: CountingChange, with answer: ClusterResponse, at now: Instant,
        into output: inout HookOutput
    ) {
        switch answer {
        // For a block, ask for the user's totals without it and with it.
        case .found(.filteringRecipients(let recipients)):
            guard let own = recipients.first, case .sender(let sender) = change.subject,
                own.recipient.devices.contains(where: target.serves)
            else { return }
            var (unblocked, blocking) = (ShownChats(of: own), ShownChats(of: own))
            unblocked.blocked.removeAll { $0 == sender }
            blocking.blocked = (unblocked.blocked + [sender]).sorted()
            let request = ClusterRequest.merged(
                .shownTotals([unblocked, blocking]), partitions: [own.partitions, own.partitions])
            ask(request, about: change, into: &output)
        case .page(.totals(let totals)):
            guard totals.first != totals.last else { return }
            ask(.lookUp(.chats(user: change.user)), about: change, into: &output)
        case .found(.chats(_, let chats)):
            // The event must name a chat, although a block affects all of the user's chats.
            let direct = chats.first { $0.peer.map { .sender($0) } == change.subject }
            let row = (direct ?? chats.first).map { Self.row(of: $0.chat, for: change.user) }
            // `chats` lacks the chats that other membership groups store. If it is empty, ask for
            // those chats.
            ask(row ?? .lookUp(.partition(.chats(of: change.user))), about: change, into: &output)
        case .found(.partition(.chats(let chats))):
            guard let chat = chats.first else { return }
            ask(Self.row(of: chat, for: change.user), about: change, into: &output)
        case .page(.listIn(_, _, let rows, _, _)):
            guard let row = rows.first else { return }
            let hasUnread = row.unread > 0 || row.details?.news?.replies ?? 0 > 0
            guard hasUnread || change.subject != .chat(row.chat) else { return }
            updates.add(row.read, of: change.user, in: row.chat, at: now)
        // The user has left the chat, which causes its own event, or the account has ended.
        case .page(.refused(.notFound)), .found(.refused(.notFound)): return
        // The query has failed. Check the change again after a pause.
        default: wait(change, until: now + NotificationReader.totalsPause)
        }
    }

    private mutating func ask(
        _ request: ClusterRequest, about change: CountingChange, into output: inout HookOutput
    ) {
        lastNumber += 1
        checks[lastNumber] = change
        output.ask(request, for: .batch(lastNumber))
    }

    private mutating func wait(_ change: CountingChange, until due: Instant) {
        if waiting.count == Self.waitingMaximum { waiting.removeFirst() }
        waiting.insert((change, due), at: waiting.indices.lowerBound { waiting[$0].due <= due })
    }

    // MARK: Events

    /// Carries out the batch's next step.
    private mutating func follow(
        _ step: NotificationBatch.Step, of batch: NotificationBatch, at now: Instant,
        into output: inout HookOutput
    ) {
        lastNumber += 1
        switch step {
        case .ask(let request):
            batches[lastNumber] = (batch, nil)
            output.ask(request, for: .batch(lastNumber))
        case .askForTotals(let request):
            batches[lastNumber] = (batch, timeout.begin(lastNumber, at: now))
            output.ask(request, for: .batch(lastNumber))
        case .done(let events): output.events += events
        case .failed:
            pausedUntil = now + NotificationReader.totalsPause
            for member in batch.members { updates.add(member, at: now) }
        }
    }
}
