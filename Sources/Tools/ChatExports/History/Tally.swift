import Base

/// Counts what another messenger's export has, and what became of it, for the import's report.
public struct Tally: Hashable, Sendable {
    /// A notice is a line that the messenger wrote itself, for example when somebody joined.
    public enum Item: Int, CaseIterable, Sendable {
        case people, chats, messages, reactions, pins, files, notices
    }

    /// The counts of one kind of item. After an import, `read` is the sum of the others.
    public struct Row: Hashable, Sendable {
        public var read = 0
        public var stored = 0
        /// The number that an earlier import has stored already.
        public var present = 0
        /// The number that was left out, for each reason.
        public var leftOut: [String: Int] = [:]

        public var leftOutCount: Int { leftOut.values.reduce(0, +) }
    }

    /// A description for `note`: the import has put a name in front of a message's text, because
    /// the name differs from that of the author's account.
    public static let signed = "messages begin with the name under which they were posted"
    /// This text and the next two are reasons for leaving items out.
    static let unknownKind = "their kind is not known here:"
    static let withoutMessage = "they belong to a notice, or to a message that is left out"
    static let missingMessage = "their messages are not in the export, or are left out"
    /// Limits the reasons that quote a word from the export, so that an export cannot make the
    /// report arbitrarily long.
    private static let namedReasonsMaximum = 50

    /// How many items were changed by the import, for each description of a change.
    public private(set) var notes: [String: Int] = [:]
    private var rows = [Row](repeating: Row(), count: Item.allCases.count)

    public subscript(item: Item) -> Row {
        _read { yield rows[item.rawValue] }
        _modify { yield &rows[item.rawValue] }
    }

    /// Counts items that the import has changed. The report prints the description after their
    /// number, so it begins with a plural, as in "messages begin with…".
    public mutating func note(_ description: String, count: Int = 1) {
        if count > 0 { notes[description, default: 0] += count }
    }

    /// Counts items as left out that were already counted as read.
    public mutating func leaveOut(_ item: Item, _ reason: String, count: Int = 1) {
        if count > 0 { self[item].leftOut[reason, default: 0] += count }
    }

    public mutating func leaveOut(_ entry: OldEntry, _ reason: String) {
        leaveOut(entry.kind.item, reason)
        leaveOut(.files, reason, count: entry.files.count)
    }

    /// Counts items as read and as left out.
    mutating func skip(_ item: Item, _ reason: String, count: Int = 1) {
        self[item].read += max(count, 0)
        leaveOut(item, reason, count: count)
    }

    /// Like `skip`, for a reason that ends with a word from the export.
    mutating func skip(_ item: Item, _ reason: String, naming kind: String) {
        let whole = "\(reason) \(kind.prefix(bytes: 40))"
        let isNamed =
            self[item].leftOut[whole] != nil || self[item].leftOut.count < Self.namedReasonsMaximum
        skip(item, isNamed ? whole : "\(reason) (various)")
    }

    /// Counts the reactions of a message that is left out. Each value stands for one emoji.
    /// Depending on the messenger, it has a `count`, and names some authors in `users` or `recent`.
    mutating func skip(reactions: [JSONValue]) {
        for reaction in reactions {
            let named = reaction.list("users").count + reaction.list("recent").count
            let total = Int(Int32(clamping: reaction["count"]?.integer ?? 1))
            skip(.reactions, Self.withoutMessage, count: max(total, named))
        }
    }

    mutating func skipNotice() { skip(.notices, "the old messenger wrote them, such as for joins") }

    /// Counts the reactions that are left out because the export names only some of their authors.
    mutating func skipReactions(of total: Int64?, named: Int) {
        let count = Int(Int32(clamping: total ?? 0)) - named
        skip(.reactions, "the export does not say whose they are", count: count)
    }
}
