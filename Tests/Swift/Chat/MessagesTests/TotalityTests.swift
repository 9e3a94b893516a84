import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Any bytes")
struct TotalityTests {
    @Test("lead to a reply or an answer", arguments: Array<UInt64>(1...20))
    func commands(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        var group = TestGroup()
        for _ in 0..<300 {
            if values.random.chance(0.05) { group.now = [0, .max, .min][values.random.below(3)] }
            let command = values.command().encoded()
            for bytes in [command, values.damaged(command), values.bytes()] {
                _ = try MessageReply(decoding: group.apply(bytes: bytes))
            }
            let query = values.query().encoded()
            for bytes in [query, values.damaged(query), values.bytes()] {
                _ = try MessageAnswer(decoding: group.machine.answer(bytes))
            }
        }
        #expect(try group.restored().machine.digest == group.machine.digest)
    }

    @Test("that are no command or query are refused as undecodable")
    func undecodable() throws {
        var group = TestGroup()
        #expect(try MessageReply(decoding: group.apply(bytes: [9])) == .refused(.undecodable))
        #expect(
            try MessageAnswer(decoding: group.machine.answer([])) == .refused(.undecodable))
    }

    /// A state with all kinds of content.
    static func full() throws -> TestGroup {
        var group = try TestGroup(users: [1, 2, 3])
        for sender: UInt64 in [1, 2, 3, 1, 1] { _ = try group.post(by: sender, seen: 1) }
        _ = try group.change(2, .leave(UserID(3)))
        _ = try group.change(3, .role(UserID(2), .admin))
        try group.mark(user: 2, delivered: 6, read: 4)
        return group
    }

    static func restore(_ bytes: Bytes) -> MessageMachine? {
        let result = Result {
            try MessageMachine(
                group: ReplicaGroupID(1), restoring: bytes)
        }
        switch result {
        case .success(let machine): return machine
        case .failure: return nil
        }
    }

    @Test(
        "are restored or refused, and a restored machine continues",
        arguments: Array<UInt64>(1...12))
    func snapshots(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        let bytes = try Self.full().machine.snapshot.encode()
        for _ in 0..<60 {
            let damaged = values.damaged(bytes)
            guard let machine = Self.restore(damaged) else { continue }
            // The minute from which format 1 keeps ids is written anew.
            #expect(machine.snapshot.encode().count == damaged.count)
            var group = TestGroup()
            group.machine = machine
            for _ in 0..<20 {
                _ = try MessageReply(decoding: group.apply(bytes: values.command().encoded()))
                _ = try MessageAnswer(decoding: group.machine.answer(values.query().encoded()))
            }
            for sender: UInt64 in [1, 2, 3] { _ = try group.post(by: sender, seen: 9) }
        }
    }

    @Test("that are a shortened snapshot are refused")
    func cutSnapshots() throws {
        let bytes = try Self.full().machine.snapshot.encode()
        #expect(Self.restore(bytes) != nil)
        for count in stride(from: 0, to: bytes.count, by: 7) {
            #expect(Self.restore(bytes.slice(0..<count)) == nil)
        }
        #expect(Self.restore(Bytes(bytes.array + [0])) == nil)
    }

    @Test("with a turned bit in an entry do not pass its digest")
    func digestGuardsHistory() throws {
        var group = try TestGroup(users: [1])
        let text: Bytes = "a text that the snapshot contains once"
        _ = try group.post(text, by: 1)
        var array = group.machine.snapshot.encode().array
        let needle = text.array
        let start = try #require(
            array.indices.first { array[$0...].starts(with: needle) })
        array[start] ^= 1
        #expect(Self.restore(Bytes(array)) == nil)
    }
}
