import AdminWire
import Base
import HTTPWire
import SystemIO

/// Reads the data of one user through the admin ports.
struct ExportCalls {
    /// How long a call is repeated while nodes are down or a group has no leader.
    private static let retryMaximum = Duration.seconds(15)

    let user: UserID
    private let endpoints: AdminEndpoints
    /// The place of the node that answered last.
    private var current = 0

    init(_ endpoints: AdminEndpoints, for user: UserID) {
        (self.endpoints, self.user) = (endpoints, user)
    }

    /// The JSON that the user would get for this `GET`; nil if it is not found.
    mutating func get(_ target: String) throws(ControlFailure) -> JSONValue? {
        guard let body = try view(ViewQuery(target, as: user)) else { return nil }
        return try Self.parse(body, from: "GET \(target)")
    }

    /// Some bytes of a file, and none from its end on. Nil if the user cannot see it.
    mutating func read(_ id: AttachmentID, from offsetBytes: Int) throws(ControlFailure) -> Bytes? {
        try view(ViewQuery("/v1/attachments/\(id.text)", as: user, offsetBytes: offsetBytes))
    }

    /// Nil if the leader of the cursor's group runs an earlier version.
    mutating func entries(from cursor: EntriesCursor?) throws(ControlFailure) -> EntriesPage? {
        let answer = try ask(AdminRoutes.userEntries(EntriesQuery(of: user, from: cursor)))
        do throws(AdminCallFailure) {
            return try answer.shape(EntriesPage.self)
        } catch {
            if case .refused(409, let refusal) = error,
                refusal.code == EntriesPage.earlierLeaderCode
            {
                return nil
            }
            throw error.asControlFailure("the entries of \(user): ")
        }
    }

    static func parse(_ bytes: Bytes, from source: String) throws(ControlFailure) -> JSONValue {
        do throws(JSONFailure) {
            return try JSONValue.parse(bytes)
        } catch { throw .bad("\(source): the answer is no JSON: \(error)") }
    }

    private mutating func view(_ query: ViewQuery) throws(ControlFailure) -> Bytes? {
        let answer = try ask(AdminRoutes.userView(query))
        do throws(AdminCallFailure) {
            let body = try answer.body()
            return try answer.outcome.get().status == 204 ? nil : body
        } catch { throw error.asControlFailure("GET \(query.target): ") }
    }

    /// The first answer that another node or a later try would not improve.
    private mutating func ask<Answer>(
        _ call: AdminCall<Answer>
    ) throws(ControlFailure) -> NodeAnswer {
        let deadline = SystemClock.instant() + Self.retryMaximum
        var earlierCount = 0
        while true {
            guard let answer = try endpoints.ask(endpoints.nodes[current], call) else {
                throw .unreachable("there is no node to ask")
            }
            let status: Int? =
                if case .success(let response) = answer.outcome { response.status } else { nil }
            if let status, status != 404, status != 429, status < 500 { return answer }
            earlierCount = status == 404 ? earlierCount + 1 : 0
            guard earlierCount < endpoints.nodes.count else {
                throw .bad("the nodes run an earlier version: export with its clusterctl")
            }
            guard SystemClock.instant() < deadline else { return answer }
            current = (current + 1) % endpoints.nodes.count
            try pause(.milliseconds(200))
        }
    }
}
