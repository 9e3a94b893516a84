import ChatClient
import Synchronization
import TestSupport
import Testing

@Suite(
    "The Swift library's connection", .needsOwnProcess, .needsPrograms, .serialized,
    .timeLimit(.minutes(3)))
struct ClientTests {
    @Test func `an assertion logs in, and a key works until it is revoked`() async throws {
        try await ProxiedCluster.run { cluster in
            let (assertion, options) = (try cluster.assertion(for: "4711"), cluster.options)
            let eva = cluster.keep(try await RookeryClient.logIn(assertion: { assertion }, options))
            let bot = try await cluster.bot()
            #expect(try await bot.findUser(external: "4711")?.user == eva.user)
            await #expect(throws: CancellationError.self) {
                try await RookeryClient.logIn(assertion: { throw CancellationError() }, options)
            }
            let unknown = try await failure { try await RookeryClient.logIn(key: "x", options) }
            #expect(unknown?.code == .unauthenticated)
            let pasted = try await failure { try await RookeryClient.logIn(key: "x\n", options) }
            #expect(pasted?.description.contains("line ends") == true)

            let messages = await bot.messages()
            try await cluster.control("key", "revoke", "shop")
            #expect(try await failure { try await messages.take(1) } == .loggedOut)
            #expect(try await failure { try await bot.inbox().take(1) } == .loggedOut)
        }
    }

    @Test func `the deletion of a chat succeeds although its answer is lost`() async throws {
        try await ProxiedCluster.run { cluster in
            let transport = TestTransport()
            // The client gives up when every address has failed once.
            var options = ClientOptions(urls: cluster.options.urls + cluster.options.urls)
            options.transport = transport
            let anna = cluster.keep(
                try await RookeryClient.register("anna", password: ProxiedCluster.password, options)
            )
            let ben = try await cluster.user("ben")
            let chat = try await anna.createGroup(nil, members: [ben.user])
            transport.state.withLock { $0.breaksAtNoContent = true }
            try await anna.deleteChat(chat)
            let isPending: Bool = transport.state.withLock { $0.breaksAtNoContent }
            #expect(!isPending)
            #expect(try await failure { try await anna.deleteChat(chat) }?.code == .notFound)
            // An attempt that has reached no node has deleted nothing.
            transport.state.withLock { $0.refusesNextConnection = true }
            #expect(try await failure { try await anna.deleteChat(chat) }?.code == .notFound)
        }
    }

    @Test func `close first sends what waits, or the sends throw`() async throws {
        try await ProxiedCluster.run { cluster in
            let (anna, ben) = (try await cluster.user("anna"), try await cluster.user("ben"))
            let chat = try await anna.openChat(with: ben.user)
            let sends = await anna.sendAndClose(40, to: chat, timeout: .seconds(60))
            #expect(try await ben.history(of: chat).count == 40)
            for send in sends { _ = try await send.value }
            cluster.kill(1)
            let lost = await ben.sendAndClose(1, to: chat, timeout: .milliseconds(50))[0]
            #expect(try await failure { try await lost.value } == .closed)
        }
    }

    @Test func `kinds and codes of a later release cost no message and no connection`() async throws
    {
        try await ProxiedCluster.run { cluster in
            cluster.proxies[0].state.withLock {
                $0.replacements = [
                    #""kind":"title""#: #""kind":"later""#, #""group""#: #""forum""#,
                    #""owner""#: #""chief""#, "not_found": "not_there",
                ]
            }
            let anna = try await cluster.user("anna")
            let events = await anna.events()
            let chat = try await anna.createGroup(nil, members: [])
            try await anna.changeGroup(chat, GroupEdit(title: "Walk"))
            try #require(try await anna.chats().map(\.last?.hasUnknownKind) == [true])
            let refusal = try await failure { try await anna.send("Lost", to: ChatID(999)) }
            #expect(refusal?.description.hasPrefix("not_there: ") == true)
            try await anna.send("After", to: chat)
            for try await event in events {
                try #require(event != .disconnected)
                if case .entry(let entry) = event { #expect(entry.kind == .join) }
                if case .message = event { break }
            }
            #expect(try await anna.history(of: chat).map(\.text) == ["After"])
        }
    }

    @Test func `an app's transport carries all connections, and each is closed once`() async throws
    {
        try await ProxiedCluster.run { cluster in
            let transport = TestTransport()
            var options = cluster.options
            options.transport = transport
            func register() async throws -> RookeryClient {
                try await RookeryClient.register("anna", password: ProxiedCluster.password, options)
            }
            let anna = cluster.keep(try await register())
            #expect(transport.state.withLock { $0.openCount } == 1)
            await anna.close()
            #expect(transport.state.withLock { $0.openCount } == 0)
            transport.state.withLock { $0.losesAnswers = true }
            #expect(try await failure(of: register)?.description.contains("timed out") == true)
            #expect(transport.state.withLock { $0.openCount } == 0)
            options.authorityFile = "authority.pem"
            #expect(try await failure(of: register)?.description.hasPrefix("authorityFile") == true)
        }
    }

    @Test func `a file gets through a line that breaks after 100 kB`() async throws {
        try await ProxiedCluster.run { cluster in
            let anna = try await cluster.user("anna")
            cluster.proxies[0].state.withLock { $0.bytesMaximum = 100_000 }
            let content = (0..<300_000).map { UInt8($0 % 251) }
            let isSame = try await anna.download(anna.upload(content, name: "map")) == content
            #expect(isSame)
        }
    }
}

extension RookeryClient {
    /// Each message is in the queue before `close` begins, and none has an answer yet.
    fileprivate func sendAndClose(
        _ count: Int, to chat: ChatID, timeout: Duration
    ) async -> [Task<SendReceipt, any Error>] {
        var sends: [Task<SendReceipt, any Error>] = []
        for number in 0..<count {
            sends.append(Task.immediate { try await self.send("\(number)", to: chat) })
        }
        await close(timeout: timeout)
        return sends
    }
}
