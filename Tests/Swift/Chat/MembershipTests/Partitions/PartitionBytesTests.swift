import Base
import Membership
import MembershipWire
import TestSupport
import Testing

/// The bytes are those of a real history, damaged or sent to the wrong group.
@Suite("Any bytes in a group with some of the partitions")
struct PartitionBytesTests {
    /// Groups in which cross-partition commands are queued.
    private func crowd(seed: UInt64) throws -> Crowd {
        var crowd = try Crowd(seed: seed)
        try crowd.run(100) { $0.call() }
        try crowd.abandonCalls(20)
        var seen: Set<SplitRegistry.Exchange> = []
        crowd.cluster.exchanges.removeAll { !seen.insert($0).inserted }
        return crowd
    }

    private func disturb(_ registry: inout Registry, with crowd: inout Crowd, count: Int) throws {
        let exchanges = crowd.cluster.exchanges
        for _ in 0..<count {
            let exchange = exchanges[crowd.values.random.below(exchanges.count)]
            let noise = Bytes([exchange.request[0]] + crowd.values.bytes().array)
            for bytes in [crowd.values.damaged(exchange.request), exchange.request, noise] {
                if exchange.isCommand {
                    _ = try MembershipReply(decoding: registry.apply(bytes: bytes))
                } else {
                    _ = try MembershipAnswer(decoding: registry.machine.answer(bytes))
                }
            }
        }
    }

    @Test("lead to a reply or an answer, and to a state that restores", arguments: partitionSeeds)
    func commands(seed: UInt64) throws {
        var crowd = try crowd(seed: seed)
        // A whole group gets them too, and each group gets those of the others.
        var cluster = seed % 4 == 0 ? SplitRegistry() : crowd.cluster
        for place in cluster.groups.indices.prefix(3).reversed() {
            try disturb(&cluster.groups[place].registry, with: &crowd, count: 400)
            try cluster.restart(place)
            try cluster.split(place)
        }
    }

    @Test(
        "are restored or refused, and a restored group continues", .needsOptimizer,
        arguments: partitionSeeds)
    func snapshots(seed: UInt64) throws {
        var crowd = try crowd(seed: seed)
        let registries = crowd.cluster.groups.map(\.registry)
        var registry = try #require(registries.max { $0.index < $1.index })
        let bytes = registry.machine.snapshot.encode()
        #expect(TotalityTests.restore(bytes)?.partitions == registry.machine.partitions)
        for _ in 0..<60 {
            #expect(
                TotalityTests.restore(bytes.slice(0..<crowd.values.random.below(bytes.count)))
                    == nil)
            guard let machine = TotalityTests.restore(crowd.values.damaged(bytes)) else { continue }
            registry.machine = machine
            try disturb(&registry, with: &crowd, count: 20)
        }
    }
}
