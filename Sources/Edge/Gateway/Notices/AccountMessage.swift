import Base
import ChatTypes
import MembershipWire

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

extension AccountMessage {
    init(_ content: Content, to account: (user: UserID, name: String), at address: RecoveryAddress)
    {
        // Earlier releases stored any text.
        let email = EmailAddress.hasControlCharacter(address.text) ? "" : address.text
        self.init(
            user: account.user, name: account.name, email: email, recipient: address.recipient,
            content: content)
    }

    init(_ notice: AccountNotice) {
        self.init(
            .notice(notice.event, version: notice.version, ip: notice.ip),
            to: (notice.user, notice.name), at: notice.address)
    }
}
