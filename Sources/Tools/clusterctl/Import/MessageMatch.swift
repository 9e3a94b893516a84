import ChatExports

/// Pairs the messages of a WhatsApp export with those that a stored chat has from earlier imports.
///
/// A message's id is a digest of its line. The line changes with an edit, with the name under which
/// the phone knows the author, and with whether the export has files. So the messages whose ids do
/// not match are paired by time, author and text. Each stored message is paired once at most.
///
/// The ids must stay those of earlier releases. The messages are compared here and not in the
/// reader, so that it also works for converted lines.
struct MessageMatch {
    struct Message {
        /// The hash of the message's id.
        let key: UInt64
        var time: Int64
        /// Whether `time` was moved into the time zone of an earlier import.
        var isShifted = false
        /// The author's external id, which is the author's id in the export.
        let from: String
        let textHash: UInt64
        /// Whether the message has a file, or a text that stands for a file.
        let isFile: Bool

        init(_ entry: OldEntry) {
            (key, time, from) = (OldEntry.key(of: entry.source), entry.time, entry.from)
            textHash = StoredChat.hash(of: entry.text)
            isFile = !entry.files.isEmpty || WhatsAppMarks.standsForFile(entry.text)
        }
    }

    /// What two messages must have in common, besides their time.
    struct Likeness: Hashable {
        var from: String?
        var text: UInt64?
    }

    /// The shared messages that are needed as evidence. Two people may well give the same short
    /// answer in one minute, but hardly three times.
    static let sharedMinimum = 3
    /// How many deleted messages may lie between two that are paired by their order.
    private static let gapMaximum = 16

    /// How many messages the export and the stored chat both have, with the same time and text.
    private(set) var sharedCount = 0
    /// The external ids of the authors of those messages. An author whom the earlier export named
    /// differently counts only with at least `sharedMinimum` different texts.
    private(set) var sharedAuthors: Set<String> = []
    /// The accounts of authors whom an earlier export has named differently, by external id.
    private(set) var renamed: [String: String] = [:]
    private let messages: [Message]
    private let stored: [StoredChat.Entry]
    /// For each stored message, the times that an export may give it.
    private let periods: [ClosedRange<Int64>]
    /// For each of `messages`, the index of its partner in `stored`.
    private var pairs: [Int?]
    /// For each of `stored`, whether it has a partner.
    private var isTaken: [Bool]
    /// The accounts of the export's people.
    private let known: Set<String>

    /// - Parameter users: the accounts of the export's people, by external id.
    init(_ messages: [Message], _ chat: StoredChat, users: [String: String]) {
        stored = chat.imported.filter { $0.kind == .message }
        periods = MessageTimes.periods(of: stored)
        self.messages = MessageTimes.aligning(messages, with: stored, users: users)
        known = Set(users.values)
        pairs = Array(repeating: nil, count: messages.count)
        isTaken = Array(repeating: false, count: stored.count)
        // Shifted messages are paired by id only later, because in another time zone their id may
        // be that of an equal line from another hour.
        pairByID { !$0.isShifted }
        pair(
            exported: { $0.isFile ? nil : Likeness(from: users[$0.from], text: $0.textHash) },
            stored: { Likeness(from: $0.from, text: $0.textHash) })
        sharedAuthors = Set(zip(messages, pairs).filter { $1 != nil }.map(\.0.from))
        pairRenamed()
        pairChanged(users: users.merging(renamed) { $1 })
    }

    /// For each message whose id has changed, the stored key, by the key in the export.
    var storedKeys: [UInt64: UInt64] {
        var keys: [UInt64: UInt64] = [:]
        for case (let message, let place?) in zip(messages, pairs)
        where stored[place].key != message.key {
            keys[message.key] = stored[place].key
        }
        return keys
    }

    /// How many messages the stored chat has in another time zone.
    var shiftedCount: Int {
        let changed = storedKeys
        return messages.count { $0.isShifted && changed[$0.key] != nil }
    }

    /// How many stored messages the export lacks, although it reaches back to their time.
    var missingCount: Int {
        zip(stored, isTaken).count { !$1 && $0.time >= messages.first?.time ?? 0 }
    }

    /// Whether the export and the stored chat each have messages that the other lacks.
    var diverges: Bool { missingCount > 0 && pairs.contains(nil) }

    /// Whether somebody whom the export does not know has written one of the missing messages.
    var hasStranger: Bool {
        zip(stored, isTaken).contains {
            !$1 && $0.time >= messages.first?.time ?? 0 && !known.contains($0.from)
        }
    }

    /// Whether the export has messages whose texts the cluster has erased with their author's
    /// account.
    var hasErased: Bool {
        zip(stored, isTaken).contains { $1 && $0.textHash == nil && !known.contains($0.from) }
    }

