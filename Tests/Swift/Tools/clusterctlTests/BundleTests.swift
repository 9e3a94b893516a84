import AdminWire
import Base
import SystemIO
import clusterctl
import Testing

/// `Tests/Nodes/test_clusterctl.py` looks for planted marks in the bundle of real nodes.
struct BundleTests {
    private static var script: [String: [AdminResponder.Reply]] {
        var node = NodeStatus(
            node: NodeID(1), pid: 7, url: "https://MARK", state: .ready, incarnation: Incarnation(3)
        )
        node.problems = ["MARK"]
        let status = StatusReport(cluster: "MARK", node: node, groups: [])
        let storage = #"{"node":1,"new":{"count":5,"on":true,"state":"MARK","list":["MARK",2]}}"#
        let metrics = #"""
            # HELP rookery_gaps_total MARK
            rookery_requests_total{route="GET /v1/chats/{id}",status="200"} 3.0
            rookery_hook_waiting{hook="MARK"} 1.0
            rookery_refused_total{code="timeout",new="MARK \",code=\"a"} 2.0
            MARK 4.0
            """#
        return [
            "GET /admin/v1/status": [.init(body: status.encoded())],
            "GET /admin/v1/storage": [.init(body: Bytes(storage))],
            "GET /metrics": [.init(body: Bytes(metrics))],
        ]
    }

    @Test("texts and labels that are not listed stay out, also those of a later version")
    func takesListedTexts() throws {
        let result = try TestCluster([Self.script, nil]).run("bundle", "-")
        #expect(result.status == .good && !result.output.contains("MARK"))
        let bundle = try JSONValue.parse(Bytes(result.output))
        let node = try #require(bundle["nodes"]?.array?.first)
        #expect(node["status"]?["node"]?["state"] == "ready")
        #expect(node["storage"]?["new"] == ["count": 5, "on": true, "list": [.null, 2]])
        let samples: JSONValue = [
            #"rookery_requests_total{route="GET /v1/chats/{id}",status="200"} 3.0"#,
            "rookery_hook_waiting 1.0", "rookery_refused_total 2.0",
        ]
        #expect(node["metrics"] == samples)
        let missing = try #require(bundle["missing"]?.array)
        #expect(missing.contains("n2") && missing.contains("roster of n1"))
        #expect(result.errors.contains("warning: n2: "))
    }

    @Test("a bundle replaces no file, and needs a node that answers")
    func refuses() throws {
        let cluster = try TestCluster([Self.script, nil])
        let before = try cluster.folder.read("cluster.json5")
        #expect(cluster.run("bundle", cluster.config).status == .usage)
        #expect(try cluster.folder.read("cluster.json5") == before)
        let path = cluster.folder.path(of: "bundle.json")
        #expect(cluster.run("bundle", path, "--node", "2").status == .unreachable)
        #expect(try !cluster.folder.names().contains("bundle.json"))
    }
}
