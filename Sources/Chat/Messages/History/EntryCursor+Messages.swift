internal import Base
internal import ChatTypes
internal import MessageWire

// Finds messages among other entries, such as reactions and joins. `ord` counts the messages, so a
// message is the first entry with its `ord`. A search by `ord` thus skips n other entries in about
// 2 log n steps. `load` reads from the history files. If an entry cannot be read, the error
// (`FlushedPlace`) says where that entry is stored.
extension EntryCursor {
    /// When the backward search has doubled its step to this size, it tries a shortcut.
    private static let longStep: UInt64 = 16

    /// The number of messages up to and including `seq`.
    mutating func ord(at seq: SequenceNumber, _ load: ChunkLoader) throws(FlushedPlace) -> UInt64 {
        if seq == .zero { return 0 }
        if let ord = history.end.ord(at: seq) ?? history.newest.base.ord(at: seq) { return ord }
        if history.newest.contains(seq) { return history.newest.ord(at: seq) }
        return try encoded(at: seq, load).ord
    }

    /// The newest message at or before `seq`.
    mutating func lastMessage(
        upTo seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> SequenceNumber? {
        // `lastOther` is the chat's last entry that is not a message.
        if seq > history.end.lastOther { return seq }
        let wanted = try ord(at: seq, load)
        guard wanted > 0 else { return nil }
        var (high, step) = (seq.rawValue, UInt64(1))
        while high > step, try ord(at: SequenceNumber(high - step), load) == wanted {
            (high, step) = (high - step, 2 * step)
            // A long sequence of edits or reactions usually refers to the message before it, so try
            // their target.
            guard step == Self.longStep,
                let target = try entry(at: SequenceNumber(high), load).amendment?.target
            else { continue }
            if try ord(at: target, load) == wanted { return target }
        }
        return try message(wanted, in: (high - min(step, high) + 1)...high, load)
    }

    /// The oldest message after `seq`.
    mutating func firstMessage(
        after seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> SequenceNumber? {
        let (wanted, head) = (try ord(at: seq, load) + 1, history.head.rawValue)
        guard wanted <= history.end.ord, seq.rawValue < head else { return nil }
        var (low, step) = (seq.rawValue, UInt64(1))
        while low + step < head, try ord(at: SequenceNumber(low + step), load) < wanted {
            (low, step) = (low + step, 2 * step)
        }
        return try message(wanted, in: (low + 1)...min(low + step, head), load)
    }

    /// - Precondition: the message with the `ord` `wanted` lies in `range`.
    private mutating func message(
        _ wanted: UInt64, in range: ClosedRange<UInt64>, _ load: ChunkLoader
    ) throws(FlushedPlace) -> SequenceNumber {
        var (low, high) = (range.lowerBound, range.upperBound)
        while low < high {
            let middle = low + (high - low) / 2
            if try ord(at: SequenceNumber(middle), load) < wanted {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return SequenceNumber(low)
    }
}
