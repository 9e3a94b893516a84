import ChatClient
import Foundation
import Synchronization
import TestSupport
import Testing

@Suite("Chats in a folder", .needsOwnProcess, .needsPrograms, .serialized, .timeLimit(.minutes(5)))
struct FolderTests {
    @Test func `the folder agrees with the cluster after random changes and restarts`() async throws
    {
        try await FolderScene.run { scene in
            let (ben, chat) = (scene.ben, scene.chat)
            var random = SeededRandom(seed: 7)
            var seqs: [SequenceNumber] = []
            _ = await scene.storedTexts()
            for round in 0..<8 {
                let isAway = round % 2 == 1
                if isAway { await scene.anna.close() }
                for step in 0..<15 {
                    try await Self.change(&seqs, text: "\(round).\(step)", in: scene, &random)
                }
                if isAway { try await scene.restart(isOffline: false) }
                try await scene.anna.markRead(chat, through: seqs[seqs.count / 2])
                try await scene.anna.updateFolder()
                let rows = try await scene.anna.chats()
                // Online, reading would fetch a whole page, and so hide what the folder lacks.
                try await scene.restart(isOffline: true)
                let history = try await ben.history(of: chat, limit: 200)
                let stored = await scene.anna.storedHistory(of: chat)
                #expect(stored.map(\.text) == history.map(\.text), "round \(round)")
                #expect(stored.map(\.reactions) == history.map(\.reactions), "round \(round)")
                #expect(stored.map(\.replies?.count) == history.map(\.replies?.count))
                #expect(await scene.anna.storedChats() == rows)
                try await scene.restart(isOffline: false)
            }
        }
    }

    private static func change(
        _ seqs: inout [SequenceNumber], text: String, in scene: FolderScene,
        _ random: inout SeededRandom
    ) async throws {
        let (ben, chat) = (scene.ben, scene.chat)
        let index = random.below(max(seqs.count, 1))
        switch seqs.count < 2 ? 7 : random.below(8) {
        case 0: try await ben.edit(seqs[index], in: chat, text: text)
        case 1: try await ben.amend(seqs.remove(at: index), in: chat, .delete)
        case 2: try await ben.amend(seqs[index], in: chat, .react(emoji: "👍", isOn: true))
        case 3: try await ben.send(OutgoingMessage(text, thread: seqs[index]), to: chat)
        default: seqs.append(try await ben.send(text, to: chat).seq)
        }
    }

    @Test func `a stored chat returns from the archive with a message`() async throws {
        try await FolderScene.run { scene in
            var change = SettingsRequest()
            (change.isArchived, change.isArchivedUntilMessage) = (true, true)
            try await scene.anna.changeSettings(of: scene.chat, change)
            try await scene.anna.updateFolder()
            #expect(await scene.anna.storedChats().map(\.settings.isArchivedUntilMessage) == [true])
            try await scene.ben.send("Are you there?", to: scene.chat)
            try await scene.anna.updateFolder()
            #expect(await scene.anna.storedChats().map(\.settings.isArchived) == [false])
        }
    }

    @Test func `deleted, expired, cleared and lost messages leave the files`() async throws {
        try await FolderScene.run { scene in
            let (ben, chat, device) = (scene.ben, scene.chat, scene.device)
            var clearing = SettingsRequest()
            clearing.hiddenThrough = try await ben.send("Cleared", to: chat).seq
            try await ben.send("Lasting", to: chat)
            try await ben.setExpiry(of: chat, seconds: 3_600)
            try await ben.send("Expiring", to: chat)
            let deleted = try await ben.send("Deleted", to: chat).seq
            _ = await scene.storedTexts()
            try await scene.anna.wait { await $0.storedChats().first?.head == deleted }
            try await scene.anna.updateFolder()
            try #require(try ["Cleared", "Expiring", "Deleted"].allSatisfy(device.stores))

            // The socket stays open, so the push alone must remove the text.
            device.isOffline = true
            let events = await scene.anna.events()
            try await ben.amend(deleted, in: chat, .delete)
            for try await case .entry(let entry) in events where entry.kind == .delete { break }
            await scene.anna.close()
            #expect(try !device.stores("Deleted"))

            try await scene.restart(isOffline: false)
            try await scene.anna.changeSettings(of: chat, clearing)
            try await scene.anna.updateFolder()
            await scene.anna.close()
            try device.shiftClock(of: scene.anna.user, days: 1)
            try await scene.restart(isOffline: true)
            #expect(try !["Cleared", "Expiring"].contains(where: device.stores))
            #expect(await scene.storedTexts() == ["Lasting"])

            try await ben.remove(scene.anna.user, from: chat)
            try await scene.restart(isOffline: false)
            try await scene.anna.updateFolder()
            #expect(try !["Lasting", "Walk"].contains(where: device.stores))
        }
    }

