import ChatClient
import Foundation
import Synchronization
import TestSupport
import Testing

/// Each folder in `Folders` was written by the library of that commit, in a `FolderScene`. Never
/// change one: apps have such files on their users' devices. The library of d6506c7f5 writes the
/// same format as that of 3137a75d.
@Suite("Folders of releases", .needsOwnProcess, .needsPrograms, .timeLimit(.minutes(5)))
struct ReleasedFolderTests {
    private static let folders = URL(
        filePath: Repository.path("Tests/Swift/Clients/ChatClientTests/Folders"))

    @Test func `a folder of 3137a75d opens, and its waiting messages arrive in order`() async throws
    {
        try await FolderScene.run { scene in
            let first = try await scene.ben.send("Which pier?", to: scene.chat).seq
            await scene.anna.close()
            let own = URL(filePath: "\(scene.device.folder)/rookery-\(scene.anna.user.digits)")
            try FileManager.default.removeItem(at: own)
            try FileManager.default.copyItem(at: Self.folders.appending(path: "3137a75d"), to: own)

            try await scene.restart(isOffline: true)
            #expect(!FileManager.default.fileExists(atPath: own.path + "/chats.list"))
            #expect(FileManager.default.fileExists(atPath: own.path + "/chats.cursor"))
            try await scene.restart(isOffline: true)
            let row = try #require(await scene.anna.storedChats().first)
            #expect(row.title == "Walk" && row.unread == 2 && row.settings.isPinned)
            #expect(row.settings.isArchived && !row.settings.isArchivedUntilMessage)
            #expect(await scene.storedTexts() == ["Which pier?", "At ten"])
            let unsent = await scene.anna.unsent()
            try #require(unsent.map(\.refusal?.code) == [.notAllowed, nil, nil, nil])
            #expect(unsent[2].thread == first && unsent[2].mentions == [scene.ben.user])
            #expect(unsent[3].type == "shop/order" && unsent[3].data == #"{"seats":2}"#)

            try await scene.restart(isOffline: false)
            #expect(
                try await scene.arrivedTexts() == ["Which pier?", "Grüße 🌊", "Pier 3", "Ticket"])
            #expect(await scene.anna.unsent().map(\.text) == ["All"])
            #expect(scene.device.problems.withLock { $0 } == [])
        }
    }
}
