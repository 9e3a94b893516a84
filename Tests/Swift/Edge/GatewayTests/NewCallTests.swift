import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Testing

/// A call of the newest format. It keeps these tests meaningful while no real call has `since`.
private struct Novelty: ClientOperations.Operation {
    static let endpoint = Endpoint(
        "GET /v1/novelties/{id}", .user, onBehalf: .needs(.read), audit: .never,
        since: Feature(since: .newest))
    static let contract = Contract("showNovelty", answers: [204: .nothing])
    static let revokesTokens = false
    let isOwnAffair = false
    let hasChangedNothing = false

    init(_ request: OperationRequest) {}
    static func unavailableFields(for request: OperationRequest) -> [String] { [] }

    func start() -> Step { .ask(.lookUp(.counts)) }
    func next(_ answer: ClusterResponse) -> Step? { nil }
    func next(_ result: OperationWorkResult) -> Step? { nil }
    func next(_ token: RefreshToken) -> Step? { nil }
    func next(_ secret: InviteSecret) -> Step? { nil }
}

@Suite("Calls that need the newest format")
struct NewCallTests {
    enum Transport: CaseIterable { case http, frame }

    private static let table = OperationTable([Novelty.self] + OperationTable.standard.types)
    private static let newCalls = table.types.map { $0.endpoint }.filter { $0.since != nil }
        .map(\.description)

    /// Makes a call. Returns its error if it has ended without a request to the cluster.
    private func refusal(of call: String, by transport: Transport, in format: ClusterFormat) throws
        -> ErrorReport?
    {
        var rig = Rig()
        (rig.gateway.calls, rig.gateway.format) = (Self.table, format)
        let parts = call.split(separator: " ").map(String.init)
        let target = parts[1].split(separator: "/").map { $0.hasPrefix("{") ? "/4" : "/\($0)" }
            .joined()
        switch transport {
        case .http:
            let (client, method) = (rig.connect(), try #require(HTTPMethod(rawValue: parts[0])))
            try rig.request(method, target, token: Rig.token(Rig.user(0)), on: client)
            guard rig.asked.isEmpty, let response = try rig.response(on: client),
                response.status >= 400
            else { return nil }
            return try ErrorReport(decoding: response.body)
        case .frame:
            let client = try rig.session(Rig.user(0))
            _ = try rig.frames(on: client)
            rig.asked = []
            rig.text(
                #"{"op":"call","id":2,"method":"\#(parts[0])","path":"\#(target)"}"#, on: client)
            guard rig.asked.isEmpty, case .error(_, let report)? = try rig.frames(on: client).first
            else { return nil }
            return report
        }
    }

    /// This also fails for a `since` that every served format has. Delete that argument.
    @Test(arguments: newCalls, Transport.allCases)
    func `a new call is unknown until the upgrade is finished`(call: String, by way: Transport)
        throws
    {
        let message = "unknown operation: \(call), until the cluster's upgrade is finished"
        let early = try refusal(of: call, by: way, in: .oldestServed)
        #expect(early == ErrorReport(.unknownOperation, message))
        #expect(try refusal(of: call, by: way, in: .newest)?.code != .unknownOperation)
    }

    @Test(arguments: Transport.allCases)
    func `other calls are served during an upgrade`(by way: Transport) throws {
        #expect(try refusal(of: "PUT /v1/blocks/99", by: way, in: .oldestServed) == nil)
    }

    @Test func `an operator's view of a user waits for the upgrade too`() {
        var view = UserView(of: UserID(3), target: "/v1/novelties/4", offsetBytes: 0)
        let time = WallTime(milliseconds: 0)
        guard
            case .refused(404, "unknown_op", _) = view.start(
                at: time, in: .oldestServed, among: Self.table),
            case .ask(.lookUp(.counts)) = view.start(at: time, in: .newest, among: Self.table)
        else {
            Issue.record("the view must refuse the call in the older format only")
            return
        }
    }
}
