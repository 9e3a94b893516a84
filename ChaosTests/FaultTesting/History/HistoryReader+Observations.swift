import Base
import ChatWire

/// Reads the observations, which are the lines that have no `process` field.
extension HistoryReader {
    mutating func observe(_ line: Line) throws(HistoryMistake) {
        let value = line.value
        switch line.op {
        case "entry": try describeEntry(line)
        case "part": parts = try page(line)
        case "shown":
            history.showings.append(
                History.Showing(
                    client: try value.client, user: try value.field("user"),
                    entry: try entry(try value.field("entry"), in: try line.chat), at: line.time))
        case "page":
            let page = EntryPage(entries: try page(line), head: try value.field("head"))
            history.pages.append((try line.json.field("user"), page))
        case "denial":
            history.denials.append(
                History.Denial(
                    user: try value.field("user"), chat: try line.chat, times: try line.times))
        case "attempt":
            history.attempts.append(
                History.Attempt(
                    client: try value.client, node: (try value.field("node") as Ordinal).index,
                    request: try value.field("request_ns"), times: try line.times,
                    status: try value.field("status")))
        case "direct":
            history.directs.append(
                History.Direct(
                    chat: try line.chat, by: try value.field("by"), with: try value.field("with"),
                    isNew: try value.field("new"), times: try line.times))
        case "first-push":
            history.firstPushes.append(
                History.FirstPush(
                    client: try value.client, chat: try line.chat, seq: try value.field("seq"),
                    welcomedAt: try value.field("welcomed_ns")))
        case "count":
            history.counts.append(
                CountsAreExact.Told(
                    user: try value.field("user"), chat: try line.chat,
                    read: try value.field("read"), heads: try value.range("lowest_head", "head"),
                    unread: try value.field("unread"), mentions: try value.field("mentions"),
                    hasMore: try value.field("more") as Bool? ?? false,
                    times: value["asked_ns"] == nil
                        ? nil : try value.range("asked_ns", "answered_ns")))
        case "hook":
            history.hook.accepted.append(
                HookRecord.Event(
                    chat: try line.chat, seq: try value.field("seq"), user: try value.field("user"))
            )
        case "violation":
            var violation = Violation(try value.field("checker"), try value.field("detail"))
            violation.operations = try value.field("operations")
            if value["since_ns"] != nil {
                violation.times = try value.range("since_ns", "until_ns")
            }
            history.violations.append(violation)
        default: try observeAtEnd(line)
        }
    }

    private mutating func observeAtEnd(_ line: Line) throws(HistoryMistake) {
        let value = line.value
        switch line.op {
        case "amendment":
            history.amendments.append(
                MessagesAreCurrent.Request(
                    user: try line.json.field("user"), chat: try line.chat,
                    draft: try Self.decode(value, MessageDraft.init(decoding:)),
                    answeredAt: try line.json.field("seq")))
        case "file":
            var file = FilesAreWhole.File(
                content: Bytes(), chat: try line.chat, stopsAt: try value.field("stops_at"),
                isSent: try value.field("sent"), id: try value.field("id"),
                wasSentInTime: try value.field("in_time"), refusedUsers: try value.field("refused"))
            if let message = value["message"] { file.send = try send(named: message).number }
            history.files.append(file)
        case "list":
            history.finalLists.append(History.List(user: try value.field("user"), rows: []))
        case "row": try addRow(line)
        case "own-data":
            history.ownData.append(
                History.OwnData(
                    user: try value.field("user"), heard: try Self.versions(value["heard"]),
                    stored: try Self.versions(value["stored"])))
        case "arrival":
            history.arrivals.append(
                History.Arrival(
                    client: try value.client, chat: try line.chat, through: try value.field("seq"),
                    at: try value.field("at_ns")))
        case "accept": history.accepts[try line.chat] = try value.field("since_ns") as WorldTime
        case "mute": history.mutes[try line.chat] = try value.field("since_ns") as WorldTime
        case "imported":
            history.hook.imported[try line.chat, default: []].append(try value.field("seq"))
        case "session":
            history.connectedSince[try value.client] = try value.field("since_ns") as WorldTime
        case "end": try end(value)
        default: throw HistoryMistake("there is no observation \"\(line.op.prefix(40))\"")
        }
    }

