import Base
import ChatTypes

/// What the calls of a history say about one group chat, and which answers that allows.
///
/// The workload never lets the owner leave or pass the role on, and its silences do not expire.
struct GroupFacts {
    struct Person {
        var isMember: Fact
        var isAdmin = Fact(false)
        var isBanned = Fact(false)
        var isSilenced = Fact(false)
    }

    struct Invite {
        /// How many users may join with the invite. Nil for any number.
        var uses: Int64?
        var isRevoked = Fact(false)
        /// The attempts to join that were not refused.
        var joins: [AccessCall] = []
        /// The attempt that created the invite, and was answered with its code.
        var creation: AccessCall?
    }

    let owner: UserID
    /// When the creation was answered.
    let created: WorldTime
    private var people = SortedMap<UserID, Person>()
    private(set) var invites = SortedMap<Int64, Invite>()

    init(owner: UserID, members: [UserID], created: WorldTime) {
        (self.owner, self.created) = (owner, created)
        for user in members + [owner] { people[user] = Person(isMember: Fact(true)) }
    }

    subscript(user: UserID) -> Person { people[user] ?? Person(isMember: Fact(false)) }

    mutating func follow(_ call: AccessCall) {
        if let user = call.operation == .join ? call.actor : call.target {
            var person = self[user]
            person.follow(call)
            people[user] = person
        }
        guard let number = call.invite, call.call.outcome != .fail else { return }
        var invite = invites[number] ?? Invite()
        if call.operation == .createInvite { invite.uses = call.call.input["uses"]?.integer }
        if call.operation == .createInvite, call.call.outcome == .ok { invite.creation = call }
        if call.operation == .revokeInvite { invite.isRevoked.set(true, by: call) }
        if call.operation == .join { invite.joins.append(call) }
        invites[number] = invite
    }

    /// Marks an invite as revoked if its creator was banned, removed or demoted. An invite stays
    /// valid when its creator leaves voluntarily. Call this after `follow` has seen all calls.
    mutating func endInvitesWithStanding() {
        for (number, invite) in invites {
            guard let creation = invite.creation, let creator = creation.actor,
                let created = creation.call.completed
            else { continue }
            // Each removal, ban and demotion writes `isAdmin`, so that fact lists them all.
            let calls = self[creator].isAdmin.calls.filter {
                $0.operation != .promote
                    && ($0.call.outcome != .ok
                        || $0.call.completed ?? created >= creation.call.invoked)
            }
            let mayHaveLeft = calls.contains { $0.actor == creator }
            for call in calls where call.actor != creator {
                if !mayHaveLeft, call.call.invoked >= created {
                    invites[number]?.isRevoked.set(true, by: call)
                } else {
                    invites[number]?.isRevoked.maySet(true, by: call)
                }
            }
        }
    }

    /// The joins that surely used the invite. A member who joins again does not.
    func sureUses(of invite: Invite) -> [AccessCall] {
        invite.joins.filter { join in
            guard let user = join.actor, let times = join.answer?.times else { return false }
            return self[user].isMember.values(during: times, for: join.index) == [false]
        }
    }

    /// The HTTP statuses that the call may get, given all states that are possible during it.
    ///
    /// - Parameter isBlocked: whether the call's target user may have blocked the caller.
    func statuses(
        of call: AccessCall, by actor: UserID, during times: ClosedRange<WorldTime>, isBlocked: Bool
    ) -> [Int64] {
        let targets = call.target.map { roles(of: $0, times, call.index) } ?? [nil]
        return roles(of: actor, times, call.index).flatMap { own -> [Int64] in
            if call.operation == .join || call.operation == .showInvite {
                return statuses(ofGuest: actor, as: own, call, times)
            }
            guard call.target != actor else {
                // A call whose target is the caller is a request to leave. Its retry may get 200
                // too, because it waits for the entry of the first attempt.
                return own == nil ? [200, 404] : [200]
            }
            guard let own else { return [404] }
            if call.operation == .revokeInvite, own != .member {
                let invite = call.invite.flatMap { invites[$0] } ?? Invite()
                let mayExist = invite.isRevoked.values(during: times, for: call.index)
                return (mayExist.contains(false) ? [204] : [])
                    + (works(call, times).contains(false) ? [404] : [])
            }
            return targets.flatMap {
                call.operation.statuses(by: own, on: $0, isBlocked: isBlocked)
            }
        }
    }

