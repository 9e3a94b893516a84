import Base
import ChatExports
import ChatWire
import HTTPWire

/// Imports those entries of an exported chat that the cluster lacks, in batches.
///
/// An entry's `source` is its id in the export, and its key is a hash of that id. `chat.seqs` has
/// the `seq` of each stored entry by its key. That `seq` is negated once this import has met the
/// entry, so the positive ones are the stored entries that the export has not shown yet.
///
/// A dry run has no `upload.target`, and only predicts what the cluster would do. `upload.tally`
/// collects the counts and remarks (notes) for the report.
struct EntryUpload {
    /// What is remembered of an entry while its call is under way.
    private struct Sent {
        let key: UInt64
        let time: Int64
        /// Whether the entry refers to a message that the chat does not have.
        let hasLostReply: Bool
    }

    private static let batchBytesMaximum = 256 << 10
    /// How often one batch is retried because users have written to the chat meanwhile.
    private static let overtakingsMaximum = 100

    /// The chat as the cluster has it.
    private(set) var chat: StoredChat
    /// The messages that had to take a later time than they have in the export.
    private(set) var moved = ChatReport.MovedTimes()
    /// Whether the export is older than an earlier import: it has nothing new, and ends earlier.
    private(set) var isOutdated = false
    /// The import of this chat. Its `chat` is the chat as the export has it.
    private let source: ChatUpload
    /// Predicts the refusals of reactions and pins in a dry run. In a real run the cluster decides.
    private var amendments = AmendmentPlan()
    private var batch: ArraySlice<OldEntry> = []
    private var batchKeys: Set<UInt64> = []
    private var batchBytes = 0
    private var batchFilesCount = 0
    /// The threads that the cluster has refused, for a reason that the export does not show.
    private var closedThreads: Set<String> = []

    init(_ source: ChatUpload, to chat: StoredChat) { (self.source, self.chat) = (source, chat) }

    private var upload: HistoryUpload { source.upload }

    mutating func run() throws(ControlFailure) {
        adoptChangedIDs()
        var (threads, lastTime) = (ThreadPlan(), Int64(0))
        var storedThreads = StoredThreads(source.chat)
        let headBefore = chat.head
        for number in 0..<source.chat.entriesCount {
            var entry = try upload.entry(number, of: source.chat)
            let key = OldEntry.key(of: entry.source)
            lastTime = entry.time
            if let seq = chat.seqs[key], seq > 0 {
                chat.seqs[key] = -seq
                count(entry, presentAs: chat.importedEntry(at: seq))
            } else if chat.seqs[key] != nil || batchKeys.contains(key) {
                upload.tally.leaveOut(entry, Tally.repeated)
            } else if !storedThreads.place(&entry, in: &chat) {
                // The entry is only a thread's name, which stands in for a first message that the
                // export lacks. But the chat has that message.
                upload.tally.leaveOut(entry, "they name threads whose first message is stored")
            } else {
                let note = threads.place(&entry) { chat.seqs[$0] != nil || batchKeys.contains($0) }
                if let note { upload.tally.note(note) }
                sign(&entry, key: key)
                try FileUpload(upload: upload).attachFiles(of: &entry, as: source.user(entry.from))
                try add(entry, key: key)
            }
        }
        try flush()
        let missing = chat.imported.filter { chat.seqs[$0.key] == $0.seq }
        for entry in missing where entry.time >= source.chat.time ?? 0 && entry.time <= lastTime {
            upload.tally.note(
                "\(entry.kind.item) of an earlier import are not in this export, and stay")
        }
        isOutdated =
            chat.head == headBefore
            && missing.contains { $0.kind == .message && $0.time > lastTime }
    }

