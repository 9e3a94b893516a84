import Base
import ChatWire
import ClusterRequests
import HTTPWire
import MembershipWire
import Testing

@Suite("The refusal of a call that revokes tokens")
struct HeldRefusalTests {
    private var rig = Rig()
    private let client: ConnectionID

    /// Ada removes a device that is gone, as after an attempt that ended with `timeout`.
    init() throws {
        let ada = Rig.user(0)
        client = rig.connect()
        try rig.request(.delete, "/v1/devices/6", token: Rig.token(ada), on: client)
        rig.answer(.membership(.refused(.notFound)))
        let (early, questions) = (try rig.response(on: client), rig.asked.map(\.question))
        #expect(early == nil)
        try #require(questions == [.lookUp(.awaitRevocations(RevocationScope(ada)))])
    }

    @Test mutating func `is sent when all nodes know of the last revocation`() throws {
        rig.answer(.found(.revokedAt(LogIndex(4))))
        #expect(try rig.response(on: client)?.status == 404)
    }

    @Test mutating func `gives way to a timeout if the leader cannot confirm that`() throws {
        rig.answer(.failed(.timeout))
        let response = try #require(try rig.response(on: client))
        #expect(try ErrorReport(decoding: response.body).code == .timeout)
    }
}
