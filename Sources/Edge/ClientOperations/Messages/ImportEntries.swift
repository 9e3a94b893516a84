import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Imports a batch of a chat's history from another system, with one command.
///
/// Before the command, it checks that the former members exist and that no author is the bot of
/// another server key. It also takes a hold on each attachment, on behalf of the entry's author. A
/// hold keeps the file from being deleted while the call runs.
struct ImportEntries: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/import", .user, onBehalf: .needs(.import), audit: .forKeys)
    static let contract = Contract(
        "importEntries", body: .importRequest, answers: [200: .importAnswer])
    /// Leaves room in the log entry for the data that the leader adds to the command.
    private static let batchBytesMaximum = Limits.commandBytesMaximum / 16 * 13

    /// The request's items, up to and including the first invalid one. A dry run has them all.
    private let items: [ImportRequest.Item]
    private var batch: EntryImport
    private let limits: MachineLimits
    /// Whether the former members remain to be looked up.
    private var needsFormerMembers: Bool
    /// The authors that are not looked up yet. The key's own bot needs no look-up.
    private var uncheckedAuthors: [UserID]
    private var otherBots: Set<UserID> = []
    /// Element `n` takes the holds for the attachments of entry `n`. The elements are processed
    /// from the last entry to the first, and removed when they are done.
    private var claims: [AttachmentClaims] = []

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
                        text: entry.text, replyTo: entry.replyTo, mentions: entry.mentions,
                        attachments: entry.attachments),
                    extras: entry.extras))
        }
        self.items = items
        limits = request.limits
        batch = EntryImport(chat: try request.id(), isDryRun: body.isDryRun, entries: entries)
        batch.formerMembers = Set(body.formerMembers).sorted()
        needsFormerMembers = !body.formerMembers.isEmpty
        uncheckedAuthors = Set(entries.map(\.from)).filter { $0 != request.serverKey?.bot }.sorted()
        claims = try Self.claims(of: batch)
        dropHeldClaims()
        guard batch.encoded().count <= Self.batchBytesMaximum else {
            let limit = ReachedLimit(of: .request, Self.batchBytesMaximum, "bytes of entries")
            throw ErrorReport(.tooLarge, "entries: \(limit); send fewer")
        }
    }

    private static func claims(of batch: EntryImport) throws(ErrorReport) -> [AttachmentClaims] {
        let maximum = ImportRequest.attachmentsMaximum
        guard batch.entries.reduce(0, { $0 + $1.body.attachments.count }) <= maximum else {
            throw .invalidField("entries", "must have \(maximum) attachments at most; send fewer")
        }
        guard !batch.isDryRun else { return [] }
        let place = AttachmentPlace.messages(of: batch.chat)
        return batch.entries.map {
            AttachmentClaims($0.body.attachments, for: place, by: ChatReader(user: $0.from))
        }
    }

    private mutating func dropHeldClaims() {
        while claims.last?.isDone == true { claims.removeLast() }
    }

    func start() -> Step {
        if needsFormerMembers { return .ask(.lookUp(.profiles(batch.formerMembers))) }
        if !uncheckedAuthors.isEmpty { return .ask(.lookUp(.people(Array(nextAuthors)))) }
        return claims.last?.start() ?? .ask(.command(.importEntries(batch), chat: batch.chat))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if needsFormerMembers {
            guard case .found(.profiles(let profiles)) = answer else { return nil }
            guard profiles.count == batch.formerMembers.count else {
                return .end(.refused(.invalidField("former_members", "must be ids of users")))
            }
            needsFormerMembers = false
            return start()
        }
        if !uncheckedAuthors.isEmpty {
            guard case .found(.profiles(let profiles)) = answer else { return nil }
            otherBots.formUnion(profiles.filter(\.app.isBot).map(\.user))
            uncheckedAuthors.removeFirst(nextAuthors.count)
            dropEntriesOfOtherBots()
            return start()
        }
        guard let last = claims.indices.last else { return end(with: answer) }
        if let step = claims[last].next(answer), claims[last].unseen == nil { return step }
        // If the author may not use an attachment, record that in the entry. The chat then refuses
        // the entry, unless it is already stored.
        batch.entries[last].extras.unseenAttachment = claims.removeLast().unseen
        dropHeldClaims()
        return start()
    }

    private var nextAuthors: ArraySlice<UserID> {
        uncheckedAuthors.prefix(MembershipBounds.peopleMaximum)
    }

    /// Drops the entries whose author is the bot of another key. Like any refused entry, the first
    /// of them also ends the import, unless this is a dry run.
    private mutating func dropEntriesOfOtherBots() {
        let bots = otherBots
        batch.entries =
            batch.isDryRun
            ? batch.entries.filter { !bots.contains($0.from) }
            : Array(batch.entries.prefix { !bots.contains($0.from) })
        claims = Array(claims.prefix(batch.entries.count))
        dropHeldClaims()
    }

    private func end(with answer: ClusterResponse) -> Step? {
        guard case .message(.imported(let all, let head)) = answer else { return nil }
        var results = all[...]
        var answer = ImportAnswer(items: [], head: head)
        for item in items {
            let seq: Result<SequenceNumber, ErrorReport> = item.entry.flatMap { entry in
                guard !otherBots.contains(entry.from) else {
                    return .failure(.invalidField("from", "is the bot of another key"))
                }
                return switch results.popFirst() {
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
