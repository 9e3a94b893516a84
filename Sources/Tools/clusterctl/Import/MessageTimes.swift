/// How the time of one message can differ between two exports of WhatsApp. All times are in
/// milliseconds.
enum MessageTimes {
    /// A message's author and the hash of its text.
    private typealias Likeness = MessageMatch.Likeness
    /// A message that is certainly the same in the export and in the stored chat, and by how much
    /// its stored time is later.
    private typealias Anchor = (message: MessageMatch.Message, offset: Int64)

    static let minute: Int64 = 60_000
    /// An iPhone rounds the seconds differently in each export.
    static let jitter: Int64 = 2_000
    /// Time zones differ by multiples of this, and by less than a day.
    private static let zoneStep = 15 * minute
    private static let day = 24 * 60 * minute

    /// For each stored message, the times that an export can give it. They include its whole
    /// minute, because Android gives no seconds.
    static func periods(of stored: [StoredChat.Entry]) -> [ClosedRange<Int64>] {
        // A burst is a series of messages with the same author and text, each within `jitter` of
        // the one before, such as the photos of an album. A message's id is a digest of its line in
        // the export, which includes the time. So in a burst, jitter can give each line the id of
        // its neighbor. The line that is left over must then match the other end of the burst, so
        // each period covers its whole burst.
        func burstEnds(_ entries: [StoredChat.Entry]) -> [Int64] {
            var bursts: [Likeness: (end: Int64, latest: Int64)] = [:]
            return entries.map { entry in
                let likeness = Likeness(from: entry.from, text: entry.textHash)
                var end = entry.time
                if let burst = bursts[likeness], abs(burst.latest - end) <= jitter {
                    end = burst.end
                }
                bursts[likeness] = (end, entry.time)
                return end
            }
        }
        return zip(burstEnds(stored), burstEnds(stored.reversed()).reversed()).map { first, last in
            let lower: Int64 = min(startOfMinute(first), first - jitter)
            let upper: Int64 = max(startOfMinute(last) + minute - 1, last + jitter)
            return lower...upper
        }
    }

    static func startOfMinute(_ time: Int64) -> Int64 { time - time % minute }

    /// Moves the messages into the time zone of the earlier import, which differs if the phone has
    /// traveled or `--zone` was wrong. Daylight saving time changes the difference within a chat,
    /// so each message takes the offset of one of the two anchors around it.
    ///
    /// - Parameter users: the account of each of the export's authors.
    static func aligning(
        _ messages: [MessageMatch.Message], with stored: [StoredChat.Entry], users: [String: String]
    ) -> [MessageMatch.Message] {
        var anchors = anchors(messages, stored, users: users)[...]
        guard anchors.contains(where: { $0.offset != 0 }), var previous = anchors.popFirst() else {
            return messages
        }
        var minutes: [String: Set<Int64>] = [:]
        for entry in stored { minutes[entry.from, default: []].insert(entry.time / minute) }
        return messages.map { message in
            while let next = anchors.first, next.message.time <= message.time {
                previous = anchors.removeFirst()
            }
            let written = minutes[users[message.from] ?? ""] ?? []
            let fitsPrevious = written.contains((message.time + previous.offset) / minute)
            let offset = fitsPrevious ? previous.offset : (anchors.first ?? previous).offset
            var moved = message
            (moved.time, moved.isShifted) = (message.time + offset, offset != 0)
            return moved
        }
    }

    /// Finds the anchors: texts that the export and the stored chat each have exactly once. An
    /// offset counts only if several anchors by two authors show it, since one author may have sent
    /// the same texts to another chat later.
    private static func anchors(
        _ messages: [MessageMatch.Message], _ stored: [StoredChat.Entry], users: [String: String]
    ) -> [Anchor] {
        let kept = Dictionary(grouping: stored) { Likeness(from: $0.from, text: $0.textHash) }
        let exported = Dictionary(grouping: messages.filter { !$0.isFile }) {
            Likeness(from: users[$0.from], text: $0.textHash)
        }
        var anchors: [Int64: [Anchor]] = [:]
        for (likeness, equals) in exported where equals.count == 1 {
            guard let others = kept[likeness], others.count == 1 else { continue }
            let distance = others[0].time - equals[0].time
            let offset = Int64((Double(distance) / Double(zoneStep)).rounded()) * zoneStep
            guard abs(offset) < day, abs(distance - offset) < minute else { continue }
            anchors[offset, default: []].append((equals[0], offset))
        }
        let certain = anchors.values.filter {
            $0.count >= MessageMatch.sharedMinimum && Set($0.map(\.message.from)).count >= 2
        }
        return certain.joined().sorted {
            ($0.message.time, $0.offset) < ($1.message.time, $1.offset)
        }
    }
}
