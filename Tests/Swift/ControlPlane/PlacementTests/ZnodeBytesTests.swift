import Placement
import TestSupport
import Testing
import Base

private func scattered(seed: UInt64, epoch: UInt64 = 9) -> Ring {
    var random = SeededRandom(seed: seed)
    let owners = (0..<16_384).map { _ in NodeID(UInt16(1 + random.below(60_000))) }
    return Ring(epoch: RingEpoch(epoch), owners: owners)
}

/// Decodes truncated, damaged and random bytes. None may trap, and truncated or extended ones must
/// be refused.
private func checkDamagedBytes<Value: Equatable>(
    _ bytes: Bytes, _ read: (Bytes) throws(DecodeFailure) -> Value
) {
    var random = SeededRandom(seed: 11)
    for _ in 0..<300 {
        let cut = bytes.slice(0..<random.below(bytes.count))
        #expect(throws: DecodeFailure.self) { _ = try read(cut) }
        var flipped = bytes.array
        flipped[random.below(flipped.count)] ^= UInt8(1 << random.below(8))
        do throws(DecodeFailure) { _ = try read(Bytes(flipped)) } catch { continue }
    }
    #expect(throws: DecodeFailure.self) { _ = try read(Bytes(bytes.array + [0])) }
    for _ in 0..<500 {
        let noise = Bytes((0..<random.below(80)).map { _ in UInt8(random.below(4)) })
        do throws(DecodeFailure) { _ = try read(noise) } catch { continue }
    }
}

@Suite struct ZnodeBytesTests {
    @Test("a ring's size grows with its runs up to that of its table")
    func ringSizes() throws {
        let few = Ring.balanced(over: (1...5).map { NodeID($0) }, epoch: RingEpoch(3))
        #expect(few.encoded().count == 11 + 5 * 4)
        #expect(try Ring(decoding: few.encoded()) == few)
        let many = scattered(seed: 1)
        #expect(many.encoded().count == Ring.encodedBytesMaximum)
        #expect(Ring.encodedBytesMaximum <= 40 << 10)
        #expect(try Ring(decoding: many.encoded()) == many)
    }

