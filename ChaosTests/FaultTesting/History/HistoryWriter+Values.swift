import Base
import ChatWire

/// The values of each `op`. `HistoryReader+Operations` and `+Observations` read them.
extension HistoryWriter {
    /// A JSON parser limits the number of values, so a longer page begins in `part` lines.
    private static let entriesMaximum = 10_000

    mutating func write(_ item: Item, isInvoke: Bool, of history: History) {
        let offset = item.offset
        switch item.source {
        case .send: write(history.sends[offset], item, isInvoke: isInvoke)
        case .change: write(history.changes[offset], item, isInvoke: isInvoke)
        case .block: write(history.blocks[offset], item, isInvoke: isInvoke)
        case .call: write(history.calls[offset], item, isInvoke: isInvoke)
        case .reading: write(history.readings[offset], item, isInvoke: isInvoke)
        case .finalReading: write(history.finalReadings[offset], item, isInvoke: isInvoke)
        case .denial: write(history.denials[offset])
        case .showing: write(history.showings[offset])
        case .attempt: write(history.attempts[offset])
        case .direct: write(history.directs[offset])
        case .firstPush: write(history.firstPushes[offset])
        case .count: write(history.counts[offset])
        case .page: write(history.pages[offset].page, for: history.pages[offset].user)
        case .hookEvent: write(history.hook.accepted[offset])
        case .violation: write(history.violations[offset])
        }
    }

    // MARK: Operations

    private mutating func write(_ send: History.Send, _ item: Item, isInvoke: Bool) {
        let heading = Heading(
            item: item, caller: "\(send.client)", op: "send", key: send.chat.written)
        if isInvoke {
            messages[send.id] = item.offset
            let text = PaddedText(Bytes(send.text))
            return invoke(
                heading, [send.user.written, .text("m\(item.offset)")],
                [
                    "client": Ordinal(send.client), "client_id": send.id,
                    "text": JSONValue.string(text.start), "padding": text.padding,
                ])
        }
        let node = send.node.map { Ordinal($0) }
        switch send.outcome {
        case .accepted(let seq, let ord, let isDuplicate):
            complete(
                heading, .ok, seq.written, ["node": node, "ord": ord, "duplicate": isDuplicate])
        case .refused(let code): complete(heading, .fail, code.rawValue.written, ["node": node])
        case .unknown: complete(heading, .info, .null, ["node": node])
        case .pending: complete(heading, .info, .null, ["node": node, "open": true])
        }
    }

    private mutating func write(_ change: History.Change, _ item: Item, isInvoke: Bool) {
        let (op, user): (String, UserID?) =
            switch change.kind {
            case .create: ("create", nil)
            case .add(let user): ("add", user)
            case .remove(let user): ("remove", user)
            }
        // Only the answer to a creation names its chat.
        let (key, created) = user == nil ? (nil, change.chat) : (change.chat, nil)
        let heading = Heading(item: item, caller: "\(change.client)", op: op, key: key.written)
        if isInvoke {
            return invoke(
                heading, user.written, ["client": Ordinal(change.client), "number": item.offset])
        }
        let isOpen = change.completed == nil
        complete(
            heading, isOpen ? .info : .ok, change.seq.written,
            ["chat": created, "attempts": change.attemptsCount, "open": isOpen])
    }

    private mutating func write(_ block: History.Block, _ item: Item, isInvoke: Bool) {
        let heading = Heading(
            item: item, caller: "\(block.by)", op: block.isBlocked ? "block" : "unblock",
            key: block.by.written)
        if isInvoke { return invoke(heading, block.user.written, ["number": item.offset]) }
        let isOpen = block.completed == nil
        complete(
            heading, isOpen ? .info : .ok, .null, ["uncertain": block.isUncertain, "open": isOpen])
    }

    private mutating func write(_ call: Call, _ item: Item, isInvoke: Bool) {
        let heading = Heading(item: item, caller: call.caller, op: call.op, key: call.key.written)
        if isInvoke {
            return invoke(heading, call.input, ["caller": call.caller, "number": item.offset])
        }
        complete(
            heading, call.outcome, call.output,
            ["node": call.node.map { Ordinal($0) }, "open": call.completed == nil])
    }

    private mutating func write(_ reading: History.Reading, _ item: Item, isInvoke: Bool) {
        let heading = Heading(
            item: item, caller: "\(reading.client)", op: "read", key: reading.chat.written)
        if isInvoke {
            return invoke(
                heading, reading.user.written,
                ["client": Ordinal(reading.client), "final": item.source == .finalReading])
        }
        let value = reading.entries.map { page($0, head: reading.head, of: reading.chat) }
        complete(
            heading, value == nil ? .fail : .ok, value.written,
            ["node": reading.node.map { Ordinal($0) }])
    }

    // MARK: Entries

    private mutating func page(_ all: [EntryFrame], head: SequenceNumber, of chat: ChatID)
        -> JSONValue
    {
        var names = all.map { name(of: $0, in: chat) }[...]
        while names.count > Self.entriesMaximum {
            observe("part", of: chat, ["entries": Array(names.prefix(Self.entriesMaximum))])
            names = names.dropFirst(Self.entriesMaximum)
        }
        return ["head": head.written, "entries": .array(Array(names))]
    }

