import Base
import Foundation
import Membership
import TestSupport
import Testing

/// A history of three groups, with the other recordings of format 3. Each line has a group and its
/// state, or a command or query and the response. `REWRITE=1` records another history; commit only
/// a difference that you can explain.
@Suite("Recorded bytes of groups with some of the partitions")
struct RecordedPartitionsTests {
    private static let file = URL(
        filePath: Repository.path("Tests/Swift/Node/ClusterNodeTests/Formats")
    )
    .appending(path: "3/partition-history.txt")

    /// The tags of chat lists, both queries of recipients, and the directory. Their answers follow
    /// the present rules, whichever rules the group has.
    private static let laterAnswered: [String] = ["06", "13", "78", "6002"]

    private func record() throws {
        var crowd = try Crowd(seed: 1)
        crowd.groupsMaximum = 3
        crowd.cluster.exchanges = []
        func states(_ kind: String) -> [String] {
            crowd.cluster.groups.map { group in
                let state = HexDigits.encode(group.registry.machine.snapshot.encode())
                return "\(kind) \(group.share.group.rawValue) \(state) \(group.registry.index)"
            }
        }
        var lines = states("first")
        try crowd.run(150) { $0.call() }
        for query in crowd.values.questions(at: WallTime(milliseconds: crowd.cluster.now)) {
            _ = try crowd.cluster.lookUp(query)
        }
        try crowd.abandonCalls(12)
        var seen: Set<SplitRegistry.Exchange> = []
        for each in crowd.cluster.exchanges where each.isCommand || seen.insert(each).inserted {
            let bytes = "\(HexDigits.encode(each.request)) \(HexDigits.encode(each.response))"
            lines.append("\(each.isCommand ? "command" : "query") \(each.group.rawValue) \(bytes)")
        }
        let text = (lines + states("last")).map { $0 + "\n" }.joined()
        try text.write(to: Self.file, atomically: true, encoding: .utf8)
    }

    @Test("lead to the same replies, answers and states")
    func replay() throws {
        if ProcessInfo.processInfo.environment["REWRITE"] == "1" { try record() }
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
