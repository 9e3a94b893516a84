import Base
import ChatWire

/// Checks that access ends with the answer to the call that ends it.
///
/// A revoked key or invite, a lost role and an ended membership must stop working from that answer
/// on, and a ban or a silence must hold. An invite also ends when its creator is banned, removed or
/// demoted. Conversely, no call may be refused without such a cause.
struct RevokedStaysOut {
    private static let name = "RevokedStaysOut"

    private let history: History
    private let calls: [AccessCall]
    private var groups = SortedMap<ChatID, GroupFacts>()
    private var keys = SortedMap<String, (isValid: Fact, mayRead: Bool)>()
    private var violations: [Violation] = []
    private var answersCount = 0
    /// Counts the answers that had to be refusals. Only these can reveal a right that lasts too
    /// long.
    private var refusalsCount = 0

    /// Nil if the history has no such calls.
    static func finding(in history: History) -> Finding? {
        var checker = RevokedStaysOut(history)
        guard !checker.calls.isEmpty else { return nil }
        for call in checker.calls { checker.follow(call) }
        for chat in checker.groups.keys { checker.groups[chat]?.endInvitesWithStanding() }
        for call in checker.calls { checker.check(call) }
        checker.checkInvites()
        checker.checkSends()
        checker.checkReadings()
        return Finding(
            name, count: checker.answersCount,
            lookedAt: "\(checker.answersCount) answers, of which \(checker.refusalsCount) had to be"
                + " refusals", checker.violations)
    }

    private init(_ history: History) {
        self.history = history
        calls = history.calls.enumerated().compactMap { AccessCall($1, index: $0) }
    }

    private mutating func follow(_ call: AccessCall) {
        let key = call.call.key
        switch call.operation {
        case .createGroup:
            guard let chat = call.call.output["chat"]?.string.flatMap(ChatID.init(digits:)),
                let owner = call.actor, let created = call.call.completed
            else { return }
            groups[chat] = GroupFacts(owner: owner, members: call.members, created: created)
        case .createKey:
            let mayRead = call.call.input["may"]?.array?.contains("read") == true
            keys[key, default: (Fact(false), mayRead)].isValid.set(true, by: call)
        case .revokeKey: keys[key]?.isValid.set(false, by: call)
        case .readAsBot, .readOnBehalf, .sendOnBehalf: return
        case .add, .promote, .demote, .remove, .ban, .silence, .unsilence, .createInvite,
            .showInvite, .join, .revokeInvite:
            if let chat = ChatID(digits: key) { groups[chat]?.follow(call) }
        }
    }

    // MARK: Calls

    private mutating func check(_ call: AccessCall) {
        guard let (status, times) = call.answer else { return }
        let isValid = keys[call.call.key]?.isValid ?? Fact(false)
        let validity = isValid.values(during: times, for: call.index)
        switch call.operation {
        case .readAsBot, .readOnBehalf:
            let isAllowed = call.operation == .readAsBot || keys[call.call.key]?.mayRead == true
            let allowed: [Int64] = validity.map { !$0 ? 401 : isAllowed ? 200 : 403 }
            judge(status, allowed, call.sentence, times, [isValid])
        case .sendOnBehalf:
            // The chat may refuse the message, but only after the key was accepted.
            let accepted: Int64 = status == 401 ? 201 : status
            judge(status, validity.map { $0 ? accepted : 401 }, call.sentence, times, [isValid])
        case _ where status == 401:
            // The caller's token has expired or was replaced, and the client retries the call.
            return
        case .createKey: judge(status, [201], call.sentence, times, [])
        case .revokeKey:
            let mayBeGone = validity.contains(false)
            judge(status, mayBeGone ? [200, 404] : [200], call.sentence, times, [isValid])
        case .createGroup:
            let isBlocked = mayBeBlocked(call, by: call.members, until: times.upperBound)
            judge(status, isBlocked ? [201, 403] : [201], call.sentence, times, [])
        case .add, .promote, .demote, .remove, .ban, .silence, .unsilence, .createInvite,
            .showInvite, .join, .revokeInvite:
            checkInGroup(call, status, times)
        }
    }

