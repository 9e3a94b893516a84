import Base
import Gateway
import Membership
import Messages
import Replication
import Settings

/// A sender learns which recipients are offline, but not of those who have blocked the sender.
extension NodeInstance {
    mutating func answer(
        _ request: RequestID, of sender: UserID, with posted: Posted, at moment: Moment
    ) {
        var posted = posted
        let isKnown = replicas.removeBlockers(of: sender, from: &posted.recipients)
        guard
            isKnown || tables.format < .rules
                || posted.recipients.allSatisfy(gateway.instance.connected.isConnected)
        else {
            return blockChecks.hold(
                BlockChecks.Held(
                    request: request, sender: sender, posted: posted, since: moment.monotonic))
        }
        answer(request, with: .message(.posted(posted)), at: moment)
    }

    mutating func askForBlocks(at moment: Moment) {
        guard let query = blockChecks.takeQuery(), let group = plan.membershipGroup?.id else {
            return
        }
        submit(query.encoded(), to: group, as: .query, .harmless, for: .blocks, at: moment)
    }

    mutating func blocksFound(_ result: RequestResult, at moment: Moment) {
        var blocks: Set<UserBlock>?
        if case .found(.blocks(let found)) = ClusterResponse(result, .membershipAnswer) {
            blocks = Set(found)
        }
        release(blockChecks.takeChecked(against: blocks), at: moment)
    }

    mutating func release(_ answers: [BlockChecks.Held], at moment: Moment) {
        for held in answers {
            answer(held.request, with: .message(.posted(held.posted)), at: moment)
        }
    }
}
