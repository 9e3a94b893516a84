public import Base
public import ChatTypes

/// A user as every other user sees it.
public struct UserProfile: Hashable, Sendable {
    public var user: UserID
    /// Empty if the account was deleted.
    public var name: String
    public var displayName: String?
    public var about: String?
    public var status: StatusNote?
    public var isDeleted = false
    /// An `https` address, or the id of a picture.
    public var avatar: String?
    public var isBot = false
    /// The app's id for the user. Only server keys see it.
    public var external: String?
    /// The app's data about the user. It is left out of `people`, the field in which an answer with
    /// chats or messages has the profiles of the users that it names.
    public var data: AppData?

    public init(user: UserID, name: String, displayName: String? = nil) {
        self.user = user
        self.name = name
        self.displayName = displayName
    }
}

/// A short status text beside a user's name.
public struct StatusNote: Hashable, Sendable {
    public var emoji: String
    public var text: String
    /// When it ends; nil if it does not.
    public var until: WallTime?

    public init(emoji: String, text: String, until: WallTime? = nil) {
        self.emoji = emoji
        self.text = text
        self.until = until
    }
}

/// The answer to `GET /v1/users?name=` and `GET /v1/users?ids=`.
public struct UsersAnswer: Hashable, Sendable {
    public var users: [UserProfile]

    public init(users: [UserProfile]) { self.users = users }
}

/// The body of `PATCH /v1/users/me`. An empty value clears the field.
public struct ProfileRequest: Hashable, Sendable {
    public var displayName: String?
    public var email: String?
    public var about: String?
    public var status: StatusNote?
    /// Whether the user sends and gets `read` receipts.
    public var sharesReads: Bool?
    /// The id of a picture. Server keys can also give an `https` address.
    public var avatar: String?
    /// Whether the user's log-ins are refused. Only server keys may set it.
    public var isDisabled: Bool?
    /// Fields to merge into the app's data about the user. Only server keys may set them.
    public var data: AppData?
    public var privacy = PrivacyChange()

    public init() {}
}

/// The body of `PUT /v1/users/me/password`.
public struct PasswordRequest: Hashable, Sendable {
    public var old: Bytes
    public var new: Bytes
    /// The one-time code, for an account with a second factor.
    public var otp: String?

    public init(old: Bytes, new: Bytes) {
        self.old = old
        self.new = new
    }
}

extension UserProfile: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("user", user)
        if !name.isEmpty { json.member("name", name) }
        json.member("display_name", ifAny: displayName)
        json.member("about", ifAny: about)
        json.member("status", ifAny: status)
        json.member("deleted", ifTrue: isDeleted)
        json.member("avatar", ifAny: avatar)
        json.member("bot", ifTrue: isBot)
        json.member("external", ifAny: external)
        json.member("data", document: data?.json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            user: try fields.identifier("user"), name: try fields.optionalText("name") ?? "",
            displayName: try fields.optionalText("display_name"))
        about = try fields.optionalText("about")
        status = try fields.optionalFields("status").map(StatusNote.init)
        isDeleted = try fields.optionalFlag("deleted") ?? false
        avatar = try fields.optionalText("avatar")
        isBot = try fields.optionalFlag("bot") ?? false
        external = try fields.optionalText("external")
        data = try fields.appData()
    }
}

extension StatusNote {
    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            emoji: try fields.optionalText("emoji") ?? "",
            text: try fields.optionalText("text") ?? "", until: try fields.optionalTime("until"))
    }
}

extension JSONWriter {
    mutating func member(_ key: StaticString, ifAny status: StatusNote?) {
        guard let status else { return }
        self.key(key)
        beginObject()
        if !status.emoji.isEmpty { member("emoji", status.emoji) }
        if !status.text.isEmpty { member("text", status.text) }
        member("until", ifAny: status.until?.milliseconds)
        endObject()
    }

    /// A list of objects.
    mutating func members(_ key: StaticString, _ bodies: [some JSONBody]) {
        self.key(key)
        beginArray()
        for body in bodies {
            beginObject()
            body.writeMembers(into: &self)
            endObject()
        }
        endArray()
    }
}

extension UsersAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("users", users) }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            users: try fields.list("users") { user throws(ErrorReport) in
                try UserProfile(from: user)
            })
    }
}

extension ProfileRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("display_name", ifAny: displayName)
        json.member("email", ifAny: email)
        json.member("about", ifAny: about)
        json.member("status", ifAny: status)
        if let sharesReads { json.member("receipts", sharesReads) }
        json.member("avatar", ifAny: avatar)
        if let isDisabled { json.member("disabled", isDisabled) }
        json.member("data", document: data?.json)
        json.member("reach", ifAny: privacy.reach?.jsonName)
        json.member("presence", ifAny: privacy.presence?.jsonName)
        if let isListed = privacy.isInDirectory { json.member("directory", isListed) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        displayName = try fields.optionalText(
            "display_name", atMost: AccountBounds.displayNameBytesMaximum)
        email = try fields.optionalText("email", atMost: EmailAddress.bytesMaximum)
        about = try fields.optionalText("about", atMost: AccountBounds.aboutBytesMaximum)
        status = try fields.optionalFields("status").map(StatusNote.init)
        let (emoji, text) = (AccountBounds.emojiBytesMaximum, AccountBounds.statusBytesMaximum)
        if let status, status.emoji.utf8.count > emoji || status.text.utf8.count > text {
            throw .invalidField(
                "status", "must have an emoji of \(emoji) bytes and a text of \(text) bytes at most"
            )
        }
        sharesReads = try fields.optionalFlag("receipts")
        avatar = try fields.optionalPicture("avatar")
        isDisabled = try fields.optionalFlag("disabled")
        data = try fields.appData()
        privacy = try PrivacyChange(fields)
    }
}

extension PasswordRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("old", old)
        json.member("new", new)
        json.member("otp", ifAny: otp)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(old: try fields.bytes("old"), new: try fields.bytes("new"))
        otp = try fields.oneTimeCode()
    }
}
