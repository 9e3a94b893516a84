public import Base
public import ChatSchema
import ChatTypes
public import ChatWire

/// All operations of the HTTP API. `call` frames use the same table.
public struct OperationTable: Sendable {
    /// The place of an operation in `endpoints`.
    public typealias Route = UInt8

    /// The table that nodes serve.
    public static let standard: OperationTable = OperationTable(all)

    package let types: [any Operation.Type]
    /// The endpoints of `types`, cached because asking a type for its endpoint copies it.
    private let rows: [Endpoint]

    package init(_ types: [any Operation.Type]) {
        (self.types, rows) = (types, types.map { $0.endpoint })
    }

    private static let all: [any Operation.Type] =
        appOperations + accountOperations + profileOperations + chatOperations + readOperations
        + postOperations + accessOperations
        + groupOperations + deviceOperations + pushOperations
        + friendOperations + consentOperations + keyPackageOperations
        + ownDataOperations + pollOperations + attachmentOperations

    private static let accessOperations: [any Operation.Type] =
        sessionOperations + passwordOperations + addressOperations + factorOperations
        + identityOperations

    /// The routes, such as `PUT /v1/chats/{id}/members/{id}`. The first route that matches a
    /// request is used.
    public static var endpoints: [String] { all.map { $0.endpoint.description } }

    /// The descriptions from which the OpenAPI document is made.
    public static var calls: [DescribedCall] {
        zip(standard.rows, all).map { row, type in
            let right: KeyRight? = if case .needs(let right) = row.onBehalf { right } else { nil }
            var call = DescribedCall(
                row.description, needsToken: row.access == .user, right: right, type.contract)
            call.namesIgnoredFields = type.namesIgnoredFields
            return call
        }
    }

    /// The longest path with its query. A longer one matches no operation.
    private static let targetBytesMaximum = 8 << 10

    public struct Match: Sendable {
        public let type: any Operation.Type
        public let route: Route
        /// The variable parts of the path, in order.
        public let ids: [Bytes]
        public let query: Query
    }

    public func find(method: Bytes, target: Bytes) -> Match? {
        guard target.count <= Self.targetBytesMaximum else { return nil }
        let parts = target.cut(at: UInt8(ascii: "?"))
        guard parts.before.count >= 4, parts.before.slice(0..<4).equals("/v1/") else { return nil }
        let path = parts.before.suffix(from: 4).split(at: UInt8(ascii: "/"), maximum: 6)
        let query: Query = Query(parts.after ?? Bytes())
        for route in rows.indices where rows[route].segments.count == path.count {
            guard rows[route].method == method, let ids = rows[route].match(path) else { continue }
            if let name = rows[route].requiredParameter, !query.has(name) { continue }
            return Match(
                type: types[route], route: Route(route), ids: ids, query: query)
        }
        return nil
    }
}
