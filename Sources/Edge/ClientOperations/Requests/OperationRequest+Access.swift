import Base
import ChatTypes
import ChatWire
import Credentials
import MembershipWire

// Who calls, and what `accounts.strict` allows.

extension OperationRequest {
    /// A server key needs no proof: the endpoint or `KeyGuardedOperation` has checked its right.
    var caller: Caller {
        identity.epoch == nil ? .trusted : .logIn(identity.logIn, nil, isStrict: isStrict)
    }

    /// Released programs may keep any text in `email`. But a line break could add a header to a
    /// mail that a hook writes.
    func check(email: String?) throws(ErrorReport) {
        guard let email, !email.isEmpty else { return }
        guard !EmailAddress.hasControlCharacter(email) else {
            throw .invalidField("email", "must not contain a control character")
        }
        // The membership group reports a text that is too long.
        guard isStrict, EmailAddress(email) == nil, email.utf8.count <= EmailAddress.bytesMaximum
        else { return }
        throw .invalidField("email", EmailAddress.rule)
    }
}

/// A password that a request wants to set.
struct NewPassword: Sendable {
    private let bytes: Bytes
    private let field: String
    private let isStrict: Bool

    init(_ typed: Bytes, in field: String, of request: OperationRequest) throws(ErrorReport) {
        (self.field, isStrict) = (field, request.isStrict)
        do throws(PasswordRefusal) {
            bytes = try PasswordRules.accept(typed)
        } catch {
            throw .invalidField(field, error.description)
        }
    }

    /// Hashes it, unless `accounts.strict` refuses it for an account with these names.
    func hash(unlike names: [String]) -> Step {
        do throws(PasswordRefusal) {
            if isStrict { try PasswordRules.checkStrictly(bytes, of: names) }
            return .work(.hash(password: bytes))
        } catch {
            return .end(.refused(.invalidField(field, error.description)))
        }
    }

    func hash(for account: Account) -> Step {
        hash(unlike: [account.name, account.email, account.access.recovery.text])
    }
}
