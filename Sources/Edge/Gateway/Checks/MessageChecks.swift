import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import MessageWire
import Settings

/// Lets the app's server accept, change or refuse users' messages and edits before they are stored.
///
///     dry run ──▶ asking the app ──▶ preparing ──▶ ready ──first of its queue──▶ proposed
///        └──────────────┴────────────────┴──▶ answered
///
/// The dry run asks the chat whether it would take the post, so that refused posts and retries
/// never reach the app, and a retry gets its first answer even while the app is down. `preparing`
/// looks up mentions and attachments. It takes a *hold* on each attachment, which keeps the file
/// from being deleted meanwhile.
///
/// The app may answer in any order, but a sender's messages must stay in order. So each connection
/// has a queue for each chat. The posts in a queue take their steps concurrently, but only the
/// first may be proposed. A post that needs no check, such as a reaction, also waits in the queue
/// if there is one, and begins with `preparing`.
///
/// The gateway asks the app, and the leader does not. So no replica group waits for the app, and a
/// refused text enters no log. The limits on running checks count only requests to the app, so a
/// group without a quorum cannot use up the capacity of other chats.
///
/// If the app's replacement of a text is too long, that counts as a refusal. With `onFailure:
/// accept`, a failure would publish the text that the app wanted to remove.
struct MessageChecks: Sendable {
    /// Identifies a post while it is in progress.
    struct Ticket: RawRepresentable, Hashable, Sendable {
        let rawValue: UInt64
    }

    enum Directive: Sendable {
        /// Answer with one call of `answered`.
        case ask(ClusterRequest, Ticket)
        /// Answer with one call of `checked`.
        case work(GatewayWork, Ticket)
        /// Add the post to its chat. When the chat has answered, make the holds permanent, or
        /// withdraw them if it has refused the post.
        case propose(Post, [AttachmentHold], RequestContext)
        /// Answer the client as if this were the response to its post.
        case answer(ClusterResponse, RequestContext)
        case refuse(ErrorReport, [AttachmentHold], RequestContext)
        case observe(GatewayObservation)
    }

    private struct QueueID: Hashable {
        let connection: ConnectionID
        let chat: ChatID
    }

    private enum Stage {
        case dryRun
        /// Looks up the app's own ids of the chat and the sender, if its webhook wants them.
        case findingExternalIDs
        case askingApp(since: Instant)
        /// Runs the operation that `Post.preparation` has returned.
        case preparing(any RunningOperation)
        case ready
    }

    private struct Pending {
        var post: Post
        let context: RequestContext
        var stage = Stage.dryRun
        var holds: [AttachmentHold] = []

        var queue: QueueID { QueueID(connection: context.connection, chat: post.chat) }
    }

    /// Whether one of the operator's webhooks (hooks) checks messages. If not, a send reads only
    /// this flag.
    private(set) var isOn = false
    private(set) var statistics = CheckStatistics()
    private var hook: HookSettings?
    private var random = SeededRandom(seed: 0)
    /// The posts in progress. The limit on each connection's requests bounds their number.
    private var posts = HashTable<Ticket, Pending>()
    /// The posts of each queue, in order. Empty queues are removed.
    private var queues: [QueueID: [Ticket]] = [:]
    private var lastTicket: UInt64 = 0
    /// How many posts are in the stage `askingApp`: in all, and of each user.
    private var runningCount = 0
    private var runningCounts = HashTable<UserID, Int>()

    /// Selects the hook that checks messages. Call it before the first post.
    ///
    /// - Parameter random: makes the `HoldTicket`s, which tell holds on attachments apart.
    mutating func use(_ hooks: [HookSettings], random: SeededRandom) {
        hook = hooks.first { $0.check != nil }
        (isOn, self.random) = (hook != nil, random)
    }

    private var acceptsFailures: Bool {
        hook?.check?.onFailure == .accept
    }

    // MARK: Events

