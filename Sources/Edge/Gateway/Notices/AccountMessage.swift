import Base
import ChatTypes
import MembershipWire

/// A code or a security notice that a user gets outside the app: by mail, or through the operator's
/// webhooks (hooks). A notice tells of a log-in, or of a change such as a new password.
struct AccountMessage: Sendable {
    /// A secret code, and the link that enters it in the web client.
    struct Code: Sendable {
        let text: String
        let link: String
        let expires: WallTime
    }

    enum Content: Sendable {
        case passwordReset(Code)
        case emailConfirmation(Code)
        /// `version` rises with each event of the account, and so orders its notices. `ip` is the
        /// client's address for a log-in, and is empty if there is none.
        case notice(AccountEvent, version: UInt64, ip: String)
    }

    let user: UserID
    let name: String
    /// Where the mail goes, whether a node or a hook sends it. Nil if no mail may be sent.
    let recipient: EmailAddress?
    let content: Content
}

extension AccountMessage {
    init(_ content: Content, to account: (user: UserID, name: String), at address: RecoveryAddress)
    {
        self.init(
            user: account.user, name: account.name, recipient: address.recipient, content: content)
    }

    init(_ notice: AccountNotice) {
        self.init(
            .notice(notice.event, version: notice.version, ip: notice.ip),
            to: (notice.user, notice.name), at: notice.address)
    }
}
