import Testing

@Suite struct NodeRuleTests {
    private func extending(_ name: String, lines: Int = 1) -> SourceFile {
        let body = String(repeating: "    func a() {}\n", count: lines)
        return SourceFile(
            path: "Sources/Node/ClusterNode/\(name).swift",
            text: "extension NodeInstance {\n\(body)}")
    }

    @Test("only listed files extend the node, and only so far")
    func extensions() {
        #expect(NodeRules.findings(in: [extending("NodeInstance+Dispatch")]).isEmpty)
        #expect(NodeRules.findings(in: [extending("NodeInstance+Another")]).count == 1)
        let long = extending("NodeInstance+Dispatch", lines: NodeRules.linesMaximum)
        #expect(NodeRules.findings(in: [long]).count == 1)
    }

    @Test("the node's module has a limit, and its tests do not count")
    func moduleSize() {
        let text = String(repeating: "\n", count: NodeRules.moduleLinesMaximum)
        let full = SourceFile(path: "Sources/Node/ClusterNode/A.swift", text: text)
        let more = SourceFile(path: "Sources/Node/ClusterNode/Admin/B.swift", text: "\n")
        let test = SourceFile(path: "Tests/Swift/Node/ClusterNodeTests/B.swift", text: "\n")
        #expect(NodeRules.moduleSize(of: [full, test]).isEmpty)
        #expect(NodeRules.moduleSize(of: [full, more]).count == 1)
    }

    @Test("the extensions of the other large types have limits too")
    func typeSizes() {
        for (name, maximum) in NodeRules.largeTypes {
            let findings = [maximum, maximum + 1].map { lines in
                let text = "extension \(name) {\n" + String(repeating: "a\n", count: lines - 1)
                return NodeRules.typeSizes(in: [SourceFile(path: "Sources/A/B.swift", text: text)])
            }
            #expect(findings.map(\.count) == [0, 1])
        }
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
