import Admin
import AdminWire
import Base
import ClusterRequests
import MembershipWire
import Monitoring

extension AdminOperations {
    /// The routes about nodes, groups, tables and the coordination tree. A route made with
    /// `passing` only returns directives, and the node does the rest.
    static let cluster: [ServedRoute] = [
        .passing(AdminRoutes.status) { _, _ in [.report] },
        .passing(AdminRoutes.changeGroup) { input, _ in [.changeGroup(input.subject, input.body)] },
        .passing(AdminRoutes.znode) { input, _ in [.readTree(.znode(input))] },
        .passing(AdminRoutes.sessions) { _, _ in [.readTree(.sessions)] },
        .operation(FoundCluster.self),
        .operation(ListNodes.self), .operation(ListGroups.self), .operation(ListShards.self),
        .operation(ShowRing.self), .operation(ShowRingOwner.self), .operation(ShowPlacement.self),
        .operation(ShowUpgrade.self), .operation(ShowSettings.self), .operation(ChangeSetting.self),
        .passing(AdminRoutes.beginUpgrade) { input, _ in [.upgrade(.begin, input)] },
        .passing(AdminRoutes.finishUpgrade) { input, _ in [.upgrade(.finish, input)] },
    ]
}

/// Takes the order of `clusterctl cluster init`. The response does not wait for the cluster.
struct FoundCluster: AdminOperation {
    static let route = AdminRoutes.foundCluster
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        guard node.isEmpty else {
            let message = "this node belongs to a cluster already"
            return [.respond(.refusal(409, "cluster_exists", message))]
        }
        return [.foundCluster, respond(NodeStatus(of: node, at: moment))]
    }
}

struct ListNodes: AdminOperation {
    static let route = AdminRoutes.nodes
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [respond([NodeStatus(of: node, at: moment)])]
    }
}

/// Lists this node's replicas. On request each gets a digest, which is a hash of its whole state,
/// so that operators can compare replicas. The node keeps the digests for its later status reports.
struct ListGroups: AdminOperation {
    static let route = AdminRoutes.groups
    let input: GroupsQuery

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        if input.wantsDigests { return [.digestGroups] }
        let groups = GroupStatus.list(
            node.replicas, plan: node.plan, tables: node.tables, at: moment.monotonic)
        return [respond(groups)]
    }
}

struct ListShards: AdminOperation {
    static let route = AdminRoutes.shards
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let status = ShardStatus.list(
            node.replicas, plan: node.plan, tables: node.tables, router: node.router)
        return [respond(status)]
    }
}

struct ShowRing: AdminOperation {
    static let route = AdminRoutes.ring
    let input: RingQuery

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let status = RingStatus(
            node.plan, tables: node.tables, replicas: node.replicas, isFenced: node.isFenced,
            withRuns: input.wantsArcs)
        return [respond(status)]
    }
}

/// Tells a user's home node. If the user is given by name, the account is looked up first.
struct ShowRingOwner: AdminOperation {
    static let route = AdminRoutes.ringOwner
    let input: UserQuery

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        switch input.user {
        case .id(let user): [owner(of: user, on: node)]
        case .name: [.lookUp(input.user)]
        }
    }

    func next(_ response: ClusterResponse, on node: borrowing NodeInstance) -> [AdminDirective]? {
        guard case .found(.account(let account)) = response else { return nil }
        return [owner(of: account.user, on: node)]
    }

    private func owner(of user: UserID, on node: borrowing NodeInstance) -> AdminDirective {
        respond(
            RingOwnerStatus(
                of: user, node.plan, tables: node.tables, replicas: node.replicas,
                isFenced: node.isFenced))
    }
}

struct ShowPlacement: AdminOperation {
    static let route = AdminRoutes.placement
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let status = PlacementStatus(
            node.plan, tables: node.tables, replicas: node.replicas, router: node.router,
            isFenced: node.isFenced)
        return [respond(status)]
    }
}

struct ShowUpgrade: AdminOperation {
    static let route = AdminRoutes.upgrade
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        var status: UpgradeStatus = node.upgradeStatus
        status.lacksTrustedNetworks = node.vitals.lacksTrustedNetworks
        return [respond(status)]
    }
}

struct ShowSettings: AdminOperation {
    static let route = AdminRoutes.settings
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [respond(SettingsStatus(node.plan, tables: node.tables, isFenced: node.isFenced))]
    }
}

struct ChangeSetting: AdminOperation {
    static let route = AdminRoutes.changeSetting
    let input: SettingsStatus.Setting

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        // Whether a new number of replicas is possible depends on the nodes, so first ask each for
        // its status report (a survey).
        guard input.key == SettingsStatus.replicasKey else { return [.changeSetting(input)] }
        return [.survey(GiveOrder(.replicas(input.value), at: moment))]
    }
}
