import AdminWire
import Base
import Configuration

/// The decoded answers of several nodes, and the failures of the others.
struct NodeResponses<Value> {
    /// Ascending by node.
    let answered: [(node: NodeConfiguration, value: Value)]
    /// Ascending by node.
    let failed: [(node: NodeConfiguration, failure: AdminCallFailure)]

    /// - Parameter read: decodes one answer.
    init(
        _ answers: [NodeAnswer],
        _ read: (NodeAnswer) throws(AdminCallFailure) -> Value
    ) {
        var answered: [(node: NodeConfiguration, value: Value)] = []
        var failed: [(node: NodeConfiguration, failure: AdminCallFailure)] = []
        for answer in answers {
            do throws(AdminCallFailure) {
                answered.append((answer.node, try read(answer)))
            } catch {
                failed.append((answer.node, error))
            }
        }
        self.answered = answered
        self.failed = failed
    }

    /// The nodes without a usable answer, including those that have refused the request.
    var down: [NodeID] { failed.map(\.node.id) }

    /// Prints why nodes did not answer.
    func writeErrors(to console: inout some Console) {
        for (node, failure) in failed { console.writeError("node \(node.id.digits): \(failure)") }
    }

    /// The exit status of a command that needs at least one answer.
    var status: ControlStatus {
        guard answered.isEmpty else { return .good }
        return failed.allSatisfy(\.failure.isUnreachable) ? .unreachable : .bad
    }
}
