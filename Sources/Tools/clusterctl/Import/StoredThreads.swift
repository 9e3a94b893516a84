import ChatExports

/// Continues the threads of an earlier import when an export lacks their beginning, as one for a
/// range of dates does.
///
/// An entry's `source` is its id in the export, and `OldEntry.key` is a hash of that id.
/// `chat.seqs` has the `seq` of each stored entry by that key. A negative value marks an entry that
/// this import has already found in the export.
struct StoredThreads {
    private let isOfDiscord: Bool
    private let isOfTelegram: Bool
    /// If a thread's first message was deleted, its first reply takes that place in the export.
    /// This maps the id of each such reply to the id of the deleted message.
    private let deletedStarts: [String: String]
    /// For each new message in a topic of Telegram, by its `OldEntry.key`: the made-up source of
    /// the topic's title (see `inheritTopic`).
    private var topics: [UInt64: String] = [:]

    init(_ chat: OldChat) {
        (isOfDiscord, isOfTelegram) = (chat.isOf(.discord), chat.isOf(.telegram))
        deletedStarts = chat.deletedStarts
    }

    /// Puts an entry into its stored thread. Call this for the new entries in order. Returns false
    /// if the entry must be left out, because it is only a thread's name that stands in for a first
    /// message which the chat has.
    mutating func place(_ entry: inout OldEntry, in chat: inout StoredChat) -> Bool {
        guard entry.kind == .message else { return true }
        if let start = entry.thread.flatMap({ deletedStarts[$0] }),
            chat.seqs[OldEntry.key(of: start)] != nil
        {
            // The thread's first message was imported before it was deleted, so the thread
            // continues under it.
            (entry.thread, entry.reference) = (start, start)
        }
        if isOfTelegram, entry.thread == nil { inheritTopic(&entry, in: &chat) }
        guard isOfDiscord else { return true }
        // If an export of Discord lacks a thread's first message, the thread's name stands in for
        // it, under the id of that message with this suffix.
        let suffix = OldEntry.threadNameSuffix
        if let thread = entry.thread, chat.seqs[OldEntry.key(of: thread + suffix)] != nil {
            entry.thread = thread + suffix
        }
        guard entry.source.hasSuffix(suffix),
            let seq = chat.seqs[OldEntry.key(of: String(entry.source.dropLast(suffix.count)))]
        else { return true }
        chat.seqs[OldEntry.key(of: entry.source)] = -abs(seq)
        return false
    }

    /// Puts a message of Telegram into the thread of the message that it replies to. Telegram calls
    /// such threads topics: a message in a topic replies to the topic's title, or to another
    /// message in it.
    private mutating func inheritTopic(_ entry: inout OldEntry, in chat: inout StoredChat) {
        guard let target = entry.reference.map({ OldEntry.key(of: $0) }) else { return }
        entry.thread = topics[target]
        if let seq = chat.seqs[target], let first = chat.threads[abs(seq)] {
            // The chat has only a hash of the title's `source`, so register the title under a
            // second, made-up source.
            let source = "topic/\(first)"
            chat.seqs[OldEntry.key(of: source)] = -first
            entry.thread = source
        }
        topics[OldEntry.key(of: entry.source)] = entry.thread
    }
}
