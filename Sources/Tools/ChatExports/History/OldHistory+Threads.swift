extension OldEntry {
    /// If a thread's first message is missing, a message with the thread's name takes its place.
    /// Its id (`source`) is that of the missing message with this suffix.
    public static let threadNameSuffix = "/title"
}

extension OldHistory {
    /// Moves each chat that has a `parent` into that parent, as a thread. Discord exports each
    /// thread as a chat of its own, whose parent is the channel.
    ///
    /// - Parameter kept: the external ids of threads that an earlier import has stored as chats.
    ///   They stay chats, since their messages would otherwise be stored twice.
    public func joinThreads(except kept: Set<String>) throws(ExportFailure) {
        let threads = Dictionary(grouping: chats.filter { $0.parent != nil }) {
            $0.parent?.external ?? ""
        }
        var removed: Set<String> = []
        for place in chats.indices {
            guard let all = threads[chats[place].external] else { continue }
            let moving = all.filter { !kept.contains($0.external) }
            tally.note(
                "threads stay chats of their own, as an earlier import made them",
                count: all.count - moving.count)
            try join(moving, to: &chats[place])
            removed.formUnion(moving.map(\.external))
            // A forum channel has nothing but threads, so it is empty if they all stay chats.
            if chats[place].places.isEmpty { removed.insert(chats[place].external) }
        }
        chats.removeAll { removed.contains($0.external) }
        tally[.chats].read -= removed.count
    }

    /// Moves the threads' entries into the channel. A chat's `places` say where its entries are in
    /// the `spool`, the temporary file that holds all entries of the export.
    private func join(_ threads: [OldChat], to channel: inout OldChat) throws(ExportFailure) {
        let wanted = Set(threads.compactMap(\.parent?.thread))
        var starts: [String: OldEntry] = [:]
        for place in channel.places {
            let entry = try spool.entry(at: place)
            if entry.kind == .message, wanted.contains(entry.source) {
                starts[entry.source] = entry
            }
        }
        for thread in threads {
            guard let source = thread.parent?.thread else { continue }
            guard let start = starts[source] else {
                try move(thread, startingWith: source, to: &channel)
                continue
            }
            if let title = thread.title, !start.text.has(title) {
                tally.note("threads lose their names, since they begin with their first message")
            }
            try move(thread.places[...], under: source, to: &channel)
        }
        channel.places.sort { $0.time < $1.time }
        channel.time = ([channel] + threads).compactMap(\.time).min()
    }

    /// Moves a thread whose first message is not in its channel. A forum's thread contains its
    /// first message itself. Any other thread gets a first message with the thread's name.
    private func move(
        _ thread: OldChat, startingWith source: String, to channel: inout OldChat
    ) throws(ExportFailure) {
        guard let place = thread.places.first else { return }
        var first = try spool.entry(at: place)
        if first.source == source {
            if let title = thread.title, !first.text.hasPrefix(title) {
                first.text = String(parts: [title, first.text])
            }
            try append(first, to: &channel)
            return try move(thread.places.dropFirst(), under: source, to: &channel)
        }
        // The substitute gets its own id. With the id of the missing message, it would keep a later
        // import from storing the real message.
        let name = OldEntry(
            source: (source + OldEntry.threadNameSuffix).fittingID, time: first.time,
            from: first.from,
            text: thread.title ?? "Thread", origin: thread.origin)
        try add(name, to: &channel)
        tally.note("messages are added, with the names of threads that lack a first message")
        try move(thread.places[...], under: name.source, to: &channel)
    }

    /// Appends the entries to the channel, as the thread of the message with the id `start`.
    private func move(
        _ places: ArraySlice<OldChat.Place>, under start: String, to channel: inout OldChat
    ) throws(ExportFailure) {
        for place in places {
            var entry = try spool.entry(at: place)
            guard entry.source != start else {
                tally.leaveOut(entry, Tally.repeated)
                continue
            }
            if entry.kind == .message {
                (entry.thread, entry.reference) = (start, entry.reference ?? start)
            }
            try append(entry, to: &channel)
        }
    }

    /// Appends an entry without counting it for the report (`tally`), because it was counted when
    /// it was read.
    private func append(_ entry: OldEntry, to chat: inout OldChat) throws(ExportFailure) {
        chat.places.append(OldChat.Place(time: entry.time, offset: try spool.add(entry)))
    }
}
