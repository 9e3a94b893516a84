import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// The HTTP calls that find users and show their profiles.
extension OperationTable {
    static let profileOperations: [any Operation.Type] = [
        FindUser.self, ListUsers.self, SearchDirectory.self, ShowUser.self,
    ]
}

struct FindUser: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users", .user, onBehalf: .needs(.read), audit: .never, requiring: "name")
    static let contract = Contract(
        "findUsers", query: ["name?": .text], answers: [200: .usersAnswer])
    private let name: String
    /// The caller. Which profiles can be found depends on who asks.
    private let viewer: Viewer
    /// Whether the profiles include the app's own ids of the users, which only server keys may see.
    private let showsExternal: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        guard let name = try request.query.value(of: "name")?.text else {
            throw .invalidField("name", "must be UTF-8")
        }
        self.name = name
        // A name that the cluster has made up, such as `~9`, is only an id.
        viewer = AccountName(name) == nil ? request.viewerOfIDs : request.viewer
        showsExternal = request.seesExternalIDs
    }

    func start() -> Step { .ask(.lookUp(.privacy(.profiles(.account(name: name), for: viewer)))) }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let account)):
            let user = UserProfile(Profile(account), withExternal: showsExternal)
            return .end(.body(status: 200, UsersAnswer(users: [user]).encoded()))
        case .found(.refused):
            return .end(.body(status: 200, UsersAnswer(users: []).encoded()))
        default: return nil
        }
    }
}

struct ShowUser: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users/{id}", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract("showUser", answers: [200: .userProfile])
    private let user: UserID
    private let viewer: Viewer
    private let showsExternal: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        user = try request.id()
        viewer = request.viewerOfIDs
        showsExternal = request.seesExternalIDs
    }

    func start() -> Step { .ask(.lookUp(.privacy(.profiles(.user(user), for: viewer)))) }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let account)):
            let profile = UserProfile(Profile(account), withExternal: showsExternal)
            return .end(.body(status: 200, profile.encoded()))
        case .found(.refused): return .end(.refused(ErrorReport(.notFound, "user not found")))
        default: return nil
        }
    }
}

/// Profiles of several users. Unknown ids are left out, and so are users whom the caller may not
/// see.
struct ListUsers: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users", .user, onBehalf: .needs(.read), audit: .never, requiring: "ids")
    static let contract = Contract(
        "findUsers", query: ["ids?": .text(matching: "^[0-9]+(,[0-9]+){0,\(idsMaximum - 1)}$")],
        answers: [200: .usersAnswer])
    private let users: [UserID]
    private let viewer: Viewer
    private let showsExternal: Bool

    private static let idsMaximum = 100

    init(_ request: OperationRequest) throws(ErrorReport) {
        let text = try request.query.value(of: "ids") ?? Bytes()
        var users: [UserID] = []
        for part in text.split(at: UInt8(ascii: ","), maximum: Self.idsMaximum + 1) {
            guard let number = part.decimalNumber, users.count < Self.idsMaximum else {
                throw .invalidField("ids", "must be up to 100 ids with commas between them")
            }
            users.append(UserID(number))
        }
        self.users = users
        viewer = request.viewerOfIDs
        showsExternal = request.seesExternalIDs
    }

    func start() -> Step { .ask(.lookUp(.privacy(.profiles(.profiles(users), for: viewer)))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.profiles(let profiles)) = answer else { return nil }
        let users = UsersAnswer(
            users: profiles.map { UserProfile($0, withExternal: showsExternal) })
        return .end(.body(status: 200, users.encoded()))
    }
}

extension UserProfile {
    /// The profile that every user may see.
    init(_ profile: Profile) {
        self.init(
            user: profile.user, name: profile.name,
            displayName: profile.displayName.isEmpty ? nil : profile.displayName)
        about = profile.about.isEmpty ? nil : profile.about
        status = profile.status.map(StatusNote.init)
        isDeleted = profile.isDeleted
        avatar = profile.app.avatar.isEmpty ? nil : profile.app.avatar.text
        isBot = profile.app.isBot && !profile.isDeleted
        data = profile.app.data
    }

    init(_ profile: Profile, withExternal showsExternal: Bool) {
        self.init(profile)
        if showsExternal, !profile.app.external.isEmpty { external = profile.app.external.text }
    }
}

extension Profile {
    init(_ account: Account) {
        self.init(user: account.user, name: account.isDeleted ? "" : account.name)
        displayName = account.displayName
        about = account.about
        status = account.status
        isDeleted = account.isDeleted
        app = account.app
    }
}
