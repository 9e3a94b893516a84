import Base
import Membership
import MembershipWire

/// The steps of a query about accounts, which may need several membership groups. A step is a
/// request to one group. Each partial answer is linearizable in its group, but the groups answer at
/// different moments, so the merged answer is not one snapshot.
struct QueryCall: Sendable {
    private var query: MembershipQuery
    /// The partition to ask next, if an answer has named one. For example, the partition of a name
    /// knows only in which partition the account with that name is.
    private var referral: PartitionID?
    /// The friends whose profiles `query` asks for.
    private var friends: (users: [UserID], relations: [FriendRelation])?

    init(_ query: MembershipQuery) { self.query = query }

    /// Takes the outcomes of the last round of steps, and returns what to do next. The outcome
    /// `ended` means that the group has split. `shares` are the membership groups with their
    /// partitions.
    mutating func advance(
        _ outcomes: [AccountCall.Outcome], among shares: [GroupShare]
    ) -> AccountCall.Next {
        guard !outcomes.isEmpty, !outcomes.contains(.ended) else { return ask(shares) }
        guard shares.count > 1 else { return .finish(outcomes[0]) }
        let answers = outcomes.answers
        guard answers.count == outcomes.count else {
            return .finish(.answer(.refused(.undecodable)))
        }
        if let first: MembershipQuery = query.queryAboutViewer {
            let answer: MembershipAnswer = first.merge(answers)
            guard let next: MembershipQuery = query.with(answer) else {
                return .finish(.answer(answer))
            }
            query = next
            return ask(shares)
        }
        switch query.merge(answers) {
        case .partition(.referred(let partition)): referral = partition
        case .partition(.instead(let other)): (query, referral) = (other, nil)
        // Some friends' profiles are in other groups, so a second query fetches the profiles.
        case .friends(let users, let relations, let profiles) where profiles.count < users.count:
            (query, friends) = (.people(FriendList.named(users, relations)), (users, relations))
        case .profiles(let profiles):
            return .finish(
                .answer(friends.map { .friends($0, $1, profiles) } ?? .profiles(profiles)))
        case let answer: return .finish(.answer(answer))
        }
        return ask(shares)
    }

    private func ask(_ shares: [GroupShare]) -> AccountCall.Next {
        func step(_ query: MembershipQuery, to share: GroupShare) -> AccountCall.Step {
            AccountCall.Step(request: .lookUp(query), group: share.group, partition: nil)
        }
        guard shares.count > 1 else { return .send([step(query, to: shares[0])]) }
        let next: MembershipQuery = query.queryAboutViewer ?? query
        switch next.reach {
        case .one(let partition):
            return .send([step(next, to: shares.share(of: referral ?? partition))])
        case .all: return .send(shares.map { step(next, to: $0) })
        case .users([]), .partitions([]): return .send([step(next, to: shares[0])])
        case .partitions(let partitions):
            return .send(shares.steps(for: partitions, by: { $0 }) { _ in next })
        case .users(let users):
            return .send(
                shares.steps(for: users, by: PartitionID.inAccounts, next.subrequest(for:)))
        }
    }
}
