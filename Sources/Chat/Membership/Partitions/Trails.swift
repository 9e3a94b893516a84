internal import Base
internal import MembershipWire

/// Remembers for five minutes what each applied cross-partition command has caused: further such
/// commands, and changes in the outbox. This record is the command's "trail".
///
/// A caller must wait for the whole chain, but learns only of its first command. For example, a
/// block goes from the blocker's partition to the partition that decides for both users, and from
/// there to their direct chat. When the caller asks the receiver about the first command, the trail
/// tells it what to wait for next. Trails belong to the receiver's replicated state, so a new
/// leader or a successor gives the same answer.
struct Trails: Sendable {
    struct Trail: Hashable, Sendable {
        let receiver: PartitionID
        /// The command's sequence number, which the sending group has given it.
        let number: UInt64
        /// When the group applied the command, by its clock `accountsAge`: milliseconds of log
        /// time, with large jumps left out.
        let age: UInt64
        /// The further work that the command has caused.
        let consequences: [Consequence]
        /// If the command has forwarded a caller's `MembershipCommand`, the result of that;
        /// otherwise nil.
        var reply: MembershipReply?
    }

    /// This is far longer than a call waits, even if the clocks jump.
    private static let keptMilliseconds: UInt64 = 5 * 60_000

    /// One list for each sending partition. Each list is ascending by number, and none is empty.
    private var trails: SortedMap<PartitionID, [Trail]> = SortedMap()

    init() {}

    mutating func add(_ trail: Trail, from sender: PartitionID) {
        trails[sender, default: []].append(trail)
    }

    /// The trails of the commands with the numbers `first` to `last` between two partitions.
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

    /// Removes a deleted user's `AccountNotice`s from the stored replies, because they contain the
    /// name and addresses.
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
