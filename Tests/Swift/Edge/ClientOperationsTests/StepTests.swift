import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import Testing

@Suite("An operation without a gateway")
struct StepTests {
    @Test func `asks a group, and ends with its answer`() throws {
        var block = try operation("PUT /v1/blocks/7")
        let command = AccountCommand(caller, .block(UserID(7)))
        #expect(block.start().request == .decide(.account(command)))
        #expect(block.next(.membership(.recorded))?.result == .noContent)
    }

    @Test func `explains a refusal that it does not handle itself`() throws {
        var block = try operation("PUT /v1/blocks/7")
        _ = block.start()
        let report = ErrorReport(.notFound, "user or chat not found")
        #expect(block.next(.membership(.refused(.notFound)))?.result == .refused(report))
    }

    @Test func `leaves a failure of the cluster to its caller`() throws {
        var block = try operation("PUT /v1/blocks/7")
        _ = block.start()
        #expect(block.next(.failed(.noQuorum)) == nil)
    }
}

extension Step {
    var request: ClusterRequest? { if case .ask(let request) = self { request } else { nil } }
    var result: OperationResult? { if case .end(let result) = self { result } else { nil } }
}
