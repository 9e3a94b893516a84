import Base
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("The query that waits for revocations")
struct AwaitRevocationsTests {
    private let query = MembershipQuery.awaitRevocations(.allPartitions)

    @Test("names the group's last revocation, also after a restart")
    func lastIndex() throws {
        var registry = try Registry(users: 2)
        #expect(try registry.ask(query) == .revokedAt(.zero))
        _ = try registry.change(2, .removeDevices)
        #expect(try registry.change(1, .removeDevices) == .revoked(at: LogIndex(4)))
        #expect(try registry.change(1, .removeDevice(DeviceID(9))) == .refused(.notFound))
        for copy in [registry, try registry.restored()] {
            #expect(try copy.ask(query) == .revokedAt(LogIndex(4)))
        }
    }

    @Test("goes to the group that has revoked the user's tokens, or to all groups")
    func reach() throws {
        var cluster = SplitRegistry()
        for _ in 0..<2 { try cluster.split(0) }
        for user in try cluster.register(0..<6) {
            let reply = try cluster.decide(.account(AccountCommand(user, .removeDevices)))
            let index = try #require(reply.revocation)
            cluster.exchanges = []
            #expect(
                try cluster.lookUp(.awaitRevocations(RevocationScope(user))) == .revokedAt(index))
            let home = cluster.groups[cluster.place(of: PartitionID.inAccounts(user))]
            #expect(cluster.exchanges.map(\.group) == [home.share.group])
        }
        cluster.exchanges = []
        _ = try cluster.lookUp(query)
        #expect(cluster.exchanges.map(\.group) == cluster.groups.map(\.share.group))
    }

    @Test("has an answer that a leader can tell from all other results")
    func tag() throws {
        let bytes = MembershipAnswer.revokedAt(LogIndex(7)).encoded()
        #expect(MembershipAnswer.revocation(in: bytes) == LogIndex(7))
        let others = [
            Bytes(), bytes.slice(0..<1), MembershipReply.revoked(at: LogIndex(7)).encoded(),
            MembershipAnswer.revocations(through: LogIndex(7), isDone: true, []).encoded(),
        ]
        for other in others { #expect(MembershipAnswer.revocation(in: other) == nil) }
        // A reply with this tag would ask for more bytes, or need none.
        let failure = #expect(throws: DecodeFailure.self) {
            try MembershipReply(decoding: bytes.slice(0..<1))
        }
        guard case .invalid = failure else {
            Issue.record("a reply has the tag of revokedAt")
            return
        }
    }
}
