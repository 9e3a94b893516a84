internal import Base
internal import MembershipWire

/// What guards an account, besides its password and its log-ins. An account gets it with its first
/// `AccessCommand`.
///
/// Tokens get stolen: they lie on laptops, in backups and in logs. The rule is that **a token alone
/// is never enough to take over the account**. Its holder can read and write messages until the
/// log-in is ended, but cannot add a way into the account that would outlast the log-in: a
/// password, a recovery address, a second factor or an outside identity (the user's id at an app or
/// at an issuer, such as an OpenID Connect provider). These need **proof**, which is the password
/// with a one-time code if the second factor is on, or a log-in that began a moment ago.
///
/// The state machine decides this, not the node that has the request. A node's check would race
/// with the end of the log-in, and two nodes could accept the same one-time code.
struct AccountAccess: Hashable, Sendable {
    /// A single-use assertion that has opened a log-in, and has not expired. An assertion is a
    /// signed token in which an app or an issuer names the user.
    struct UsedAssertion: Hashable, Sendable {
        let fingerprint: Bytes
        let expires: WallTime
        let logIn: LogInID
    }

    /// Rises with each event of which the user is told, such as a new password.
    var version: UInt64 = 0
    /// A mailed code, such as for a password reset, is valid only while this counter keeps its
    /// value. So raising it invalidates all codes mailed so far.
    var codesEnded: UInt64 = 0
    /// Where mailed codes and security notices go.
    var recovery: RecoveryAddress
    /// The log-in that has entered the unconfirmed address; nil if there is no such address or
    /// log-in.
    var addressAuthor: LogInID?
    var factor: SecondFactor?
    /// The identities that were linked later. The identity that has created the account is in
    /// `AppState.externalUsers`.
    var linked: [OutsideIdentity] = []
    /// The issuer of the identity that has created the account, or empty for an app. Nil until the
    /// user has logged in with that identity.
    var firstIssuer: String?
    /// A hash of the display name that an issuer gave last. If the account's display name differs,
    /// the user has chosen it, and issuers do not overwrite it.
    var assertedName: UInt64?
    /// Assertions that were issued before this second are refused.
    var assertionsEnded: WallTime?
    var usedAssertions: [UsedAssertion] = []

    init(recovery: RecoveryAddress) { self.recovery = recovery }

    /// The account's outside identities, the oldest first.
    ///
    /// - Parameter first: the identity that has created the account; empty for none.
    func identities(after first: Bytes) -> [OutsideIdentity] {
        var identity = OutsideIdentity(first)
        identity.issuer = firstIssuer ?? ""
        return (first.isEmpty ? [] : [identity]) + linked
    }

    func status(withFirstIdentity first: Bytes) -> AccessStatus {
        var status = AccessStatus(recovery: recovery)
        (status.version, status.codesEnded) = (version, codesEnded)
        if let factor, factor.isOn {
            status.recoveryCodesCount = UInt8(clamping: factor.recoveryHashes.count)
        }
        status.identities = identities(after: first)
        return status
    }

    /// The linked identities and the confirmed address. `MembershipMachine.accessOwners` finds the
    /// account by each of them.
    var keys: [UniqueKey] {
        linked.map { UniqueKey(.externalUser, $0.external) }
            + (recovery.confirmed.map { [UniqueKey($0)] } ?? [])
    }
}

extension AccountAccess: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(version, codesEnded, recovery, factor, linked)
        writer.write(firstIssuer, assertedName, assertionsEnded, addressAuthor)
        writer.writeList(usedAssertions) { $0.write($1.fingerprint, $1.expires, $1.logIn) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (version, codesEnded, recovery, factor, linked) = try reader.readFields()
        (firstIssuer, assertedName, assertionsEnded, addressAuthor) = try reader.readFields()
        usedAssertions = try reader.readList { (reader) throws(DecodeFailure) in
            UsedAssertion(
                fingerprint: try reader.readCounted().detached(), expires: try reader.read(),
                logIn: try reader.read())
        }
    }
}
