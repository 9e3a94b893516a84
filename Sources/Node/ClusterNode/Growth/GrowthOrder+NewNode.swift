import Admin
import AdminWire
import Base
import Controller
internal import NodeRoster
import Placement
import Settings

/// An operator's order to add a node, which reserves an id for the node's address. Planning an
/// order gives the writes to the coordination group, and the answer to the operator.
extension GrowthOrder {
    /// The plan for a repeated order, if a node already has this address; otherwise nil. It writes
    /// nothing and so needs no quorum. That matters if the node has lost its disk, and the
    /// coordination group has no majority until it returns.
    static func planRepeat(of addition: NodeAddition, _ facts: GrowthFacts) -> Plan? {
        let listed = facts.knownRoster.filter { $0.value.state != .gone }.map {
            NodeDescription($0, $1)
        }
        let onlyInFile = facts.tables.nodes.filter { facts.knownRoster[$0.id] == nil }
        let address = addition.peerAddress.lowercased()
        return (listed + onlyInFile).first { $0.peerAddress.lowercased() == address }.map {
            let state = RosterNode.State(facts.knownRoster[$0.id]?.state ?? .active)
            let answer = NodeAdded(node: $0.id, state: state, outcome: .unchanged)
            return Plan(operations: [], answer: answer.encoded(), result: .unchanged)
        }
    }

    /// Reserves the next free id. Two concurrent orders choose the same id, but only one of them
    /// can create the znode with that node's record. The other is planned again.
    static func plan(_ addition: NodeAddition, _ facts: GrowthFacts) throws(Refusal) -> Plan {
        let tables = facts.tables
        guard tables.nodes.count < Limits.nodesMaximum(in: tables.format) else {
            throw Refusal("limit_reached", "\(NodeRefusal.full)")
        }
        // A voter of the cluster's first configuration has no record until it starts, but its id is
        // taken.
        let voters = tables.groups.flatMap(\.voters) + tables.voters.values.joined()
        let taken = facts.knownRoster.keys + tables.nodes.map(\.id) + facts.alive + voters
        let highest = taken.max() ?? facts.node
        guard highest.rawValue < .max else {
            throw Refusal(
                "limit_reached", "no id follows \(highest): choose an unused one yourself")
        }
        let node = NodeID(highest.rawValue + 1)
        var record = NodeRecord.reserved
        (record.host, record.zone) = (addition.host, addition.zone)
        (record.peerAddress, record.adminAddress) = (addition.peerAddress, addition.adminAddress)
        return Plan(
            operations: [tables.writing(record.encoded(), to: RookeryPaths.record(of: node))],
            answer: NodeAdded(node: node, state: .active, outcome: .done).encoded(), result: .done)
    }
}
