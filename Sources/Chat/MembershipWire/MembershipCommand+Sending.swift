import Base
import ChatTypes

/// What a node must know about a command before it sends it.
extension MembershipCommand {
    public var deletesChat: Bool {
        if case .group(let command) = self { command.change == .delete } else { false }
    }

    /// Nil for a command that creates no group chat.
    public var creation: CreateGroup? {
        switch self {
        case .createGroup(let group), .privacy(.createGroup(let group)): group
        case .app(let command): command.newChat?.plain.creation
        default: nil
        }
    }

    /// Whether the router may send the command again when its outcome is unknown. A late retry must
    /// not undo a command that came in between.
    ///
    /// Suppose that an app creates a chat under the external id `order-17`, and then deletes it.
    /// The deletion frees the id, so a late retry would create the chat again. A creation with an
    /// `Idempotency-Key` may be retried, because the key outlasts a deletion. So may a log-out,
    /// since a later log-in never gets the removed device's id.
    public var isRepeatable: Bool {
        switch self {
        case .app(let command): command.isRepeatable
        case .partition(let command): command.isRepeatable
        case .access(let command): command.isRepeatable
        case .delivered, .answered, .awaitChanges: true
        // A late retry would create the direct chat again after it was deleted.
        case .createDirect: false
        case .privacy(let command): command.withoutRequest?.isRepeatable ?? false
        // A late retry of `voidTokens` would end log-ins that were made since.
        case .timeline(let command): command != .voidTokens
        // With `reuses`, which asks for an existing chat with the same members, the command may be
        // redirected to a membership group that does not know the idempotency key.
        case .createGroup(let creation): !creation.key.isEmpty && !creation.reuses
        case .group(let command):
            if case .createInvite(_, let key) = command.change { !key.isEmpty } else { false }
        // A late retry of an addition would bring back a member who was removed since.
        case .register, .openDevice, .setMember, .removeMember, .seen: false
        // A retry would use up more MLS key packages, or bring back a last-resort package that was
        // replaced since.
        case .keyPackages: false
        case .account(let command):
            switch command.change {
            case .logOut, .delete, .erase: true
            // A late retry would undo a change that was made since.
            default: false
            }
        }
    }
}
