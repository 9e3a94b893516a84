import ClusterNode
import NodeReplicas
import Testing

@Suite struct NodeSizeTests {
    /// The compiler writes code that copies and destroys each field, wherever it copies a node.
    @Test("large components lie on the heap, so the node's value stays small")
    func size() {
        #expect(MemoryLayout<NodeInstance>.size <= 8_192)
        #expect(MemoryLayout<ReplicaSet>.size <= 256)
    }
}
