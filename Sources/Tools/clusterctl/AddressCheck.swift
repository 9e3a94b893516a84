import AdminWire
import Base
import Configuration

/// Checks that each admin address leads to the expected node, and that all these nodes belong to
/// one cluster. The result is cached for all requests of a command.
final class AddressCheck {
    /// The result of the first `run`; nil before it.
    private var failures: [NodeAnswer]?

    /// Throws if nodes of two clusters answer.
    ///
    /// - Returns: a failure for each address at which the wrong node of the right cluster answers.
    func run(_ client: AdminClient, on nodes: [NodeConfiguration]) throws(ControlFailure)
        -> [NodeAnswer]
    {
        if let failures { return failures }
        let answers = try client.ask(nodes, AdminRoutes.health().request)
        // `answerer` has the node id and the cluster id from the headers of a response.
        let found = answers.compactMap { answer in answer.answerer.map { (answer.node, $0) } }
        for (node, one) in found {
            guard
                let (otherNode, other) = found.first(where: { !$0.1.clusterID.fits(one.clusterID) })
            else { continue }
            throw .bad(
                "nothing was done, because the addresses lead to two clusters: \(node.id) has the"
                    + " cluster id \(one.clusterID), and \(otherNode.id) has \(other.clusterID)."
                    + " Stop the node that does not belong, or correct the configuration")
        }
        let wrong = found.filter { $0.id != $1.node }.map { node, answerer in
            let reason = "\(answerer.node) answers at the address of \(node.id)"
            return NodeAnswer(node: node, outcome: .failure(.notReached(reason)))
        }
        failures = wrong
        return wrong
    }
}
