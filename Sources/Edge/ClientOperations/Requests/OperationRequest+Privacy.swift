import Base
import ChatWire
import MembershipWire
import Settings

// What `accounts.reach` allows the caller.
extension OperationRequest {
    /// Whether the caller reaches only those with whom the app has put him into a chat.
    var isConfined: Bool { reach == .sharedChat && serverKey == nil }

    var viewer: Viewer { Viewer(user, needsSharedChat: isConfined) }

    /// Refuses a call with which users would reach each other by themselves.
    func refuseIfConfined() throws(ErrorReport) {
        guard isConfined else { return }
        throw ErrorReport(.notAllowed, "only the app brings users together (accounts.reach)")
    }

    /// Whether a chat that the caller begins is a request. What a server key does needs no consent.
    var asksForConsent: Bool { serverKey == nil }
}
