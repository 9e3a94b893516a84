import Admin
import AdminWire
import Base
import HTTPWire
import Testing

@Suite("Requests for digests that overlap")
struct DigestRequestTests {
    @Test func `those that arrive during a job share the next one`() {
        let (first, second, third) = (ConnectionID(1), ConnectionID(3), ConnectionID(5))
        var requests = DigestRequests()
        requests.add(first)
        var began: [Bool] = [requests.beginJob()]
        requests.add(second)
        requests.add(third)
        began.append(requests.beginJob())
        var answered: [[ConnectionID]] = [requests.endJob()]
        began.append(requests.beginJob())
        answered.append(requests.endJob())
        began.append(requests.beginJob())
        #expect(began == [true, false, true, false])
        #expect(answered == [[first], [second, third]])
    }

    @Test func `each gets the digests of all replicas`() throws {
        var cluster = try Cluster()
        _ = try cluster.register("anna")
        let request = AdminRoutes.groups(GroupsQuery(digests: true)).request
        let sockets = [try cluster.begin(request, at: 0), try cluster.begin(request, at: 0)]
        _ = cluster.run { cluster in sockets.allSatisfy { cluster.sent[$0.connection] != nil } }
        for socket in sockets {
            let response = try #require(try cluster.answer(on: socket))
            let groups = try GroupStatus.decodeList(response.body)
            #expect(groups.count == cluster.groups.count)
            #expect(groups.allSatisfy { $0.digest != nil })
        }
    }
}
