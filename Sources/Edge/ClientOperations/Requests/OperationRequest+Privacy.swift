import Base
import ChatWire
import MembershipWire
import Settings

// Which other users the caller may find and contact. The setting `accounts.reach` decides that.
extension OperationRequest {
    /// Whether the caller can reach only the users with whom they already share a chat.
    var isConfined: Bool { reach == .sharedChat && serverKey == nil }

    /// The caller, for a query whose answer depends on whom the caller may find.
    var viewer: Viewer { Viewer(user, needsSharedChat: isConfined) }

    /// Refuses the call if `isConfined`. Use it for calls that would bring users together without
    /// the app's server, such as invites.
    func refuseIfConfined() throws(ErrorReport) {
        guard isConfined else { return }
        throw ErrorReport(.notAllowed, "only the app's server may connect users (accounts.reach)")
    }

    /// Whether a chat that the caller begins can be a chat request, which the other user has to
    /// accept. Chats that a server key creates need no consent.
    var asksForConsent: Bool { serverKey == nil }
}