    /// Returns nil for a post that neither needs a check nor has to wait for one.
    mutating func begin(_ post: Post, for context: RequestContext) -> [Directive]? {
        let pending = Pending(post: post, context: context)
        guard post.needsCheck || queues[pending.queue] != nil else { return nil }
        lastTicket += 1
        let ticket = Ticket(rawValue: lastTicket)
        posts[ticket] = pending
        queues[pending.queue, default: []].append(ticket)
        guard post.needsCheck else { return prepare(post, ticket) }
        return [.ask(.query(.dryRun(post), chat: post.chat), ticket)]
    }

    mutating func answered(_ ticket: Ticket, _ response: ClusterResponse, at now: Instant)
        -> [Directive]
    {
        let pending = self[ticket]
        switch pending.stage {
        case .dryRun:
            guard case .page(.dryRun(let reply)) = response else {
                return end(ticket, with: .answer(response, pending.context))
            }
            if let reply { return end(ticket, with: .answer(.message(reply), pending.context)) }
            guard hook?.hasExternalIDs == true else {
                return askApp(about: pending.post.checkEvent, ticket, at: now)
            }
            posts[ticket]?.stage = .findingExternalIDs
            return [.ask(EventSubjects.lookUp(for: [pending.post.subjects]), ticket)]
        case .findingExternalIDs:
            // The app has not failed, so refuse the post even with `onFailure: accept`.
            guard let ids = ExternalIDs(response) else {
                return refuse(ticket, .overloaded("the app's ids for its check cannot be read now"))
            }
            let event = pending.post.subjects.adding(ids, to: pending.post.checkEvent)
            return askApp(about: event, ticket, at: now)
        case .preparing(var operation):
            let step = operation.next(response) ?? .end(.refused(ErrorReport(response)))
            return take(step, of: operation, ticket)
        case .askingApp, .ready: unreachable("a group has answered a post that has not asked")
        }
    }

    mutating func checked(
        _ ticket: Ticket, _ result: GatewayWorkResult, under limits: MachineLimits, at now: Instant
    ) -> [Directive] {
        let post = self[ticket].post
        guard case .askingApp(let since) = self[ticket].stage else {
            unreachable("the app has answered a post that has not asked")
        }
        runningCount -= 1
        runningCounts[post.sender] = runningCounts[post.sender].flatMap { $0 > 1 ? $0 - 1 : nil }
        statistics.durations.record(
            microseconds: UInt64(clamping: (now - since).nanoseconds / 1_000))
        switch CheckVerdict(result, about: post, under: limits) {
        case .accepted:
            statistics.recordAnswer(.accepted)
            return prepare(post, ticket)
        case .changed(let changed):
            statistics.recordAnswer(.changed)
            return prepare(changed, ticket)
        case .refused(let reason):
            statistics.recordAnswer(.refused)
            if isPlanted(.refusalIgnored) { return prepare(post, ticket) }
            return refuse(ticket, reason.map(ErrorReport.refusal) ?? .refusedByCheck)
        case .unchangeable(let cause):
            statistics.recordAnswer(.refused)
            return [.observe(.changeImpossible(reason: cause))] + refuse(ticket, .refusedByCheck)
        case .failed(let cause):
            statistics.recordFailure(cause, at: now)
            return [.observe(.checkFailed(reason: cause))]
                + (acceptsFailures ? prepare(post, ticket) : refuse(ticket, .checkFailed))
        }
    }

    // MARK: Steps

    private subscript(ticket: Ticket) -> Pending {
        guard let pending = posts[ticket] else { unreachable("no post has \(ticket)") }
        return pending
    }