    /// Returns the short form of an entry: its position, sender and message, such as
    /// `[42,"u4","m81"]`. Many clients see each entry, so its other fields are written in an
    /// `entry` line only when they are new or different.
    private mutating func name(of entry: EntryFrame, in chat: ChatID) -> JSONValue {
        var rest = entry
        rest.clientID = nil
        let place = EntryPlace(chat: chat, seq: entry.seq)
        if entries[place] != rest {
            entries[place] = rest
            let text = rest.text.map(PaddedText.init)
            rest.text = text?.start
            let value = Bytes([UInt8(ascii: "{")] + rest.encodedTail().array)
            observe("entry", of: chat, encoded: value, ["padding": text?.padding])
        }
        let message = entry.clientID.map { id in messages[id].map { "m\($0)" } ?? "\(id)" }
        return [entry.seq.written, entry.from.written, .text(message ?? entry.kind.rawValue)]
    }

    // MARK: Observations

    private mutating func write(_ denial: History.Denial) {
        observe(
            "denial", of: denial.chat, ["user": denial.user, "since_ns": denial.times.lowerBound])
    }

    private mutating func write(_ showing: History.Showing) {
        let entry = name(of: showing.entry, in: showing.entry.chat)
        observe(
            "shown", of: showing.entry.chat,
            ["client": Ordinal(showing.client), "user": showing.user, "entry": entry])
    }

    private mutating func write(_ attempt: History.Attempt) {
        observe(
            "attempt",
            [
                "client": Ordinal(attempt.client), "node": Ordinal(attempt.node),
                "status": attempt.status, "request_ns": attempt.request,
                "since_ns": attempt.times.lowerBound,
            ])
    }

    private mutating func write(_ direct: History.Direct) {
        observe(
            "direct", of: direct.chat,
            [
                "by": direct.by, "with": direct.with, "new": direct.isNew,
                "since_ns": direct.times.lowerBound,
            ])
    }

    private mutating func write(_ first: History.FirstPush) {
        observe(
            "first-push", of: first.chat,
            ["client": Ordinal(first.client), "seq": first.seq, "welcomed_ns": first.welcomedAt])
    }

    private mutating func write(_ told: CountsAreExact.Told) {
        observe(
            "count", of: told.chat,
            [
                "user": told.user, "read": told.read, "lowest_head": told.heads.lowerBound,
                "head": told.heads.upperBound, "unread": told.unread, "mentions": told.mentions,
                "more": told.hasMore ? true : nil as Bool?, "asked_ns": told.times?.lowerBound,
                "answered_ns": told.times?.upperBound,
            ])
    }

    private mutating func write(_ whole: EntryPage, for user: UserID) {
        let chat = whole.entries.first?.chat ?? ChatID(0)
        let value = page(whole.entries, head: whole.head, of: chat)
        observe("page", of: chat, encoded: value.encoded(), ["user": user])
    }

    private mutating func write(_ event: HookRecord.Event) {
        observe("hook", of: event.chat, ["seq": event.seq, "user": event.user])
    }

    private mutating func write(_ violation: Violation) {
        observe(
            "violation",
            [
                "checker": violation.checker, "detail": violation.detail,
                "operations": violation.operations, "since_ns": violation.times?.lowerBound,
                "until_ns": violation.times?.upperBound,
            ])
    }

    // MARK: The end

    /// Writes what may change until the end, or is known only then.
    mutating func writeEnd(of history: History) {
        for request in history.amendments {
            observe(
                "amendment", of: request.chat, encoded: request.draft.encoded(),
                ["user": request.user, "seq": request.answeredAt])
        }
        for file in history.files { write(file) }
        for list in history.finalLists { write(list) }
        for data in history.ownData {
            observe(
                "own-data",
                ["user": data.user, "heard": object(data.heard), "stored": object(data.stored)])
        }
        for arrival in history.arrivals {
            observe(
                "arrival", of: arrival.chat,
                ["client": Ordinal(arrival.client), "seq": arrival.through, "at_ns": arrival.at])
        }
        for (chat, since) in history.accepts { observe("accept", of: chat, ["since_ns": since]) }
        for (chat, since) in history.mutes { observe("mute", of: chat, ["since_ns": since]) }
        for (chat, entries) in history.hook.imported {
            for seq in entries { observe("imported", of: chat, ["seq": seq]) }
        }
        for (client, since) in history.connectedSince {
            observe("session", ["client": Ordinal(client), "since_ns": since])
        }
        observe(
            "end",
            [
                "read_to_end": history.isReadToEnd, "faults_over_ns": history.faultsOver,
                "push_delay_ns": history.pushDelayMaximum, "hook_ns": history.hook.since,
                "away": history.away?.user, "away_ns": history.away?.since,
                "probes": history.probesCount,
                "earlier_nodes": history.hasEarlierNodes ? true : nil as Bool?,
                "retention": history.mayHaveRetention ? true : nil as Bool?,
                "recent_messages": history.recentMessagesCount == History().recentMessagesCount
                    ? nil : history.recentMessagesCount as Int?,
            ])
    }

    /// Leaves out the file's content, because the clients have already compared each download with
    /// it.
    private mutating func write(_ file: FilesAreWhole.File) {
        observe(
            "file", of: file.chat,
            [
                "id": file.id, "stops_at": file.stopsAt, "sent": file.isSent,
                "message": file.send.map { "m\($0)" }, "in_time": file.wasSentInTime,
                "refused": file.refusedUsers,
            ])
    }

    private mutating func write(_ list: History.List) {
        observe("list", ["user": list.user])
        for var row in list.rows {
            let text = row.last?.text.map(PaddedText.init)
            row.last?.text = text?.start
            let page = ConversationPage(chats: [row], cursor: Bytes(), isDone: true)
            observe("row", of: row.chat, encoded: page.encoded(), ["padding": text?.padding])
        }
    }

    private func object(_ versions: SortedMap<String, UInt64>) -> JSONValue {
        var object = JSONObject()
        for (key, version) in versions { object.set(key, to: version.written) }
        return .object(object)
    }
}