    private mutating func describeEntry(_ line: Line) throws(HistoryMistake) {
        let page: JSONValue = ["entries": [line.value], "head": 0]
        for var entry in try Self.decode(page, EntryPage.init(decoding:)).entries {
            if let text = entry.text { entry.text = try PaddedText.whole(text, in: line.json) }
            entries[EntryPlace(chat: try line.chat, seq: entry.seq)] = entry
        }
    }

    private mutating func addRow(_ line: Line) throws(HistoryMistake) {
        guard let list = history.finalLists.indices.last else {
            throw HistoryMistake("a \"row\" needs a \"list\" before it")
        }
        for var row in try Self.decode(line.value, ConversationPage.init(decoding:)).chats {
            if let text = row.last?.text {
                row.last?.text = try PaddedText.whole(text, in: line.json)
            }
            history.finalLists[list].rows.append(row)
        }
    }

    private mutating func end(_ value: JSONValue) throws(HistoryMistake) {
        if let process = open.keys.min() {
            throw HistoryMistake("the operation of process \(process) has no second line")
        }
        guard sends.isWhole, changes.isWhole, blocks.isWhole, calls.isWhole else {
            throw HistoryMistake("the numbers of the operations before this line have a gap")
        }
        history.isReadToEnd = try value.field("read_to_end")
        history.hasEarlierNodes = try value.field("earlier_nodes") as Bool? ?? false
        history.mayHaveRetention = try value.field("retention") as Bool? ?? false
        history.recentMessagesCount =
            try value.field("recent_messages") as Int? ?? history.recentMessagesCount
        history.faultsOver = try value.field("faults_over_ns")
        history.pushDelayMaximum = try value.field("push_delay_ns")
        history.hook.since = try value.field("hook_ns")
        history.probesCount = try value.field("probes")
        if let user = try value.field("away") as UserID? {
            history.away = (user, try value.field("away_ns"))
        }
        hasEnded = true
    }

    /// Reads a value that has the form of the client protocol.
    private static func decode<Body>(
        _ value: JSONValue, _ decoder: (Bytes) throws(FrameFailure) -> Body
    ) throws(HistoryMistake) -> Body {
        do throws(FrameFailure) {
            return try decoder(value.encoded())
        } catch {
            throw HistoryMistake("\"value\" does not follow the protocol: \(error.report)")
        }
    }

    private static func versions(_ value: JSONValue?) throws(HistoryMistake)
        -> SortedMap<String, UInt64>
    {
        let mistake = HistoryMistake("\"heard\" and \"stored\" must map keys to versions")
        guard let object = value?.object else { throw mistake }
        var versions = SortedMap<String, UInt64>()
        for member in object.members {
            guard let key = member.key.text, let version = UInt64(json: member.value) else {
                throw mistake
            }
            versions[key] = version
        }
        return versions
    }
}

extension HistoryReader.Line {
    fileprivate var chat: ChatID {
        get throws(HistoryMistake) { try json.field("key") }
    }

    /// From `since_ns` to the time of the line.
    fileprivate var times: ClosedRange<WorldTime> {
        get throws(HistoryMistake) {
            let since: WorldTime = try value.field("since_ns")
            guard since <= time else { throw HistoryMistake("\"since_ns\" is after \"time_ns\"") }
            return since...time
        }
    }
}

extension JSONValue {
    fileprivate func range<Bound: HistoryValue & Comparable>(
        _ lower: StaticString, _ upper: StaticString
    ) throws(HistoryMistake) -> ClosedRange<Bound> {
        let (first, last): (Bound, Bound) = (try field(lower), try field(upper))
        guard first <= last else { throw HistoryMistake("\"\(lower)\" is above \"\(upper)\"") }
        return first...last
    }
}