    @Test("a ring's bytes match the module's page")
    func ringBytes() {
        let ring = Ring.balanced(over: [NodeID(1), NodeID(0x0203)], epoch: RingEpoch(0x0405))
        #expect(
            ring.encoded().array == [
                1, 5, 4, 0, 0, 0, 0, 0, 0, 2, 0, 1, 0, 0, 0x20, 3, 2, 0, 0x20,
            ])
    }

    @Test("invalid bytes of a ring are refused without a trap", .needsOptimizer)
    func ringNoise() {
        let ring = Ring.balanced(over: (1...7).map { NodeID($0) }, epoch: RingEpoch(3))
        checkDamagedBytes(ring.encoded()) { bytes throws(DecodeFailure) in try Ring(decoding: bytes)
        }
        #expect(throws: DecodeFailure.self) { try Ring(decoding: Bytes()) }
        var last = ring.encoded().array
        for index in 1...8 { last[index] = 0xFF }
        #expect(throws: DecodeFailure.self) { try Ring(decoding: Bytes(last)) }
    }

    @Test("a delta leads from its ring to the next, and fails on any other", arguments: 1...10)
    func deltas(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let old = Ring.balanced(over: (1...5).map { NodeID($0) }, epoch: RingEpoch(6))
        var owners = old.owners
        for _ in 0..<random.below(200) {
            owners[random.below(owners.count)] = NodeID(UInt16(random.below(9)))
        }
        let new = Ring(epoch: RingEpoch(7), owners: owners)
        let delta = RingDelta(from: old, to: new)
        #expect(delta.arcsCount == old.arcsMoved(to: new))
        #expect(delta.encoded().count == delta.encodedBytes)
        let read = try RingDelta(decoding: delta.encoded())
        #expect(read == delta)
        #expect(try old.applying(read) == new)
        #expect(throws: RingDeltaFailure.startsElsewhere(wanted: RingEpoch(7), found: RingEpoch(6)))
        {
            try new.applying(read)
        }
        checkDamagedBytes(delta.encoded()) { bytes throws(DecodeFailure) in
            try RingDelta(decoding: bytes)
        }
    }

    @Test("a partition map round-trips", arguments: [1, 3, 8, 1_024])
    func partitions(shardsCount: Int) throws {
        let map = PartitionMap.balanced(shardsCount: shardsCount)
        #expect(try PartitionMap(decoding: map.encoded()) == map)
        checkDamagedBytes(map.encoded()) { bytes throws(DecodeFailure) in
            try PartitionMap(decoding: bytes)
        }
    }

    @Test("a group's assignment is readable JSON")
    func groups() throws {
        let assignment = GroupAssignment(
            epoch: 3, voters: [NodeID(3), NodeID(1), NodeID(2)], preferredLeader: NodeID(2))
        #expect(assignment.encoded().text == #"{"epoch":3,"voters":[1,2,3],"leader":2}"#)
        #expect(try GroupAssignment(decoding: assignment.encoded()) == assignment)
        checkDamagedBytes(assignment.encoded()) { bytes throws(DecodeFailure) in
            try GroupAssignment(decoding: bytes)
        }
    }

    @Test(
        "an invalid assignment is refused",
        arguments: [
            "", "[]", "{", #"{"epoch":1,"voters":[],"leader":1}"#,
            #"{"epoch":1,"voters":[1,1],"leader":1}"#, #"{"epoch":1,"voters":[1,2],"leader":3}"#,
            #"{"epoch":-1,"voters":[1],"leader":1}"#, #"{"epoch":1,"voters":[65536],"leader":1}"#,
            #"{"epoch":1,"voters":[1,"2"],"leader":1}"#, #"{"voters":[1],"leader":1}"#,
            #"{"epoch":9223372036854775807,"voters":[1],"leader":1}"#,
            #"{"epoch":1,"voters":[1,2,3,4,5,6,7,8],"leader":1}"#,
        ])
    func wrongGroups(text: String) {
        #expect(throws: DecodeFailure.self) { try GroupAssignment(decoding: Bytes(text)) }
    }

    @Test("a node's registration round-trips, and unknown keys and roles are ignored")
    func registrations() throws {
        var node = NodeRegistration(host: "h1", zone: "a", incarnation: Incarnation(.max))
        node.clientURL = "http://127.0.0.1:8081"
        node.isDraining = true
        #expect(try NodeRegistration(decoding: node.encoded()) == node)
        let newer =
            #"{"host":"h","zone":"z","incarnation":"7","weight":50,"roles":["gateway","x"],"y":1}"#
        let read = try NodeRegistration(decoding: Bytes(newer))
        #expect(read.roles == [.gateway] && read.weight == 50 && !read.isDraining)
        let brief = try NodeRegistration(
            decoding: Bytes(#"{"host":"h","zone":"z","incarnation":"7"}"#))
        #expect(brief.roles == NodeRole.allCases)
        #expect(brief.weight == RingNode.weightOrdinary)
        checkDamagedBytes(node.encoded()) { bytes throws(DecodeFailure) in
            try NodeRegistration(decoding: bytes)
        }
    }
}

@Suite struct WrongRegistrationTests {
    @Test(
        "an invalid registration is refused",
        arguments: [
            "", "null", "[]", "{}", #"{"host":"h","zone":"z"}"#,
            #"{"host":1,"zone":"z","incarnation":"7"}"#,
            #"{"host":"h","zone":"z","incarnation":"-7"}"#,
            #"{"host":"h","zone":"z","incarnation":"18446744073709551616"}"#,
            #"{"host":"h","zone":"z","incarnation":"7","weight":65536}"#,
            #"{"host":"h","zone":"z","incarnation":"7","weight":"1"}"#,
            #"{"host":"h","zone":"z","incarnation":"7","roles":"gateway"}"#,
        ])
    func wrong(text: String) {
        #expect(throws: DecodeFailure.self) { try NodeRegistration(decoding: Bytes(text)) }
    }

    @Test("deeply nested JSON does not make the decoder trap")
    func deep() {
        for text in ["[", "{\"a\":"] {
            let bytes = Bytes(String(repeating: text, count: 200_000))
            #expect(throws: DecodeFailure.self) { try NodeRegistration(decoding: bytes) }
        }
    }
}

@Suite struct ReplicaMovesTests {
    private let places = (1...6 as ClosedRange<UInt16>).map {
        PlacementNode(id: NodeID($0), host: "h\($0)", zone: "z\($0 % 3)")
    }

    private func group(_ voters: [UInt16], leader: UInt16) -> GroupAssignment {
        GroupAssignment(
            epoch: 1, voters: voters.map { NodeID($0) }, preferredLeader: NodeID(leader))
    }

    @Test("a lost replica is replaced in the zone without other replicas")
    func zones() throws {
        var groups = SortedMap<ReplicaGroupID, GroupAssignment>()
        groups[ReplicaGroupID(1)] = group([1, 2, 3], leader: 1)
        let moves = ReplicaMoves(groups: groups, places: places)
        func newcomer(among candidates: [UInt16]) -> NodeID? {
            moves.newcomer(
                to: ReplicaGroupID(1), replacing: NodeID(1), among: candidates.map { NodeID($0) })
        }
        #expect(newcomer(among: [2, 3, 4, 5, 6]) == NodeID(4))
        #expect(newcomer(among: []) == nil && newcomer(among: [2, 3]) == nil)
        let next = try #require(groups.values.first).replacing(NodeID(1), with: NodeID(4))
        #expect(next.voters == [2, 3, 4].map { NodeID($0) })
        #expect(next.epoch == 2 && next.preferredLeader == NodeID(4))
    }

    @Test(
        "leaders spread until no node leads two groups more than another voter", arguments: 1...20)
    func leaders(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var groups = SortedMap<ReplicaGroupID, GroupAssignment>()
        for number in 0..<20 as Range<UInt32> {
            let voters = Array((1...6).map { UInt16($0) }.shuffled(using: &random).prefix(3))
            groups[ReplicaGroupID(number)] = group(voters, leader: voters.min() ?? 1)
        }
        let all = Set(places.map(\.id))
        let unable: Set<NodeID> = [NodeID(3)]
        var changes = 0
        while let change = ReplicaMoves(groups: groups, places: places).betterLeader(
            able: all.subtracting(unable), unable: unable, among: groups.keys)
        {
            groups[change.group] = change.assignment
            changes += 1
            #expect(changes <= 60)
            guard changes <= 60 else { return }
        }
        for assignment in groups.values { #expect(assignment.preferredLeader != NodeID(3)) }
        let led = { (node: NodeID) in groups.values.count { $0.preferredLeader == node } }
        for assignment in groups.values {
            for voter in assignment.voters where voter != NodeID(3) {
                #expect(led(assignment.preferredLeader) - led(voter) <= 1)
            }
        }
    }
}
