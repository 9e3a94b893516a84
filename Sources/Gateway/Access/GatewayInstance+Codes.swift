public import Base
import ChatTypes
import ChatWire
import ClusterRequests
public import Credentials
public import MembershipWire
import Settings

/// What an operation wants done about a code that goes by hook or mail.
enum CodeStep: Sendable {
    /// Refuses a network that has asked for too many codes.
    case countRequest
    case sendReset(Account)
    case sendConfirmation(Account)
    /// Sends a reset code if an account has this address. The operation does not wait for that.
    case offerReset(to: String)
    /// Sends a code if the user has just entered an address. The operation does not wait for that.
    case offerConfirmation(to: UserID)
    case check(AccountCode, as: AccountCode.Purpose, Account)
    case forgiveGuesses(at: String)
}

// Makes and checks the codes that reset a password or confirm an address.

extension GatewayInstance {
    static let resetLifetime: Duration = .seconds(15 * 60)
    private static let confirmationLifetime: Duration = .seconds(24 * 3_600)

    /// A code, and the address at which the web client takes it. Nil for an account with a
    /// `resetObstacle`, and until this node has read the revocations of the account's group.
    public func resetLink(
        for account: Account, until expires: WallTime
    ) -> (code: AccountCode, url: String)? {
        guard let state = state(of: account, for: .passwordReset) else { return nil }
        let code = AccountCode(.passwordReset, for: state, until: expires, by: logIns.tokens)
        // Neither a code nor a name has a character that needs an escape.
        return (code, "\(urls[node] ?? "")/#reset=\(code.text)&name=\(account.name)")
    }

    /// A change of any of this ends the account's codes. Nil if it can have none.
    private func state(of account: Account, for purpose: AccountCode.Purpose) -> Bytes? {
        guard let epoch = logIns.revoked.epoch(of: account.user) else { return nil }
        let access = account.access
        var writer = ByteWriter()
        writer.write(epoch.rawValue, account.user, account.name)
        switch purpose {
        case .passwordReset:
            guard account.resetObstacle == nil else { return nil }
            writer.write(access.recovery.text, account.hash)
        case .emailConfirmation:
            guard let address = access.recovery.unconfirmed else { return nil }
            writer.write(address.text, account.isDisabled)
        }
        if isPlanted(.endedCodeReturns) { return writer.take() }
        // Codes from before format 4 stay valid.
        if access.codesEnded > 0 { writer.write(access.codesEnded) }
        return writer.take()
    }

    /// Returns the error that ends the operation, if there is one.
    mutating func take(_ step: CodeStep, on connection: ConnectionID) -> ErrorReport? {
        switch step {
        case .countRequest:
            guard let report = countCodeRequest(on: connection) else { return nil }
            counters.limited += 1
            return report
        case .sendReset(let account): sendResetCode(for: account)
        case .sendConfirmation(let account):
            guard sendsConfirmationCodes else {
                return ErrorReport(
                    .notAllowed,
                    "the cluster sends no mail, and no hook has the event "
                        + HookSettings.emailConfirmation)
            }
            sendConfirmationCode(for: account)
        case .offerReset(let address): ask(.lookUp(.account(name: address)), .code(.passwordReset))
        case .offerConfirmation(let user):
            // Each new account could name another stranger's address.
            guard format >= .fourth, sendsConfirmationCodes, countCodeRequest(on: connection) == nil
            else { return nil }
            ask(.lookUp(.user(user)), .code(.emailConfirmation))
        case .check(let code, let purpose, let account):
            guard logIns.revoked.hasList(of: account.user) else { return .listUnread }
            guard let state = state(of: account, for: purpose),
                code.isValid(as: purpose, for: state, by: logIns.tokens, at: now.wall)
            else { return .wrongMailedCode }
        case .forgiveGuesses(let name):
            if let client = clients[connection] {
                logIns.loggedIn(to: name, from: client, at: now.monotonic)
            }
        }
        return nil
    }

    private mutating func countCodeRequest(on connection: ConnectionID) -> ErrorReport? {
        guard let client = clients[connection] else { return nil }
        return notices.rates.count(from: client, at: now.monotonic)
    }

    /// Continues an offer. After a failure the user gets no code, and asks again.
    mutating func accountFound(_ answer: ClusterResponse, for purpose: AccountCode.Purpose) {
        guard case .found(.account(let account)) = answer else { return }
        switch purpose {
        case .passwordReset: sendResetCode(for: account)
        case .emailConfirmation:
            let recovery = account.access.recovery
            // An address without proof gets no code, and one that somebody vouches for needs none.
            guard recovery.unconfirmed?.text == account.email, recovery.standing != .vouched else {
                return
            }
            sendConfirmationCode(for: account)
        }
    }

    private mutating func sendResetCode(for account: Account) {
        let expires = now.wall.advanced(by: Self.resetLifetime)
        // An account without a password logs in through its app, which must stay in control.
        guard !account.hash.isEmpty, let link = resetLink(for: account, until: expires) else {
            return
        }
        let code = AccountMessage.Code(text: link.code.text, link: link.url, expires: expires)
        send(.passwordReset(code), to: (account.user, account.name), at: account.access.recovery)
    }

    private mutating func sendConfirmationCode(for account: Account) {
        guard let address = account.access.recovery.unconfirmed,
            let state = state(of: account, for: .emailConfirmation)
        else { return }
        let expires = now.wall.advanced(by: Self.confirmationLifetime)
        let text = AccountCode(.emailConfirmation, for: state, until: expires, by: logIns.tokens)
            .text
        let code = AccountMessage.Code(
            text: text, link: "\(urls[node] ?? "")/#confirm=\(text)", expires: expires)
        send(
            AccountMessage(
                user: account.user, name: account.name, email: address.text, recipient: address,
                content: .emailConfirmation(code)))
    }

    mutating func send(
        _ content: AccountMessage.Content, to account: (user: UserID, name: String),
        at address: RecoveryAddress
    ) {
        // Earlier releases stored any text.
        let email = EmailAddress.hasControlCharacter(address.text) ? "" : address.text
        send(
            AccountMessage(
                user: account.user, name: account.name, email: email, recipient: address.recipient,
                content: content))
    }
}

extension Account {
    /// An issuer has created it. It gets no password, which would still work after the issuer has
    /// locked the user out.
    public var belongsToIssuer: Bool {
        access.identities.contains { $0.linked == nil && $0.isIssuers }
    }

    /// Why no code can set its password.
    public var resetObstacle: String? {
        if belongsToIssuer { return "the account logs in at its issuer, and gets no password" }
        if app.isBot { return "the account is the bot of a server key" }
        if isDeleted { return "the account is deleted" }
        return isDisabled ? "the account is disabled" : nil
    }
}
