public import Base

extension OldHistory {
    /// Writes the export in Rookery's own import format, the JSON lines that `HistoryLines` reads.
    /// The lines cannot hold files, only their names.
    ///
    /// - Returns: the counts for the report (`tally`), including what the lines leave out.
    public func writeLines(_ write: (Bytes) -> Void) throws(ExportFailure) -> Tally {
        var tally = tally
        for person in people { write(person.line) }
        for chat in chats {
            write(chat.line)
            // Hashes of the ids of the entries so far, to find duplicates and lost references.
            var sources: Set<UInt64> = []
            for number in 0..<chat.entriesCount {
                var entry = try entry(number, of: chat)
                let isLost = entry.reference.map { !sources.contains(OldEntry.key(of: $0)) }
                guard sources.insert(OldEntry.key(of: entry.source)).inserted else {
                    tally.leaveOut(entry, Tally.repeated)
                    continue
                }
                if isLost == true {
                    (entry.reference, entry.thread) = (nil, nil)
                    tally.note(Tally.lostReplies)
                }
                for file in entry.files { entry.mention(file: file.name) }
                tally.leaveOut(
                    .files, "lines have only their names; import the export itself",
                    count: entry.files.count)
                write(entry.line)
            }
        }
        return tally
    }
}

extension Tally {
    /// A reason in the report for leaving entries out.
    public static let repeated = "the export has them twice"
    /// A description of a change, which the report prints after the number of such replies.
    public static let lostReplies = "replies lose the link to a message that is not there"
}

extension Person {
    fileprivate var line: Bytes {
        var json = JSONWriter()
        json.beginObject()
        json.member("kind", "user")
        json.member("external", external)
        json.member("name", ifAny: name)
        json.member("display_name", ifAny: displayName)
        json.member("email", ifAny: email)
        json.member("hash", ifAny: hash)
        json.member("password", ifAny: password)
        if isBot { json.member("bot", true) }
        if isDeactivated { json.member("deactivated", true) }
        json.endObject()
        return json.take()
    }
}

extension OldChat {
    fileprivate var line: Bytes {
        var json = JSONWriter()
        json.beginObject()
        json.member("kind", "chat")
        json.member("external", external)
        json.member("time", ifAny: time)
        if isDirect { json.member("direct", true) } else { json.member("title", title ?? "") }
        json.member("about", ifAny: about)
        if isArchived { json.member("archived", true) }
        json.member("parent", ifAny: parent?.external)
        json.member("thread", ifAny: parent?.thread)
        json.list("members", members)
        json.list("admins", admins)
        json.list("former", isDirect ? [] : former)
        json.endObject()
        return json.take()
    }
}

extension OldEntry {
    fileprivate var line: Bytes {
        var json = JSONWriter(reserving: 128 + text.utf8.count)
        json.beginObject()
        writeContent(into: &json)
        json.member("time", time)
        json.member("from", from)
        json.member(referenceKey, ifAny: reference)
        json.member("thread", ifAny: thread)
        json.endObject()
        return json.take()
    }
}
