import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import LogStorage
import Settings
import TestSupport
import Testing

@Suite("Search with indexes")
struct SearchIndexTests {
    private struct Message {
        let chat: ChatID
        let seq: Int64
        var words: [String]
        var file: String?

        func matches(_ wanted: [String]) -> Bool {
            let all = words + (file.map { [$0] } ?? [])
            return wanted.dropLast().allSatisfy(all.contains)
                && all.contains { $0.hasPrefix(wanted[wanted.count - 1]) }
        }
    }

    /// Anna writes, edits and deletes in three chats. `messages` has what is left, in its order.
    private struct Story {
        var cluster: Cluster
        var random: SeededRandom
        let anna: Person
        /// He searches, and finds nothing of the chats from which Anna has removed him.
        let bert: Person
        var lost: Set<ChatID> = []
        var chats: [ChatID] = []
        var messages: [Message] = []

        init(seed: UInt64, nodesCount: Int = 1) throws {
            let plans = Cluster.plans(nodesCount, shards: 1) {
                $0.replica.sealBytes = 12_000
                $0.history.runsMerged = 2
                $0.history.stepBytes = 2_000
                $0.history.pageBlocks = 2
                $0.gateway.messagesPerSecond = 0
            }
            (cluster, random) = (try Cluster(plans: plans), SeededRandom(seed: seed))
            anna = try cluster.register("anna")
            bert = try cluster.register("bert")
            for _ in 0..<3 { chats.append(try cluster.createGroup(anna, [bert], at: 0)) }
        }

        mutating func word() -> String {
            ["ferry", "паром", "b", "extraordinary"][random.below(4)] + "\(random.below(40))"
        }

        mutating func write(_ count: Int) throws {
            for _ in 0..<count {
                let (words, file) = ([word(), word()], random.chance(0.3) ? word() : nil)
                // The dots make chunks short, so that a wrong candidate is missed.
                let text = words.joined(separator: " ") + String(repeating: ".", count: 700)
                let data = file.map { #","data":{"files":[{"name":"\#($0).jpg"}]}"# } ?? ""
                let fields = #""text":"\#(text)"\#(data)"#
                guard messages.count > 3, random.chance(0.35) else {
                    let chat = chats[random.below(chats.count)]
                    let seq = try send(fields, to: chat)
                    messages.append(Message(chat: chat, seq: seq, words: words, file: file))
                    continue
                }
                let place = random.below(messages.count)
                let old = messages[place]
                if random.chance(0.3) {
                    _ = try send(#""op":"delete","seq":\#(old.seq)"#, to: old.chat)
                    messages.remove(at: place)
                } else {
                    _ = try send(#""op":"edit","seq":\#(old.seq),\#(fields)"#, to: old.chat)
                    (messages[place].words, messages[place].file) = (words, file ?? old.file)
                }
            }
        }

        private mutating func send(_ fields: String, to chat: ChatID) throws -> Int64 {
            cluster.pass(.milliseconds(2))
            let id = try #require(try JSONValue.parse(cluster.draft(1, "a"))["client_id"]?.string)
            let body = #"{"client_id":"\#(id)",\#(fields)}"#
            let answer = try cluster.perform(
                "POST /v1/chats/\(chat.digits)/messages", body, by: anna)
            return try #require(answer["seq"]?.integer)
        }

        mutating func removeBert() throws {
            let chat = chats[random.below(chats.count)]
            _ = try cluster.perform(
                "DELETE /v1/chats/\(chat.digits)/members/\(bert.user.digits)", by: anna)
            lost.insert(chat)
        }

        mutating func expectHits(of words: [String]) throws {
            let query = words.joined(separator: " ").utf8.map { "%" + String($0, radix: 16) }
                .joined()
            var (found, cursor): ([String], String?) = ([], "")
            while let next = cursor {
                let page = try cluster.perform(
                    "GET /v1/search?limit=5&q=\(query)&cursor=\(next)", by: bert)
                for hit in page["entries"]?.array ?? [] {
                    found.append("\(hit["chat"]?.string ?? ""):\(hit["seq"]?.integer ?? 0)")
                }
                cursor = page["done"] == true ? nil : page["cursor"]?.string
            }
            let wanted = messages.reversed().filter { $0.matches(words) && !lost.contains($0.chat) }
            #expect(found == wanted.map { "\($0.chat.digits):\($0.seq)" }, "\(words)")
        }

        mutating func search() throws {
            for _ in 0..<12 {
                let message = messages[random.below(messages.count)]
                try expectHits(of: [message.file ?? message.words[1], message.words[0]])
                try expectHits(of: [String(word().dropLast(random.below(2)))])
            }
        }

        /// Without the prefix.
        func files(_ prefix: String, at node: Int = 0) -> [Substring] {
            cluster.nodes[node].files.keys.filter { $0.text.hasPrefix(prefix) }
                .map { $0.text.dropFirst(prefix.count) }
        }
    }

    @Test(.needsOptimizer, arguments: 1...4 as ClosedRange<UInt64>)
    func `equals a scan after edits, deletions, removals, purges, a split and a crash`(seed: UInt64)
        throws
    {
        var story = try Story(seed: seed)
        for round in 0..<5 {
            try story.write(50)
            if round == seed { try story.removeBert() }
            switch round {
            case 1, 4: #expect(try story.cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
            case 2:
                let order = AdminRoutes.splitGroup(ReplicaGroupID(100))
                #expect(try story.cluster.ask(order, at: 0).status == 200)
            case 3:
                story.cluster.kill(0)
                try story.cluster.start(0)
                story.cluster.pass(.seconds(10))
            default: #expect(story.files("search-").isEmpty)
            }
            try story.search()
            story.cluster.pass(.seconds(8))
            try story.search()
            #expect(!story.files("search-").isEmpty)
            #expect(story.files("search-") == story.files("history-"))
        }
    }

    @Test func `a new leader has its indexes before its first search`() throws {
        var story = try Story(seed: 1, nodesCount: 3)
        let group = story.cluster.group(of: story.chats[0])
        try story.write(30)
        story.cluster.runMaintenance(seconds: 2)
        for node in 0..<3 { #expect(story.files("search-", at: node).isEmpty) }

        try story.expectHits(of: ["ferry"])
        try story.write(20)
        let old = try #require(story.cluster.leader(of: group))
        story.cluster.kill(old)
        story.cluster.runMaintenance(seconds: 5)
        let new = try #require(story.cluster.leader(of: group))
        #expect(new != old && !story.files("history-", at: new).isEmpty)
        #expect(story.files("search-", at: new) == story.files("history-", at: new))
    }
}
