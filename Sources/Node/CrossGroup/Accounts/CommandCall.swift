import Base
import Membership
import MembershipWire
import Settings

/// The steps of a command in an `AccountCall`.
///
///     facts ──▶ command ──▶ consequences ──▶ finished
///       ▲          │             │
///       └──────────┴─────────────┘ start again
///
/// A state machine cannot ask another group. So the call first reads what the command must know of
/// users in other groups, such as whether they exist or have blocked the sender (`UserFacts`). It
/// sends these facts with the command, and waits until other partitions have applied the command's
/// consequences, the cross-partition commands that it has caused.
///
/// The call starts again if the reply refers it to another partition or asks for a retry, after a
/// search for an existing chat, and after a `LimitReview`, which removes deleted accounts from a
/// list that is full.
struct CommandCall: Sendable {
    private enum Stage: Sendable {
        case facts
        case command
        /// Several groups get a subrequest each. The call does not wait for their cross-partition
        /// commands.
        case subrequests
        /// Other groups are asked whether one of these chats already has exactly the members of a
        /// new chat.
        case search([ChatID])
        case consequences
        indirect case review(LimitReview)
    }

    private static let pauseMaximum: Duration = .milliseconds(64)

    private var command: MembershipCommand
    /// Whether the call waits for the consequences, or ends when the command is committed.
    private let waits: Bool
    private var stage = Stage.facts
    /// What the call has learned from other groups, which is sent with the command.
    private var context = CallContext()
    /// At first the call reads only the facts about users outside the group to which the command
    /// goes first, or none if the command seldom needs any. After a referral or a request to retry,
    /// it reads all.
    private var readsAllFacts = false
    /// The command's reply, which is acted on once the consequences are done.
    private var reply = MembershipReply.recorded
    private var consequences: [Consequence] = []
    private var pause = Duration.milliseconds(1)
    /// Whether a refusal at a limit leads to a `LimitReview`. A call makes at most one review.
    private var mayReview: Bool = true
    /// Whether a step may have changed something, so that a failure must be reported as a timeout.
    private(set) var mayHaveHappened = false

    init(_ command: MembershipCommand, waits: Bool) {
        self.command = command
        self.waits = waits
    }

    /// Takes the outcomes of the last round of steps, and returns what to do next. The outcome
    /// `ended` means that the group has split. `shares` are the membership groups with their
    /// partitions.
    mutating func advance(
        _ outcomes: [AccountCall.Outcome], among shares: [GroupShare]
    ) -> AccountCall.Next {
        let isAnswered = !outcomes.isEmpty && !outcomes.contains(.ended)
        switch stage {
        case .facts where isAnswered:
            context.facts = []
            for case .facts(let facts) in outcomes.partitionAnswers { context.facts += facts }
            context.facts.sort { $0.user < $1.user }
            return send(shares)
        case .command where isAnswered:
            guard case .reply(let whole) = outcomes[0] else { return .finish(outcomes[0]) }
            reply = whole.decision
            if case .partition(.after(let begun, _)) = whole { consequences += begun }
            return follow(shares)
        case .subrequests where isAnswered:
            guard case .reply(let first) = outcomes[0] else { return .finish(outcomes[0]) }
            // `countErasure` only tells the groups of an erasure. The caller gets the earlier
            // reply, to the erasure itself.
            let whole = command == .partition(.countErasure) ? reply : first.decision
            return .finish(outcomes.first(where: \.isRefusal) ?? .reply(whole))
        case .search(let candidates):
            guard isAnswered else { return search(candidates, shares) }
            var found: [FoundChat] = []
            for case .group(let chat?) in outcomes.partitionAnswers { found.append(chat) }
            context.search = GroupSearch(
                candidatesHash: GroupSearch.hash(of: candidates),
                oldest: found.min { $0.chat < $1.chat })
            context.referral = nil
            return begin(shares)
        case .consequences: return isAnswered ? take(outcomes, shares) : poll(shares)
        case .review(var review):
            let steps = review.advance(outcomes, among: shares)
            stage = .review(review)
            guard steps.isEmpty else { return .send(steps) }
            // Retry even if this review has freed nothing, because another call's review may have.
            context = CallContext()
            return begin(shares)
        case .facts, .command, .subrequests: return begin(shares)
        }
    }

    private mutating func begin(_ shares: [GroupShare]) -> AccountCall.Next {
        guard let home = command.partition else { return divide(shares) }
        guard shares.count > 1, readsAllFacts || !command.seldomNeedsFacts else {
            return send(shares)
        }
        let own = shares.share(of: home).partitions
        let questions = command.questions.filter {
            readsAllFacts || !own.contains(.inAccounts($0.user))
        }
        guard !questions.isEmpty else { return send(shares) }
        stage = .facts
        return .send(
            shares.steps(for: questions, by: { .inAccounts($0.user) }) { .partition(.facts($0)) })
    }

