import AdminWire
import Base
import ClusterRequests
import Membership
import MembershipWire
import MessageWire
import Messages
import NodeReplicas
import Placement
import Replication

/// Returns a page of everything that a replica group has ever deleted or erased. With this list, an
/// operator can delete it all again after a restore from an older backup.
///
/// Only the group's leader answers. It makes a linearizable read, and then takes the page directly
/// from its own replica. A group that was split refuses, and `clusterctl` then begins the list anew
/// with its successors.
struct ListErasures: AdminOperation {
    static let route = AdminRoutes.erasures
    private static let erasuresMaximum = 1_000
    /// The most accounts that one page looks at, so that its JSON is small enough to be parsed.
    private static let accountsMaximum = 20_000

    let input: ErasureQuery

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let group = input.group
        let groups = node.accounts.membershipGroups + node.partitions.messageGroups
        guard groups.contains(group) else {
            guard group == GroupNumbers.membership, input.subject == .messages else {
                return [.respond(.refusal(404, "not_found", "\(group) has no accounts or chats"))]
            }
            // `clusterctl` learns which groups to ask from the page of `g1`'s messages, which is
            // otherwise empty. So that query must be answered even after `g1` was split.
            var page = ErasurePage([], next: nil)
            page.groups = groups
            return [respond(page)]
        }
        guard node.replicas.isLeader(of: group) else { return [notLeader(node.replicas)] }
        // The answer is not used. The read only confirms that this leader's state is current.
        return [.ask(.counts(of: group))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        if case .failed = response { return nil }
        do throws(DecodeFailure) {
            guard node.replicas.isLeader(of: input.group), var page = try page(in: node.replicas)
            else { return [notLeader(node.replicas)] }
            if input.group == GroupNumbers.membership {
                page.groups = node.partitions.messageGroups
            }
            return [respond(page)]
        } catch {
            let message = "\"from\" must be 0 or the \"next\" of a page: \(error)"
            return [.respond(.refusal(400, "invalid_field", message))]
        }
    }

    private func notLeader(_ replicas: ReplicaSet) -> AdminDirective {
        let error = AdminError(
            code: "not_leader", message: "this node does not lead \(input.group)",
            leader: replicas.leader(of: input.group))
        return .respond(AdminAnswer(status: 409, body: error.encoded()))
    }

    /// Nil without a replica.
    private func page(in replicas: ReplicaSet) throws(DecodeFailure) -> ErasurePage? {
        guard GroupNumbers.storesAccounts(input.group) else {
            guard let replica = replicas.messages.first(where: { $0.machine.group == input.group })
            else { return nil }
            let own = replicas.loggedRules(of: input.group)?.descent?.share.partitions
            return try page(of: replica.machine, in: own ?? .allPartitions)
        }
        guard input.subject == .users else { return ErasurePage([], next: nil) }
        return replicas.withMembership(of: input.group) { machine in
            let page = machine.deletedAccounts(from: input.position, limit: Self.accountsMaximum)
            return ErasurePage(page.found.map(Erasure.deletedAccount), next: page.next)
        }
    }

    /// A successor that was made before format 6 has all deletion records of its parent. So the
    /// page is filtered by the successor's own partitions.
    private func page(of machine: MessageMachine, in partitions: PartitionRange)
        throws(DecodeFailure) -> ErasurePage
    {
        switch input.subject {
        case .users:
            let users = machine.erasedUsers
            let rest = users[users.indices.lowerBound { users[$0].rawValue < input.position }...]
            let next = rest.dropFirst(Self.erasuresMaximum).first
            return ErasurePage(
                rest.prefix(Self.erasuresMaximum).map(Erasure.erasedUser),
                next: next.map { Int(clamping: $0.rawValue) })
        case .messages:
            let page = try machine.deletedMessages(
                from: input.position, limit: Self.erasuresMaximum)
            let own = page.found.filter { partitions.contains(.of(chat: $0.chat)) }
            return ErasurePage(
                own.map { Erasure(deletionOf: $0.seq, in: $0.chat, notAfter: $0.notAfter) },
                next: page.next)
        }
    }
}

extension ClusterRequest {
    /// A cheap linearizable read of exactly this group.
    public static func counts(of group: ReplicaGroupID) -> ClusterRequest {
        GroupNumbers.storesAccounts(group) ? .lookUpIn(.counts, group) : .groupQuery(.counts, group)
    }
}
