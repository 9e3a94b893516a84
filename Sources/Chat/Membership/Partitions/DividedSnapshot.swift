internal import Base

/// The snapshot of a membership group that has only some of the partitions. It wraps the ordinary
/// snapshot with what such a group stores in addition.
struct DividedSnapshot: MachineSnapshot {
    private let partitions: PartitionRange
    /// The ids of the group's users and chats, and the next ids that it will give.
    private let ids: (users: Numbering, chats: Numbering)
    /// For unique keys, such as names, whose owners are in other groups: who owns each key.
    private let pointers: ChunkedArray<(key: UniqueKey, pointer: Pointer)>
    private let crossPartitionQueue: CrossPartitionQueue
    /// What recent cross-partition commands have caused here, for the callers that wait for that.
    private let trails: Trails
    /// Whether the group has ever counted an erasure, such as that of an account.
    private let hasErased: Bool
    private let users: ChunkedArray<UserState>
    private let chats: ChatRecords
    private let state: any MachineSnapshot

    init(_ machine: MembershipMachine, around state: any MachineSnapshot) {
        (partitions, ids) = (machine.partitions, (machine.restores.users, machine.restores.chats))
        (pointers, crossPartitionQueue, trails) = (
            machine.pointers.rows, machine.crossPartitionQueue, machine.trails
        )
        (hasErased, users, chats) = (machine.knowsOfErasure, machine.users, machine.chats)
        self.state = state
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(MembershipMachine.dividedTag, partitions.lowerBound, partitions.upperBound)
        ids.users.encodeTable(into: &writer)
        ids.chats.encodeTable(into: &writer)
        PointerTable.encode(pointers, into: &writer)
        writer.write(crossPartitionQueue, trails, hasErased)
        state.encode(into: &writer)
        // Copies of what other groups decide: each user's chat list, and each member's flags, such
        // as "bot".
        users.readEach { $0.encodeCopies(into: &writer) }
        chats.readEach { chat in
            let members = chat.members
            writer.write(atMost: members.count) { pen in
                for member in members { pen.write(member.marks.rawValue) }
            }
        }
    }
}
