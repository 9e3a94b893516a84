import AdminWire
import Base
import Testing

@Suite("The address of a new node")
struct NodeAdditionTests {
    @Test("is written as nodes write their own")
    func address() throws {
        let addition = NodeAddition(host: "fd00::4", zone: "a", peerPort: 1, adminPort: 2)
        #expect([addition.peerAddress, addition.adminAddress] == ["[fd00::4]:1", "[fd00::4]:2"])
        #expect(try NodeAddition.decode(addition.encoded()) == addition)
    }

    @Test(
        "is refused if no node could have it",
        arguments: [
            ("", "", 1), ("a b", "", 1), ("a\n", "", 1),
            (String(repeating: "a", count: 254), "", 1),
            ("a", String(repeating: "z", count: 254), 1), ("a", "", 0),
        ] as [(String, String, UInt16)])
    func refused(host: String, zone: String, port: UInt16) {
        let addition = NodeAddition(host: host, zone: zone, peerPort: port, adminPort: 2)
        #expect(throws: AdminFailure.self) { try NodeAddition.decode(addition.encoded()) }
    }
}
