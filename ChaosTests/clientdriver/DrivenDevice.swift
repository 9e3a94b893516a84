import ChatClient
import Foundation
import Synchronization

/// What the library reports from any thread.
private final class DeviceReports: Sendable {
    let problems = Mutex<[String]>([])
    let isLoggedOut = Mutex<Bool>(false)

    func add(_ problem: String) { problems.withLock { $0.append(problem) } }

    func take(ending error: any Error) {
        guard (error as? ChatClientFailure) == .loggedOut else { return add("\(error)") }
        isLoggedOut.withLock { $0 = true }
    }
}

/// Carries out commands with a `RookeryClient` that has a folder, as an app would.
actor DrivenDevice {
    private var client: RookeryClient?
    private var reports = DeviceReports()
    /// The last `log_in` or `resume`. The library pauses by closing, so `unpause` resumes.
    private var setup: DriverCommand?

    func perform(_ command: DriverCommand) async throws -> DriverAnswer {
        if command.op == "log_in" || command.op == "resume" {
            try await start(command, name: command.name)
            return DriverAnswer()
        }
        guard let client, let setup else { throw ChatClientFailure.invalid("log in first") }
        let chat = command.chat.flatMap { ChatID(digits: $0) }
        switch command.op {
        case "view":
            return await view(of: client, chat: chat)
        case "pause":
            await client.close()
        case "unpause":
            try await start(setup, name: nil)
        case "retry":
            let unsent = await client.unsent()
            for message in unsent { try await client.retry(message) }
        default:
            guard let chat else { throw ChatClientFailure.invalid("\(command.op) needs a chat") }
            return try await perform(command, in: chat, with: client)
        }
        return DriverAnswer()
    }

    private func perform(
        _ command: DriverCommand, in chat: ChatID, with client: RookeryClient
    ) async throws -> DriverAnswer {
        let seq = SequenceNumber(rawValue: command.seq ?? 0)
        var answer = DriverAnswer()
        switch command.op {
        case "send":
            for text in command.texts ?? [] {
                _ = try await client.enqueue(OutgoingMessage(text), to: chat)
            }
        case "edit":
            _ = try await client.amend(seq, in: chat, .edit, text: command.text ?? "")
        case "delete":
            _ = try await client.amend(seq, in: chat, .delete)
        case "mark":
            try await client.markRead(chat, through: seq)
        case "history":
            answer.messages = Self.shown(try await client.history(of: chat, limit: 10_000))
        default:
            throw ChatClientFailure.invalid("there is no command \(command.op)")
        }
        return answer
    }

    /// Without a `name`, it resumes the saved log-in.
    private func start(_ command: DriverCommand, name: String?) async throws {
        let (fresh, path) = (DeviceReports(), command.login ?? "")
        var options = ClientOptions(urls: command.urls ?? [])
        options.folder = command.folder
        options.authorityFile = command.authority
        options.reportFolderProblem = { @Sendable problem in fresh.add(problem) }
        options.saveLogin = { @Sendable login in
            do {
                try JSONEncoder().encode(login).write(to: URL(filePath: path), options: .atomic)
            } catch {
                fresh.add("cannot save the log-in: \(error)")
            }
        }
        let started: RookeryClient
        if let name {
            started = try await RookeryClient.logIn(name, password: command.password ?? "", options)
        } else {
            let saved = try Data(contentsOf: URL(filePath: path))
            let login = try JSONDecoder().decode(Login.self, from: saved)
            started = try await RookeryClient.resume(login, options)
        }
        (client, setup, reports) = (started, command, fresh)
        Task.detached {
            do {
                let events = await started.events()
                for try await _ in events {}
            } catch {
                fresh.take(ending: error)
            }
        }
    }

    private func view(of client: RookeryClient, chat: ChatID?) async -> DriverAnswer {
        var answer = DriverAnswer()
        let isConnected = await client.isConnected
        let isLoggedOut = reports.isLoggedOut.withLock { $0 }
        answer.status = isLoggedOut ? "logged_out" : (isConnected ? "online" : "offline")
        let rows = await client.storedChats()
        for row in rows {
            answer.rows[row.chat.digits] = DriverAnswer.Row(
                unread: row.unread + row.repliesUnread, request: row.settings.requestedBy != nil,
                declined: row.settings.isDeclined)
        }
        if let chat { answer.messages = Self.shown(await client.storedHistory(of: chat)) }
        let unsent = await client.unsent()
        for message in unsent {
            let code: String? = message.refusal.map { $0.unknownCode ?? $0.code.rawValue }
            answer.unsent.append(DriverAnswer.Unsent(text: message.text, refusal: code))
        }
        answer.problems = reports.problems.withLock { $0 }
        return answer
    }

    private static func shown(_ messages: [ChatMessage]) -> [DriverAnswer.Message] {
        messages.map { DriverAnswer.Message(seq: $0.seq.rawValue, text: $0.text) }
    }
}
