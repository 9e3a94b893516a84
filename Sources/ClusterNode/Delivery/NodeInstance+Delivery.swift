import Base
import Gateway
import Membership
import Peering
import Settings

/// What the delivery of entries wants from the rest of the node.
extension NodeInstance {
    /// Subscribes to each message group to which this node is not subscribed, as soon as its leader
    /// is known.
    mutating func renewSubscriptions(at now: Instant) {
        delivery.renew(replicas: replicas, router: router, peers: peers, at: now)
    }

    mutating func carryOutDelivery(at moment: Moment) {
        let taken = delivery.takeDirectives()
        for directive in taken {
            switch directive {
            case .send(let section, let node): peers.send(section, to: node, over: .bulk)
            case .deliver(let delivery):
                gateway.call { $0.delivered(delivery, at: moment, into: &$1) }
            case .deliverAccount(.updated(let user, let update)):
                gateway.call { $0.delivered(update, to: user, at: moment, into: &$1) }
            case .deliverAccount(.revoked(let revocation)):
                revocations.arrived(revocation, at: moment.monotonic)
            case .deliverAccount(.tokensVoided): revocations.tokensVoided()
            case .deliverAccount(.audienceChanged(let user, let watchers)):
                gateway.call { gateway, _ in gateway.audienceChanged(of: user, watchers) }
            case .recovered(let group):
                if group == plan.membershipGroup?.id { revocations.groupRecovered() }
                gateway.call { $0.groupRecovered(group, at: moment, into: &$1) }
            case .interrupted(let group, let index):
                if group == plan.membershipGroup?.id {
                    revocations.streamInterrupted()
                    revocationsTimeDidAdvance(at: moment)
                }
                gateway.call {
                    $0.deliveryInterrupted(group, since: index, at: moment, into: &$1)
                }
            case .advanced(let group, let index):
                if group == plan.membershipGroup?.id {
                    revocations.advanced(through: index, at: moment.monotonic)
                }
                gateway.call { $0.streamed(group, through: index, at: moment, into: &$1) }
            case .succeeded(let parent, let successors):
                gateway.call { $0.groupSucceeded(parent, by: successors, at: moment, into: &$1) }
            case .groups(let groups):
                gateway.call { $0.streamingGroupsChanged(to: groups, at: moment, into: &$1) }
            case .findLeader(let group): sendToPeers(LeaderSearch.ask(facts(of: group)))
            }
        }
        delivery.reuse(taken)
    }
}
