import ChatClient
import TestSupport
import Testing

@Suite(
    "Expiring, threaded and sealed messages", .needsOwnProcess, .needsPrograms,
    .timeLimit(.minutes(3)))
struct MessageFormTests {
    @Test func `a thread and the chat without it have their own pages`() async throws {
        try await ProxiedCluster.run { cluster in
            let anna = try await cluster.user("anna")
            let chat = try await anna.createGroup(nil, members: [])
            let first = try await anna.send("When?", to: chat).seq
            try await anna.send(OutgoingMessage("Nine", thread: first), to: chat)
            try await anna.send("Other", to: chat)
            let last = try await anna.send(OutgoingMessage("Ten", thread: first), to: chat).seq
            let newest = try await anna.messagePage(of: chat, .replies(to: first), limit: 1)
            let older = try await anna.messagePage(of: chat, .replies(to: first), .before(last))
            #expect((older.entries + newest.entries).map(\.text) == ["Nine", "Ten"])
            let rest = try await anna.messagePage(of: chat, .withoutReplies).entries
            #expect(rest.map(\.replies?.count) == [2, nil] && rest[0].replies?.last == last)
            #expect(rest[0].replies?.users == [anna.user])
            let nested = OutgoingMessage("Deeper", thread: last)
            #expect(try await refusal { try await anna.send(nested, to: chat) }?.field == "thread")
        }
    }

    @Test func `no sequence hands out a text that expired while it waited`() async throws {
        try await ProxiedCluster.run { cluster in
            let (anna, ben) = (try await cluster.user("anna"), try await cluster.user("ben"))
            let chat = try await anna.openChat(with: ben.user)
            let (messages, events) = (await ben.messages(), await ben.events())
            try await anna.send("before", to: chat)
            try await ben.setExpiry(of: chat, seconds: 1)
            #expect(try await anna.chat(chat).groupSettings?.expireSeconds == 1)
            let secret = try await anna.send("secret", to: chat)
            try await anna.setExpiry(of: chat, seconds: 0)
            try await anna.send("after", to: chat)
            var inbox = ben.inbox().makeAsyncIterator()
            #expect(try await inbox.next()?.text == "before")
            while await ben.clusterTime.milliseconds < secret.time.milliseconds + 1_000 {
                try await cluster.control("status")
            }
            #expect(try await inbox.next()?.text == "after")
            try #require(try await messages.take(2).map(\.text) == ["before", "after"])
            for try await case .entry(let entry) in events where entry.seq == secret.seq {
                #expect(entry.isExpired && entry.text == nil)
                break
            }
        }
    }

    @Test func `a commit that lost holds up nothing, and ciphertext comes whole`() async throws {
        try await ProxiedCluster.run { cluster in
            let (anna, ben) = (try await cluster.user("anna"), try await cluster.user("ben"))
            let chat = try await anna.createChat(.sealed(with: ben.user))
            let messages = await ben.messages()
            let long = Bytes([UInt8](repeating: 255, count: 96 << 10))
            try await ben.commit("won", epoch: 0, to: chat)
            async let lost = refusal { try await anna.commit("lost", epoch: 0, to: chat) }
            let seq = try await anna.send(OutgoingMessage(sealed: long), to: chat).seq
            let report = try await lost
            #expect(report?.code == .versionConflict && report?.version == 1)
            let got = try await messages.take(2)
            #expect(got.map(\.sealed) == ["won", long] && got.map(\.epoch) == [0, nil])
            try await anna.edit(seq, in: chat, sealed: "short")
            #expect(try await ben.history(of: chat).map(\.sealed) == ["won", "short"])
            #expect(try await refusal { try await anna.send("plain", to: chat) }?.field == "text")
            let tooLong = OutgoingMessage(sealed: Bytes(long.array + [0]))
            let invalid = try await failure { try await anna.send(tooLong, to: chat) }
            #expect(invalid == .invalid("sealed: 98305 bytes, 98304 at most"))
        }
    }

    private func refusal(of call: () async throws -> some Any) async throws -> ErrorReport? {
        if case .refused(let report) = try await failure(of: call) { report } else { nil }
    }
}

extension ConversationRequest {
    static func sealed(with user: UserID) -> ConversationRequest {
        var group = GroupRequest(members: [user])
        group.isSealed = true
        return .group(group)
    }
}
