import Base
import MembershipWire

/// The steps of a call that claims users' MLS key packages, in order to add these users to an
/// end-to-end encrypted chat.
///
/// With several membership groups, the call first reads the caller's chats, from which the other
/// groups see whether the caller shares a chat with a user. Then each group gets a subrequest for
/// its users. A retry would use up further packages, so a subrequest is sent again only if its
/// group has split without applying it.
struct ClaimCall: Sendable {
    /// The claim, reduced to the users whose group has not answered yet.
    private var claim: KeyPackageClaim
    /// The users of each command of the last round.
    private var askedUsers: [[UserID]] = []
    private var given: [GivenKeyPackage] = []
    /// Whether some group may have given out packages although the call fails.
    private(set) var mayHaveHappened = false

    init(_ claim: KeyPackageClaim) { self.claim = claim }

    /// Takes the outcomes of the last round of steps, and returns what to do next. The outcome
    /// `ended` means that the group has split. `shares` are the membership groups with their
    /// partitions.
    mutating func advance(
        _ outcomes: [AccountCall.Outcome], among shares: [GroupShare]
    ) -> AccountCall.Next {
        for (place, outcome) in outcomes.enumerated() where outcome != .ended {
            if case .answer(.partition(.chats(let chats))) = outcome {
                claim.claimant.chats = chats
            } else if case .reply(.keyPackages(let packages)) = outcome {
                given += packages
                claim.users.removeAll(where: askedUsers[place].contains)
            } else {
                return .finish(outcome)
            }
        }
        guard !claim.users.isEmpty else {
            given.sort { ($0.user, $0.device) < ($1.user, $1.device) }
            return .finish(.reply(.keyPackages(given)))
        }
        guard shares.count > 1, claim.claimant.chats == nil else { return send(shares) }
        return .send(
            shares.steps(for: [claim.claimant.user], by: PartitionID.inAccounts) {
                .partition(.chats(of: $0[0]))
            })
    }

    private mutating func send(_ shares: [GroupShare]) -> AccountCall.Next {
        var steps: [AccountCall.Step] = []
        askedUsers = []
        for share in shares {
            var subrequest = claim
            subrequest.users.removeAll { !share.partitions.contains(.inAccounts($0)) }
            guard !subrequest.users.isEmpty else { continue }
            askedUsers.append(subrequest.users)
            let request = AccountCall.Request.decide(.keyPackages(.claim(subrequest)))
            steps.append(AccountCall.Step(request: request, group: share.group, partition: nil))
        }
        mayHaveHappened = mayHaveHappened || steps.count > 1
        return .send(steps)
    }
}