    /// How many of the two sides agree, which are the export and the stored chat. A side agrees if,
    /// in the period that both cover, it has fewer unpaired messages than `sharedCount`.
    var agreeingSidesCount: Int {
        let start = max(messages.first?.time ?? 0, stored.first?.time ?? 0)
        let end = min(messages.last?.time ?? 0, stored.last?.time ?? 0)
        let surplus = zip(messages, pairs).count { $1 == nil && $0.time >= start && $0.time < end }
        let missing = zip(stored, isTaken).count { !$1 && $0.time > start && $0.time <= end }
        return [surplus, missing].count { $0 < sharedCount }
    }

    private mutating func pairByID(where isWanted: (Message) -> Bool) {
        var places: [UInt64: Int] = [:]
        for place in stored.indices where !isTaken[place] { places[stored[place].key] = place }
        for (number, message) in messages.enumerated() where pairs[number] == nil {
            guard isWanted(message), let place = places[message.key] else { continue }
            (pairs[number], isTaken[place]) = (place, true)
        }
    }

    /// Pairs messages by time and text with the stored messages of authors whom the export does not
    /// know. If all pairs of an author lead to one such account, the author was renamed.
    private mutating func pairRenamed() {
        let (known, end) = (known, stored.last?.time ?? 0)
        pair(
            exported: { $0.isFile ? nil : Likeness(text: $0.textHash) },
            stored: { known.contains($0.from) ? nil : Likeness(text: $0.textHash) })
        sharedCount = pairs.count { $0 != nil }
        var (accounts, texts) = ([String: Set<String>](), [String: Set<UInt64>]())
        for (message, place) in zip(messages, pairs) where place != nil {
            texts[message.from, default: []].insert(message.textHash)
        }
        sharedAuthors.formUnion(texts.filter { $1.count >= Self.sharedMinimum }.keys)
        if sharedAuthors.count >= 2 {
            // A renamed author with only files or edited messages has no text to be recognized by,
            // so pair those messages by time alone.
            pair(
                exported: { texts[$0.from] == nil && $0.time < end ? Likeness() : nil },
                stored: { known.contains($0.from) ? nil : Likeness() })
        }
        var changed: Set<String> = []
        for case (let message, let place?) in zip(messages, pairs) {
            accounts[message.from, default: []].insert(stored[place].from)
            let other = stored[place]
            if other.key != message.key, other.textHash != nil, !known.contains(other.from) {
                changed.insert(message.from)
            }
        }
        for author in changed where accounts[author]?.count == 1 {
            renamed[author] = accounts[author]?.first
        }
    }

    /// Pairs the messages whose texts differ: files, edited messages, and those of erased accounts.
    private mutating func pairChanged(users: [String: String]) {
        pair(
            exported: { $0.isFile ? Likeness(from: users[$0.from]) : nil },
            stored: { $0.isFile ? Likeness(from: $0.from) : nil })
        pairByID { $0.isShifted }
        // The earlier export had all messages before its last minute, so an unpaired message of
        // that time is an edited one.
        let lastMinute = MessageTimes.startOfMinute(stored.last?.time ?? 0)
        pair(
            exported: { Likeness(from: users[$0.from]) },
            stored: { $0.time < lastMinute ? Likeness(from: $0.from) : nil })
        // The messages of an erased account have only their times left. Pair them by time, so that
        // the import does not bring their texts back.
        let known = known
        pair(
            exported: { _ in Likeness() },
            stored: { $0.textHash == nil && !known.contains($0.from) ? Likeness() : nil })
        // Pair the rest by their order: a message takes the first fitting stored message after the
        // partner of the one before it. That finds edits in the last minute, and messages to which
        // the earlier import gave a later time because times in a chat must not decrease.
        for (number, message) in messages.enumerated().dropFirst() where pairs[number] == nil {
            guard let previous = pairs[number - 1] else { continue }
            // Skip equal lines that are paired already, because those of a burst may be paired in
            // any order.
            let gap = stored.indices[(previous + 1)...]
                .drop { isTaken[$0] && stored[$0].textHash == stored[previous].textHash }
                .prefix(Self.gapMaximum)
            let place = gap.prefix { !isTaken[$0] }.first {
                let (other, delay) = (stored[$0], stored[$0].time - message.time)
                return other.from == users[message.from]
                    && (abs(delay) <= MessageTimes.jitter || other.hasPreviousTime && delay > 0)
            }
            if let place { (pairs[number], isTaken[place]) = (place, true) }
        }
    }

    /// Pairs the remaining messages that are alike and have about the same time, in their order.
    private mutating func pair(
        exported exportedValue: (Message) -> Likeness?,
        stored storedValue: (StoredChat.Entry) -> Likeness?
    ) {
        var places: [Likeness: [Int]] = [:]
        for place in stored.indices.reversed() where !isTaken[place] {
            if let value = storedValue(stored[place]) { places[value, default: []].append(place) }
        }
        for (number, message) in messages.enumerated() {
            while pairs[number] == nil, let value = exportedValue(message),
                let place = places[value]?.last, periods[place].lowerBound <= message.time
            {
                places[value]?.removeLast()
                if periods[place].contains(message.time) {
                    (pairs[number], isTaken[place]) = (place, true)
                }
            }
        }
    }
}
