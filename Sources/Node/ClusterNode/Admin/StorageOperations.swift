import Admin
import AdminWire
import Base
import ClusterRequests
import Membership
import MessageWire
import NodeReplicas
import Placement
import Settings

extension AdminOperations {
    /// The routes about this node's chats, files and backups. With `acceptTime`, an operator
    /// confirms that log time is right although it has jumped ahead, so that the purges of expired
    /// messages resume.
    static let storage: [ServedRoute] = [
        .passing(AdminRoutes.scrub) { input, _ in [.beginScrub, .run(ShowStorage(input: input))] },
        .passing(AdminRoutes.backup) { input, _ in [.backup(input)] },
        .passing(AdminRoutes.acceptTime) { input, _ in
            let last: ShowStorage = ShowStorage(input: input)
            return [.run(TellEveryGroup(.expiry(.acceptTime), as: .acceptTime, then: last))]
        },
        .operation(ShowChat.self), .operation(ShowStorage.self), .operation(Purge.self),
    ]
}

/// A chat as this node's own replica has it. To compare replicas, operators ask each node.
struct ShowChat: AdminOperation {
    static let route = AdminRoutes.chat
    let input: ChatID
    private var isRetry = false

    init(input: ChatID) { self.input = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let group = Self.group(of: input, on: node)
        guard
            case .description(let found)? = node.replicas.answer(.describe(chat: input), of: group)
        else {
            // Try once more: a follower learns of a commit a moment after the client has got its
            // answer.
            if !isRetry, node.replicas.hasReplica(of: group), !node.replicas.isLeader(of: group) {
                var again = self
                again.isRetry = true
                return [.runSoon(again)]
            }
            return [
                .respond(
                    .refusal(404, "not_found", "no replica of chat \(input.digits) on this node"))
            ]
        }
        var status = ChatStatus(
            chat: input, kind: found.kind, title: found.title,
            shard: node.tables.partitions.shard(of: input), group: group, node: node.plan.node)
        status.head = found.head
        status.ord = found.ord
        status.digest = found.digest
        status.membersVersion = found.membersVersion
        status.members = found.members
        // Only this node's replica is asked, so that the command also works without a majority.
        let accounts = node.tables.accounts.accountsGroup(of: input)
        status.external = node.replicas.withMembership(of: accounts) { $0.externalID(of: input) }
        return [respond(status)]
    }

    /// The group to read the chat from. After a split, the chat is in the parent's replica until
    /// this node has created the successor's.
    private static func group(of chat: ChatID, on node: borrowing NodeInstance) -> ReplicaGroupID {
        let (serving, replicas) = (node.group(of: chat), node.replicas)
        guard !replicas.hasReplica(of: serving) else { return serving }
        let parent = node.tables.groups.map(\.id).first { group in
            replicas.end(of: group)?.successors.contains { $0.group == serving } == true
        }
        return parent ?? serving
    }
}

struct ShowStorage: AdminOperation {
    static let route = AdminRoutes.storage
    let input: NoInput
    /// Set in the answer to a purge that has kept expired messages, because this node has recent
    /// clock readings of too few nodes to be sure of the time.
    fileprivate var lacksClocks = false

    init(input: NoInput) { self.input = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        var status = StorageStatus(
            node: node.plan.node, space: node.storage.space, history: node.history,
            replicas: node.replicas, repairs: node.repairs)
        status.lacksClocks = lacksClocks
        return [respond(status)]
    }
}

/// Orders all message groups to purge. Expired messages are destroyed only up to the time that the
/// clocks of most nodes have reached, so that one wrong clock cannot destroy them early.
struct Purge: AdminOperation {
    static let route = AdminRoutes.purge
    let input: NoInput
    /// How many more times the operation waits for a group to adopt the current retention.
    private var waitsLeft = 10

    init(input: NoInput) { self.input = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        if let group = Self.groupWithOldRetention(on: node) { return [wait(for: group)] }
        var (command, last) = (MessageCommand.purge, ShowStorage(input: input))
        if let time = node.peers.reachedTime(at: moment) {
            command = .expiry(.purge(ExpiryOrder(through: time, graceSeconds: nil)))
        } else {
            last.lacksClocks = true
        }
        return [.run(TellEveryGroup(command, as: .purge, then: last))]
    }

    /// A message group that does not follow the current retention yet. A purge right after
    /// `clusterctl set` must wait for it, or it would destroy messages by the old value.
    private static func groupWithOldRetention(on node: borrowing NodeInstance) -> ReplicaGroupID? {
        let (seconds, replicas) = (node.limits.retentionSeconds, node.replicas)
        return node.tables.partitions.messageGroups.first { group in
            replicas.loggedRules(of: group).map { $0.limits.retentionSeconds != seconds } == true
        }
    }

    private func wait(for group: ReplicaGroupID) -> AdminDirective {
        guard waitsLeft > 0 else {
            let message = "\(group) does not follow the new retention yet; try again"
            return .respond(.refusal(503, "not_ready", message))
        }
        var again = self
        again.waitsLeft -= 1
        return .runSoon(again)
    }
}
