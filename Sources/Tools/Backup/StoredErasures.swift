public import Base
import Membership
import Messages
import Placement

/// All that was ever deleted or erased in one replica group of a backup. After an older backup was
/// restored, an operator can repeat these deletions.
public struct StoredErasures: Sendable {
    public private(set) var deletedAccounts: [UserID] = []
    public private(set) var erasedUsers: [UserID] = []
    /// The deleted messages, with `seq` 0 for a whole chat. Each was written no later than
    /// `notAfter`. After a restore, a new message can get the same `seq`. Its later time shows that
    /// it is not the deleted one.
    public private(set) var messages: [(chat: ChatID, seq: SequenceNumber, notAfter: WallTime)] = []

    /// - Parameter state: the bytes of the group's `stateFile`.
    public init(of group: BackupManifest.Group, state: Bytes) throws(BackupFailure) {
        let image = try group.image(in: state)
        guard GroupNumbers.storesMessages(group.id) else {
            let accounts = try group.machine(MembershipMachine.self, in: image)
            deletedAccounts = accounts.deletedAccounts(from: 0, limit: .max).found
            return
        }
        let machine = try group.machine(MessageMachine.self, in: image)
        erasedUsers = machine.erasedUsers
        do throws(DecodeFailure) {
            let found = try machine.deletedMessages(from: 0, limit: .max).found
            // After a split, a successor still has the deletion records of all its parent's chats.
            let own = found.filter { group.partitions.contains(.of(chat: $0.chat)) }
            messages = own.map { ($0.chat, $0.seq, $0.notAfter) }
        } catch {
            throw .undecodable(group.stateFile, error)
        }
    }
}
