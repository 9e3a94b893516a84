public import Base
internal import ChatTypes
internal import MessageWire

/// What the leader looks up in flushed entries before it proposes a command, because `apply` cannot
/// wait for a disk.
///
/// The lookup covers only flushed entries, which commands in flight do not change. `apply` searches
/// the entries since the last flush itself.
///
/// Each `plan` function adds to a `Lookup` what one aspect of the command needs: whether it is a
/// retry, the message that it refers to, or the number of messages up to a read position. A client
/// id contains the time at which it was made, so most ids are too new to be flushed. A chat
/// `isOpen` if a command has touched it since the last flush.
///
/// The search for a client id does not depend on the present time, so a retry gets its first answer
/// even after log time was set back.
extension MessageMachine {
    /// The chat whose commands must keep their order: while one of them waits for its lookup, the
    /// later ones wait too. Nil if the command may overtake others.
    public func chat(keepingOrderOf command: Bytes) -> ChatID? {
        if let chat = command.withUnsafeBytes({ PlainPost($0)?.chat }) { return chat }
        return switch Self.decode(command) {
        case .post(let post): post.chat
        case .importEntries(let batch): batch.chat
        case .follow(let following): following.chat
        case .mark, .change, .moveHook, .attachment, .erase, .purge, .expiry, nil: nil
        }
    }

    /// The command together with its `Findings`, or the read that a worker must do to get them. The
    /// worker's result goes to `takeCommand`. Nil if the command needs no flushed entries.
    public func lookUp(before command: Bytes, at now: WallTime) -> MachineResponse? {
        guard chats.lastFlush.number > 0 else { return nil }
        // A shortcut for a post with only a text, which avoids decoding it. It needs no lookup
        // unless it, or the sender's previous message that it names (`follows`), may be flushed.
        let plain: (ChatID, MessageKey, ClientMessageID?)? = command.withUnsafeBytes {
            guard let post = PlainPost($0), post.seen == nil else { return nil }
            return (post.chat, post.key, post.follows)
        }
        if let (chat, key, follows) = plain {
            if min(key.id.time, (follows ?? key.id).time) > newestFlushedID { return nil }
            if !mayBeFlushed(key.id, of: key.sender, in: chat),
                !mayBeFlushed(follows, of: key.sender, in: chat)
            {
                return nil
            }
        }
        return lookUp(decoding: command, at: now)
    }

    /// Whether a flushed message may have this client id. It is false for nearly all ids: they are
    /// newer than their sender's flushed ids, or `RecentClientIDs` rules them out.
    @inline(never) private func mayBeFlushed(
        _ id: ClientMessageID?, of sender: UserID, in chat: ChatID
    ) -> Bool {
        guard let id, id.time <= newestFlushedID, recentIDs.mayContain(id) else { return false }
        return chats.withChat(chat) { id.time <= $0.newestFlushedID(of: sender, isOpen: $1) }
            == true
    }

    @inline(never) private func lookUp(decoding command: Bytes, at now: WallTime)
        -> MachineResponse?
    {
        var lookup = Lookup(command: command)
        switch Self.decode(command) {
        case .post(let post): plan(post, at: now, in: &lookup)
        case .mark(let marks):
            for mark in marks {
                if let read = mark.read {
                    plan(read: read, of: mark.chat, by: mark.user, in: &lookup)
                }
            }
        case .importEntries(let batch): plan(batch, in: &lookup)
        case .follow(let choice):
            plan(target: choice.thread, of: choice.chat, by: choice.user, for: nil, in: &lookup)
        // A tick only moves log time forward. But if a retention is set, and the state lacks the
        // times of old messages with attachments, the leader reads and proposes those instead.
        case .expiry(.tick): return dateLookup
        case .change, .moveHook, .attachment, .erase, .purge, .expiry, nil: break
        }
        guard lookup.isNeeded else { return nil }
        guard lookup.searches.isEmpty, lookup.imported == nil else { return .reading(lookup) }
        do throws(FlushedPlace) {
            return .now(try lookup.run(loading: ChatHistory.loadNothing))
        } catch {
            return .reading(lookup)
        }
    }

    /// Nil for bytes that `apply` will refuse.
    private static func decode(_ command: Bytes) -> MessageCommand? {
        do throws(DecodeFailure) {
            return try MessageCommand(decoding: command)
        } catch {
            return nil
        }
    }

