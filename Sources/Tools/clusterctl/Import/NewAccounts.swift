import AdminWire
import Base
import ChatExports
import Configuration
import SystemIO

/// Creates accounts for `import`, `user import` and `user create`, and links at which people
/// without a password can set one.
struct NewAccounts {
    /// How long a link for setting a password is valid.
    static let linkDays = 7

    private let endpoints: AdminEndpoints
    /// The hash for accounts without a password. No password matches it, and a wrong guess takes as
    /// long as for any other account.
    private var decoyHash: String?
    private var isFormatChecked: Bool = false

    init(_ endpoints: AdminEndpoints) { self.endpoints = endpoints }

    /// - Returns: a failure if the cluster refuses this account, but may take others.
    mutating func create(
        _ account: AccountFile.Account
    ) throws(ControlFailure) -> Result<UserID, AdminCallFailure> {
        if !isFormatChecked {
            // Refuse a cluster whose format is too old: its nodes would ignore unknown fields.
            try endpoints.read(AdminRoutes.upgrade()).format.requireServed()
            isFormatChecked = true
        }
        var body = UserImport(
            name: account.name, displayName: account.displayName ?? account.name,
            hash: try hash(of: account))
        (body.email, body.external) = (account.email, account.external)
        let result = try endpoints.askAny(AdminRoutes.importUser(body))
        if case .failure(let failure) = result, failure.isUnreachable || failure.canTryAnotherNode {
            throw failure.asControlFailure()
        }
        return result.map(\.user)
    }

    func link(for user: UserID) throws(ControlFailure) -> String { try resetLink(for: user).link }

    func resetLink(for user: UserID) throws(ControlFailure) -> ResetLink {
        let request = ResetLinkRequest(minutes: Self.linkDays * 24 * 60)
        return try ask(AdminRoutes.resetLink(.id(user), request))
    }

    func ask<Shape: AdminShape>(_ call: AdminCall<Shape>) throws(ControlFailure) -> Shape {
        try endpoints.askAny(call).mapError { $0.asControlFailure() }.get()
    }

    private mutating func hash(of account: AccountFile.Account) throws(ControlFailure) -> String {
        if let hash = account.hash ?? decoyHash { return hash }
        do throws(SystemCallFailure) {
            let cost = endpoints.configuration.settings.passwords.hashCost
            let hash = try PasswordHasher(cost: cost).decoyHash
            decoyHash = hash
            return hash
        } catch { throw .bad("\(error)") }
    }
}
