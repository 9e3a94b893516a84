import Base
import ChatExports
import ChatTypes

/// Decides which replies of one imported chat go into threads. The others become ordinary replies.
struct ThreadPlan {
    /// The replies that are in threads. Messages are named by `OldEntry.key`, a hash of their id in
    /// the export (`source`).
    private var replies: Set<UInt64> = []
    /// The number of replies in each thread, by its first message.
    private var repliesCounts: [UInt64: Int] = [:]

    /// The report's remark on replies that were taken out of their threads.
    static func note(_ reason: String) -> String {
        "replies in threads become ordinary replies: \(reason)"
    }

    /// Takes the entry out of its thread if the thread cannot have it, and returns a remark for the
    /// report.
    ///
    /// - Parameter isKnown: whether the chat has an earlier message with this key.
    mutating func place(_ entry: inout OldEntry, isKnown: (UInt64) -> Bool) -> String? {
        guard let source = entry.thread.take() else { return nil }
        let first = OldEntry.key(of: source)
        // No remark is needed, because the report already counts replies whose target is missing.
        guard isKnown(first) else { return nil }
        guard !replies.contains(first) else { return Self.note("a reply cannot begin a thread") }
        guard repliesCounts[first, default: 0] < Replies.countMaximum else {
            return Self.note("a thread can have \(Replies.countMaximum.groupedDigits) replies")
        }
        repliesCounts[first, default: 0] += 1
        replies.insert(OldEntry.key(of: entry.source))
        entry.thread = source
        return nil
    }
}