    func plan(_ post: Post, at now: WallTime, in lookup: inout Lookup) {
        if post.hasDerivedID {
            for id in post.idsOfAttempts { plan(id, of: post, at: now, in: &lookup) }
            narrowSearches(in: &lookup, at: now)
        } else {
            plan(post.clientID, of: post, at: now, in: &lookup)
        }
        if let previous = post.follows { plan(previous, of: post, at: now, in: &lookup) }
        if let target = post.extras?.target {
            plan(target: target, of: post.chat, by: post.sender, for: post, in: &lookup)
        }
        if let seen = post.seen { plan(read: seen, of: post.chat, by: post.sender, in: &lookup) }
    }

    private func plan(
        _ id: ClientMessageID, of post: Post, at now: WallTime, in lookup: inout Lookup
    ) {
        guard !id.isExpired(at: now), mayBeFlushed(id, of: post.sender, in: post.chat) else {
            return
        }
        let key = MessageKey(sender: post.sender, id: id)
        let search: Lookup.IDSearch? = chats.withChat(post.chat) { state, _ in
            Lookup.IDSearch(
                key: key, post: post, history: chats.history(of: state),
                since: id.time.advanced(byMilliseconds: -state.aheadMilliseconds))
        }
        guard var search else { return }
        lookup.isNeeded = true
        search.start = search.history.newest.base
        for state in chats.heldStates(of: post.chat) {
            if let seq = state.index.position(of: key, in: state.entries) {
                return search.record(state.entries.entry(at: seq), in: &lookup.findings)
            }
            search.start = state.entries.base
        }
        if search.start.time >= search.since { lookup.searches.append(search) }
    }

    /// `hasTree`, here and below, says whether the chat indexes its edits, deletions, reactions and
    /// pins in a tree, as from format 3 on. The lookup then reads the tree's paths to their
    /// targets.
    private func plan(_ batch: EntryImport, in lookup: inout Lookup) {
        chats.withChat(batch.chat) { state, isOpen -> Void? in
            guard !state.isDeleted else { return () }
            let history = chats.history(of: state)
            let flushed = isOpen ? state.entries.base : state.entries.end
            let hasTree = state.usesTree(under: rules) || batch.hasThreads
            let search = ImportLookup(
                entries: batch.entries, history: history, flushed: flushed,
                amendments: hasTree ? nil : flushed.amendments)
            if search.isNeeded { lookup.imported = search }
            let targets = batch.entries.compactMap(\.extras.target)
            let paths = AmendmentLookup(of: targets, in: history, isOpen: isOpen)
            if hasTree, paths.isNeeded { lookup.amendments = paths }
            return ()
        }
        lookup.isNeeded = lookup.imported != nil || lookup.amendments != nil
    }

    /// - Parameter post: the reply, edit, deletion, reaction or pin; nil if the user follows the
    ///   target's thread.
    private func plan(
        target: SequenceNumber, of chat: ChatID, by user: UserID, for post: Post?,
        in lookup: inout Lookup
    ) {
        let extras = post?.extras
        chats.withChat(chat) { state, isOpen -> Void? in
            let flushed = isOpen ? state.entries.base : state.entries.end
            // A chat whose pins are full drops those of expired messages, so these must be read.
            let needsRoom =
                extras?.amendment?.action == .pin(isOn: true)
                && state.pins.count >= Amendment.pinsMaximum && chats.expiry.isUsed
            guard target > .zero, !state.isDeleted,
                post?.isByKey == true || state.memberIndex(of: user) != nil,
                target <= flushed.head || flushed.amendments.hasTree || needsRoom
            else { return () }
            let history = chats.history(of: state)
            let hasTree = state.usesTree(under: rules) || extras?.hasExtendedFields == true
            if target <= flushed.head {
                lookup.target = FlushedTarget(
                    seq: target, user: user, history: history,
                    end: hasTree ? nil : flushed.amendments,
                    tellsImports: rules.has(.importedTargets))
            }
            var path = AmendmentLookup(of: [target], in: history, isOpen: isOpen)
            // An edit that replaces only one of `mentions` and `mentionsAll` keeps the other.
            let given = extras?.editedFields.intersection(.anyMentions) ?? []
            path.needsMentions = !given.isEmpty && given != .anyMentions
            path.mayBeginThread =
                rules.has(.followersByMention) && extras?.thread != nil && target <= flushed.head
            let hasThreads = state.rare.lastReply != nil
            path.needsThreads = hasThreads && extras?.amendment?.action == .delete
            if needsRoom { path.pins = state.pins }
            if hasTree, path.isNeeded { lookup.amendments = path }
            return ()
        }
        if lookup.target != nil || lookup.amendments != nil { lookup.isNeeded = true }
    }

