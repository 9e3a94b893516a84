import Base
import ChatWire

/// One chat as it was read before a loss and after it, with what must have survived.
struct ChatAcrossLoss {
    /// All pages of the chat from before the loss, or all from after it.
    struct Copy {
        var head: UInt64 = 0
        var rows = SortedMap<UInt64, EntryRow>()

        mutating func add(_ page: [EntryRow], head: UInt64) {
            self.head = max(self.head, head)
            for row in page { rows[row.seq] = row }
        }
    }

    /// Nil if nobody could read the chat.
    var before: Copy?
    var after: Copy?
    /// The hashes of all acknowledged texts.
    var texts: [UInt64: JSONValue] = [:]
    /// The last entry that was acknowledged early enough to survive.
    var keptThrough: UInt64 = 0
    /// Whether at least one of the users who read the chat was a member all the time.
    var mustBeReadable = true

    /// How many messages were lost.
    var lostCount: Int {
        (before?.rows.values ?? []).count {
            $0.kind == .message && after?.rows[$0.seq]?.digest != $0.digest
        }
    }

    /// The first thing that is wrong with the chat after the loss.
    var flaw: String? {
        guard let after else {
            return before != nil && keptThrough > 0 && mustBeReadable
                ? "cannot be read, although entry \(keptThrough) must have survived" : nil
        }
        guard after.head >= keptThrough else {
            return "ends at \(after.head), although entry \(keptThrough) must have survived"
        }
        let first = after.rows.first?.key ?? after.head + 1
        guard UInt64(after.rows.count) + first > after.head else { return "has a gap" }
        for row in after.rows.values {
            if let flaw = flaw(of: row) { return flaw }
        }
        return nil
    }

    private func flaw(of row: EntryRow) -> String? {
        let old = before?.rows[row.seq]
        // An entry that has taken the place of a lost one has another digest.
        if old.map({ $0.digest != row.digest }) ?? (row.seq > before?.head ?? .max) {
            if row.seq <= keptThrough { return "has another entry \(row.seq) than before" }
            return row.followsMembership ? nil : "has an entry \(row.seq) that it never had"
        }
        let known = [old?.text, row.text.isNull ? nil : texts[row.seq]].compactMap(\.self)
        return known.contains { !$0.isNull && $0 != row.text }
            ? "has another text in entry \(row.seq) than was sent" : nil
    }

    /// All chats of a history, by the digits of their ids.
    ///
    /// - Parameter kept: all that was acknowledged before this time must have survived.
    static func all(in history: History, lostAt loss: WorldTime, keptBefore kept: WorldTime)
        -> SortedMap<String, ChatAcrossLoss>
    {
        var chats = SortedMap<String, ChatAcrossLoss>()
        func acknowledge(_ chat: String, _ seq: UInt64?, _ text: JSONValue?, at time: WorldTime?) {
            guard let seq, let time, time < loss else { return }
            if let text { chats[chat, default: Self()].texts[seq] = text }
            guard time < kept, seq > chats[chat]?.keptThrough ?? 0 else { return }
            chats[chat, default: Self()].keptThrough = seq
        }
        for send in history.sends {
            let text = LossCall.hash(of: Bytes(send.text))
            acknowledge(send.chat.digits, send.acceptedAt?.rawValue, text, at: send.completed)
        }
        for change in history.changes {
            guard let chat = change.chat else { continue }
            acknowledge(chat.digits, change.seq?.rawValue, nil, at: change.completed)
        }
        for call in history.calls(.send) where call.outcome == .ok {
            acknowledge(call.key, call.output.unsigned, call.input, at: call.completed)
        }
        let readers = Set(history.finalReadings.map(\.user))
        for reading in history.finalReadings {
            chats[reading.chat.digits, default: Self()].add(reading, of: readers)
        }
        for call in history.calls(.read) where call.outcome == .ok {
            chats[call.key, default: Self()].add(call, to: call.invoked < loss ? \.before : \.after)
        }
        return chats
    }

    private mutating func add(_ call: Call, to side: WritableKeyPath<Self, Copy?>) {
        var copy = self[keyPath: side] ?? Copy()
        copy.add(
            (call.output["rows"]?.array ?? []).compactMap(EntryRow.init),
            head: call.output["head"]?.unsigned ?? 0)
        self[keyPath: side] = copy
    }

    private mutating func add(_ reading: History.Reading, of readers: Set<UserID>) {
        guard let entries = reading.entries else { return }
        var copy = before ?? Copy()
        copy.add(entries.map(EntryRow.init), head: reading.head.rawValue)
        before = copy
        guard entries.first?.seq == SequenceNumber(1) else { return }
        var members: Set<UserID> = []
        for entry in entries where entry.kind == .join || entry.kind == .leave {
            members =
                entry.kind == .join ? members.union(entry.users) : members.subtracting(entry.users)
            if members.isDisjoint(with: readers) { mustBeReadable = false }
        }
    }
}
