import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// The HTTP calls that create, show, change and delete an account.
extension OperationTable {
    static let accountOperations: [any Operation.Type] = [
        CreateUser.self, ShowGateway.self, ShowOwnUser.self, EditProfile.self,
        DeleteUser.self,
    ]
}

struct CreateUser: Operation {
    static let endpoint = Endpoint(
        "POST /v1/users", .anyone, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "createUser", body: .registration, answers: [200: .userAnswer, 201: .userAnswer],
        errors: [.nameTaken])
    private let request: UserRequest
    private let password: NewPassword
    /// Whether the app's server registers the user, with a server key. The app then vouches for the
    /// e-mail address. Users who register themselves get a code to confirm it.
    private let isFromApp: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        self.request = try request.body(UserRequest.self)
        password = try NewPassword(self.request.password, in: "password")
        isFromApp = request.isKey(with: .users)
        try request.check(email: self.request.email)
    }

    static func unavailableFields(for request: OperationRequest) -> [String] {
        request.confirmsAddress ? [] : [ConfirmingOperation.field]
    }

    func start() -> Step { password.hash(unlike: [request.name, email]) }

    func next(_ result: OperationWorkResult) -> Step? {
        guard case .hashed(let hash) = result else { return nil }
        let (name, shown) = (request.name, request.displayName?.asShownName ?? "")
        return .ask(
            .decide(
                needsConfirmation
                    ? .access(.register(name: name, displayName: shown, email: email, hash: hash))
                    : .register(name: name, displayName: shown, email: email, hash: hash)))
    }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.registered(let user)) = answer else { return nil }
        let end = Step.end(.body(status: 201, UserAnswer(user: user).encoded()))
        return needsConfirmation ? .code(.offerConfirmation(to: user), then: end) : end
    }

    private var email: String { request.email ?? "" }
    private var needsConfirmation: Bool { !isFromApp && !email.isEmpty }
}

/// Tells the client its user's home node, to which it should connect.
struct ShowGateway: Operation {
    static let endpoint = Endpoint("GET /v1/gateway", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract("showGateway", answers: [200: .homeNodeAnswer])
    private let user: UserID
    init(_ request: OperationRequest) { user = request.user }
    func start() -> Step { .showHomeNode(user) }
}

struct ShowOwnUser: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users/me", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract("showOwnUser", answers: [200: .ownUserAnswer])
    private let user: UserID

    init(_ request: OperationRequest) { user = request.user }

    func start() -> Step { .ask(.lookUp(.ownAccount(user))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.ownAccount(let account, let choices)) = answer else { return nil }
        return .end(.body(status: 200, OwnUserAnswer(account, choices).encoded()))
    }
}

struct EditProfile: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "PATCH /v1/users/me", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "editProfile", body: .profileRequest, answers: [204: .nothing], errors: [.wrongCredentials])

    /// Verifies the user's password, if the request has one. The operation's own steps follow:
    /// `begin` gives the first, and `resume` gets the answers.
    var check: ProofCheck
    private let user: UserID
    /// The new `data`, a JSON object that the app's server keeps on the account; nil once it is
    /// stored. It is stored first, because only the membership group knows whether it fits. Only
    /// server keys can set it, and they need no `ProofCheck`.
    private var data: AppData?
    /// The new e-mail address; nil once it is stored. Changing it may need the password, so it is
    /// stored before `commands`: a call without the password then changes nothing.
    private var email: String?
    /// Whether to mail a code that confirms the new address, once the call has succeeded.
    private var offersConfirmation = false
    /// The commands that remain to be sent, in order.
    private var commands: [MembershipCommand]
    /// If the avatar is an upload, checks that the user owns it, and keeps it from being deleted.
    private var claims: AttachmentClaims

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(ProfileRequest.self)
        try request.refuseIfConfined(changing: body)
        if let avatar = body.avatar, avatar.utf8.starts(with: "https://".utf8) {
            try request.check(pictureAddress: avatar)
        }
        let status = body.status.map {
            UserStatus(emoji: $0.emoji, text: $0.text, until: $0.until)
        }
        var change = ProfileChange(
            displayName: body.displayName?.asShownName, email: body.email, about: body.about,
            status: status)
        try request.check(body.data, needing: .users)
        data = body.data
        try request.check(email: body.email)
        (user, email, change.email) = (request.user, body.email, nil)
        check = email == nil ? ProofCheck(Proof(), of: request) : try ProofCheck(request)
        change.sharesReads = body.sharesReads
        claims = AttachmentClaims(body.avatar, for: .userPicture(request.user), by: request.user)
        if let avatar = body.avatar {
            commands = [.app(.editProfile(request.user, change, avatar: Bytes(avatar)))]
        } else {
            commands = [.account(AccountCommand(request.user, .editProfile(change)))]
        }
        if body.privacy != PrivacyChange() {
            commands.append(.privacy(.choose(body.privacy, by: request.user)))
        }
        guard let isDisabled = body.isDisabled else { return }
        try request.require(.users)
        try request.refuseOwnBot()
        commands.append(.access(.change(user, .account(.setDisabled(isDisabled)), by: .trusted)))
    }

    static func unavailableFields(for request: OperationRequest) -> [String] {
        request.confirmsAddress ? [] : [ConfirmingOperation.field]
    }

    mutating func begin() -> Step {
        claims.start() ?? data.map { .ask(.decide(.app(.editData(user, $0)))) }
            ?? email.map { check.decide(.setEmail($0)) }
            ?? .ask(.decide(commands.removeFirst()))
    }

    mutating func resume(_ answer: ClusterResponse) -> Step? {
        guard claims.isDone else { return claims.next(answer) ?? begin() }
        guard let end = answer.endIfApplied else { return nil }
        guard data.take() == nil else { return begin() }
        if email != nil { (email, offersConfirmation) = (nil, check.caller != .trusted) }
        guard commands.isEmpty else { return begin() }
        return offersConfirmation ? .code(.offerConfirmation(to: user), then: end) : end
    }
}

