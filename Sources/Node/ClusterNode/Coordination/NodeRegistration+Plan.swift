import Base
import Placement
import Settings

extension NodeRegistration {
    /// The registration of a node that has not registered yet, from the configuration.
    init(_ node: NodeDescription, version: String, incarnation: Incarnation) {
        self.init(host: node.host, zone: node.zone, incarnation: incarnation, roles: node.roles)
        clientURL = node.clientURL
        peerAddress = node.peerAddress
        coordinationAddress = node.coordinationAddress ?? ""
        adminAddress = node.adminAddress
        self.version = version
    }

    /// What this node writes into `/rookery/nodes/<id>`.
    init(of plan: NodePlan, incarnation: Incarnation) {
        self =
            plan.nodes.first { $0.id == plan.node }.map {
                NodeRegistration($0, version: plan.version, incarnation: incarnation)
            } ?? NodeRegistration(host: "", zone: "", incarnation: incarnation)
        formats = plan.formats
        files = FileHashes(of: plan)
    }
}