    /// Sends the post to the app, or refuses it if too many checks are running. `onFailure` does
    /// not apply to that refusal, or a sender could get messages past the check by flooding it.
    private mutating func askApp(about event: Bytes, _ ticket: Ticket, at now: Instant)
        -> [Directive]
    {
        guard let hook else { unreachable("a check without its hook") }
        let sender = self[ticket].post.sender
        if let limit = reachedLimit(of: sender) {
            statistics.recordOverload()
            return refuse(ticket, .overloaded(limit.description))
        }
        runningCount += 1
        runningCounts[sender, default: 0] += 1
        posts[ticket]?.stage = .askingApp(since: now)
        return [.work(.checkMessage(event: event, by: hook), ticket)]
    }

    private func reachedLimit(of user: UserID) -> ReachedLimit? {
        let (all, own) = (CheckSettings.runningMaximum, CheckSettings.runningPerUserMaximum)
        let unit = "messages that wait for the app's check"
        if runningCounts[user] ?? 0 >= own { return ReachedLimit(of: .caller, own, unit) }
        return runningCount >= all ? ReachedLimit(of: .node, all, unit) : nil
    }

    private mutating func prepare(_ post: Post, _ ticket: Ticket) -> [Directive] {
        guard var operation = post.preparation() else { return markReady(post, ticket) }
        let step = operation.start()
        return take(step, of: operation, ticket)
    }

    /// Carries out a step of `Post.preparation`. The gateway could run that operation too, but it
    /// would hold back all later requests of the connection, also those for other chats.
    private mutating func take(_ step: Step, of operation: any RunningOperation, _ ticket: Ticket)
        -> [Directive]
    {
        if case .postHeld(let post, _) = step { return markReady(post, ticket) }
        if case .end(.refused(let report)) = step { return refuse(ticket, report) }
        posts[ticket]?.stage = .preparing(operation)
        if case .ask(let request) = step { return [.ask(request, ticket)] }
        guard case .hold(let claim) = step else { return refuse(ticket, .unexpectedAnswer) }
        let hold = AttachmentHold(claim, ticket: HoldTicket(random.next()))
        posts[ticket]?.holds.append(hold)
        return [.ask(ClusterRequest(.hold(hold)), ticket)]
    }

    private mutating func markReady(_ post: Post, _ ticket: Ticket) -> [Directive] {
        posts.update(ticket) { ($0.post, $0.stage) = (post, .ready) }
        return release(self[ticket].queue)
    }

    private mutating func refuse(_ ticket: Ticket, _ report: ErrorReport) -> [Directive] {
        let pending = self[ticket]
        return end(ticket, with: .refuse(report, pending.holds, pending.context))
    }

    /// Removes a post from its queue. `answer` is the last directive, because answering may start a
    /// waiting request of the connection, which must not overtake the posts that are released here.
    private mutating func end(_ ticket: Ticket, with answer: Directive) -> [Directive] {
        let queue = self[ticket].queue
        posts[ticket] = nil
        queues[queue]?.removeAll { $0 == ticket }
        return release(queue) + [answer]
    }

    /// Proposes the posts that are ready and wait for no earlier one.
    private mutating func release(_ id: QueueID) -> [Directive] {
        var queue = queues.removeValue(forKey: id) ?? []
        if isPlanted(.checkedPostOvertakes) {
            queue = queue.filter(isReady) + queue.filter { !isReady($0) }
        }
        let released = Array(queue.prefix(while: isReady))
        queue.removeFirst(released.count)
        if !queue.isEmpty { queues[id] = queue }
        return released.compactMap { posts.removeValue(forKey: $0) }
            .map { .propose($0.post, $0.holds, $0.context) }
    }

    private func isReady(_ ticket: Ticket) -> Bool {
        if case .ready = self[ticket].stage { true } else { false }
    }
}

extension ErrorReport {
    fileprivate static var refusedByCheck: ErrorReport {
        ErrorReport(.notAllowed, "the app's check has refused the message")
    }

    fileprivate static var checkFailed: ErrorReport {
        overloaded("the app cannot check the message at the moment")
    }

    fileprivate static func overloaded(_ message: String) -> ErrorReport {
        var report = ErrorReport(GatewayFailure.overloaded)
        report.message = message
        return report
    }
}
