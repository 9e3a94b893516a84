import AdminWire
import Base
import Configuration

/// A node's answer about the cluster's tables, which it has read from the coordination tree.
protocol TableResponse: AdminShape {
    var node: NodeID { get }
    var isFenced: Bool { get }
    /// The paths of the znodes that the node could not decode.
    var undecodable: [String] { get }
    /// Grows with every change of the tables, so the answer with the largest version is the newest.
    var version: UInt64 { get }
}

extension RingStatus: TableResponse {
    var version: UInt64 { epoch.rawValue }
}

extension PlacementStatus: TableResponse {
    /// The sum of the versions (epochs) of the partition map and of each group's assignment. A
    /// damaged table may contain huge ones, so the sum saturates.
    var version: UInt64 {
        groups.reduce(partitionsEpoch) { sum, group in
            let (next, isOver) = sum.addingReportingOverflow(group.assignment?.epoch ?? 0)
            return isOver ? .max : next
        }
    }
}

/// The tables as several nodes report them, and the best answer: the newest one of a node that is
/// not fenced.
struct TableResponses<Response: TableResponse> {
    let responses: NodeResponses<Response>
    /// Nil if no node answered.
    let best: Response?

    init(_ endpoints: AdminEndpoints, _ call: AdminCall<Response>) throws(ControlFailure) {
        responses = NodeResponses(try endpoints.askAll(call)) {
            answer throws(AdminCallFailure) in
            try answer.shape(Response.self)
        }
        var best: Response?
        for (_, response) in responses.answered {
            guard let earlier = best else {
                best = response
                continue
            }
            if Self.rank(earlier) < Self.rank(response) { best = response }
        }
        self.best = best
    }

    private static func rank(_ response: Response) -> (Int, UInt64) {
        (response.isFenced ? 0 : 1, response.version)
    }

    /// Prints which nodes did not answer, are fenced or have older tables, and which tables could
    /// not be decoded.
    func writeErrors(to console: inout some Console) {
        responses.writeErrors(to: &console)
        for (node, response) in responses.answered {
            let name = "node \(node.id.digits)"
            if response.isFenced {
                console.writeError("\(name) is fenced: its tables may be out of date")
            } else if let best, response.version < best.version {
                console.writeError("\(name) has older tables")
            }
            for path in response.undecodable {
                console.writeError(
                    "\(name) cannot decode \(Table.printable(path)) and uses its previous value")
            }
        }
    }

    /// `bad` if the tables shown may be out of date or differ from those in the coordination tree.
    var status: ControlStatus {
        guard let best else { return responses.status }
        return best.isFenced || !best.undecodable.isEmpty ? .bad : .good
    }
}
