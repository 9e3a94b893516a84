import Coordination
import Base
import Testing
import ZooKeeperWire

@Suite("Access control")
struct AccessTests {
    static let bobs = [AccessEntry.of("digest", "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=")]
    static func address(_ text: Bytes) -> AccessIdentity {
        AccessIdentity(scheme: "ip", id: text)
    }

    @Test("duplicates are removed, and auth stands for all proved identities but the address")
    func fixed() throws {
        var tree = TestTree(sessions: 1)
        let entry = AccessEntry.of("ip", "10.0.0.0/8", .read)
        tree.create("/twice", access: [entry, entry] + AccessEntry.openToAll)
        #expect(
            try tree.machine.access(at: "/twice", for: []).entries
                == [entry] + AccessEntry.openToAll)
        let identities: [AccessIdentity] = [Self.address("10.0.0.1"), .bob, .eve]
        #expect(
            tree.create("/auth", access: [.of("auth", "", .read)], as: identities)
                == .created("/auth"))
        #expect(
            try tree.machine.access(at: "/auth", for: [.superuser]).entries == [
                AccessEntry(permissions: .read, identity: .bob),
                AccessEntry(permissions: .read, identity: .eve),
            ])
        #expect(
            tree.create("/ip", access: [.of("auth", "")], as: [Self.address("10.0.0.1")])
                == .refused(.invalidACL))
    }

    @Test("each operation needs permission, creating and deleting on the parent")
    func permissions() throws {
        var tree = TestTree(sessions: 1)
        tree.create("/b", access: Self.bobs)
        tree.create("/b/x", as: [.bob])
        let none = tree.machine
        #expect(tree.error { _ = try none.stat(at: "/b", for: []) } == .noAuth)
        #expect(tree.error { _ = try none.data(at: "/b", for: [.eve]) } == .noAuth)
        #expect(tree.error { _ = try none.children(at: "/b", for: []) } == .noAuth)
        #expect(tree.error { _ = try none.access(at: "/b", for: []) } == .noAuth)
        #expect(tree.error { _ = try none.descendantsCount(at: "/b", for: []) } == .noAuth)
        #expect(try none.descendantsCount(at: "/b", for: [.eve, .bob]) == 1)
        #expect(tree.create("/b/y") == .refused(.noAuth))
        #expect(tree.delete("/b/x") == .refused(.noAuth))
        #expect(tree.set("/b") == .refused(.noAuth))
        #expect(tree.setACL("/b", Self.bobs) == .refused(.noAuth))
        let check = MultiOperation.check(CheckRequest(path: "/b"))
        #expect(tree.multi([check]) == .multi([.failed(.noAuth)]))
        // The child's own ACL is open, but deleting the child needs permission on the parent.
        #expect(try tree.machine.data(at: "/b/x", for: []).data == "")
        #expect(tree.delete("/b/x", as: [.bob]) == .deleted)
        #expect(tree.create("/b/x", as: [.superuser]) == .created("/b/x"))
        #expect(tree.multi([check], as: [.superuser]) == .multi([.checked]))
    }

    @Test("clients without admin permission see digests without hashes")
    func masked() throws {
        var tree = TestTree(sessions: 1)
        let entries = [
            AccessEntry.of("digest", "bob:hash", .all), .of("world", "anyone", .read),
        ]
        tree.create("/m", access: entries)
        let shown = [AccessEntry.of("digest", "bob:x", .all), .of("world", "anyone", .read)]
        #expect(try tree.machine.access(at: "/m", for: []).entries == shown)
        let bob = AccessIdentity(scheme: "digest", id: "bob:hash")
        #expect(try tree.machine.access(at: "/m", for: [bob]).entries == entries)
        tree.create("/admin", access: [.of("digest", "bob:hash", .admin)])
        #expect(
            try tree.machine.access(at: "/admin", for: [bob]).entries
                == [.of("digest", "bob:hash", .admin)])
    }

    static let addresses: [(Bytes, Bytes, Bool)] = [
        ("127.0.0.1", "127.0.0.1", true), ("127.0.0.1", "127.0.0.2", false),
        ("10.1.0.0/16", "10.1.255.9", true), ("10.1.0.0/16", "10.2.0.1", false),
        ("10.1.2.3/0", "9.9.9.9", true), ("192.168.4.0/22", "192.168.7.1", true),
        ("192.168.4.0/22", "192.168.8.1", false), ("fe80::/10", "fe80::1", true),
        ("::1", "0:0:0:0:0:0:0:1", true), ("::/0", "127.0.0.1", false),
        ("2001:db8::ff00:42", "2001:0DB8:0:0:0:0:ff00:42", true),
    ]

    @Test("an address block allows the addresses in it", arguments: addresses.indices)
    func blocks(row: Int) throws {
        let (block, address, isAllowed) = Self.addresses[row]
        var tree = TestTree(sessions: 1)
        #expect(tree.create("/ip", access: [.of("ip", block)]) == .created("/ip"))
        let error = tree.error {
            _ = try tree.machine.data(at: "/ip", for: [Self.address(address)])
        }
        #expect(error == (isAllowed ? nil : .noAuth))
    }

    static let noAddresses: [Bytes] = [
        "", "1.2.3.4.5", "256.1.1.1", "1.2.3.x", "1..2.3", "1.2.3.4/", "1.2.3.4/x", "::1::", ":",
        ":::", "1:2:3:4:5:6:7", "1:2:3:4:5:6:7:8:9", "12345::", "::/129", "g::", "::1.2.3.4",
    ]

    @Test("an invalid address is refused", arguments: noAddresses)
    func noAddress(text: Bytes) {
        var tree = TestTree(sessions: 1)
        #expect(tree.create("/ip", access: [.of("ip", text)]) == .refused(.invalidACL))
    }

    @Test("each change contains the ACLs of the znode and its parent at that moment")
    func changes() {
        var tree = TestTree(sessions: 1)
        tree.create("/b", access: Self.bobs)
        tree.multi(
            [
                .create(CreateRequest(path: "/b/x", data: "", mode: .persistent)),
                .delete(DeleteRequest(path: "/b/x")), .delete(DeleteRequest(path: "/b")),
            ], as: [.bob])
        let changes = tree.effects.compactMap { effect -> ZnodeChange? in
            if case .changed(let change) = effect { change } else { nil }
        }
        #expect(changes.map(\.kind) == [.created, .deleted, .deleted])
        #expect(changes.allSatisfy { $0.zxid == tree.machine.zxid })
        #expect(changes[1].access.allows(.read, for: []))
        #expect(!changes[1].parentAccess.allows(.read, for: []))
        #expect(changes[1].parentAccess.allows(.read, for: [.bob]))
        #expect(!changes[2].access.allows(.read, for: [.eve]))
        #expect(changes[2].parentAccess == .open)
    }
}