    /// The roles that the user may have had during `times`. Nil stands for "not a member".
    private func roles(
        of user: UserID, _ times: ClosedRange<WorldTime>, _ reader: Int
    ) -> [ChatRole?] {
        guard user != owner else { return [.owner] }
        return self[user].isMember.values(during: times, for: reader).flatMap {
            isIn -> [ChatRole?] in
            guard isIn else { return [nil] }
            return self[user].isAdmin.values(during: times, for: reader).map {
                $0 ? .admin : .member
            }
        }
    }

    /// The possible statuses of a call that looks at an invite, or joins with it.
    private func statuses(
        ofGuest user: UserID, as role: ChatRole?, _ call: AccessCall,
        _ times: ClosedRange<WorldTime>
    ) -> [Int64] {
        let isJoin = call.operation == .join
        if isJoin, role != nil { return [200] }
        let banned = self[user].isBanned.values(during: times, for: call.index)
        let silenced = isJoin ? self[user].isSilenced.values(during: times, for: nil) : [false]
        return works(call, times).flatMap { works -> [Int64] in
            guard works else { return [404] }
            return (banned.contains(true) || silenced.contains(true) ? [403] : [])
                + (banned.contains(false) && silenced.contains(false) ? [200] : [])
        }
    }

    /// Whether the call's invite is valid. Has both values if the history leaves that open.
    private func works(_ call: AccessCall, _ times: ClosedRange<WorldTime>) -> [Bool] {
        guard let invite = call.invite.flatMap({ invites[$0] }) else { return [false] }
        let revoked = invite.isRevoked.values(during: times, for: call.index)
        let uses = invite.uses ?? .max
        let most = invite.joins.count {
            $0.index != call.index && $0.call.invoked <= times.upperBound
        }
        let least = sureUses(of: invite).count { join in
            join.index != call.index && join.call.completed.map { $0 <= times.lowerBound } == true
        }
        return (revoked.contains(true) || most >= uses ? [false] : [])
            + (revoked.contains(false) && least < uses ? [true] : [])
    }
}

extension GroupFacts.Person {
    fileprivate mutating func follow(_ call: AccessCall) {
        switch call.operation {
        case .add, .promote, .demote:
            // Each of these calls adds a user who is not a member, which ends a ban and a silence.
            isMember.set(true, by: call)
            isBanned.set(false, by: call)
            if call.operation != .add { isAdmin.set(call.operation == .promote, by: call) }
            if call.operation == .promote {
                isSilenced.set(false, by: call)
            } else {
                isSilenced.maySet(false, by: call)
            }
        case .remove, .ban:
            isMember.set(false, by: call)
            isAdmin.set(false, by: call)
            if call.operation == .ban { isBanned.set(true, by: call) }
        case .silence, .unsilence: isSilenced.set(call.operation == .silence, by: call)
        case .join: isMember.set(true, by: call)
        case .createGroup, .createInvite, .showInvite, .revokeInvite, .createKey, .revokeKey,
            .readAsBot, .readOnBehalf, .sendOnBehalf:
            return
        }
    }
}

extension AccessOperation {
    /// The statuses that a member with the role `own` may get for this operation on a user with the
    /// role `other`. `other` is nil for a user who is not in the group chat.
    fileprivate func statuses(by own: ChatRole, on other: ChatRole?, isBlocked: Bool) -> [Int64] {
        let isAdmin = own != .member
        let mayRemove = own == .owner || (isAdmin && other == .member)
        switch self {
        case .add, .promote, .demote:
            let role: ChatRole = self == .promote ? .admin : .member
            guard let other else {
                let mayAdd = own == .owner || (isAdmin && role == .member)
                return !mayAdd ? [403] : isBlocked ? [200, 403] : [200]
            }
            // A call that changes nothing needs no right.
            return self == .add || other == role || own == .owner ? [200] : [403]
        case .remove: return isAdmin && other == nil ? [200, 409] : mayRemove ? [200] : [403]
        case .ban: return (isAdmin && other == nil) || mayRemove ? [200] : [403]
        case .silence, .unsilence:
            guard isAdmin else { return [403] }
            return other == nil ? [409] : self == .unsilence || other == .member ? [200] : [403]
        case .createInvite: return isAdmin ? [201] : [403]
        case .revokeInvite: return [403]
        case .createGroup, .showInvite, .join, .createKey, .revokeKey, .readAsBot, .readOnBehalf,
            .sendOnBehalf:
            return []
        }
    }
}
