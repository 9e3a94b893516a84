import Base
import ChatSchema
import ChatTypes
import ChatWire
import Messages

/// Adds the history of a chat from another system, with one command.
struct ImportEntries: Operation {
    static let endpoint = Endpoint("POST /v1/chats/{id}/import", .user, onBehalf: .needs(.import))
    static let contract = Contract(
        "importEntries", body: .importRequest, answers: [200: .importAnswer])
    /// Leaves room in a log entry for what the leader looks up.
    private static let batchBytesMaximum = Limits.commandBytesMaximum / 16 * 13

    /// Up to the first one that ends the import.
    private let items: [ImportRequest.Item]
    private let batch: EntryImport
    private let limits: MachineLimits

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.require(.import)
        let body = try request.body(ImportRequest.self)
        var (items, entries) = ([ImportRequest.Item](), [ImportedEntry]())
        for item in body.items {
            items.append(item)
            guard case .success(let entry) = item.entry else {
                if body.isDryRun { continue }
                break
            }
            entries.append(
                ImportedEntry(
                    source: item.source, time: entry.time, from: entry.from,
                    body: MessageBody(
                        text: entry.text, replyTo: entry.replyTo, mentions: entry.mentions),
                    extras: entry.extras))
        }
        self.items = items
        limits = request.limits
        batch = EntryImport(chat: try request.id(), isDryRun: body.isDryRun, entries: entries)
        guard batch.encoded().count <= Self.batchBytesMaximum else {
            let limit = ReachedLimit(of: .request, Self.batchBytesMaximum, "bytes of entries")
            throw ErrorReport(.tooLarge, "entries: \(limit); send fewer")
        }
    }

    func start() -> Step { .ask(.command(.importEntries(batch), chat: batch.chat)) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .message(.imported(let all, let head)) = answer else { return nil }
        var results = all[...]
        var answer = ImportAnswer(items: [], head: head)
        for item in items {
            let seq: Result<SequenceNumber, ErrorReport> = item.entry.flatMap { _ in
                switch results.popFirst() {
                case .stored(let seq)?: .success(seq)
                case .refused(let refusal)?: .failure(report(refusal))
                case nil: .failure(.unexpectedAnswer)
                }
            }
            answer.items.append(ImportAnswer.Item(source: item.source, seq: seq))
            if case .failure = seq, !batch.isDryRun { break }
        }
        return .end(.body(status: 200, answer.encoded()))
    }

    private func report(_ refusal: MessageRefusal) -> ErrorReport {
        guard refusal == .targetMissing else { return ErrorReport(refusal, under: limits) }
        return .invalidField("target", "must be a message that is not deleted")
    }
}
