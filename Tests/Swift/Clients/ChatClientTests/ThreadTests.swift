import ChatClient
import TestSupport
import Testing

@Suite("Read positions of threads", .needsOwnProcess, .needsPrograms, .timeLimit(.minutes(3)))
struct ThreadTests {
    @Test func `each mark reads its own read scope, and a plain one reads all`() async throws {
        try await ProxiedCluster.run { cluster in
            let (anna, ben) = (try await cluster.user("anna"), try await cluster.user("ben"))
            let chat = try await anna.openChat(with: ben.user)
            func counts() async throws -> [UInt64] {
                let row = try await ben.chat(chat)
                return [row.unread, row.repliesUnread]
            }
            let events = await ben.events()
            let when = try await anna.send("When?", to: chat).seq
            let place = try await anna.send("Where?", to: chat).seq
            try await anna.send(OutgoingMessage("Nine?", thread: when), to: chat)
            let head = try await anna.send(OutgoingMessage("Pier 3?", thread: place), to: chat).seq
            for try await case .chat(let change) in events where change.thread == place {
                #expect(change.unread == 4 && change.threadState?.unread == 1)
                break
            }

            let newer = try await ben.threads(limit: 1)
            let older = try await ben.threads(cursor: newer.cursor)
            #expect((newer.threads + older.threads).map(\.thread) == [place, when])

            try await ben.markRead(chat, through: head, in: .withoutReplies)
            #expect(try await counts() == [0, 2])
            #expect(try await anna.receipts(of: chat).map(\.read) == [head])
            #expect(try await anna.receipts(of: chat, thread: when).first?.threadRead != head)

            var answer = OutgoingMessage("Yes", thread: when)
            answer.seen = head
            try await ben.send(answer, to: chat)
            #expect(try await ben.threads(onlyUnread: true).threads.map(\.thread) == [place])

            try await ben.markRead(chat, through: head)
            #expect(try await counts() == [0, 0])
        }
    }
}
