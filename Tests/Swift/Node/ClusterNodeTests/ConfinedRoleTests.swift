import ClientOperations
import ClusterNode
import HTTPWire
import Settings
import TestSupport
import Testing

@Suite("Operations of an app's users")
struct ConfinedRoleTests {
    @Test("the reference lists each call whose result changes with shared_chat", .needsOptimizer)
    func table() throws {
        let free = try RoleScene()
        var confined = free
        var settings = free.cluster.nodes[0].plan.settings.gateway
        settings.reach = .sharedChat
        confined.cluster.tell(0, .settingsReloaded(settings))
        let rows = try OperationTable.endpoints.sorted().compactMap { endpoint -> String? in
            let cells = try [free, confined].map { scene in
                try [RoleScene.Role.outsider, .member, .owner].map { role in
                    let status = try scene.call(endpoint, by: role).status
                    return status < 300 ? "yes" : String(status)
                }
            }
            guard cells[0] != cells[1] else { return nil }
            return "| confined: `\(endpoint)` | \(cells[1].joined(separator: " | ")) |"
        }
        try RolesPage.expect(rows, beginningWith: "| confined: ")
    }
}
