import Base
import ChatTypes

/// What a user is told outside the app: by the operator's hooks, and by mail.
struct AccountMessage: Sendable {
    /// A secret, and the address at which the web client takes it.
    struct Code: Sendable {
        let text: String
        let link: String
        let expires: WallTime
    }

    enum Content: Sendable {
        case passwordReset(Code)
        case emailConfirmation(Code)
        /// `version` is the account's after the event. `ip` is empty unless a log-in has one.
        case notice(AccountEvent, version: UInt64, ip: String)
    }

    let user: UserID
    let name: String
    /// For hooks. It has no control character, but need not be an address. Empty for none.
    let email: String
    /// Nil if no mail may be sent.
    let recipient: EmailAddress?
    let content: Content
}
