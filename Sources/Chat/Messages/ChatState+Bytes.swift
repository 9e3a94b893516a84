internal import Base
internal import ChatTypes
internal import MessageWire

/// The encoding of a chat with all its entries, for the snapshots of a group that has never
/// flushed.
extension ChatState {
    func encode(into writer: inout ByteWriter) {
        writer.write(chat, kind, history, title)
        writer.write(changedAt, firstMinuteOfIDs, UInt32(entries.count))
        entries.encodeContents(into: &writer)
        writer.write(entries.digest, changes, UInt32(members.count))
        for member in members { member.encode(into: &writer) }
    }

    /// A field of the snapshot that only nodes of format 1 use: they keep the client ids from this
    /// minute on.
    private var firstMinuteOfIDs: Int64 {
        guard entries.ord > 0 else { return 0 }
        // `ord` counts the messages, so the first entry with the final `ord` is the last message.
        let last = (1..<entries.count + 1).lowerBound {
            entries.ord(at: SequenceNumber(UInt64($0))) < entries.ord
        }
        let time = entries.withContent(at: SequenceNumber(UInt64(last)), ChatEntry.time)
        return max(
            0, time.advanced(byMilliseconds: -MessageKey.behindMilliseconds).milliseconds / 60_000)
    }

    /// Roughly what `encode` writes. It assumes 128 bytes for a member, which is too little only if
    /// the member has written many messages after their read position.
    var encodedBytesEstimate: Int {
        128 + title.utf8.count + entries.bytesCount + changes.count * 8 + members.count * 128
    }

    /// The fields that are not stored are calculated from the entries. The stored digest must agree
    /// with them.
    init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            chat: try reader.read(), kind: try reader.read(), history: try reader.read(),
            title: try reader.readCountedText())
        changedAt = try reader.read()
        // Skips `firstMinuteOfIDs`.
        _ = try reader.read(Int64.self)
        let entriesCount = try reader.read(UInt32.self)
        var mentioning: [SequenceNumber] = []
        // A client id contains the time at which it was made. These are each user's newest such
        // time, which helps to detect retries. Used only for lookups, so the order does not matter.
        var newestIDs: [UserID: WallTime] = [:]
        // The members as of the entry that is being read. An imported message can have an author
        // who is not among them.
        var present: Set<UserID> = []
        for _ in 0..<entriesCount {
            let entry = try ChatEntry(contentFrom: &reader)
            try appendStored(entry, reader)
            if entry.body?.hasMentions == true { mentioning.append(head) }
            if entry.kind == .join { present.formUnion(entry.users) }
            if entry.kind == .leave { present.subtract(entry.users) }
            if kind == .group, entry.isImported, !present.contains(entry.from) {
                recordFormerAuthor(entry.from)
            } else if let time = entry.clientID?.time, time > newestIDs[entry.from] ?? .zero {
                newestIDs[entry.from] = time
            }
            updateFormerMembers(in: entry)
            updateGroupRules(in: entry)
            for user in entry.users where entry.kind == .leave {
                newestFormerID = max(newestFormerID, newestIDs.removeValue(forKey: user) ?? .zero)
            }
        }
        let storedDigest = try reader.read(UInt64.self)
        try reader.expect(storedDigest == entries.digest, "digest of \(chat)")
        changes = try reader.readList()
        membersVersion = UInt64(changes.count)
        try checkChanges(reader)
        let membersCount = try reader.read(UInt32.self)
        for _ in 0..<membersCount {
            var member = try MemberState(from: &reader, entries: entries)
            member.newestID = newestIDs[member.user] ?? .zero
            try reader.expect(
                members.last.map { $0.user < member.user } ?? true, "members of \(chat)")
            members.append(member)
        }
        membersDidChange()
        // Rebuild the unread mentions, from the lowest read position on.
        let read = members.lazy.map(\.read).min() ?? head
        for seq in mentioning where seq > read {
            let entry = entries.entry(at: seq)
            guard let body = entry.body else { continue }
            let message = message(
                at: seq, by: entry.from, lasting: Lifetime(start: entry.time), in: nil)
            recordMentions(in: body, of: message, except: [], under: MessageRules())
        }
    }

    /// Adds an entry that was read from a snapshot, after checking that its fields fit its kind.
    mutating func appendStored(_ entry: ChatEntry, _ reader: ByteReader) throws(DecodeFailure) {
        let amendment = entry.amendment
        // The kind that the fields imply. What a user posts is a message unless it has an
        // amendment, which makes it an edit, a deletion, a reaction or a pin.
        let kind = entry.kind.hasClientID || amendment != nil ? .init(amendment) : entry.kind
        try reader.expect(
            entry.kind == kind && kind.hasBody == (entry.body != nil)
                && kind.hasClientID == (entry.clientID != nil)
                && amendment.map { $0.target > .zero && $0.target <= head } ?? true,
            "entry of \(chat)")
        append(entry)
    }

    /// Checks `changes`, which has the `seq` of each change of the members or settings.
    private func checkChanges(_ reader: ByteReader) throws(DecodeFailure) {
        var previous = SequenceNumber.zero
        for seq in changes {
            try reader.expect(
                seq > .zero && seq >= previous && seq <= head, "changes of \(chat)")
            previous = seq
        }
        try reader.expect(!changes.isEmpty, "changes of \(chat)")
    }
}