    /// A message can have another id in this export than in the one that was imported earlier. This
    /// gives the stored messages their new keys. All old keys are removed first, because one
    /// message's new key may be another's old key.
    private mutating func adoptChangedIDs() {
        let (storedKeys, seqs) = (source.destination.storedKeys, chat.seqs)
        for storedKey in storedKeys.values { chat.seqs[storedKey] = nil }
        for (key, storedKey) in storedKeys { chat.seqs[key] = seqs[storedKey] }
        upload.tally.note(
            "messages were imported in another time zone, and keep their times: check --zone",
            count: source.destination.shiftedCount)
    }

    private mutating func count(_ entry: OldEntry, presentAs stored: StoredChat.Entry?) {
        upload.tally[entry.kind.item].present += 1
        FileUpload(upload: upload).countFiles(
            ofPresent: entry, stored: Int(stored?.filesCount ?? 0))
        if upload.target == nil { _ = amendments.refusal(of: entry) }
        // Compare the texts only if the files agree, because the name of a file that was left out
        // is part of the text.
        guard entry.kind == .message, let stored, Int(stored.filesCount) == entry.files.count,
            let hash = stored.textHash, hash != StoredChat.hash(of: entry.text)
        else { return }
        upload.tally.note("messages have another text in this export, and stay as they are")
    }

    /// Puts a bot's name before its message if its account has another name. A bot that relays
    /// another chat service posts under many names, and its account keeps the name from an earlier
    /// export, which may be somebody else's.
    private func sign(_ entry: inout OldEntry, key: UInt64) {
        guard let name = upload.otherNames[entry.from],
            upload.history.unsignedBotMessages.contains(key)
        else { return }
        entry.sign(as: name)
        upload.tally.note(Tally.signed)
    }

    private mutating func add(_ entry: OldEntry, key: UInt64) throws(ControlFailure) {
        // The 100 bytes are an allowance for the entry's other fields in JSON.
        let bytes = 100 + entry.source.utf8.count + entry.text.utf8.count + (entry.data?.count ?? 0)
        if batch.count == ImportRequest.entriesMaximum
            || batchBytes + bytes > Self.batchBytesMaximum
            || batchFilesCount + entry.attachments.count > ImportRequest.attachmentsMaximum
        {
            try flush()
        }
        batch.append(entry)
        batchKeys.insert(key)
        batchBytes += bytes
        batchFilesCount += entry.attachments.count
    }

    /// Sends the batch, or in a dry run predicts its result.
    private mutating func flush() throws(ControlFailure) {
        if let target = upload.target {
            try flush(to: target)
        } else {
            for entry in batch { predict(entry) }
        }
        (batch, batchBytes, batchFilesCount) = ([], 0, 0)
        batchKeys.removeAll(keepingCapacity: true)
    }

    /// In a dry run, counts the entry as the cluster would store or refuse it.
    private mutating func predict(_ entry: OldEntry) {
        func seq(of source: String?) -> Int64? {
            source.flatMap { chat.seqs[OldEntry.key(of: $0)] }.map { abs($0) }
        }
        let (target, first) = (seq(of: entry.reference), seq(of: entry.thread))
        if entry.kind != .message, target.map(chat.deleted.contains) ?? true {
            return upload.tally.leaveOut(entry, "their message is deleted or missing here")
        }
        if let reason = amendments.refusal(of: entry) {
            return upload.tally.leaveOut(entry, reason)
        }
        if let thread = entry.thread, let first, chat.threadless.contains(first) {
            closedThreads.insert(thread)
        }
        let sent = Sent(
            key: OldEntry.key(of: entry.source), time: max(entry.time, chat.time),
            hasLostReply: entry.reference != nil && target == nil)
        count(entry, storedAs: sent)
    }

