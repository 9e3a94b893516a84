public import Base
import ChatWire
public import MembershipWire
public import Settings

// Which other users the caller may find and contact. The setting `accounts.reach` decides that.
extension OperationRequest {
    /// Whether the caller can reach only the users with whom they already share a chat. A server
    /// key has no `epoch`, and is never confined, neither over HTTP nor in its session.
    var isConfined: Bool { reach == .sharedChat && identity.epoch != nil }

    /// The caller, for a query whose answer depends on whom the caller may find.
    var viewer: Viewer { isConfined ? Viewer(confined: user, in: format) : Viewer(user) }

    /// The caller, for a query about ids that the caller has chosen, perhaps by counting.
    var viewerOfIDs: Viewer {
        guard serverKey == nil else { return viewer }
        return identity.viewerOfIDs(reach: reach, hasDirectory: hasDirectory, in: format)
    }

    /// Refuses the call if `isConfined`. Use it for calls that would bring users together without
    /// the app's server, such as invites.
    func refuseIfConfined() throws(ErrorReport) {
        guard isConfined else { return }
        throw .leftToApp("connect users")
    }

    /// Refuses the call if `isConfined` and it changes what others know of the user. Otherwise a
    /// courier could take the shop's name.
    func refuseIfConfined(changing profile: ProfileRequest) throws(ErrorReport) {
        guard isConfined else { return }
        let fields: [(name: String, isSet: Bool)] = [
            ("display_name", profile.displayName != nil), ("avatar", profile.avatar != nil),
            ("about", profile.about != nil), ("status", profile.status != nil),
        ]
        guard let field: String = fields.first(where: { $0.isSet })?.name else { return }
        var report: ErrorReport = .leftToApp("change \(field)")
        report.field = field
        throw report
    }

    /// Whether a chat that the caller begins can be a chat request, which the other user has to
    /// accept. Chats that a server key creates need no consent.
    var asksForConsent: Bool { serverKey == nil }
}

extension Identity {
    /// This caller, for a query about ids. A server key in its session and an operator's view of a
    /// user have no `epoch`, and get no `scope`.
    public func viewerOfIDs(
        reach: AccountReach, hasDirectory: Bool, in format: ClusterFormat
    ) -> Viewer {
        guard epoch != nil else { return Viewer(user) }
        guard reach != .sharedChat else { return Viewer(confined: user, in: format) }
        guard format.has(.privateProfiles) else { return Viewer(user) }
        return Viewer(user, scope: hasDirectory ? .relatedOrListed : .related)
    }
}

extension Viewer {
    fileprivate init(confined user: UserID, in format: ClusterFormat) {
        self.init(
            user, needsSharedChat: true, scope: format.has(.privateProfiles) ? .confined : nil)
    }
}

extension ErrorReport {
    /// The refusal for a caller who `isConfined`.
    static func leftToApp(_ action: String) -> ErrorReport {
        ErrorReport(.notAllowed, "only the app's server may \(action) (accounts.reach)")
    }
}
