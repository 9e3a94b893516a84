import Base
import Foundation
import Membership
import TestSupport
import Testing

/// A history of three groups, with the other recordings of format 3. Each line has a group and its
/// state, or a command or query and the response. Format 3 is released, so the file never changes.
@Suite("Recorded bytes of groups with some of the partitions")
struct RecordedPartitionsTests {
    private static let file = URL(
        filePath: Repository.path("Tests/Swift/Node/ClusterNodeTests/Formats")
    )
    .appending(path: "3/partition-history.txt")

    /// The tags of chat lists, both queries of recipients, and the directory. Their answers follow
    /// the present rules, whichever rules the group has.
    private static let laterAnswered: [String] = ["06", "13", "78", "6002"]

    @Test("lead to the same replies, answers and states")
    func replay() throws {
        var registries: [Substring: Registry] = [:]
        var statesCount = 0
        for line in try String(contentsOf: Self.file, encoding: .utf8).split(separator: "\n") {
            let words = line.split(separator: " ")
            let bytes = try #require(HexDigits.decode(words[2]))
            var registry = registries.removeValue(forKey: words[1]) ?? Registry()
            switch words[0] {
            case "first":
                let group = ReplicaGroupID(try #require(UInt32(words[1])))
                registry.machine = try MembershipMachine(group: group, restoring: bytes)
                registry.index = try #require(UInt64(words[3]))
                registry.upgrade()
            case "command":
                let reply = registry.apply(bytes: bytes)
                try #require(reply == HexDigits.decode(words[3]), "\(line)")
            case "query":
                if Self.laterAnswered.contains(where: { words[2].hasPrefix($0) }) { break }
                try #require(
                    registry.machine.answer(bytes) == HexDigits.decode(words[3]), "\(line)")
            default:
                #expect(registry.machine.snapshot.encode() == bytes)
                statesCount += 1
            }
            registries[words[1]] = registry
        }
        #expect(statesCount == 3)
    }
}
