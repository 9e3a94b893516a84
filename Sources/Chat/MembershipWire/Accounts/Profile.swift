public import Base

/// What every user may see of an account.
public struct Profile: Hashable, Sendable {
    public var user: UserID
    public var name: String
    public var displayName = ""
    public var about = ""
    public var status: UserStatus?
    /// A deleted account shows nothing but its id.
    public var isDeleted = false
    /// The fields that come from the app, such as the avatar and the app's own id for the user.
    public var app = AppProfile()

    public init(user: UserID, name: String) {
        self.user = user
        self.name = name
    }
}

/// A short text beside a user's name.
public struct UserStatus: Hashable, Sendable {
    public var emoji: String
    public var text: String
    /// When it ends; nil if it does not.
    public var until: WallTime?

    public init(emoji: String, text: String, until: WallTime?) {
        self.emoji = emoji
        self.text = text
        self.until = until
    }

    public var isEmpty: Bool { emoji.isEmpty && text.isEmpty }
}

/// New values for fields of an account. Nil keeps the present one, an empty value clears it.
public struct ProfileChange: Hashable, Sendable {
    public var displayName: String?
    public var email: String?
    public var about: String?
    public var status: UserStatus?
    /// Whether the user sends and gets read receipts.
    public var sharesReads: Bool?

    public init(
        displayName: String? = nil, email: String? = nil, about: String? = nil,
        status: UserStatus? = nil
    ) {
        self.displayName = displayName
        self.email = email
        self.about = about
        self.status = status
    }

    /// The name of a field that is too long; nil if all fit.
    public var refusedField: String? {
        if let displayName, displayName.utf8.count > MembershipBounds.displayNameBytesMaximum {
            return "display_name"
        }
        if let email, email.utf8.count > MembershipBounds.emailBytesMaximum { return "email" }
        if let about, about.utf8.count > MembershipBounds.aboutBytesMaximum { return "about" }
        if let status,
            status.emoji.utf8.count > MembershipBounds.emojiBytesMaximum
                || status.text.utf8.count > MembershipBounds.statusBytesMaximum
        {
            return "status"
        }
        return nil
    }
}

extension Profile: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, name, displayName, about)
        writer.write(status, isDeleted, app)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, name, displayName, about) = try reader.readFields()
        (status, isDeleted, app) = try reader.readFields()
    }
}

extension UserStatus: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(emoji, text, until) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (emoji, text, until) = try reader.readFields()
    }
}

extension ProfileChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(displayName, email, about, status, sharesReads)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (displayName, email, about, status, sharesReads) = try reader.readFields()
    }
}
