internal import Base
internal import MembershipWire

// How the answers to queries show one account.

extension Account {
    init(_ user: UserID, _ state: UserState, _ apps: AppState) {
        self.init(
            user: user, name: state.name, displayName: state.displayName, email: state.email,
            hash: state.hash, devices: state.devices.all.map(\.id))
        about = state.about
        status = state.status
        isDisabled = state.isDisabled
        isDeleted = state.isDeleted
        sharesReads = state.sharesReads
        app = apps.profile(of: user, state)
        storedAccess = state.access?.status(withFirstIdentity: apps.externalUsers[user])
    }
}
