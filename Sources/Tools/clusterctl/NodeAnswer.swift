import AdminWire
import Base
import Configuration
import HTTPWire
import SystemIO

/// One node's response, or why there is none.
struct NodeAnswer {
    let node: NodeConfiguration
    let outcome: Result<HTTPResponse, AdminCallFailure>

    /// The node id and cluster id in the response's headers. Nil if there are none.
    var answerer: Answerer? {
        guard case .success(let response) = outcome else { return nil }
        return Answerer(
            node: response.headers[Answerer.nodeHeader],
            clusterID: response.headers[Answerer.clusterIDHeader])
    }

    /// What the node's own clock showed, in whole seconds. Nil without a response.
    var time: WallTime? {
        guard case .success(let response) = outcome else { return nil }
        return response.headers["Date"].flatMap(WallTime.init(httpDate:))
    }

    /// Turns the answer into a failure if it is from the wrong node or from another cluster.
    func checked(against id: ClusterID) -> NodeAnswer {
        guard let answerer, answerer.node != node.id || !answerer.clusterID.fits(id) else {
            return self
        }
        let reason =
            "\(node.adminHost):\(node.adminPort) answers as \(answerer.node) with the cluster id"
            + " \(answerer.clusterID), and not as \(node.id)"
            + (id == .unknown ? "" : " with \(id)")
        return NodeAnswer(node: node, outcome: .failure(.noAnswer(reason)))
    }

    /// Decodes the body as the JSON object `Shape`.
    ///
    /// - Parameter status: an error status whose body has the same shape as a success.
    func shape<Shape: AdminShape>(
        _ type: Shape.Type = Shape.self, alsoWith status: Int? = nil
    ) throws(AdminCallFailure) -> Shape {
        try read(alsoWith: status) { bytes throws(AdminFailure) in try Shape.decode(bytes) }
    }

    func list<Shape: AdminShape>(
        of type: Shape.Type = Shape.self
    ) throws(AdminCallFailure) -> [Shape] {
        try read { bytes throws(AdminFailure) in try Shape.decodeList(bytes) }
    }

    /// The body of a successful response.
    func body() throws(AdminCallFailure) -> Bytes { try read { $0 } }

    private func read<Value>(
        alsoWith status: Int? = nil, _ decode: (Bytes) throws(AdminFailure) -> Value
    ) throws(AdminCallFailure) -> Value {
        let response = try outcome.get()
        return try AdminCallFailure.read(
            status: response.status, body: response.body, alsoWith: status, decode)
    }
}
