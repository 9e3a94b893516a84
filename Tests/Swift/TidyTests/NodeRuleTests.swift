import Testing

@Suite struct NodeRuleTests {
    @Test("a route without an operation is found")
    func routes() {
        let routes = SourceFile(
            path: "Sources/API/AdminWire/AdminRoutes.swift",
            text: "static let ring = a\nstatic let keys = b")
        let served = SourceFile(
            path: "Sources/Node/ClusterNode/Admin/A.swift",
            text: "static let route = AdminRoutes.ring")
        #expect(NodeRules.unservedRoutes(in: [routes, served]).map(\.line) == [2])
    }
}
