import Base

/// The answer to `GET /v1/users?q=`, which searches the directory of all users.
public struct DirectoryAnswer: Hashable, Sendable {
    /// The user with exactly this name, then the caller's contacts, then others.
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