/// Deletes the caller's account. The command is sent again and again until the deletion is
/// finished: each command leaves or closes some of the user's chats.
struct DeleteUser: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/users/me", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "deleteUser", body: .object("DeletionRequest", extending: .proof, with: [:]),
        isBodyOptional: true, answers: [204: .nothing], errors: [.wrongCredentials])

    var check: ProofCheck
    private let user: UserID
    /// Delays the answer until the user's group chats have their new owners, and the user's direct
    /// chats refuse messages.
    private var settlement: Settlement?

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.refuseOwnBot()
        // With a new account, the user would be rid of all blocks, bans and reports.
        guard !request.isConfined else { throw .leftToApp("delete an account") }
        (user, check) = (request.user, try ProofCheck(request))
    }

    func begin() -> Step { check.decide(.account(.delete)) }

    mutating func resume(_ answer: ClusterResponse) -> Step? {
        guard settlement == nil else { return settlement?.next(answer) ?? .end(.noContent) }
        if case .membership(.unfinished) = answer {
            // The first command has already accepted the password and used up the one-time code of
            // the second factor. So the next ones are sent as `trusted`, which needs neither.
            return .ask(.decide(.access(.change(user, .account(.delete), by: .trusted))))
        }
        guard answer.endIfApplied != nil else { return nil }
        settlement = Settlement(of: user)
        return settlement?.start()
    }
}

extension OwnUserAnswer {
    fileprivate init(_ account: Account, _ choices: PrivacyChoices) {
        self.init(
            user: account.user, name: account.name,
            displayName: account.displayName.isEmpty ? nil : account.displayName,
            email: account.email.isEmpty ? nil : account.email)
        about = account.about.isEmpty ? nil : account.about
        status = account.status.map(StatusNote.init)
        sharesReads = account.sharesReads
        avatar = account.app.avatar.isEmpty ? nil : account.app.avatar.text
        isBot = account.app.isBot
        data = account.app.data
        privacy = choices
        let access = account.access
        recoveryEmail = access.recovery.text.isEmpty ? nil : access.recovery.text
        isEmailConfirmed = access.recovery.isConfirmed(account.email)
        unconfirmedEmail = access.recovery.unconfirmed?.text
        hasPassword = !account.hash.isEmpty
        recoveryCodesCount = access.recoveryCodesCount.map(Int.init)
        accountVersion = access.version
    }
}

extension ClusterResponse {
    /// The last step (status 204) if this response says that the command was applied; otherwise
    /// nil.
    var endIfApplied: Step? {
        switch self {
        case .membership(.recorded), .membership(.revoked), .membership(.settled):
            .end(.noContent)
        default: nil
        }
    }
}

extension StatusNote {
    init(_ status: UserStatus) {
        self.init(emoji: status.emoji, text: status.text, until: status.until)
    }
}
