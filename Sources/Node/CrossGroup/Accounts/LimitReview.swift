import Base
import MembershipWire

/// Makes room after a command was refused at a limit. A list, such as a user's friends, may be full
/// only because it still names deleted accounts. The review removes them.
///
///     find a full list ──▶ ask which of its accounts are deleted ──▶ make room
///            ▲                                                           │
///            └───────────────────────────────────────────────────────────┘
///
/// A deletion is final, so the answers cannot be outdated when the room is made. Every step may be
/// retried, and each list is reviewed only once.
struct LimitReview: Sendable {
    private enum Stage: Sendable {
        case finding
        case asking(LimitedList, about: [UserID])
        case makingRoom(LimitedList, deleted: [UserID])
    }

    /// The most full lists that one call reviews. Only the creation of a group chat adds to more
    /// than two lists.
    private static let listsMaximum = 16

    /// The lists to which the refused command would add, and which are not reviewed yet.
    private var lists: [LimitedList]
    private var stage = Stage.finding
    private var reviewedCount = 0

    init(of lists: [LimitedList]) { self.lists = lists }

    /// Returns the next round of steps, which is empty when the review is done. A step is a request
    /// to one of the membership groups, which `shares` lists with their partitions. If a group has
    /// split (`ended`), the round is repeated.
    mutating func advance(
        _ outcomes: [AccountCall.Outcome], among shares: [GroupShare]
    ) -> [AccountCall.Step] {
        if !outcomes.isEmpty, !outcomes.contains(.ended) { stage = nextStage(after: outcomes) }
        switch stage {
        case .finding:
            guard reviewedCount < Self.listsMaximum else { return [] }
            return shares.steps(for: lists, by: \.partition) { .partition(.fullList(among: $0)) }
        case .asking(_, let users):
            return shares.steps(for: users, by: PartitionID.inAccounts) {
                .partition(.deleted(among: $0))
            }
        case .makingRoom(let list, let deleted):
            let step = AccountCall.Step(
                request: .record(.partition(.makeRoom(in: list, deleted: deleted))),
                group: shares.share(of: list.partition).group, partition: list.partition)
            return [step]
        }
    }

    private mutating func nextStage(after outcomes: [AccountCall.Outcome]) -> Stage {
        switch stage {
        case .finding:
            for case .fullList(let list?, let users) in outcomes.partitionAnswers {
                lists.removeAll { $0 == list }
                reviewedCount += 1
                return users.isEmpty ? .finding : .asking(list, about: users)
            }
            lists = []
            return .finding
        case .asking(let list, _):
            var deleted: [UserID] = []
            for case .users(let found) in outcomes.answers { deleted += found }
            return deleted.isEmpty ? .finding : .makingRoom(list, deleted: deleted)
        case .makingRoom: return .finding
        }
    }
}
