import AdminWire
import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import Gateway
import MembershipWire
import MessageWire
import Placement

// The operator's calls about one account. `start` returns a call's first request to a replica
// group, such as a query (`lookUp`) or a command (`decide`). `next` gets each response, and returns
// nil for a failure or an unexpected answer, which the node then reports.

extension AdminOperations {
    /// Accounts, their devices and tokens.
    public static let users: [ServedRoute] = [
        .passing(AdminRoutes.userInQuery) { input, _ in [.run(ShowUser(input: input.user))] },
        .operation(ShowUser.self), .operation(ListDevices.self), .operation(ChangeUser.self),
        .operation(ImportUser.self), .operation(IssueToken.self), .operation(VoidTokens.self),
        .operation(ShowUserView.self), .operation(ListUserEntries.self), .operation(TestPush.self),
        .operation(TestMail.self), .operation(ListAccounts.self), .operation(ListLogIns.self),
        .operation(ListIdentities.self),
    ]
}

struct ShowUser: AdminOperation {
    static let route = AdminRoutes.userInPath
    let input: UserReference
    /// The answer so far, which still lacks the number of chats.
    private var status: AdminWire.UserStatus?

    init(input: UserReference) { self.input = input }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.lookUp(input)]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        guard case .found(let answer) = response else { return nil }
        if var status {
            if case .chatList(let list) = answer { status.chats = list.count }
            return [respond(status)]
        }
        guard case .account(let account) = answer else { return nil }
        status = UserStatus(
            user: account.user, name: account.name, displayName: account.displayName,
            devices: account.devices, chats: 0, home: node.ring.owner(of: account.user))
        status?.isDisabled = account.isDisabled
        status?.external = account.app.external.isEmpty ? nil : account.app.external.text
        status?.data = account.app.data?.json
        status?.access = AccessSummary(account)
        // Ask the leader for the chats, because this node may have no replica of the user's group.
        return [.ask(.lookUp(MembershipQuery.partitions(of: account.user, in: node.format)))]
    }
}

struct ListDevices: AdminOperation {
    static let route = AdminRoutes.userDevices
    let input: UserReference

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.lookUp(input)]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        switch response {
        case .found(.account(let account)): [.ask(.lookUp(.devices(of: account.user)))]
        case .found(.devices(let devices)):
            [respond(DeviceList(devices: devices.map(DeviceStatus.init)))]
        default: nil
        }
    }
}

/// Changes an account: disables it, resets its password, revokes its devices and so on. An erasure
/// repeats its command until the user has left all group chats, and then tells each message group
/// to erase the user's texts.
struct ChangeUser: AdminOperation {
    static let route = AdminRoutes.changeUser
    let input: ChangeOf<UserReference, AccountChange>
    private var user: UserID?

    init(input: ChangeOf<UserReference, AccountChange>) { self.input = input }

    var change: AuditedChange.Request? {
        user.map { .account($0, action: input.body.action.rawValue) }
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        return [.lookUp(input.subject)]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        if case .found(.account(let account)) = response {
            user = account.user
            // An account that an identity provider (an issuer) has created gets no password.
            if input.body.action == .resetPassword, account.belongsToIssuer {
                return account.resetObstacle.map { [.refusing($0)] }
            }
        }
        // If there is nothing to revoke, an earlier attempt may have revoked it. So refuse only
        // when all nodes know of the revocations so far.
        let isNotFound: Bool =
            response == .found(.refused(.notFound)) || response == .membership(.refused(.notFound))
        if isNotFound, [.revoke, .revokeLogIn, .erase].contains(input.body.action) {
            let hasUnknownID = user != nil && input.body.id != nil
            let refusal = hasUnknownID ? unknownID : AdminDirective(failing: response)
            return [.run(AwaitRevocations(user: user, change: change, then: [refusal]))]
        }
        guard let user, let change else { return nil }
        let show = ShowUser(input: .id(user))
        guard let wanted = AccessChange(input.body) else { return [unknownID] }
        return switch response {
        case .found(.account), .membership(.unfinished):
            [.ask(.decide(.access(.change(user, wanted, by: .trusted))))]
        case .membership(.refused(.notFound)) where input.body.id != nil: [unknownID]
        case .membership(.revoked) where input.body.action == .erase:
            [.run(TellEveryGroup(.erase(user), as: change, then: show))]
        case .membership(.recorded) where input.body.action == .removePassword:
            [.run(AwaitRevocations(user: user, change: change, then: [.audit, .run(show)]))]
        case .membership(.revoked), .membership(.recorded): [.audit, .run(show)]
        default: nil
        }
    }

    private var unknownID: AdminDirective {
        let (what, list) =
            input.body.action == .unlink ? ("identity", "identities") : ("log-in", "logins")
        let message = "the user has no such \(what): see \"clusterctl user \(list)\""
        return .refuse(404, AdminError(code: "not_found", message: message))
    }
}

struct ImportUser: AdminOperation {
    static let route = AdminRoutes.importUser
    let input: UserImport

