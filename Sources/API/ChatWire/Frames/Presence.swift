public import Base

/// The frame in which a client names the users whose presence it wants to see. The list replaces
/// that of the previous such frame.
public struct WatchFrame: Hashable, Sendable {
    public var id: FrameID
    public var users: [UserID]

    public static let usersMaximum = 1_000

    public init(id: FrameID, users: [UserID]) {
        self.id = id
        self.users = users
    }
}

/// Whether a user has a connected device.
public struct Presence: Hashable, Sendable {
    public enum State: String, CaseIterable, Sendable { case online, offline }

    public var user: UserID
    public var state: State
    /// When an offline user was last online, if that is known. Accurate to a minute.
    public var lastSeen: WallTime?

    public init(_ user: UserID, _ state: State, lastSeen: WallTime? = nil) {
        self.user = user
        self.state = state
        self.lastSeen = lastSeen
    }
}

extension WatchFrame {
    init(id: FrameID?, _ fields: Fields) throws(ErrorReport) {
        self.init(
            id: try fields.require("id", id),
            users: try fields.identifiers("users", maximum: Self.usersMaximum))
    }

    func write(into json: inout JSONWriter) {
        json.member("op", "watch")
        json.member("id", ifAny: id)
        json.members("users", users)
    }
}

extension Presence: JSONBody {
    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            try fields.identifier("user"), State(rawValue: try fields.text("state")) ?? .offline,
            lastSeen: try fields.optionalTime("last_seen"))
    }

    func writeMembers(into json: inout JSONWriter) {
        json.member("user", user)
        json.member("state", state.rawValue)
        json.member("last_seen", ifAny: lastSeen?.milliseconds)
    }
}
