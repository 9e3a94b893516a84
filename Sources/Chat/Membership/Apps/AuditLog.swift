internal import Base
internal import ChatTypes
internal import MembershipWire

/// The record of what operators, server keys and moderators have done. It keeps the latest entries
/// of each of these kinds of actor.
struct AuditLog: Sendable {
    /// One list for each kind of actor, indexed by its raw value, and ascending by number. A list
    /// may exceed the limit for a while, and only `latest` is shown. Old entries are removed in
    /// bulk, because each removal shifts the whole array.
    private var entries = [[AuditEntry]](repeating: [], count: AuditActor.allCases.count)
    /// The number of the newest entry.
    private(set) var count: UInt64 = 0
    /// Each node proposes its entries in numbered batches. This is each node's last batch, without
    /// its entries, by which a retry is recognised.
    private var batches: SortedMap<NodeID, AuditBatch> = SortedMap()

    init() {}

    /// A batch that arrives a second time adds nothing.
    mutating func add(_ batch: AuditBatch) {
        if let last = batches[batch.node], last.incarnation == batch.incarnation,
            last.serial >= batch.serial
        {
            return
        }
        var last = batch
        last.entries = []
        batches[batch.node] = last
        for var entry in batch.entries {
            count &+= 1
            entry.number = count
            entries[Int(entry.actor.rawValue)].append(entry)
        }
        let maximum = AppBounds.auditEntriesMaximum
        for kind in entries.indices where entries[kind].count > maximum + maximum / 4 {
            entries[kind].removeFirst(entries[kind].count - maximum)
        }
    }

    /// After a restore or a recovery, moves the numbers of new entries above `number`, so that they
    /// do not reuse those of lost entries. It also forgets the last batches, because restored nodes
    /// use the same incarnation numbers again.
    mutating func skip(to number: UInt64) {
        count = max(count, number)
        batches = SortedMap()
    }

    /// After an election, when nodes may still retry their last batches.
    mutating func raise(by jump: CounterJump) { count = jump.raising(count) }

    private func latest(ofKind kind: Int) -> ArraySlice<AuditEntry> {
        entries[kind].suffix(AppBounds.auditEntriesMaximum)
    }

    /// The newest first.
    func page(of actor: AuditActor?, before end: UInt64, limit: Int) -> [AuditEntry] {
        let limit = min(limit, AppBounds.pageMaximum)
        var found: [AuditEntry] = []
        for kind in actor.map({ [$0] }) ?? AuditActor.allCases {
            let own = latest(ofKind: Int(kind.rawValue))
            let older = own[..<own.indices.lowerBound { own[$0].number < end }]
            // Without this type, Swift chooses `Sequence.suffix`, which copies each entry.
            let newest: ArraySlice<AuditEntry> = older.suffix(limit)
            found += newest
        }
        return Array(found.sorted { $0.number > $1.number }.prefix(limit))
    }
}

extension AuditLog: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(count)
        for kind in entries.indices { writer.write(list: Array(latest(ofKind: kind))) }
        writer.write(list: batches.values)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        count = try reader.read()
        for kind in entries.indices { entries[kind] = try reader.readList() }
        for batch in try reader.readList(of: AuditBatch.self) {
            try reader.expect(batches.last.map { $0.key < batch.node } ?? true, "audit batches")
            batches[batch.node] = batch
        }
    }
}
