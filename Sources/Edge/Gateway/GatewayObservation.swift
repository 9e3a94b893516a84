public import Base

/// What happened to clients, for operators.
public enum GatewayObservation: Hashable, Sendable {
    /// The name or the password was wrong.
    ///
    /// - Parameter account: nil for a name that no account can have. Such a name is not logged,
    ///   because people type their passwords into that field.
    case logInRejected(account: String?, from: String)
    /// A user of an identity provider without `claims` has no account, and gets none.
    case newUserRejected(issuer: String)
    /// The web client cannot reconnect to the given node, because that node's URL has an IPv6
    /// address.
    case nodeNeedsName(NodeID, url: String)
    /// A code that resets a password could not be given to the mail server or to a webhook.
    case resetCodeUndelivered(UserID, reason: String)
    /// Like `resetCodeUndelivered`, for a code that confirms an address, or for a notice that tells
    /// a user of a log-in or of a change to the account.
    case noticeUndelivered(UserID, kind: String, reason: String)
    /// The app's check has given no valid answer for a message.
    case checkFailed(reason: String)
    /// The check has asked for a change that the message cannot have.
    case changeImpossible(reason: String)
    /// A user's chat list has failed, because a message group has sent a row that does not decode.
    case rowUndecodable(UserID, DecodeFailure)
}

extension GatewayObservation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .logInRejected(let account, let host):
            // Every failure is logged, since tools such as fail2ban count the lines. The delays
            // after wrong guesses limit their number. An account name has no spaces, so it cannot
            // make the line show another address.
            .warn(
                "gateway.rejected_login",
                "rejected log-in from \(host): wrong name or password for \"\(account ?? "?")\"",
                .address(host), .account(account ?? "?"))
        case .newUserRejected(let issuer):
            .warn(
                "gateway.rejected_new_user",
                "a user of the issuer \(issuer) gets no account, since the registration is closed"
                    + " and the issuer has no \"claims\": add claims that say who may have one,"
                    + " or claims: {} for all its users, or set accounts.openRegistration to true"
            ).oncePerMinute
        case .resetCodeUndelivered(let user, let reason):
            .warn(
                "gateway.failed_reset_code", "cannot deliver a reset code for \(user): \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .noticeUndelivered(let user, let kind, let reason):
            .warn(
                "gateway.failed_notice", "cannot deliver \"\(kind)\" for \(user): \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .checkFailed(let reason):
            .warn("gateway.failed_check", "cannot check a message: \(reason)", .reason(reason))
                .oncePerMinute
        case .changeImpossible(let reason):
            .warn(
                "gateway.impossible_change",
                "refused a message that cannot be changed as the check asks: \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .rowUndecodable(let user, let failure):
            .error(
                "gateway.failed_decoding_row",
                "cannot decode a row of the chat list of \(user): \(failure)",
                .reason("\(failure)")
            ).oncePerMinute
        case .nodeNeedsName(let node, let url):
            .warn(
                "gateway.node_needs_name",
                "the web client cannot move to \(node) at \(url), since browsers take no IPv6"
                    + " address in a security policy: give the node a clientURL with a name")
        }
    }
}
