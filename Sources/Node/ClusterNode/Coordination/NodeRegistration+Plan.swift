import Base
import Placement
import Settings

extension NodeRegistration {
    /// A registration from the configuration file's description of a node. The registration is the
    /// content of the znode with which a running node announces itself.
    init(_ node: NodeDescription, version: String, incarnation: Incarnation) {
        self.init(host: node.host, zone: node.zone, incarnation: incarnation, roles: node.roles)
        clientURL = node.clientURL
        peerAddress = node.peerAddress
        coordinationAddress = node.coordinationAddress ?? ""
        adminAddress = node.adminAddress
        self.version = version
    }

    /// What this node writes into `/rookery/nodes/<id>`. Its host and addresses are empty if the
    /// plan does not describe it. `files` has hashes of the settings and secrets that must be equal
    /// on all nodes.
    init(of plan: NodePlan, incarnation: Incarnation) {
        self =
            plan.nodes.first { $0.id == plan.node }.map {
                NodeRegistration($0, version: plan.version, incarnation: incarnation)
            } ?? NodeRegistration(host: "", zone: "", incarnation: incarnation)
        formats = plan.formats
        files = FileHashes(of: plan)
        accounts = AccountRules(plan.settings.gateway)
    }
}

extension AccountRules {
    init(_ settings: GatewaySettings) {
        self.init(
            isRegistrationOpen: settings.isRegistrationOpen, reach: settings.reach.rawValue,
            hasDirectory: settings.hasDirectory)
    }
}
