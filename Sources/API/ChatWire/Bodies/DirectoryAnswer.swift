import Base

/// The answer to `GET /v1/users?q=`, which searches the directory of all users.
public struct DirectoryAnswer: Hashable, Sendable {
    /// The user whose name is exactly `q`, then the caller's friends and partners in direct chats,
    /// then others.
    public var users: [UserProfile]
    /// For the next page; nil after the last one.
    public var cursor: String?

    public init(users: [UserProfile], cursor: String?) {
        self.users = users
        self.cursor = cursor
    }
}

extension DirectoryAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("users", users)
        json.endPage(cursor: cursor)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            users: try fields.list("users", UserProfile.init(from:)),
            cursor: try fields.optionalText("cursor"))
    }
}
