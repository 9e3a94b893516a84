import ChatClient
import Foundation
import Synchronization
import TestSupport
import Testing

@Suite(
    "Unsent messages in a folder", .needsOwnProcess, .needsPrograms, .serialized,
    .timeLimit(.minutes(5)))
struct UnsentTests {
    private static let texts = (0..<25).map { "Message \($0)" }

    /// The first message reaches the chat, but the client never learns that.
    private static func enqueueAndDie(on device: TestDevice) async throws {
        let anna = try await device.resume()
        let chat = try await anna.chats()[0].chat
        try await anna.send("Confirmed", to: chat)
        var options = ClientOptions(urls: device.urls)
        options.transport = TestTransport()
        let ben = try await RookeryClient.logIn("ben", password: ProxiedCluster.password, options)
        let messages = await ben.messages()
        device.transport.state.withLock { $0.losesAnswers = true }
        for text in texts { try await anna.enqueue(OutgoingMessage(text), to: chat) }
        _ = try await messages.first { $0.text == texts[0] }
        raise(SIGKILL)
    }

    @Test func `a killed process sends each waiting message once, in order`() async throws {
        try await FolderScene.run { scene in
            await scene.anna.close()
            let (urls, folder) = (scene.device.urls, scene.device.folder)
            await #expect(processExitsWith: .signal(SIGKILL)) {
                [urls = urls as [String], folder = folder as String] in
                try await UnsentTests.enqueueAndDie(on: TestDevice(urls: urls, folder: folder))
            }
            #expect(try await scene.ben.history(of: scene.chat).last?.text == Self.texts[0])
            try await scene.restart(isOffline: true)
            #expect(await scene.anna.unsent().map(\.text) == Self.texts)
            try await scene.anna.enqueue(OutgoingMessage("Offline"), to: scene.chat)
            scene.device.isOffline = false
            #expect(try await scene.arrivedTexts() == ["Confirmed"] + Self.texts + ["Offline"])
            try await scene.restart(isOffline: true)
            #expect(await scene.anna.unsent() == [])
            #expect(scene.device.problems.withLock { $0 } == [])
        }
    }

    @Test func `a refused message keeps its text, and holds up no other`() async throws {
        try await FolderScene.run { scene in
            let chat = scene.chat
            let forAdmins = OutgoingMessage("All", mentionsAll: true)
            let thrown = try await failure { try await scene.anna.send(forAdmins, to: chat) }
            #expect(thrown?.code == .notAllowed)
            try await scene.restart(isOffline: true)
            try await scene.anna.enqueue(OutgoingMessage("One"), to: chat)
            let refused = try await scene.anna.enqueue(forAdmins, to: chat)
            try await scene.anna.discard(scene.anna.enqueue(OutgoingMessage("Never"), to: chat))
            try await scene.anna.enqueue(OutgoingMessage("Two"), to: chat)
            try await scene.restart(isOffline: false)
            #expect(try await scene.arrivedTexts() == ["One", "Two"])

            try await scene.restart(isOffline: false)
            #expect(await scene.anna.unsent().map(\.refusal?.code) == [.notAllowed])
            try await scene.ben.changeMember(scene.anna.user, of: chat, MemberRequest(role: .admin))
            try await scene.anna.retry(refused)
            #expect(try await scene.arrivedTexts() == ["One", "Two", "All"])
        }
    }

    @Test func `the order holds under a rate limit, and when the node dies`() async throws {
        try await FolderScene.run { scene in
            let slowMode = GroupEdit(settings: GroupSettings(slowSeconds: 1))
            try await scene.ben.changeGroup(scene.chat, slowMode)
            let messages = await scene.ben.messages()
            for text in Self.texts {
                try await scene.anna.enqueue(OutgoingMessage(text), to: scene.chat)
            }
            _ = try await messages.take(2)
            scene.cluster.kill(1)
            try await scene.cluster.start()
            let usualMode = GroupEdit(settings: GroupSettings(slowSeconds: 0))
            try await scene.ben.changeGroup(scene.chat, usualMode)
            #expect(try await scene.arrivedTexts() == Self.texts)
        }
    }

    @Test func `an id of a wrong time is replaced, unless its message has arrived`() async throws {
        try await FolderScene.run { scene in
            for days: Int64 in [-8, 1, 0] {
                await scene.anna.close()
                try scene.device.shiftClock(of: scene.anna.user, days: days)
                try await scene.restart(isOffline: true)
                try await scene.anna.enqueue(OutgoingMessage("Day \(days)"), to: scene.chat)
            }
            try await scene.restart(isOffline: false)
            #expect(try await scene.arrivedTexts() == ["Day -8", "Day 1", "Day 0"])

            // The second answer repeats an id, which the node seems to have forgotten.
            scene.cluster.proxies[0].state.withLock {
                $0.replacements = [#""client_id_conflict""#: #""client_id_expired" "#]
            }
            let message = try await scene.ben.history(of: scene.chat)[0]
            try await scene.anna.answerOnce(message, with: OutgoingMessage("Once"))
            try await scene.anna.answerOnce(message, with: OutgoingMessage("Twice"))
            #expect(try await scene.arrivedTexts().last == "Once")
        }
    }

    /// A limit on the size of files makes writes fail as they do on a full disk.
    private static func runOutOfSpace(on device: TestDevice) async throws {
        let anna = try await device.resume()
        let chat = try await anna.chats()[0].chat
        try await anna.updateFolder()
        let secret = try await anna.send("Secret", to: chat).seq
        _ = await anna.storedHistory(of: chat)
        try await anna.updateFolder()
        try #require(try device.stores("Secret"))

        let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
        var usual = rlimit()
        getrlimit(resource, &usual)
        var tiny = rlimit(rlim_cur: 8, rlim_max: usual.rlim_max)
        signal(SIGXFSZ, SIG_IGN)
        try #require(setrlimit(resource, &tiny) == 0)
        let refusal = try await failure { try await anna.send("No space", to: chat) }
        try await anna.removeMessage(secret, from: chat)
        let unsaved = try await failure { try await anna.updateFolder() }
        let hasSecret = try device.stores("Secret")
        try #require(setrlimit(resource, &usual) == 0)

        for thrown in [refusal, unsaved] {
            try #require(thrown?.description.hasPrefix("cannot write \(device.folder)/") == true)
        }
        try #require(!hasSecret && device.problems.withLock { !$0.isEmpty })
        try await anna.send("Space again", to: chat)
        try await anna.updateFolder()
    }

    private static func endWithoutSpace(on device: TestDevice) async throws {
        let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
        var usual = rlimit()
        getrlimit(resource, &usual)
        var tiny = rlimit(rlim_cur: 8, rlim_max: usual.rlim_max)
        signal(SIGXFSZ, SIG_IGN)
        try #require(setrlimit(resource, &tiny) == 0)
        let anna = try await device.resume()
        let ending = try await failure { try await anna.messages().take(1) }
        let refusal = try await failure { try await device.resume() }
        try #require(setrlimit(resource, &usual) == 0)
        try #require(ending == .loggedOut)
        try #require(refusal?.description.hasPrefix("cannot write \(device.folder)/") == true)
    }

    @Test func `a log-in that ends on a full disk leaves its messages held`() async throws {
        try await FolderScene.run { scene in
            try await scene.anna.updateFolder()
            try await scene.restart(isOffline: true)
            try await scene.anna.enqueue(OutgoingMessage("Waiting"), to: scene.chat)
            await scene.anna.close()
            try await scene.cluster.control("user", "revoke", "anna")
            let (urls, folder) = (scene.device.urls, scene.device.folder)
            await #expect(processExitsWith: .success) {
                [urls = urls as [String], folder = folder as String] in
                try await UnsentTests.endWithoutSpace(on: TestDevice(urls: urls, folder: folder))
            }
            scene.device.isOffline = false
            let next = scene.cluster.keep(try await scene.device.register("anna"))
            #expect(await next.unsent().map(\.refusal?.code) == [.versionConflict])
        }
    }

    @Test func `a full disk refuses a message, and keeps no deleted one`() async throws {
        try await FolderScene.run { scene in
            await scene.anna.close()
            let (urls, folder) = (scene.device.urls, scene.device.folder)
            await #expect(processExitsWith: .success) {
                [urls = urls as [String], folder = folder as String] in
                try await UnsentTests.runOutOfSpace(on: TestDevice(urls: urls, folder: folder))
            }
            try await scene.restart(isOffline: true)
            try #require(await scene.anna.unsent() == [])
            #expect(try await scene.arrivedTexts() == ["Space again"])
            #expect(await scene.storedTexts() == ["Space again"])
        }
    }
}