    /// Sends the batch until it is empty. The field that the cluster names in an error decides
    /// whether the first entry is retried, is left out, or stops the import.
    private mutating func flush(to target: ImportCluster) throws(ControlFailure) {
        var overtakings = 0
        while !batch.isEmpty {
            guard let error = try send(to: target), let entry = batch.first else { continue }
            let reason = Table.printable(error["message"]?.string ?? "no answer")
            if error["field"] == "time" || error["field"] == "from" {
                // Somebody has written or left meanwhile.
                let head = chat.head
                try chat.catchUp(target)
                overtakings += 1
                if chat.head > head, overtakings <= Self.overtakingsMaximum,
                    try chat.readMembers(target)
                {
                    continue
                }
            } else if error["field"] == "thread", let thread = entry.thread {
                if closedThreads.insert(thread).inserted { continue }
            } else if entry.kind != .message {
                // An error about `on` means that the reaction or pin would change nothing.
                let isSame = error["field"] == "on"
                upload.tally.leaveOut(batch.removeFirst(), isSame ? "they change nothing" : reason)
                continue
            }
            throw ControlFailure.bad(reason).prefixed("\(entry.origin)")
        }
    }

    /// Sends the batch, and removes the entries that were stored. Returns the error of the first
    /// entry that was not.
    private mutating func send(to target: ImportCluster) throws(ControlFailure) -> JSONValue? {
        let (body, sent) = request()
        let answer = try target.attempt(.post, "\(chat.path)/import", body)
        if let refusal = answer.refusal, let first = batch.first {
            throw ControlFailure.bad(refusal).prefixed("\(first.origin) or later")
        }
        var results = (answer.body["entries"]?.array ?? [])[...]
        for one in sent {
            let result = results.popFirst()
            guard let seq = result?["seq"]?.integer else { return result?["error"] ?? .null }
            guard seq == chat.head + 1 else { throw .bad("something else imports into this chat") }
            count(batch.removeFirst(), storedAs: one)
        }
        return nil
    }

    private mutating func count(_ entry: OldEntry, storedAs sent: Sent) {
        (chat.head, chat.time) = (chat.head + 1, sent.time)
        chat.seqs[sent.key] = -chat.head
        upload.tally[entry.kind.item].stored += 1
        if sent.hasLostReply { upload.tally.note(Tally.lostReplies) }
        guard entry.kind == .message else { return }
        if sent.time != entry.time {
            moved.add(entry.time, movedTo: sent.time)
            upload.tally.note("messages take the time of a later entry that their chat has")
        }
        if let thread = entry.thread, closedThreads.contains(thread) {
            upload.tally.note(
                ThreadPlan.note("the thread is full here, or its first message is gone or a reply"))
        }
        if let note = upload.limits.retentionNote(at: sent.time) { upload.tally.note(note) }
    }

    /// Encodes the batch. Imported entries get consecutive numbers, so an entry can refer to an
    /// earlier entry of the same call. The call also lists the authors who are not members now
    /// (`former`), and takes no further entries once that list is full.
    private func request() -> (Bytes, [Sent]) {
        var json = JSONWriter(reserving: batchBytes)
        var (sent, former) = ([Sent](), Set<String>())
        var seqs = [UInt64: Int64](minimumCapacity: batch.count)
        func seq(of source: String) -> Int64? {
            let key = OldEntry.key(of: source)
            return (seqs[key] ?? chat.seqs[key]).map { abs($0) }
        }
        json.beginObject()
        json.key("entries")
        json.beginArray()
        for entry in batch where former.count < ImportRequest.formerMembersMaximum {
            let from = source.user(entry.from) ?? ""
            if chat.roles[from] == nil { former.insert(from) }
            let target = entry.reference.flatMap(seq)
            let one = Sent(
                key: OldEntry.key(of: entry.source), time: max(entry.time, chat.time),
                hasLostReply: entry.reference != nil && target == nil)
            json.beginObject()
            entry.writeContent(into: &json)
            json.member("time", one.time)
            json.member("from", from)
            json.member(entry.referenceKey, ifAny: target)
            if let thread = entry.thread, !closedThreads.contains(thread) {
                json.member("thread", ifAny: seq(of: thread))
            }
            json.endObject()
            sent.append(one)
            seqs[one.key] = chat.head + Int64(sent.count)
        }
        json.endArray()
        json.list("former_members", former.sorted())
        json.endObject()
        return (json.take(), sent)
    }
}