    private mutating func send(_ shares: [GroupShare]) -> AccountCall.Next {
        guard let partition = context.referral?.partition ?? command.partition else {
            unreachable("a command without a partition must be divided among the groups")
        }
        let sent = context == CallContext() ? command : .partition(.informed(command, context))
        stage = .command
        let group = shares.share(of: partition).group
        return .send([AccountCall.Step(request: request(sent), group: group, partition: partition)])
    }

    /// Sends each group its part of a command that belongs to no single partition.
    private mutating func divide(_ shares: [GroupShare]) -> AccountCall.Next {
        let steps = shares.compactMap { share in
            (shares.count == 1 ? command : command.subrequest(for: share.partitions)).map {
                AccountCall.Step(request: request($0), group: share.group, partition: nil)
            }
        }
        stage = .subrequests
        mayHaveHappened = mayHaveHappened || steps.count > 1
        return steps.isEmpty ? .finish(.reply(.recorded)) : .send(steps)
    }

    private func request(_ command: MembershipCommand) -> AccountCall.Request {
        waits ? .decide(command) : .record(command)
    }

    /// Goes on as `reply` says, once its consequences are done. The reply `claimed` says that the
    /// command was forwarded to another partition, so the call must poll there for its result.
    private mutating func follow(_ shares: [GroupShare]) -> AccountCall.Next {
        if isPlanted(.answeredBeforeNotes), reply != .partition(.claimed) { consequences = [] }
        let mustWait = waits || reply == .partition(.claimed)
        if mustWait, !consequences.isEmpty {
            (stage, mayHaveHappened) = (.consequences, true)
            return poll(shares)
        }
        consequences = []
        switch reply {
        case .partition(.referred(let referral)):
            (context.referral, readsAllFacts) = (referral, true)
            return begin(shares)
        case .partition(.search(let candidates)): return search(candidates, shares)
        // The reply `again`: facts were missing or outdated, or another call has reserved the
        // command's unique key, such as an external id.
        case .partition:
            let isFirst = !readsAllFacts
            (context.referral, readsAllFacts, stage) = (nil, true, .facts)
            return isFirst ? begin(shares) : wait()
        case .pending(let chat, let version, let isNew) where waits:
            // No leader is waiting for the chat's change on our behalf: the reply is a stored
            // result that the call has polled, or comes from a group that was split.
            mayHaveHappened = true
            command = .partition(
                .awaitChange(FoundChat(chat: chat, version: version, isNew: isNew)))
            context = CallContext()
            return send(shares)
        // Any group may have the erased user's name in its log, so all are told of the erasure.
        case .revoked where shares.count > 1 && command.isErasure:
            command = .partition(.countErasure)
            return divide(shares)
        case .refused(.limitReached), .refused(.tooManyRequests(_, .chats)):
            let lists = mayReview ? command.limitedLists : []
            guard !lists.isEmpty else { return .finish(.reply(reply)) }
            (stage, mayReview) = (.review(LimitReview(of: lists)), false)
            return advance([], among: shares)
        default: return .finish(.reply(reply))
        }
    }

    private mutating func search(_ candidates: [ChatID], _ shares: [GroupShare]) -> AccountCall.Next
    {
        let (members, isSealed) = (command.creation?.allMembers ?? [], command.creation?.isSealed)
        stage = .search(candidates)
        return .send(
            shares.steps(for: candidates, by: PartitionID.inAccounts) {
                .partition(.group(among: $0, of: members, isSealed: isSealed == true))
            })
    }

    // MARK: Consequences

    /// Asks the receiving partitions which consequences are still pending. Polling is only a query,
    /// so it can be retried at a new leader or a successor, and no leader keeps a list of waiting
    /// callers.
    private func poll(_ shares: [GroupShare]) -> AccountCall.Next {
        .send(shares.steps(for: consequences, by: \.partition) { .partition(.progress($0)) })
    }

    private mutating func take(
        _ outcomes: [AccountCall.Outcome], _ shares: [GroupShare]
    ) -> AccountCall.Next {
        let answers = outcomes.partitionAnswers
        guard answers.count == outcomes.count else { return wait() }
        let before = Set(consequences)
        consequences = []
        for case .progress(let left, let carried) in answers {
            consequences += left
            if let carried, reply == .partition(.claimed) { reply = carried }
        }
        guard !consequences.isEmpty else { return follow(shares) }
        return consequences.allSatisfy(before.contains) ? wait() : poll(shares)
    }

    private mutating func wait() -> AccountCall.Next {
        defer { pause = min(pause * 2, Self.pauseMaximum) }
        return .pause(pause)
    }
}

extension AccountCall.Outcome {
    fileprivate var isRefusal: Bool { if case .reply(.refused) = self { true } else { false } }
}
