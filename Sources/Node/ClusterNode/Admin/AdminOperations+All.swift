import Admin
import AdminWire
import Base

/// The table of all routes of the admin port, each with the operation that serves it.
extension AdminOperations {
    /// Most routes are wrapped in `AwaitFormat`, which refuses them while the cluster's format is
    /// too old for this program to serve.
    static let all: [ServedRoute] =
        (monitoring + cluster + growth + storage + chats + users + [.operation(MakeResetLink.self)]
        + apps + rebuilds + bucket + bucketChecks).map { route in
            forAnyFormat.contains(route.path)
                ? route : route.wrapped { AwaitFormat(then: $0) }
        }

    /// The routes that also work while the cluster has an old format: those that an operator needs
    /// to understand and to carry out the upgrade. An empty node has no format at all.
    private static let forAnyFormat: [AdminPath] =
        monitoring.map(\.path) + [
            AdminRoutes.status.path, AdminRoutes.nodes.path, AdminRoutes.groups.path,
            AdminRoutes.shards.path, AdminRoutes.ring.path, AdminRoutes.placement.path,
            AdminRoutes.upgrade.path, AdminRoutes.beginUpgrade.path, AdminRoutes.finishUpgrade.path,
            AdminRoutes.settings.path, AdminRoutes.znode.path, AdminRoutes.sessions.path,
            AdminRoutes.roster.path, AdminRoutes.storage.path, AdminRoutes.foundCluster.path,
        ]

    package static var paths: [AdminPath] { all.map { $0.path } }

    /// Returns who may make this request, which has no body.
    package static func access(method: String, target: String) throws(AdminAnswer)
        -> AdminPath.Access
    {
        try find(method: method, target: target, body: Bytes(), among: all).access
    }
}
