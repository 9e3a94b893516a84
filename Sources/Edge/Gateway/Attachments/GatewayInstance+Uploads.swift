import Base
import ClusterRequests
import MessageWire

/// The command that stores an attachment part, and the operation that waits for its answer.
struct PendingPart: Sendable {
    let request: ClusterRequest
    let bytes: Int
    let operation: PendingOperation
}

// Sends the attachment parts of uploads to their message groups. `UploadPace` spaces large parts
// out, so that they do not slow down messages.
extension GatewayInstance {
    mutating func store(_ part: PendingPart) {
        guard part.bytes >= UploadPace<PendingPart>.bytesMinimum else {
            return ask(part.request, part.operation)
        }
        uploads.add(part, bytes: part.bytes, at: now.monotonic)
        sendDueParts()
    }

    mutating func sendDueParts() {
        while let part = uploads.takeDue(at: now.monotonic) {
            ask(part.request, .part(part, since: now.monotonic))
        }
    }

    mutating func partAnswered(_ answer: ClusterResponse, for part: PendingPart, since: Instant) {
        if case .message(.stored) = answer {
            uploads.partStored(bytes: part.bytes, since: since, at: now.monotonic)
        }
        resume(part.operation, with: answer)
    }
}
