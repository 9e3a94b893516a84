/// One of the four users of a scene.
public enum Role: Int, CaseIterable, Sendable {
    case anna, ben, cleo, dan
}

/// A chat of a scene. A scene has at most one group chat.
public enum Talk: Hashable, Sendable, CustomStringConvertible {
    case group
    /// A direct chat. The role with the lower raw value comes first.
    case direct(Role, Role)

    static func between(_ one: Role, _ other: Role) -> Talk {
        one.rawValue < other.rawValue ? .direct(one, other) : .direct(other, one)
    }

    public var description: String {
        guard case .direct(let first, let second) = self else { return "the group" }
        return "the chat of \(first) and \(second)"
    }

    /// The other user of a direct chat. Nil for the group chat, and for a user who is not in this
    /// chat.
    func partner(of user: Role) -> Role? {
        guard case .direct(let first, let second) = self else { return nil }
        return user == first ? second : user == second ? first : nil
    }
}

/// What a user does in a scene. A script gives its messages and files numbers of its own.
public enum Act: Hashable, Sendable {
    public enum Reach: String, CaseIterable, Sendable { case everybody, friends }
    public enum Audience: String, CaseIterable, Sendable { case contacts, friends, nobody }
    /// What a new member of the group can read.
    public enum Past: String, CaseIterable, Sendable { case all, joined }

    /// A call that only reads.
    public enum Look: Hashable, Sendable {
        case page(Talk), row(Talk), receipts(Talk)
        case list, search, members, friends, directory
        case profile(Role)
        case invite(of: Role)
        /// The operator reads the abuse reports, or exports the data of the user who acts.
        case reports, export
    }

    case register, logIn, turnOnPush, deleteAccount
    /// Nil turns notifications off.
    case setPush(PushToken?)
    case logOut
    /// `refresh` uses the device's newest refresh token. `reuseRefresh` uses the first one again.
    case refresh, reuseRefresh
    /// The operator disables the user who acts.
    case disable
    case befriend(Role), unfriend(Role), block(Role), unblock(Role)
    case chooseReach(Reach), choosePresence(Audience), leaveDirectory
    case setStatus
    case setAvatar(file: Int), setGroupAvatar(file: Int)

    case open(Role)
    case createGroup([Role], Past)
    case accept(Talk), decline(Talk), declineAll(Role)
    case add(Role), promote(Role), demote(Role), remove(Role), ban(Role), leave
    case invite
    case join(invitedBy: Role)

    case post(Int, Talk, mentions: [Role] = [], files: [Int] = [])
    /// With nil, the message keeps its mentions or its files.
    case edit(Int, mentions: [Role]? = nil, files: [Int]? = nil)
    case delete(Int), react(Int), report(Int)
    /// All three go up to the newest entry that the scene has written.
    case markDelivered(Talk), markRead(Talk), clear(Talk)
    case mute(Talk)

    case beginUpload(file: Int), finishUpload(file: Int), download(file: Int)
    case look(Look)

    /// Resumes the user's session if there is one.
    case connect
    /// Drops the connection, so that the session waits for `resume`.
    case suspend
    case watch
    /// The app reports that it is in the foreground.
    case comeToFront
    case type(Talk), signal(Talk)
    case pause(milliseconds: Int64)
}

extension Act {
    /// Whether the act is a frame, which needs a connection first.
    var isFrame: Bool {
        if case .type = self { return true }
        if case .signal = self { return true }
        return self == .watch || self == .comeToFront
    }

    var usesSocket: Bool { isFrame || self == .connect || self == .suspend }

    /// The message of which this act writes a text.
    var writtenMessage: Int? {
        if case .post(let message, _, _, _) = self { return message }
        if case .edit(let message, _, _) = self { return message }
        return nil
    }

    /// Nil unless the act sets the mentions of a message.
    var mentions: [Role]? {
        if case .post(_, _, let mentions, _) = self { return mentions }
        if case .edit(_, let mentions, _) = self { return mentions }
        return nil
    }

    /// Nil unless the act sets the files of a message.
    var files: [Int]? {
        if case .post(_, _, _, let files) = self { return files }
        if case .edit(_, _, let files) = self { return files }
        return nil
    }

    /// The users whom the act puts into the group, unless they are members.
    var addedUsers: [Role] {
        if case .createGroup(let members, _) = self { return members }
        return Role.allCases.filter {
            self == .add($0) || self == .promote($0) || self == .demote($0)
        }
    }
}
