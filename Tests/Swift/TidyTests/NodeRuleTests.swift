import Testing

@Suite struct NodeRuleTests {
    @Test(
        "only listed files extend a large type",
        arguments: [
            ("NodeInstance", "Dispatch"), ("GatewayInstance", "Fence"),
            ("MembershipMachine", "Outbox"),
        ])
    func extensions(type: String, listedTopic: String) {
        let files = [listedTopic, "Another"].map {
            SourceFile(path: "Sources/A/B/\(type)+\($0).swift", text: "extension \(type) {}")
        }
        #expect(NodeRules.findings(in: files).map(\.path) == [files[1].path])
        #expect(!NodeRules.staleEntries(in: files).contains("\(type): \(listedTopic)"))
        #expect(NodeRules.staleEntries(in: []).contains("\(type): \(listedTopic)"))
    }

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