    @Test func `the folder keeps 50 chats, each with 200 entries and 400 kB`() async throws {
        try await FolderScene.run { scene in
            let (anna, ben, chat) = (scene.anna, scene.ben, scene.chat)
            _ = await scene.storedTexts()
            try await withThrowingDiscardingTaskGroup { group in
                for number in 0..<205 {
                    group.addTask { try await ben.send("\(number)", to: chat) }
                }
            }
            try await anna.updateFolder()
            #expect(await scene.storedTexts().count == 200)
            for _ in 0..<5 { try await ben.send(String(repeating: "a", count: 90_000), to: chat) }
            try await anna.updateFolder()
            #expect(await scene.storedTexts().count == 4)

            let messages = await anna.messages()
            for _ in 0..<50 { try await anna.send("Hi", to: anna.createGroup(nil, members: [])) }
            _ = try await messages.filter { $0.chat != chat }.take(50)
            try await anna.updateFolder()
            try await scene.restart(isOffline: true)
            #expect(await scene.anna.storedChats().count == 51)
            #expect(await scene.storedTexts() == [])
        }
    }

    @Test func `a message rewrites one part of the list, and a lost part is fetched`() async throws
    {
        try await FolderScene.run { scene in
            let (anna, files) = (scene.anna, FileManager.default)
            for _ in 0..<20 { try await anna.send("Hi", to: anna.createGroup(nil, members: [])) }
            try await anna.updateFolder()
            let own: String = scene.device.file("", of: anna.user).path
            let names: [String] = try files.contentsOfDirectory(atPath: own)
            let parts: [String] = names.filter { $0.hasSuffix(".rows") }.map { "\(own)/\($0)" }
            try #require(parts.count > 5)
            let past = Date(timeIntervalSince1970: 1_000)
            for part in parts {
                try files.setAttributes([.modificationDate: past], ofItemAtPath: part)
            }
            try await scene.restart(isOffline: false)
            try await scene.ben.send("News", to: scene.chat)
            try await scene.anna.updateFolder()
            await scene.anna.close()
            var rewrittenCount = 0
            for part in parts {
                let date = try files.attributesOfItem(atPath: part)[.modificationDate] as? Date
                if date != past { rewrittenCount += 1 }
            }
            // The rows of Anna's last messages may have changed after the first update.
            #expect(rewrittenCount >= 1 && rewrittenCount <= 3)

            try files.removeItem(atPath: parts[0])
            try await scene.restart(isOffline: true)
            #expect(await scene.anna.storedChats() == [])
            let left: [String] = try files.contentsOfDirectory(atPath: own)
            #expect(left.filter { $0.hasSuffix(".rows") || $0.hasSuffix(".cursor") } == [])
            try await scene.restart(isOffline: false)
            try await scene.anna.updateFolder()
            try await scene.restart(isOffline: true)
            #expect(await scene.anna.storedChats().count == 21)
        }
    }

    @Test func `damaged and foreign files are reported, and cost no other message`() async throws {
        try await FolderScene.run { scene in
            let (chat, device, user) = (scene.chat, scene.device, scene.anna.user)
            let time = try await scene.ben.send("Hello", to: chat).time
            _ = await scene.storedTexts()
            try await scene.anna.updateFolder()
            await scene.anna.close()
            func writeUnsent(_ text: String, _ number: UInt64, version: UInt8 = 1) throws -> URL {
                let id = ClientMessageID(time: time, random: (0, number))
                let name = "\(chat.digits)-\(id).unsent"
                try device.write(name, of: user, version: version) {
                    for word in [id.high, id.low, chat.rawValue, number] { $0.write(word) }
                    $0.writeCounted(#"{"client_id":"\#(id)","text":"\#(text)"}"#)
                    $0.write(false)
                }
                return device.file(name, of: user)
            }
            let cut = try writeUnsent("Cut off", 1)
            try Data(contentsOf: cut).dropLast().write(to: cut)
            _ = try writeUnsent("Later release", 2, version: 2)
            _ = try writeUnsent("Whole", 3)
            let history = device.file("\(chat.digits).history", of: user)
            try Data(contentsOf: history).replacing("Hello".utf8, with: "Jello".utf8).write(
                to: history)
            for (name, text) in ["chats.list": "", "notes.txt": "Mine", ".dat.nosync1": "Torn"] {
                try Data(text.utf8).write(to: device.file(name, of: user))
            }

            try await scene.restart(isOffline: true)
            let problems = device.problems.withLock { $0.map { $0.split(separator: ".").last } }
            #expect(
                problems == [
                    "unsent is damaged, so it is not sent",
                    "unsent is from a later release, so it is not sent",
                    "list is damaged, so it is removed", "history is damaged, so it is removed",
                ])
            #expect(try ["Cut off", "Later release", "Mine"].allSatisfy(device.stores))
            #expect(try !["Jello", "Torn"].contains(where: device.stores))
            try await scene.restart(isOffline: false)
            #expect(try await scene.arrivedTexts() == ["Hello", "Whole"])
            _ = await scene.storedTexts()
            try await scene.anna.updateFolder()
            #expect(await scene.storedTexts() == ["Hello", "Whole"])

            let wrong = TestDevice(urls: device.urls, folder: cut.path)
            let thrown = try await failure { try await wrong.register("anna") }
            #expect(thrown?.description.hasPrefix("cannot create the folder \(cut.path):") == true)
            #expect(try await scene.anna.devices().count == 1)
        }
    }

