import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import HistoryStorage
import LogStorage
import Testing

/// Attachments.
extension Cluster {
    mutating func createUpload(
        size: Int, name: String = "map.png", type: String = "image/png", by person: Person
    ) throws -> HTTPResponse {
        let request = UploadRequest(name: name, type: type, size: UInt64(size))
        return try call(.createAttachment, request.encoded(), by: person, at: 0)
    }

    /// Returns the id.
    mutating func upload(
        _ content: Bytes, name: String = "map.png", type: String = "image/png", by person: Person
    ) throws -> String {
        let created = try createUpload(size: content.count, name: name, type: type, by: person)
        let id = try UploadAnswer(decoding: created.body).attachment
        let stored: ChunkAnswer = try get(.putChunk(of: id, at: 0), content, by: person, at: 0)
        #expect(stored.offset == content.count)
        return id
    }

    func draft(_ number: UInt64, with attachments: [String]) throws -> MessageDraft {
        var message = try MessageDraft(decoding: draft(number, "file \(number)"))
        message.attachments = attachments
        return message
    }

    @discardableResult
    mutating func send(
        _ attachments: [String], number: UInt64, to chat: ChatID, by person: Person
    ) throws -> HTTPResponse {
        let body = try draft(number, with: attachments).encoded()
        return try call(.postMessage(chat), body, by: person, at: 0)
    }

    mutating func delete(_ seq: UInt64, in chat: ChatID, by person: Person) throws {
        let id = try MessageDraft(decoding: draft(1_000 + seq, "")).clientID
        let deletion = MessageDraft(clientID: id, Amendment(.delete, of: SequenceNumber(seq)))
        let _: SendReceipt = try get(.postMessage(chat), deletion.encoded(), by: person, at: 0)
    }

    /// Lets time pass for maintenance, while all nodes measure ample space once a second.
    mutating func runMaintenance(seconds: Int) {
        for _ in 0..<seconds {
            for node in nodes.indices where nodes[node].instance != nil {
                tell(node, .diskMeasured(DiskSpace(freeBytes: 1 << 39, totalBytes: 1 << 40)))
            }
            pass(.seconds(1))
        }
    }

    func partFiles(at node: Int) -> [FileName] {
        nodes[node].files.keys.filter(AttachmentPart.isPart)
    }

    /// The files of all nodes that contain this text.
    func files(with text: String) -> [String] {
        let wanted = Array(text.utf8)
        return nodes.flatMap { node in
            node.files.filter { $0.value.array.firstRange(of: wanted) != nil }.map(\.key.text)
        }
    }
}
