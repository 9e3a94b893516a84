import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// The HTTP calls with which an app's server ties its own data to Rookery's. `external` is the
/// app's own id of a user or a chat, and `data` is a JSON object that the app keeps there.
extension OperationTable {
    static let appOperations: [any Operation.Type] = [
        FindExternalUser.self, CreateReport.self, ImportEntries.self,
    ]
}

/// Creates an account with an external id, or returns the account that already has this id.
struct CreateAppUser: RunningOperation {
    private let user: AppUser
    private let name: String
    private let password: NewPassword?
    /// The account that already had the id, while its fields are compared with the request.
    private var existing: UserID?

    /// Nil for a registration without `external`.
    init?(_ request: OperationRequest) throws(ErrorReport) {
        let app = try request.body(ExternalRequest.self)
        try request.check(app.data, needing: .users)
        guard let external = app.external else {
            guard app.data != nil else { return nil }
            throw .invalidField("data", "needs external; or set it later, with PATCH /v1/users/me")
        }
        try request.require(.users)
        let body = try request.body(AppUserRequest.self)
        try request.check(email: body.email)
        var user = AppUser(external: external)
        user.profile = ProfileChange(displayName: body.displayName?.asShownName, email: body.email)
        user.data = app.data
        if let avatar = body.avatar, !avatar.isEmpty {
            try request.check(pictureAddress: avatar)
            user.avatar = Bytes(avatar)
        }
        self.user = user
        name = body.name ?? ""
        password = try body.password.map { typed throws(ErrorReport) in
            try NewPassword(typed, in: "password")
        }
    }

    func start() -> Step {
        password?.hash(unlike: [name, user.profile.email ?? ""]) ?? create(hash: Bytes())
    }

    func next(_ result: OperationWorkResult) -> Step? {
        guard case .hashed(let hash) = result else { return nil }
        return create(hash: hash)
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if let existing {
            // The account exists, so the call succeeds even if this look-up has failed.
            let found: Account? =
                if case .found(.account(let found)) = answer { found } else { nil }
            let result = OperationResult.body(status: 200, UserAnswer(user: existing).encoded())
            return .end(result.ignoring(fields(missingIn: found)))
        }
        guard case .membership(.app(.user(let user, let isNew))) = answer else { return nil }
        guard isNew || fields(missingIn: nil).isEmpty else {
            existing = user
            return .ask(.lookUp(.user(user)))
        }
        return .end(.body(status: isNew ? 201 : 200, UserAnswer(user: user).encoded()))
    }

    /// The names of the requested fields whose values the existing account does not have. If
    /// `account` is nil, all fields that could differ. The password is never compared, since that
    /// would allow guesses without the delays of a log-in.
    private func fields(missingIn account: Account?) -> [String] {
        var names: [String] = []
        if !name.isEmpty, name != account?.name { names.append("name") }
        if password != nil { names.append("password") }
        if let shown = user.profile.displayName, shown != account?.displayName {
            names.append("display_name")
        }
        if let email = user.profile.email, email != account?.email { names.append("email") }
        if let avatar = user.avatar, avatar != account?.app.avatar { names.append("avatar") }
        let present = account?.app.data ?? .empty
        if let data = user.data, present.merging(data) != present { names.append("data") }
        return names
    }

    private func create(hash: Bytes) -> Step {
        .ask(.decide(.app(.createUser(user, name: name, hash: hash))))
    }
}

struct FindExternalUser: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users", .user, onBehalf: .needs(.read), audit: .never, requiring: "external")
    static let contract = Contract(
        "findUsers", query: ["external?": .externalID], answers: [200: .usersAnswer])
    private let external: Bytes

    init(_ request: OperationRequest) throws(ErrorReport) {
        guard request.seesExternalIDs else { throw .lacking(.read) }
        external = try request.query.value(of: "external") ?? Bytes()
    }

    func start() -> Step { .ask(.lookUp(.app(.user(external: external)))) }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let account)):
            let users = UsersAnswer(users: [UserProfile(Profile(account), withExternal: true)])
            return .end(.body(status: 200, users.encoded()))
        case .found(.refused): return .end(.body(status: 200, UsersAnswer(users: []).encoded()))
        default: return nil
        }
    }
}

extension OperationRequest {
    /// Adds `external` and `data` to the command that creates a chat, if the body has them.
    func addingAppFields(to command: MembershipCommand) throws(ErrorReport) -> MembershipCommand {
        let app = try body(ExternalRequest.self)
        guard app.external != nil || app.data != nil else { return command }
        try check(app.data, needing: .members)
        try require(.members)
        if app.time != nil { try require(.import) }
        var chat: AppChat
        switch command {
        case .createGroup(var group):
            // The external id finds the chat again. An idempotency key would only use up the
            // creator's allowance for a day.
            if app.external != nil { group.key = Bytes() }
            chat = AppChat(.group(group), external: app.external, time: app.time)
            // If the external id belongs to a group chat without members, a new group chat normally
            // takes the id over. An import, which has a `time`, keeps the old chat, and so does a
            // server key that manages chats, since it can add members to the old chat.
            chat.replacesEmptyGroup = app.external != nil && app.time == nil && !group.isByKey
        case .createDirect(let actor, let other):
            chat = AppChat(
                .direct(actor: actor, other: other), external: app.external, time: app.time)
        default:
            let field = app.external == nil ? "data" : "external"
            throw .invalidField(field, "cannot be given for this kind of chat")
        }
        chat.data = app.data
        return .app(chat.command)
    }

    /// Only a key with this right writes the `data` of a chat or a user.
    func check(_ data: AppData?, needing right: KeyRight) throws(ErrorReport) {
        guard let data else { return }
        guard !isKey(with: right) else { return try data.checkLimits() }
        throw ErrorReport(
            .notAllowed, in: "data", "needs a server key with the right \(right.jsonName)")
    }
}

extension OperationRequest {
    /// Checks a picture's URL. Only a server key may set one, because the server behind a user's
    /// URL would learn who looks at the picture.
    func check(pictureAddress: String) throws(ErrorReport) {
        guard isKey(with: .users) else {
            throw .invalidField(
                "avatar", "must be an id; an address needs a server key with the right users")
        }
        guard Assertion.isAddress(pictureAddress) else {
            throw .invalidField("avatar", "must be an https address in ASCII, without a user name")
        }
    }
}
