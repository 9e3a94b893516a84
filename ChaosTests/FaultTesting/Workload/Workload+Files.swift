import Base
import ChatWire

/// A request for an attachment. `file` is the index in `History.files`.
public enum FileRequest: Sendable {
    case create(file: Int, size: Int)
    case put(file: Int, id: String, offset: Int, Bytes)
    /// Downloads from `offset` to the end.
    case get(file: Int, id: String, offset: Int, isFinal: Bool)

    var route: APIRoute {
        switch self {
        case .create: .createAttachment
        case .put(_, let id, let offset, _): .putChunk(of: id, at: offset)
        case .get(_, let id, _, _): .attachment(id)
        }
    }

    var body: Bytes {
        switch self {
        case .create(_, let size):
            UploadRequest(name: "f", type: "image/png", size: UInt64(size)).encoded()
        case .put(_, _, _, let bytes): bytes
        case .get: Bytes()
        }
    }
}

/// Uploads, messages with them, and downloads.
extension Workload {
    mutating func beginFile(_ client: Int, _ chat: ChatID) {
        var random = clients[client].random.stream(clients[client].random.next())
        if !createdFiles.isEmpty, random.chance(0.6) {
            let file = random.choice(of: createdFiles)
            let offset = random.chance(0.5) ? 0 : random.below(history.files[file].content.count)
            return clients[client].queuedRequests.append(
                .file(.get(file: file, id: history.files[file].id, offset: offset, isFinal: false)))
        }
        let content = Bytes((0...random.below(2_000)).map { _ in UInt8(random.below(256)) })
        let stopsAt = random.chance(0.1) ? content.count / 2 : content.count
        clients[client].queuedRequests.append(
            .file(.create(file: history.files.count, size: content.count)))
        history.files.append(
            FilesAreWhole.File(
                content: content, chat: chat, stopsAt: stopsAt, isSent: random.chance(0.85)))
    }

    /// Lets a client download every file that was sent, at the end of the run.
    mutating func readAllFiles(_ client: Int) {
        for (number, file) in history.files.enumerated() where file.send != nil {
            clients[client].queuedRequests.append(
                .file(.get(file: number, id: file.id, offset: 0, isFinal: true)))
        }
    }

    mutating func fileAnswered(
        _ attempt: RequestAttempt, _ status: Int, _ body: Bytes, _ client: Int,
        _ world: inout some ClientWorld
    ) throws(FrameFailure) {
        guard case .file(let request) = attempt.request else { return }
        switch (request, status) {
        case (.create(let file, _), 201):
            history.files[file].id = try UploadAnswer(decoding: body).attachment
            let place = createdFiles.lastIndex { $0 < file }.map { $0 + 1 } ?? 0
            createdFiles.insert(file, at: place)
            continueUpload(file, at: 0, client, &world)
        case (.put(let file, _, let offset, let bytes), 200):
            let stored = Int(try ChunkAnswer(decoding: body).offset)
            // The offset may be 0: a delayed attempt of the creation may have created the
            // attachment again after it had expired.
            guard stored == offset + bytes.count || stored == 0 else {
                return reportViolation(attempt, status, body)
            }
            continueUpload(file, at: stored, client, &world)
        case (.get(let file, let id, let offset, _), 200),
            (.get(let file, let id, let offset, _), 206):
            history.comparedLive.count("FilesAreWhole")
            guard body != history.files[file].content.suffix(from: offset) else { return }
            violations.append(Violation("FilesAreWhole", "\(id) has other bytes from \(offset) on"))
        case (.get(let file, _, _, true), 404):
            if let user = clients[client].user { history.files[file].refusedUsers.append(user) }
        case (.put, 404), (.get, 404): break
        default: reportViolation(attempt, status, body)
        }
    }

    private mutating func continueUpload(
        _ number: Int, at offset: Int, _ client: Int, _ world: inout some ClientWorld
    ) {
        let file = history.files[number]
        guard offset >= file.stopsAt else {
            let end = min(offset + 500 + clients[client].random.below(1_000), file.stopsAt)
            let chunk = file.content.slice(offset..<end)
            return clients[client].queuedRequests.insert(
                .file(.put(file: number, id: file.id, offset: offset, chunk)), at: 0)
        }
        guard file.isSent, offset == file.content.count, !clients[client].isFinishing,
            let (plain, send) = draft(client, file.chat, &world)
        else { return }
        var draft = plain
        draft.attachments = [file.id]
        history.files[number].send = send
        fileOfSend[send] = number
        clients[client].queuedRequests.insert(.post(draft, to: file.chat, send: send), at: 0)
    }

    mutating func fileWasSent(_ send: Int, _ attempt: RequestAttempt, at now: WorldTime) {
        guard let file = fileOfSend[send] else { return }
        let waited = now.nanoseconds - attempt.invoked.nanoseconds
        history.files[file].wasSentInTime =
            hasSteadyClocks && waited < FilesAreWhole.unusedLifetime.nanoseconds / 2
    }
}