    private mutating func checkInGroup(
        _ call: AccessCall, _ status: Int64, _ times: ClosedRange<WorldTime>
    ) {
        guard let group = ChatID(digits: call.call.key).flatMap({ groups[$0] }),
            let actor = call.actor
        else { return violations.append(Violation(Self.name, "no group for \(call.sentence)")) }
        let targets = call.target.map { [$0] } ?? []
        let isBlocked = status == 403 && mayBeBlocked(call, by: targets, until: times.upperBound)
        let allowed = group.statuses(of: call, by: actor, during: times, isBlocked: isBlocked)
        let facts = ([actor] + targets).flatMap { [group[$0].isMember, group[$0].isSilenced] }
        let revocation = call.invite.flatMap { group.invites[$0] }.map { [$0.isRevoked] } ?? []
        judge(status, allowed, call.sentence, times, facts + revocation)
    }

    private func mayBeBlocked(_ call: AccessCall, by users: [UserID], until end: WorldTime) -> Bool
    {
        let actor = call.actor
        return history.blocks.contains {
            $0.isBlocked && $0.user == actor && users.contains($0.by) && $0.invoked <= end
        }
    }

    /// Checks that no invite admitted more users than it allows. Concurrent joins need this check,
    /// because each of them is valid when it is judged alone.
    private mutating func checkInvites() {
        for (chat, group) in groups {
            for (number, invite) in group.invites {
                let uses = group.sureUses(of: invite)
                guard let most = invite.uses, uses.count > most else { continue }
                var violation = Violation(
                    Self.name,
                    "\(uses.count) users joined \(chat) with invite \(number), which allows \(most)"
                )
                violation.operations = uses.map(\.sentence)
                violations.append(violation)
            }
        }
    }

    // MARK: Messages and pages

    private mutating func checkSends() {
        for send in history.sends {
            guard let end = send.completed, let person = groups[send.chat]?[send.user] else {
                continue
            }
            let times = send.invoked...max(send.invoked, end)
            let status: Int64
            switch send.outcome {
            case .accepted: status = 201
            // Only admins may mention all members.
            case .refused(.notAllowed) where !Workload.mayMentionAll(send.id): status = 403
            case .refused, .pending, .unknown: continue
            }
            let silenced = person.isSilenced.values(during: times, for: nil)
            let allowed = person.isMember.values(during: times, for: nil).flatMap {
                isIn -> [Int64] in
                isIn ? silenced.map { $0 ? 403 : 201 } : [404]
            }
            let what = "\(send.user) sent to \(send.chat) at \(send.invoked)"
            judge(status, allowed, what, times, [person.isMember, person.isSilenced])
        }
    }

    private mutating func checkReadings() {
        for reading in history.readings + history.finalReadings where reading.entries != nil {
            checkAccess(
                200, of: reading.user, to: reading.chat, reading.invoked...reading.completed)
        }
        for denial in history.denials {
            checkAccess(404, of: denial.user, to: denial.chat, denial.times)
        }
    }

    private mutating func checkAccess(
        _ status: Int64, of user: UserID, to chat: ChatID, _ times: ClosedRange<WorldTime>
    ) {
        guard let group = groups[chat], group.created <= times.lowerBound else { return }
        let isMember = group[user].isMember
        let allowed: [Int64] = isMember.values(during: times, for: nil).map { $0 ? 200 : 404 }
        judge(
            status, allowed, "\(user) asked for \(chat) at \(times.lowerBound)", times, [isMember])
    }

    /// Reports a violation unless `status` is among `allowed`.
    ///
    /// - Parameter facts: the facts on which the answer depends. A violation shows their last
    ///   writes.
    private mutating func judge(
        _ status: Int64, _ allowed: [Int64], _ what: @autoclosure () -> String,
        _ times: ClosedRange<WorldTime>, _ facts: [Fact]
    ) {
        answersCount += 1
        if allowed.allSatisfy({ $0 >= 400 }) { refusalsCount += 1 }
        guard !allowed.contains(status) else { return }
        let expected = Set(allowed).sorted().map { "\($0)" }.joined(separator: " or ")
        var violation = Violation(
            Self.name,
            "the answer is \(status), but earlier calls allow only \(expected): \(what())")
        var causes = SortedMap<Int, AccessCall>()
        for fact in facts {
            let earlier = fact.calls.filter { $0.call.invoked < times.lowerBound }
            for call in earlier.suffix(2) { causes[call.index] = call }
        }
        violation.operations = causes.values.map(\.sentence) + [what()]
        violation.times = (causes.values.first?.call.invoked ?? times.lowerBound)...times.upperBound
        violations.append(violation)
    }
}
