import AdminWire
import Base
import HistoryStorage
import LogStorage

/// Copies the attachment parts of one message group to a backup's folder or bucket, the target.
/// Nodes read the parts from their disks, or from their own bucket for old attachments.
struct PartTransfer {
    /// Each part in the bucket costs a node a round trip, so this many are requested at once.
    private static let batchCount = 16
    /// With a bucket and without `--accept-loss`, the copy gives up after this many missing parts.
    /// A bucket can lose millions of objects at once, and all nodes are asked for each.
    private static let missingMaximum = 100

    private let target: any BackupTarget
    /// Whether the cluster keeps old attachments in a bucket.
    private let usesBucket: Bool
    private let acceptsLoss: Bool
    /// The node that is asked first.
    private var supplier: NodeID

    private(set) var lostFiles: [FileName] = []

    init(
        from source: NodeID, to target: any BackupTarget, usesBucket: Bool,
        acceptsLoss: Bool
    ) {
        self.acceptsLoss = acceptsLoss
        (supplier, self.target, self.usesBucket) = (source, target, usesBucket)
    }

    /// Returns a sentence for each part that it could not get.
    mutating func copy(
        _ parts: [AttachmentPart], in session: inout BackupSession
    ) throws -> [String] {
        var (rest, missing) = (parts[...], [String]())
        while !rest.isEmpty {
            guard !usesBucket || acceptsLoss || missing.count < Self.missingMaximum else {
                return missing + ["\(rest.count) further parts of that group were not tried"]
            }
            var batch: [AttachmentPart] = []
            while batch.count < Self.batchCount, let part = rest.popFirst() {
                // Tell the nodes that the backup goes on, even if nothing needs copying.
                try session.keep()
                if !target.has(part) { batch.append(part) }
            }
            if usesBucket { batch = try copyAtOnce(batch, in: session) }
            for part in batch {
                guard let reason = try copyFromAnyNode(part, in: &session) else { continue }
                missing.append(reason)
                lostFiles.append(part.file)
            }
        }
        return missing
    }

    /// Requests all parts from `supplier` at once, and returns those that it has not supplied.
    private func copyAtOnce(
        _ parts: [AttachmentPart], in session: BackupSession
    ) throws -> [AttachmentPart] {
        // The step `run` reads an attachment part too, by the name of its file.
        let steps = parts.map { BackupRequest.Step.run($0.file.text, offset: 0) }
        var left: [AttachmentPart] = []
        for (part, bytes) in zip(parts, try session.readAtOnce(steps, from: supplier)) {
            if let bytes, part.matches(bytes) {
                try target.store(part, bytes: bytes)
            } else {
                left.append(part)
            }
        }
        return left
    }

    /// Tries all nodes for one part. Returns why that failed; nil if the target has the part.
    /// Throws if the bucket fails, since each further part would wait for the same failure.
    private mutating func copyFromAnyNode(
        _ part: AttachmentPart, in session: inout BackupSession
    ) throws -> String? {
        let name = part.file.text
        var (reasons, hasBucketFailed) = ([String](), false)
        for node in session.nodes(beginningWith: supplier) {
            // Let the target's pending uploads make progress.
            try target.advance()
            switch try session.read(.run(name, offset: 0), from: node) {
            case .success(let bytes) where part.matches(bytes):
                try target.store(part, bytes: bytes)
                supplier = node
                return nil
            case .success: reasons.append("\(node): its hash is wrong")
            case .failure(let failure):
                hasBucketFailed = hasBucketFailed || failure.isOfBucket
                reasons.append("\(node): \(failure)")
            }
        }
        let sentence =
            "cannot copy \(name), without which the attachment \(part.attachment.text) cannot be"
            + " downloaded: \(session.explanation(reasons))"
        guard hasBucketFailed else { return sentence }
        throw TransferFailure(
            "\(sentence)\nNo backup was made. Run the command again when the nodes can read their"
                + " bucket: it keeps what it has copied.")
    }
}
