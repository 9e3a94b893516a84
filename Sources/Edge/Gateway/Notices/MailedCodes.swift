import Base
import ChatTypes
import ClientOperations
import Credentials
public import MembershipWire

/// Makes and checks the codes that reset the password of one account, or confirm its address.
struct MailedCodes: Sendable {
    static let resetLifetime: Duration = .seconds(15 * 60)
    private static let confirmationLifetime: Duration = .seconds(24 * 3_600)

    private let account: Account
    /// A number that the signatures of the account's tokens and codes cover. An operator changes
    /// it with `clusterctl token void`, which invalidates them all.
    private let epoch: TokenEpoch
    private let signer: TokenSigner
    private let url: String

    /// - Parameter url: the address of the web client, for the links.
    init(of account: Account, in epoch: TokenEpoch, by signer: TokenSigner, url: String) {
        (self.account, self.epoch, self.signer, self.url) = (account, epoch, signer, url)
    }

    /// Nil if the account can have no such code.
    func make(_ purpose: AccountCode.Purpose, until expires: WallTime) -> AccountMessage.Code? {
        guard let state = state(for: purpose) else { return nil }
        let text = AccountCode(purpose, for: state, until: expires, by: signer).text
        // Neither a code nor a name has a character that needs an escape.
        let fragment =
            purpose == .passwordReset ? "reset=\(text)&name=\(account.name)" : "confirm=\(text)"
        return AccountMessage.Code(text: text, link: "\(url)/#\(fragment)", expires: expires)
    }

    /// A new code with its recipient. Nil if the account gets none.
    func message(for purpose: AccountCode.Purpose, at now: WallTime) -> AccountMessage? {
        let recovery = account.access.recovery
        switch purpose {
        case .passwordReset:
            // An account without a password logs in through its app, which must stay in control.
            guard !account.hash.isEmpty,
                let code = make(purpose, until: now.advanced(by: Self.resetLifetime))
            else { return nil }
            return AccountMessage(
                .passwordReset(code), to: (account.user, account.name), at: recovery)
        case .emailConfirmation:
            guard let address = recovery.unconfirmed,
                let code = make(purpose, until: now.advanced(by: Self.confirmationLifetime))
            else { return nil }
            return AccountMessage(
                user: account.user, name: account.name, recipient: address,
                content: .emailConfirmation(code))
        }
    }

    func accepts(_ code: AccountCode, as purpose: AccountCode.Purpose, at now: WallTime) -> Bool {
        state(for: purpose).map { code.isValid(as: purpose, for: $0, by: signer, at: now) } ?? false
    }

    /// The account's fields that a code's signature covers. Codes are not stored, so a change of
    /// any of these fields, such as a new password, is what invalidates them. Nil if the account
    /// can have no code.
    private func state(for purpose: AccountCode.Purpose) -> Bytes? {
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
        // Raising `codesEnded` invalidates all codes of the account. Earlier releases had no such
        // count, so leaving out 0 keeps their codes valid.
        if access.codesEnded > 0 { writer.write(access.codesEnded) }
        return writer.take()
    }
}

extension Account {
    /// Whether a confirmation code is sent to the account's `email` without a request. That is so
    /// if the address waits for its confirmation, and no app or operator has vouched for it.
    var awaitsConfirmation: Bool {
        let recovery = access.recovery
        return recovery.unconfirmed?.text == email && recovery.standing != .vouched
    }

    /// Whether an identity provider (an issuer) has created the account. Such an account gets no
    /// password, which would still work after the provider has locked the user out.
    public var belongsToIssuer: Bool {
        // An identity without `linked` is the one with which the account was created.
        access.identities.contains { $0.linked == nil && $0.isIssuers }
    }

    /// Why the password cannot be reset by a code; nil if it can.
    public var resetObstacle: String? {
        if belongsToIssuer { return "the account logs in at its issuer, and gets no password" }
        if app.isBot { return "the account is the bot of a server key" }
        if isDeleted { return "the account is deleted" }
        return isDisabled ? "the account is disabled" : nil
    }
}
