internal import Base
internal import MembershipWire

/// Remembers for five minutes which further notes and changes each applied note has caused.
///
/// A note can cause another: a block goes from the user to the pair, and from there to their direct
/// chat. The caller learns only of the first note. When it asks the receiver about that note, the
/// trail tells it what to wait for next. Trails belong to the receiver's replicated state, so a new
/// leader or a successor gives the same answer.
struct Trails: Sendable {
    struct Trail: Hashable, Sendable {
        let receiver: PartitionID
        let number: UInt64
        /// The group's `accountsAge` when it applied the note.
        let age: UInt64
        let consequences: [Consequence]
        /// The reply of the command that the note has carried.
        var reply: MembershipReply?
    }

    /// This is far longer than a call waits, even if the clocks jump.
    private static let keptMilliseconds: UInt64 = 5 * 60_000

    /// By the sender of the note. Each is ascending by number, and none is empty.
    private var trails: SortedMap<PartitionID, [Trail]> = SortedMap()

    init() {}

    mutating func add(_ trail: Trail, from sender: PartitionID) {
        trails[sender, default: []].append(trail)
    }

    func of(_ sender: PartitionID, _ receiver: PartitionID, first: UInt64, last: UInt64) -> [Trail]
    {
        let all = trails[sender] ?? []
        let start = all.indices.lowerBound { all[$0].number < first }
        return all[start...].prefix { $0.number <= last }.filter { $0.receiver == receiver }
    }

    mutating func forget(at age: UInt64) {
        guard age > Self.keptMilliseconds else { return }
        let oldest = age - Self.keptMilliseconds
        let due = trails.filter { $0.value[0].age < oldest }.map(\.key)
        for sender in due { keep(of: sender) { $0.age >= oldest } }
    }

    /// A notice has a name and addresses, which must not outlast a deleted account.
    mutating func dropNotices(of user: UserID) {
        for (sender, all) in trails {
            for (place, trail) in all.enumerated() {
                guard case .noticed(let notice, let reply)? = trail.reply, notice.user == user
                else {
                    continue
                }
                trails[sender]?[place].reply = reply
            }
        }
    }

    /// What a successor with these partitions takes over.
    func kept(by partitions: PartitionRange) -> Trails {
        var kept = self
        for sender in trails.keys { kept.keep(of: sender) { partitions.contains($0.receiver) } }
        return kept
    }

    private mutating func keep(of sender: PartitionID, where isKept: (Trail) -> Bool) {
        let left = trails[sender]?.filter(isKept) ?? []
        trails[sender] = left.isEmpty ? nil : left
    }
}

extension Trails.Trail: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(receiver, number, age, consequences, reply)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (receiver, number, age, consequences, reply) = try reader.readFields()
    }
}

extension Trails: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(trails.keys, trails.values) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (senders, all): ([PartitionID], [[Trail]]) = try reader.readFields()
        for (sender, own) in zip(senders, all) where !own.isEmpty { trails[sender] = own }
    }
}
