import AdminWire
import Base
import Gateway
import Membership
import Messages
import Placement
import Replication

/// Requests of operators that end in all message groups. Each step may be repeated, so an operator
/// who gets an error asks again.
///
///     erase:  the account, until it has left all groups ──▶ each message group ──▶ the account
///     purge:  each message group ──▶ this node's storage
extension NodeInstance {
    mutating func userChanged(
        _ user: UserID, by action: AccountChange.Action, _ reply: ClusterResponse,
        for connection: ConnectionID, at moment: Moment
    ) {
        switch reply {
        case .membership(.unfinished):
            let command = MembershipCommand.account(AccountCommand(user, .erase))
            decide(command, for: connection, .userChanged(user, action), at: moment)
        case .membership(.revoked) where action == .erase:
            tellEveryGroup(.erase(user), for: connection, at: moment)
        case .membership(.revoked), .membership(.recorded):
            lookUp(.user(user), for: connection, .describeUser, at: moment)
        default: admin.respond(AdminAnswer(failing: reply), to: connection)
        }
    }

    mutating func tellEveryGroup(
        _ command: MessageCommand, for connection: ConnectionID, at moment: Moment
    ) {
        guard tables.format >= .rules else {
            return admin.respond(.formatIsTooOld, to: connection)
        }
        tell(tables.partitions.messageGroups, command, for: connection, at: moment)
    }

    mutating func groupAnswered(
        _ command: MessageCommand, left: [ReplicaGroupID], _ reply: ClusterResponse,
        for connection: ConnectionID, at moment: Moment
    ) {
        guard reply == .message(.marked) else {
            return admin.respond(AdminAnswer(failing: reply), to: connection)
        }
        tell(Array(left.dropFirst()), command, for: connection, at: moment)
    }

    private mutating func tell(
        _ groups: [ReplicaGroupID], _ command: MessageCommand, for connection: ConnectionID,
        at moment: Moment
    ) {
        if let group = groups.first {
            let purpose = RequestPurpose.admin(connection, .everyGroup(command, left: groups))
            submit(command.encoded(), to: group, as: .command, .harmless, for: purpose, at: moment)
        } else if case .erase(let user) = command {
            lookUp(.user(user), for: connection, .describeUser, at: moment)
        } else {
            admin.respond(AdminAnswer(status: 200, body: storageStatus.encoded()), to: connection)
        }
    }
}
