import Base

/// Searches all files of all nodes for texts and attachments.
extension Correspondents {
    /// The node and the file in which each marker was found. Only for lookups: its order is random.
    private typealias Places = [ContentMarker: (node: Int, file: String)]

    private static var purgeSecondsMaximum: Int { 40 }

    /// Checks that expired content leaves all disks although no operator orders a purge, and that
    /// all other content stays.
    mutating func checkDisks() throws(Violation) {
        pass(seconds: 2)
        let time = wall
        try awaitPurge(through: time) { !["wal-", "spare-"].contains(where: $0.hasPrefix) }
        // A node that restarted during a purge keeps the old bytes in its write-ahead log until the
        // next purge. So let one more message expire, and only then search the logs too.
        try setExpiry(of: Self.changingChat, to: 1)
        try sendMessage(to: Self.changingChat)
        count(.goneFromDisks, try awaitPurge(through: time) { _ in true })
        if let violation = destruction() { throw violation }
        try readEverything()
    }

    mutating func destructionAfterFaults() -> Violation? {
        while hasFaults, step() {}
        pass(seconds: 10)
        return destruction()
    }

    /// Waits until no wanted file has content that had expired by `time`. Returns the number of
    /// expired texts and attachments.
    @discardableResult
    private mutating func awaitPurge(
        through time: WallTime, in isWanted: (String) -> Bool
    ) throws(Violation) -> Int {
        let expired = messages(with: .hide, at: time).flatMap { name, message in
            message.markers.map { (name: name, marker: $0, isText: message.texts.contains($0)) }
        }
        var problem = ""
        for _ in 0..<Self.purgeSecondsMaximum {
            let places = places(in: isWanted)
            guard let left = expired.first(where: { places[$0.marker] != nil }),
                let (node, file) = places[left.marker]
            else { return expired.count }
            problem =
                "n\(node + 1) has a \(left.isText ? "text" : "file") of \(left.name) in \(file)"
            pass(seconds: 1)
        }
        throw Violation("ExpiredLeavesDisks", "after \(Self.purgeSecondsMaximum) s, \(problem)")
    }

    /// Returns a violation if unexpired content is on no disk. Finding all such content also proves
    /// that the search works.
    private mutating func destruction() -> Violation? {
        let places = places { _ in true }
        for (name, message) in messages(with: .show, at: wall) where !message.isDeleted {
            // A purge removes the texts that edits have replaced, so only the last text must stay.
            let kept = message.markers.dropFirst(message.texts.count - 1)
            guard kept.allSatisfy({ places[$0] != nil }) else {
                return Violation("NothingIsDestroyedEarly", "no disk has the content of \(name)")
            }
            count(.keptOnDisks, kept.count)
        }
        return nil
    }

    private func messages(
        with duty: KnownChat.Duty, at time: WallTime
    ) -> [(name: String, message: KnownChat.Message)] {
        chats.flatMap { chat in
            chat.messages.values.filter { chat.duty(for: $0, during: time...time) == duty }
                .map { (chat.describe($0, during: time...time), $0) }
        }
    }

    /// Searches the wanted files for markers. It skips files that a node has set aside for the
    /// operator.
    private mutating func places(in isWanted: (String) -> Bool) -> Places {
        var places = Places()
        world.readFiles(where: {
            isWanted($0) && !["left-", "damaged-"].contains(where: $0.hasPrefix)
        }) { node, file, bytes in
            for marker in ContentMarker.all(in: bytes) { places[marker] = (node, file) }
        }
        return places
    }
}
