public import Base

/// The body of `POST /admin/v1/users/<id or name>/reset-link`.
public struct ResetLinkRequest: AdminShape {
    public static let usualMinutes = 15
    /// Up to 30 days. Users whose accounts were imported may need that long to find their mail.
    public static let minutesAllowed = 1...43_200

    /// How long the link works.
    public var minutes: Int

    public init(minutes: Int = usualMinutes) { self.minutes = minutes }

    public func writeMembers(into json: inout JSONWriter) { json.member("minutes", Int64(minutes)) }

    public init(from value: JSONValue) throws(AdminFailure) {
        minutes = try AdminFields(value, of: "request").number("minutes")
        guard Self.minutesAllowed.contains(minutes) else {
            throw .invalidField("minutes", expected: "1 to \(Self.minutesAllowed.upperBound)")
        }
    }
}

/// An address of the web client at which a user chooses a new password.
public struct ResetLink: AdminShape {
    public var link: String
    /// The account's name. It and `code` are also in the link, and `PUT /v1/passwords` takes them.
    public var name: String
    /// The secret that allows one reset of the password.
    public var code: String
    public var expires: WallTime

    public init(link: String, name: String, code: String, expires: WallTime) {
        self.link = link
        self.name = name
        self.code = code
        self.expires = expires
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("link", link)
        json.member("name", name)
        json.member("code", code)
        json.member("expires", expires.milliseconds)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        link = try fields.text("link")
        name = try fields.text("name")
        code = try fields.text("code")
        expires = WallTime(milliseconds: try fields.number("expires"))
    }
}