    @Test(arguments: ["anna", "eva"])
    func `a refused token keeps unsent messages for the same user`(next: String) async throws {
        try await FolderScene.run { scene in
            let (chat, device, cluster) = (scene.chat, scene.device, scene.cluster)
            try await scene.anna.updateFolder()
            try await scene.restart(isOffline: true)
            try await scene.anna.enqueue(OutgoingMessage("Waiting"), to: chat)
            try await cluster.control("user", "revoke", "anna")
            try await scene.restart(isOffline: false)
            #expect(try await failure { try await scene.anna.messages().take(1) } == .loggedOut)
            #expect(try device.stores("Waiting") && !device.stores("Walk"))

            let client = cluster.keep(try await device.register(next))
            try await client.wait { await $0.unsent().isEmpty }
            await client.close()
            let texts: [String] = try await scene.ben.history(of: chat).map(\.text)
            #expect(texts == (next == "anna" ? ["Waiting"] : []))
            if next == "eva" { #expect(try !device.stores("Waiting")) }
        }
    }

    @Test(arguments: [false, true])
    func `an ended client erases no message of a newer log-in`(logsIn: Bool) async throws {
        try await FolderScene.run { scene in
            let (chat, device, cluster) = (scene.chat, scene.device, scene.cluster)
            try await scene.anna.updateFolder()
            try await scene.restart(isOffline: true)
            try await scene.anna.enqueue(OutgoingMessage("Waiting"), to: chat)
            try await cluster.control("user", "revoke", "anna")
            try await scene.restart(isOffline: false)
            #expect(try await failure { try await scene.anna.messages().take(1) } == .loggedOut)
            let ended = scene.anna
            if logsIn {
                await cluster.keep(try await device.register("anna")).close()
                try await scene.restart(isOffline: true)
                try await scene.anna.enqueue(OutgoingMessage("Newer"), to: chat)
            }
            try await ended.logOutLocally()
            #expect(try device.stores(logsIn ? "Newer" : "Waiting") == logsIn)
        }
    }

    @Test func `another cluster with the same ids gets no unsent message`() async throws {
        try await FolderScene.run { scene in
            let (chat, user, folder) = (scene.chat, scene.anna.user, scene.device.folder)
            try await scene.anna.updateFolder()
            try await scene.restart(isOffline: true)
            try await scene.anna.enqueue(OutgoingMessage("Private"), to: chat)
            await scene.anna.close()
            try await ProxiedCluster.run { other in
                let eva = try await other.user("eva")
                let choir = try await eva.createGroup("Choir", members: [])
                try #require(eva.user == user && choir == chat)
                let device = TestDevice(urls: other.options.urls, folder: folder)
                let client = other.keep(try await device.register("eva"))
                #expect(try !device.stores("Walk"))
                try await client.send("Hello", to: choir)
                #expect(try await eva.history(of: choir).map(\.text) == ["Hello"])
                #expect(await client.unsent().map(\.refusal?.code) == [.versionConflict])
            }
        }
    }

    @Test func `users share no file, and the end of a log-in erases them`() async throws {
        try await FolderScene.run { scene in
            let (chat, device, cluster) = (scene.chat, scene.device, scene.cluster)
            func hasFolder(_ client: RookeryClient) -> Bool {
                FileManager.default.fileExists(atPath: device.file("", of: client.user).path)
            }
            try await scene.anna.updateFolder()
            try await scene.restart(isOffline: true)
            try await scene.anna.enqueue(OutgoingMessage("Private"), to: chat)
            await scene.anna.close()
            device.isOffline = false
            let eva = try await cluster.user("eva").user
            try FileManager.default.copyItem(
                at: device.file("", of: scene.anna.user), to: device.file("", of: eva))
            let next = cluster.keep(try await device.register("eva"))
            #expect(await next.unsent() == [])
            #expect(await next.storedChats() == [])
            #expect(device.problems.withLock { $0.count { $0.contains("another user") } } == 4)
            try await next.logOut()
            #expect(!hasFolder(next))

            let again = cluster.keep(try await device.register("anna"))
            await again.close(timeout: .seconds(60))
            #expect(try await scene.ben.history(of: chat).map(\.text) == ["Private"])
            try await cluster.user("anna").removeDevice(again.device)
            try await scene.restart(isOffline: false)
            #expect(try await failure { try await scene.anna.messages().take(1) } == .loggedOut)
            #expect(await scene.anna.storedChats() == [] && !hasFolder(scene.anna))

            let last = cluster.keep(try await device.register("anna"))
            device.isOffline = true
            try await last.logOutLocally()
            #expect(!hasFolder(last))
        }
    }
}
