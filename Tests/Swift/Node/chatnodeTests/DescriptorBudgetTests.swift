import Configuration
import Testing
import chatnode

@Suite("Descriptors")
struct DescriptorBudgetTests {
    @Test(
        "are left for files, other nodes and operators, whatever the limit",
        arguments: [(100, 1), (200, 1), (1_024, 3), (20_000, 13), (1_000_000, 100)])
    func division(_ limit: Int, _ nodes: Int) {
        let budget = DescriptorBudget(limit: limit, otherNodes: nodes - 1)
        let connections = budget.clientsMaximum + budget.adminsMaximum + budget.peersMaximum
        #expect(budget.clientsMaximum > 0)
        #expect(limit - connections >= 48)
        // Two channels to each, also while a new connection replaces an old one.
        #expect(budget.peersMaximum >= 4 * (nodes - 1))
        #expect(budget.adminsMaximum >= 8)
    }

    @Test("are set aside for each push provider", arguments: [(200, 4), (1_000_000, 256)])
    func pushing(_ limit: Int, _ connections: Int) {
        let budget = DescriptorBudget(limit: limit, otherNodes: 2, providersCount: 3)
        let others = budget.clientsMaximum + budget.adminsMaximum + budget.peersMaximum
        #expect(budget.pushConnectionsMaximum == connections)
        #expect(budget.clientsMaximum > 0)
        #expect(limit - others >= 48 + 3 * 2 * connections)
    }

    @Test("may be too few for any client")
    func tooFew() {
        #expect(DescriptorBudget(limit: 64, otherNodes: 2).clientsMaximum == 0)
    }

    @Test("are left for the other ports when one is full", arguments: NodePort.allCases)
    func reserves(full: NodePort) {
        let budget = DescriptorBudget(limit: 200, otherNodes: 2)
        var counts = ConnectionCounts()
        for host in ["a", "b"] {
            while counts.hasRoom(on: full, for: host, in: budget) {
                counts.change(full, of: host, by: 1)
            }
        }
        #expect(
            NodePort.allCases.filter { !counts.hasRoom(on: $0, for: "c", in: budget) } == [full])
    }

    @Test("of clients are lent to refused connections, but at most half of them")
    func refused() {
        let budget = DescriptorBudget(limit: 200, otherNodes: 2)
        var counts = ConnectionCounts()
        while counts.hasRoomForRefused(in: budget) { counts.refused += 1 }
        #expect(counts.refused == budget.clientsMaximum / 2)
        #expect(NodePort.allCases.allSatisfy { counts.hasRoom(on: $0, for: "a", in: budget) })
        var clients = 0
        while counts.hasRoom(on: .client, for: "a", in: budget) {
            counts.change(.client, of: "a", by: 1)
            clients += 1
        }
        #expect(clients + counts.refused <= budget.clientsMaximum)
    }

    @Test("are left for other hosts", arguments: [NodePort.peer, .admin])
    func hosts(port: NodePort) {
        let budget = DescriptorBudget(limit: 200, otherNodes: 2)
        var counts = ConnectionCounts()
        while counts.hasRoom(on: port, for: "a", in: budget) { counts.change(port, of: "a", by: 1) }
        #expect(counts.hasRoom(on: port, for: "b", in: budget))
        counts.change(port, of: "a", by: -1)
        #expect(counts.hasRoom(on: port, for: "a", in: budget))
    }
}
