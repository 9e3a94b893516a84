import Admin
import AdminWire
import Base
import Placement
import Testing

struct ExportPlaceTests {
    private let before = PartitionMap.balanced(shardsCount: 2)
    private let successors = [
        GroupShare(ReplicaGroupID(2_000), partitions: 512..<768),
        GroupShare(ReplicaGroupID(2_001), partitions: 768..<1_024),
    ]

    @Test("the cursor of an ended group goes on in the successor that has its place")
    func ended() throws {
        let after = before.succeeded(by: successors)
        let start = ExportPlace.cursor(after: before.shares[0], in: before)
        #expect(ExportPlace(of: start, in: after) == .within(successors[0]))
        let chat = try #require(
            (1...99).map { ChatID($0) }.first { after.group(of: $0) == successors[1].group })
        let inside = EntriesCursor(group: ReplicaGroupID(101), chat: chat)
        #expect(ExportPlace(of: inside, in: after) == .within(successors[1]))
        #expect(ExportPlace.cursor(after: before.shares[1], in: after) == nil)
    }

    @Test("a node that has not heard of the split does not read the parent from its start")
    func ahead() {
        let cursor = ExportPlace.cursor(after: successors[0], in: before.succeeded(by: successors))
        #expect(ExportPlace(of: cursor, in: before) == .ahead)
    }
}