    var change: AuditedChange.Request? {
        .userImport(name: input.name)
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let email: String? = input.email
        if let field = ProfileChange(displayName: input.displayName, email: email).refusedField {
            return [AdminDirective(failing: .membership(.refused(.invalidField(field))))]
        }
        // A line break in the address would add a header to a mail.
        if EmailAddress.hasControlCharacter(email ?? "") {
            let message: String = "email: must not contain a control character"
            return [.refuse(400, AdminError(code: "invalid_field", message: message))]
        }
        let hash = Bytes(input.hash)
        guard let external = input.external else {
            let command = MembershipCommand.register(
                name: input.name, displayName: input.displayName.asShownName, email: email ?? "",
                hash: hash)
            return [.ask(.decide(command))]
        }
        var user = AppUser(external: Bytes(external))
        user.profile = ProfileChange(displayName: input.displayName.asShownName, email: email)
        return [.ask(.decide(.app(.createUser(user, name: input.name, hash: hash))))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        switch response {
        case .membership(.registered(let user)), .membership(.app(.user(let user, isNew: true))):
            return [.audit, respond(UserImported(user: user), status: 201)]
        case .membership(.app(.user(let user, isNew: false))):
            let message = "the account \(user) has this external id, and stays as it is"
            return [.refuse(409, AdminError(code: "name_taken", message: message))]
        default: return nil
        }
    }
}

/// Issues an access token for a new device of an account, without its password. It finds the
/// account, creates the device, and reads the *token epoch*. That is a number which each token's
/// signature covers, so that changing it invalidates all tokens.
struct IssueToken: AdminOperation {
    static let route = AdminRoutes.issueToken
    let input: TokenRequest
    private var user: UserID?
    private var device: DeviceID?
    /// The group that was asked for its token epoch.
    private var asked: ReplicaGroupID?

    init(input: TokenRequest) { self.input = input }

    var change: AuditedChange.Request? {
        user.map { .tokenOfUser($0) } ?? .token(name: input.name)
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.lookUp(.name(input.name))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        switch (response, user) {
        case (.found(.account(let account)), _):
            user = account.user
            return [.ask(.decide(.access(.issueToken(account.user, PasswordMark(account.hash)))))]
        case (.membership(.deviceOpened(let device)), let user?):
            return [.audit, .issueToken(user, device, .first)]
        case (.membership(.loggedIn(let device, _, _)), let user?):
            return name(device, of: user, on: node)
        case (.membership(.opened(let logIn)), let user?):
            return name(logIn.id.device, of: user, on: node)
        case (.failed(.groupEnded), let user?) where asked != nil:
            let successor = node.accounts.accountsGroup(of: user)
            return successor == asked ? nil : [askEpoch(of: successor)]
        case (.found(let answer), let user?):
            guard let device, let epoch = answer.revocationsPage?.epoch else { return nil }
            return [.audit, .issueToken(user, device, epoch)]
        default: return nil
        }
    }

    /// Stores the name that the operator gave the new device, for the list of devices, and then
    /// asks for the token epoch.
    private mutating func name(_ device: DeviceID, of user: UserID, on node: AdminFacts)
        -> [AdminDirective]
    {
        let client = ClientDescription(name: input.device, version: "")
        let naming = AccountCommand(user, .describeDevice(device, client))
        self.device = device
        let group = node.accounts.accountsGroup(of: user)
        return [.tell(.record(.account(naming))), askEpoch(of: group)]
    }

    /// Asks for the group's token epoch. Each membership group has its own, and reports it with its
    /// revocations. None of those is needed, so this asks for those after the highest index.
    private mutating func askEpoch(of group: ReplicaGroupID) -> AdminDirective {
        asked = group
        return .ask(.lookUpIn(.revocations(after: LogIndex(.max)), group))
    }
}

extension AdminDirective {
    /// Asks for an account.
    public static func lookUp(_ user: UserReference) -> AdminDirective {
        switch user {
        case .id(let id): .ask(.lookUp(.user(id)))
        case .name(let name): .ask(.lookUp(.account(name: name)))
        }
    }
}

extension AccessChange {
    /// Nil for an id that no log-in or identity can have.
    fileprivate init?(_ change: AccountChange) {
        switch change.action {
        case .disable: self = .account(.setDisabled(true))
        case .enable: self = .account(.setDisabled(false))
        case .resetPassword:
            let hash = Bytes(change.hash ?? "")
            self = .account(.setPassword(hash: hash, replacing: nil, keeping: nil))
        case .erase: self = .account(.erase)
        case .revoke: self = .account(change.device.map { .removeDevice($0) } ?? .removeDevices)
        case .revokeLogIn:
            guard let id = LogInID(text: change.id ?? "") else { return nil }
            self = .endLogIn(id)
        case .resetFactor: self = .removeFactor
        case .removePassword: self = .removePassword
        case .unlink:
            guard let id = change.id, id.utf8.count <= AccessBounds.labelBytesMaximum else {
                return nil
            }
            self = .unlink(id: id)
        }
    }
}

extension DeviceStatus {
    fileprivate init(_ device: DeviceDescription) {
        self.init(
            device: device.device, client: device.client?.label ?? "",
            lastSeen: device.lastSeen ?? WallTime(milliseconds: 0), hasPush: device.hasPush)
    }
}
