import Base
import CoordinationService
import Testing
import ZooKeeperWire

@Suite("Quotas")
struct QuotaTests {
    @Test("soft limits warn, and hard limits refuse once all nodes know them")
    func formats() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        for path: ZnodePath in ["/a", "/zookeeper/quota/a", "/zookeeper/quota/a/zookeeper_limits"] {
            _ = try ensemble.create(path, data: "count=1;countHardLimit=1", from: client)
        }
        #expect(ensemble.nodes[0].observations.isEmpty)
        #expect(try ensemble.create("/a/b", from: client)?.body == .path("/a/b"))
        #expect(ensemble.nodes[0].observations == [.quotaExceeded("/a")])
        ensemble.nodes[0].service.format = .second
        #expect(try ensemble.create("/a/c", from: client)?.error == .quotaExceeded)
    }
}
