import Base
import Gateway
import HTTPWire
import Settings
import Testing

@Suite("Limits of addresses and users")
struct SharedLimitTests {
    @Test func `a network has so many connections, and gets closed ones back`() throws {
        var rig = Rig { $0.connectionsPerAddressMaximum = 2 }
        let clients = ["2001:db8::1", "2001:db8::2", "2001:db8::3", "192.0.2.1"].map {
            rig.connect(from: $0)
        }
        #expect(try rig.response(on: clients[2])?.status == 429)
        rig.act { $0.clientClosed(clients[0], at: $1, into: &$2) }
        _ = rig.connect(from: "2001:db8::4")
        #expect(rig.closed == [clients[2]])
    }

    @Test func `a user has so many sessions`() throws {
        var rig = Rig { $0.sessionsPerUserMaximum = 2 }
        let clients = try [0, 0, 0, 1].map { try rig.session(Rig.user($0)) }
        #expect(rig.closed == [clients[2]])
    }

    @Test(arguments: [true, false])
    func `new connections bring no new requests`(isPerUser: Bool) throws {
        var rig = Rig {
            $0.requestsPerUserPerSecond = isPerUser ? 1 : 0
            $0.requestsPerAddressPerSecond = isPerUser ? 0 : 1
        }
        func status(_ number: Int) throws -> Int? {
            let client = rig.connect(from: "192.0.2.\(number)")
            try rig.request(.get, "/v1/gateway", token: Rig.token(Rig.user(number)), on: client)
            return try rig.response(on: client)?.status
        }
        #expect(try [1, 1, 1, 1, 2].map(status) == [200, 200, 200, 429, 200])
        rig.pass(.seconds(1))
        #expect(try [1, 1].map(status) == [200, 429])
    }

    @Test func `frames count for their user`() throws {
        var rig = Rig { $0.requestsPerUserPerSecond = 1 }
        for _ in 0..<4 { rig.text(#"{"op":"ping"}"#, on: try rig.session(Rig.user(0))) }
        #expect(rig.gateway.counters.limited == 1)
    }
}
