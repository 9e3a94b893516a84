import Base
import Placement
import Testing

@Suite("Voters in zones and on hosts")
struct VoterSpreadTests {
    /// One letter for each node. Without `hosts`, each node has its own.
    private func nodes(_ zones: String, hosts: String = "123456789") -> [PlacementNode] {
        zip(UInt16(1)..., zip(zones, hosts)).map {
            PlacementNode(id: NodeID($0), host: "\($1.1)", zone: "\($1.0)")
        }
    }

    @Test(
        "count their pairs, and name the domains that have half of them",
        arguments: [
            ("abc", "123", [0, 0], ""), ("aab", "123", [1, 0], "zone a"),
            ("aaa", "112", [3, 1], "host 1, zone a"), ("aabbc", "12345", [2, 0], ""),
            ("aabc", "1234", [1, 0], "zone a"), ("a", "1", [0, 0], "node n1, host 1, zone a"),
        ])
    func spread(zones: String, hosts: String, pairs: [Int], needed: String) {
        let spread = VoterSpread(nodes(zones, hosts: hosts))
        #expect([spread.colocatedPairs.inZone, spread.colocatedPairs.onHost] == pairs)
        let domains = FailureDomain.Kind.allCases.flatMap(spread.indispensable)
        #expect(domains.map(\.description).joined(separator: ", ") == needed)
    }

    @Test(
        "are five in the coordination group, unless three survive more",
        arguments: [
            ("a", "1", 3, 1), ("ab", "12", 1, 1), ("ab", "12", 3, 2),
            ("abcd", "1234", 1, 3), ("aabbc", "12345", 3, 5),
            ("aaabc", "12345", 3, 3), ("aaabbc", "123456", 3, 5),
            ("aaaaa", "11123", 3, 3), ("aaabb", "12345", 3, 5),
        ])
    func coordination(zones: String, hosts: String, replicas: Int, count: Int) {
        let places: [PlacementNode] = nodes(zones, hosts: hosts)
        #expect(VoterSpread.coordinationVotersCount(among: places, replicas: replicas) == count)
    }

    @Test("come to rest where no single move separates co-located voters", arguments: 1...60)
    func movesEnd(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let places = (1...UInt16(5 + random.below(5))).map {
            PlacementNode(id: NodeID($0), host: "h\(random.below(5))", zone: "z\(random.below(4))")
        }
        let ids = places.map(\.id)
        var groups = SortedMap<ReplicaGroupID, GroupAssignment>()
        for number in 100..<106 as Range<UInt32> {
            let voters = Array(ids.shuffled(using: &random).prefix(2 + random.below(4)))
            groups[ReplicaGroupID(number)] = GroupAssignment(
                epoch: 1, voters: voters, preferredLeader: voters[0])
        }
        var moves = ReplicaMoves(groups: groups, places: places)
        var movesCount = 0
        while let move = groups.keys.compactMap({ moves.spreadingMove(in: $0, to: ids) }).first
            ?? moves.balancingMove(among: groups.keys, from: ids, to: ids)
        {
            groups[move.group] = groups[move.group]?.replacing(move.from, with: move.to)
            moves = ReplicaMoves(groups: groups, places: places)
            movesCount += 1
            try #require(movesCount < 100)
        }
        for (id, assignment) in groups {
            let voters = places.filter { assignment.voters.contains($0.id) }
            for from in voters {
                for to in places where !voters.contains(to) {
                    let after = VoterSpread(voters.map { $0 == from ? to : $0 }).colocatedPairs
                    #expect(after >= moves.colocatedPairs(of: id), "\(id): \(from) to \(to)")
                }
            }
        }
    }

    @Test("avoid the target of a move that went back, until it is assigned again")
    func wayBack() throws {
        let (voters, target) = ([1, 2, 3].map { NodeID($0) }, NodeID(4))
        let back = GroupAssignment(epoch: 1, voters: voters, preferredLeader: voters[0])
            .replacing(voters[0], with: target).goingBack(to: voters, avoiding: [target])
        #expect(back.voters == voters && back.epoch == 3 && back.preferredLeader == voters[0])
        #expect(try GroupAssignment(decoding: back.encoded()).avoided == [target])
        #expect(back.led(by: voters[1]).avoided == [target])
        #expect(back.replacing(voters[1], with: target).avoided == [])
    }
}
