import Base
import HistoryStorage

/// What a group and its ancestors have flushed. Each flush has one entry of each chat, and one of
/// each chat's index of edits and reactions. It also adds an attachment part. The parts of even
/// flushes are removed five flushes later.
struct GroupStory {
    struct Flush: PendingFlush {
        let flush: HistoryFlush
        var chunks: [EntryChunk]
        let changes: FlushChanges

        mutating func nextChunk() -> EntryChunk? { chunks.isEmpty ? nil : chunks.removeFirst() }
        func packRows() -> any Sendable { flush }
    }

    /// It takes the text of every third entry.
    struct Purge: HistoryPurge {
        let generation: UInt64

        func purged(_ chunk: EntryChunk, cleanThrough flush: UInt64) -> EntryChunk {
            let seq = chunk.first.rawValue
            guard seq.isMultiple(of: 3), seq <= generation else { return chunk }
            return EntryChunk(
                chat: chunk.chat, first: chunk.first, count: 1, previousFlush: chunk.previousFlush,
                bytes: "gone")
        }
    }

    private static let chatsCount: UInt64 = 8

    var share = GroupShare(ReplicaGroupID(100), partitions: .allPartitions)
    var descent: Descent?
    var flushesCount: UInt64 = 0
    var generation: UInt64 = 0
    var isEnded = false
    var entryBytes = 0

    var scope: RunScope { RunScope(of: share.group, descent: descent) }
    /// Where the group has begun.
    var firstCount: UInt64 { descent?.parent.lastFlush.number ?? 0 }

    /// Ascending.
    var chats: [ChatID] {
        let own = (1...Self.chatsCount).map { ChatID($0) }.filter(has)
        return own + own.map { ChatID($0.rawValue | 1 << 63) }
    }

    private func has(_ chat: ChatID) -> Bool { share.partitions.contains(.of(chat: chat)) }

    func flush(_ number: UInt64) -> HistoryFlush {
        guard number > 0 else { return .none }
        let (first, maker) = (scope.maker(ofFlush: 1), scope.maker(ofFlush: number))
        return HistoryFlush(
            lineage: UInt64(first.rawValue), number: number, stamp: UInt64(maker.rawValue))
    }

    func successors(from number: UInt32) -> [GroupStory] {
        let (start, end) = (share.partitions.lowerBound, share.partitions.upperBound)
        let parent = Ancestor(share, lastIndex: LogIndex(1), lastFlush: flush(flushesCount))
        return zip(number..., [start..<(start + end) / 2, (start + end) / 2..<end]).map {
            var next = self
            next.share = GroupShare(ReplicaGroupID($0), partitions: $1)
            next.descent = Descent(of: next.share, from: (descent?.ancestors ?? []) + [parent])
            next.isEnded = false
            return next
        }
    }

    func text(of chat: ChatID, at seq: UInt64) -> Bytes {
        Bytes("\(chat.rawValue):\(seq)".utf8 + Array(repeating: 32, count: entryBytes))
    }

    func bytes(ofPartAt flush: UInt64) -> Bytes { Bytes(Array("part \(flush)".utf8)) }

    /// The first part of a successor was open in its parent, and has that one's number.
    private func part(at flush: UInt64) -> AttachmentPart? {
        let (id, bytes) = (AttachmentID(1 + flush % Self.chatsCount), bytes(ofPartAt: flush))
        guard has(id.route) else { return nil }
        return AttachmentPart(
            group: scope.maker(ofFlush: flush - 1), flush: flush, attachment: id, offset: 0,
            bytesCount: UInt32(bytes.count), hash: XXH64.hash(bytes))
    }

    func contents(at number: UInt64) -> FlushedContents {
        var contents = FlushedContents()
        contents.descent = descent
        contents.parts = (0..<number).map { $0 + 1 }
            .filter { !$0.isMultiple(of: 2) || $0 + 5 > number }.compactMap(part)
        if (1...max(number, 1)).contains(generation) {
            contents.purge = Purge(generation: generation)
        }
        return contents
    }

    func pendingFlush(_ number: UInt64) -> Flush {
        var changes = FlushChanges()
        if let part = part(at: number) { changes.addedParts = [(part, bytes(ofPartAt: number))] }
        if number > 5, !number.isMultiple(of: 2), let part = part(at: number - 5) {
            changes.removedParts = [part]
        }
        changes.purge = contents(at: number).purge
        let chunks = chats.map {
            EntryChunk(
                chat: $0, first: SequenceNumber(number), count: 1, previousFlush: number - 1,
                bytes: text(of: $0, at: number))
        }
        return Flush(flush: flush(number), chunks: chunks, changes: changes)
    }
}
