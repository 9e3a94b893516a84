import ClientCore

// Files are sent in chunks, so a lost connection costs only one chunk. `ChunkSize` adapts their
// size to the speed of the connection.
extension RookeryClient {
    /// Stores a file, and returns its id for `send`.
    ///
    /// - Parameter type: a media type such as `image/png`.
    public func upload(
        _ content: [UInt8], name: String, type: String = UploadRequest.unknownType
    ) async throws(ChatClientFailure) -> String {
        let request = UploadRequest(name: name, type: type, size: UInt64(content.count))
        let id = try await perform(.createAttachment, body: request.encoded())
            .value(UploadAnswer.self).attachment
        let (bytes, count) = (Bytes(content), content.count)
        var (offset, size) = (0, ChunkSize())
        while offset < count {
            let chunk = bytes.slice(offset..<min(offset + size.bytes, count))
            let began = DeviceSystem.instant()
            let stored: UInt64
            do {
                stored = try await perform(.putChunk(of: id, at: offset), body: chunk) {
                    $0.contentType = UploadRequest.unknownType
                }.value(ChunkAnswer.self).offset
            } catch {
                guard error.mayBeSlowLink, size.shrink(below: chunk.count) else { throw error }
                continue
            }
            guard stored > offset, stored <= count else {
                throw .unreachable("\(id) has \(stored) bytes after the chunk at \(offset)")
            }
            offset = Int(stored)
            size.adapt(to: DeviceSystem.instant() - began)
        }
        return id
    }

    /// The content of one of a message's `attachments`.
    public func download(_ attachment: String) async throws(ChatClientFailure) -> [UInt8] {
        try Self.requireUpload(attachment)
        var content: [UInt8] = []
        var size = ChunkSize()
        while true {
            let range = content.count..<content.count + size.bytes
            let began = DeviceSystem.instant()
            do {
                content += try await perform(.attachment(attachment)) { $0.range = range }
                    .body.array
            } catch {
                if error.mayBeSlowLink, size.shrink(below: range.count) { continue }
                // A refused `Range` means that the file ends exactly where the range begins.
                guard case .refused(let report) = error, report.field == "Range" else {
                    throw error
                }
            }
            if content.count != range.upperBound { return content }
            size.adapt(to: DeviceSystem.instant() - began)
        }
    }

    /// All files that the user has uploaded and the cluster keeps, the newest first.
    public func uploads() async throws(ChatClientFailure) -> [ListedUpload] {
        var uploads: [ListedUpload] = []
        var cursor: String?
        repeat {
            let page = try await perform(.uploads(cursor: cursor)).value(UploadsAnswer.self)
            uploads += page.attachments
            cursor = page.cursor
        } while cursor != nil
        return uploads
    }

    /// Removes one of the user's uploads. Messages keep its id, but nobody can download it.
    public func deleteUpload(_ attachment: String) async throws(ChatClientFailure) {
        try Self.requireUpload(attachment)
        try await perform(.deleteAttachment(attachment))
    }

    private static func requireUpload(_ attachment: String) throws(ChatClientFailure) {
        guard AttachmentID(text: attachment) == nil else { return }
        throw .invalid("\(attachment.debugDescription) is no id of an upload")
    }
}

extension ChatClientFailure {
    /// Whether the chunk may have failed because it was too large for a slow connection.
    fileprivate var mayBeSlowLink: Bool {
        if case .unreachable = self { true } else { code == .timeout }
    }
}
