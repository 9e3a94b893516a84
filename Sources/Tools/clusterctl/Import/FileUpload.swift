import Base
import ChatExports
import HTTPWire

/// Uploads the files of an imported message in the name of its author, so that the author can
/// delete them later.
struct FileUpload {
    /// The running import. Its `target` is the cluster, or nil in a dry run. Its `tally` has the
    /// counts for the report.
    let upload: HistoryUpload

    /// Uploads the message's files, and adds their ids and descriptions to it. The name of a file
    /// that is left out is appended to the message's text.
    func attachFiles(of entry: inout OldEntry, as user: String?) throws(ControlFailure) {
        var descriptions: [JSONValue] = []
        for file in entry.files {
            let description: JSONValue = [
                "name": .text(file.name), "type": .text(file.type),
                "size": .integer(file.bytesCount),
            ]
            guard let id = try begin(file, description, as: user) else {
                entry.mention(file: file.name)
                continue
            }
            if let target = upload.target { try send(file, to: id, in: target, as: user) }
            entry.attachments.append(id)
            descriptions.append(description)
            upload.tally[.files].stored += 1
        }
        guard !descriptions.isEmpty else { return }
        entry.data = JSONValue.object(["files": .array(descriptions)]).encoded()
    }

    /// Counts the files of a message that is stored already. A stored message does not change, so
    /// it cannot get the files that an earlier import left out.
    func countFiles(ofPresent entry: OldEntry, stored count: Int) {
        let present = min(count, entry.files.count)
        upload.tally[.files].present += present
        upload.tally.leaveOut(
            .files, "an earlier import has stored their messages without them",
            count: entry.files.count - present)
    }

    /// Begins an upload and returns its id, which is empty in a dry run. If the file is refused, it
    /// counts the reason and returns nil.
    private func begin(
        _ file: OldFile, _ description: JSONValue, as user: String?
    ) throws(ControlFailure) -> String? {
        if let reason = upload.refusedFiles[file.path] {
            upload.tally.leaveOut(.files, reason)
            return nil
        }
        guard let target = upload.target else { return "" }
        let answer = try target.attempt(
            .post, "/v1/attachments", description.encoded(), as: user)
        if let reason = answer.refusal { upload.tally.leaveOut(.files, reason) }
        return answer.body["attachment"]?.string
    }

    private func send(_ file: OldFile, to id: String, in target: ImportCluster, as user: String?)
        throws(ControlFailure)
    {
        // `start` is the offset of the current piece, and `stored` is how many bytes the cluster
        // has.
        var (content, start, stored) = (FileContent?.none, 0, 0)
        func nextPiece() throws(ControlFailure) -> Bytes? {
            do throws(ExportFailure) {
                if content == nil { content = try upload.history.files.content(of: file.path) }
                return try content?.next()
            } catch { throw ControlFailure(error) }
        }
        while let piece = try nextPiece() {
            // After a retried call, the cluster may already have some of this piece.
            while stored < start + piece.count {
                let answer = try target.attempt(
                    .put, "/v1/attachments/\(id)?offset=\(stored)",
                    piece.suffix(from: stored - start), as: user
                ).get()
                guard let offset = answer["offset"]?.integer, offset > stored else {
                    throw .bad("the upload of \(Table.printable(file.name)) does not advance")
                }
                stored = Int(offset)
            }
            start += piece.count
        }
    }
}
