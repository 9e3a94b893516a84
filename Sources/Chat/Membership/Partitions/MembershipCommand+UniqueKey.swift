internal import ChatTypes
internal import MembershipWire

// The unique key that a command must reserve before it runs, so that no two membership groups give
// it away. It is an external id (a user's or chat's id at an app or an identity provider), an
// e-mail address or the hash of a server key.
extension MembershipCommand {
    var uniqueKey: UniqueKey? {
        switch self {
        case .app(let command): command.uniqueKey
        case .access(.assertion(let asserted, _, _)):
            UniqueKey(.externalUser, asserted.user.external)
        case .access(.change(_, let change, _)): change.uniqueKey
        case .access(.register), .access(.logIn), .access(.issueToken), .access(.refresh),
            .register, .openDevice, .createDirect, .createGroup, .setMember, .removeMember, .group,
            .delivered, .account, .seen, .timeline, .privacy, .answered, .awaitChanges, .partition,
            .keyPackages:
            nil
        }
    }
}

extension AccessChange {
    /// The external id or address that the account gains.
    var uniqueKey: UniqueKey? {
        switch self {
        case .link(let external, _, _): UniqueKey(.externalUser, external)
        case .confirmEmail(let text, _): EmailAddress(text).map(UniqueKey.init)
        case .account, .endLogIn, .endOtherLogIns, .setPassword, .resetPassword, .removePassword,
            .setEmail, .beginFactor, .enableFactor, .removeFactor, .unlink:
            nil
        }
    }
}

extension AppCommand {
    /// The unique key by which the command finds its user, chat or server key. If there is none
    /// yet, the newly created one gets this key.
    var uniqueKey: UniqueKey? {
        switch self {
        case .logIn(let user, _), .createUser(let user, _, _):
            UniqueKey(.externalUser, user.external)
        case .createGroup, .createDirect, .createChat:
            newChat?.external.map { UniqueKey(.externalChat, $0) }
        case .createKey(_, let hash, _): UniqueKey(.serverKey, hash)
        case .editProfile, .revokeKeys, .confirmKey, .report, .moveHook, .audit, .editData,
            .closeReport:
            nil
        }
    }
}
