internal import Base
internal import MessageWire

/// Identifies a message within its chat by its sender and client id, so that a retry can be
/// recognised. A client id is a UUID of version 7, which contains the time at which it was made.
struct MessageKey: Sendable {
    /// How far the time in an id may be ahead of log time.
    static let aheadMilliseconds: Int64 = 60_000
    /// How far the time in an id may be behind log time.
    static let behindMilliseconds: Int64 = 7 * 24 * 3_600_000

    let sender: UserID
    let id: ClientMessageID

    /// Seeded differently in each process, so that no client can choose ids that collide. It only
    /// decides the slot in a table, which is not part of the replicated state.
    var hash: UInt32 {
        var hasher = Hasher()
        hasher.combine(sender.rawValue)
        hasher.combine(id.high)
        hasher.combine(id.low)
        return UInt32(truncatingIfNeeded: hasher.finalize())
    }
}

extension ClientMessageID {
    /// Why the id is not accepted at log time `now`; nil if it is.
    func refusal(at now: WallTime) -> MessageRefusal? {
        // These are the version and variant bits of a UUID of version 7 (RFC 9562).
        guard (high >> 12) & 0xF == 7, low >> 62 == 2 else { return .invalidField("client_id") }
        if time > now.advanced(byMilliseconds: MessageKey.aheadMilliseconds) {
            return .clientIDEarly(time: now)
        }
        return isExpired(at: now) ? .clientIDExpired(time: now) : nil
    }

    func isExpired(at now: WallTime) -> Bool {
        time < now.advanced(byMilliseconds: -MessageKey.behindMilliseconds)
    }
}

/// Finds the messages of an `EntryLog`, a chat's entries since a flush, by their client ids. A
/// short log has no hash index, and is scanned instead.
struct MessageIndex: Sendable {
    private static let searchedEntriesMaximum = 16

    /// The entries, each as its index in the log.
    private var offsets = HashIndex()

    /// The key's hash; nil if a log with `count` entries is scanned, and so needs none.
    static func hash(of key: MessageKey, amongCount count: Int) -> UInt32? {
        count > searchedEntriesMaximum ? key.hash : nil
    }

    /// - Parameter hash: that of the key, if the caller has it.
    func position(
        of key: MessageKey, hash: UInt32? = nil, in entries: borrowing EntryLog
    ) -> SequenceNumber? {
        let base = entries.base.head.rawValue
        func isAt(_ offset: UInt32) -> Bool {
            entries.isEntry(
                at: SequenceNumber(base + UInt64(offset) + 1), of: key.sender, under: key.id)
        }
        let offset =
            entries.count > Self.searchedEntriesMaximum
            ? offsets.find(hash ?? key.hash, where: isAt)
            : (0..<UInt32(entries.count)).first(where: isAt)
        return offset.map { SequenceNumber(base + UInt64($0) + 1) }
    }

    /// Call it after each entry is added. `key` is nil if the entry has no client id.
    mutating func recordLast(of entries: borrowing EntryLog, key: MessageKey?, hash: UInt32? = nil)
    {
        guard entries.count > Self.searchedEntriesMaximum else { return }
        invariant(entries.count >> 31 == 0, "\(entries.count) entries do not fit their index")
        if entries.count == Self.searchedEntriesMaximum + 1 {
            for offset in 0..<UInt32(Self.searchedEntriesMaximum) {
                let seq = SequenceNumber(entries.base.head.rawValue + UInt64(offset) + 1)
                let entry = entries.entry(at: seq)
                guard let id = entry.clientID else { continue }
                offsets.insert(offset, hash: MessageKey(sender: entry.sender, id: id).hash)
            }
        }
        if let key { offsets.insert(UInt32(entries.count - 1), hash: hash ?? key.hash) }
    }
}

extension WallTime {
    static let zero = WallTime(milliseconds: 0)

    /// The time plus `shift`. The result saturates instead of overflowing.
    func advanced(byMilliseconds shift: Int64) -> WallTime {
        let (sum, overflows) = milliseconds.addingReportingOverflow(shift)
        return WallTime(milliseconds: overflows ? (shift < 0 ? .min : .max) : sum)
    }
}
