import ChatTypes
import Settings

/// What a code or a security notice for a user (`AccountMessage`) is about. Each kind has its own
/// rate limits, so a flood of one kind cannot block those of another.
package enum NoticeKind: Hashable, Sendable {
    case passwordReset
    case emailConfirmation
    case account(AccountEvent)

    static let ranksCount = 4

    init(_ content: AccountMessage.Content) {
        switch content {
        case .passwordReset: self = .passwordReset
        case .emailConfirmation: self = .emailConfirmation
        case .notice(let event, _, _): self = .account(event)
        }
    }

    /// The name by which the operator's webhooks ask for this kind, in their setting `events`.
    var hookEvent: String {
        switch self {
        case .passwordReset: HookSettings.passwordReset
        case .emailConfirmation: HookSettings.emailConfirmation
        case .account: HookSettings.account
        }
    }

    var name: String {
        if case .account(let event) = self { "\(hookEvent) \(event.jsonName)" } else { hookEvent }
    }

    /// The priority: lower ranks are sent first. Confirmations and notices of log-ins come last,
    /// because anybody who may register can cause many of them.
    var rank: Int {
        switch self {
        case .passwordReset: 0
        case .account(let event): event == .logIn ? 3 : 1
        case .emailConfirmation: 2
        }
    }

    /// How long a node tries to deliver a message of this kind.
    var lifetime: Duration {
        self == .passwordReset ? MailedCodes.resetLifetime : .seconds(3_600)
    }
}