    private func plan(
        read seq: SequenceNumber, of chat: ChatID, by user: UserID, in lookup: inout Lookup
    ) {
        let history: ChatHistory? = chats.withChat(chat) { state, isOpen in
            let flushed = isOpen ? state.entries.base : state.entries.end
            // `lastOther` is the last flushed entry that is not a message. From there on, the
            // number of messages up to `seq` can be calculated without a read.
            guard seq < flushed.lastOther, let member = state.memberIndex(of: user),
                seq > state.members[member].read
            else { return nil }
            return chats.history(of: state)
        }
        guard let history else { return }
        lookup.isNeeded = true
        lookup.positions.append((history, seq))
    }
}

/// Reads what a command needs from history files, and puts these `Findings` in front of it. `load`
/// reads from the history files. For an entry that cannot be read, its `FlushedPlace` is thrown.
struct Lookup: HistoryReading {
    /// Reads a chat backwards for a message.
    struct IDSearch: Sendable {
        let key: MessageKey
        let post: Post
        let history: ChatHistory
        /// No entry before this time can have the id.
        let since: WallTime
        /// The newest entry that may have the id. That entry and all earlier ones are in history
        /// files.
        var start = ChatPosition()
        /// No entry up to this one has the id.
        var after = SequenceNumber.zero

        /// Compares the ids in the packed chunks, and decodes only a match. Most searches pass many
        /// entries and find none.
        func find(_ load: ChunkLoader) throws(FlushedPlace) -> ChatEntry? {
            var (cursor, last) = (EntryCursor(history), start.head)
            while last > after {
                let scanned = try cursor.withChunk(at: last, load) {
                    (chunk) throws(DecodeFailure) in try scan(chunk, through: last)
                }
                for seq in scanned.matches.reversed() {
                    let entry = try cursor.entry(at: seq, load)
                    if entry.clientID == key.id, entry.sender == key.sender { return entry }
                }
                last = scanned.next
            }
            return nil
        }

        /// Returns the chunk's entries with the id, and where the search goes on; zero if it ends.
        private func scan(_ chunk: EntryChunk, through last: SequenceNumber) throws(DecodeFailure)
            -> (matches: [SequenceNumber], next: SequenceNumber)
        {
            var scanner = try ChunkScanner(chunk)
            var (matches, next): ([SequenceNumber], SequenceNumber) = ([], scanner.seq)
            while scanner.seq < last, try scanner.advance() {
                if scanner.milliseconds < since.milliseconds {
                    next = .zero
                } else if try scanner.clientID() == key.id {
                    matches.append(scanner.seq)
                }
            }
            return (matches, next)
        }

        func record(_ entry: ChatEntry, in findings: inout Findings) {
            if post.repeats(key.id), findings.original.map({ entry.seq < $0.seq }) ?? true {
                findings.original = .init(entry, repeatedBy: post)
            }
            if key.id == post.follows { findings.hasPrevious = true }
        }
    }

    let command: Bytes
    var isNeeded = false
    var findings = Findings()
    var searches: [IDSearch] = []
    /// Set only together with a search, so a worker runs it.
    @OnHeap var indexing: IDIndexing?
    var target: FlushedTarget?
    /// On the heap, so that the lookup of a plain message stays small.
    @OnHeap var amendments: AmendmentLookup?
    var imported: ImportLookup?
    /// The read positions for which the number of messages up to there must be read.
    var positions: [(history: ChatHistory, seq: SequenceNumber)] = []

    /// The reply if a history file cannot be read.
    var refusal: Bytes { MessageReply.refused(.unreadable).encoded() }

    /// The command with its findings. With `indexing`, the new segments stand before it, and
    /// `MessageMachine.takeCommand` takes them off.
    func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes {
        let completed = try allFindings(load).prepended(to: command)
        guard let indexing else { return completed }
        var writer = ByteWriter()
        let segments = try indexing.newSegments(load)
        writer.writeList(segments) { $0.write($1) }
        writer.writeRaw(completed)
        return writer.take()
    }

    func allFindings(_ load: ChunkLoader) throws(FlushedPlace) -> Findings {
        var findings = findings
        for search in searches {
            if let entry = try search.find(load) { search.record(entry, in: &findings) }
        }
        findings.target = try target?.state(load)
        findings.amendments = try amendments?.run(load)
        findings.imported = try imported?.run(load) ?? []
        for (history, seq) in positions {
            var cursor = EntryCursor(history)
            let ord = try cursor.entry(at: seq, load).ord
            findings.ordinals.append(Findings.Ordinal(chat: history.chat, seq: seq, ord: ord))
        }
        findings.ordinals.sort { ($0.chat, $0.seq) < ($1.chat, $1.seq) }
        return findings
    }
}
