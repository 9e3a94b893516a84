public import Base

/// What every user may see of an account.
public struct Profile: Hashable, Sendable {
    public var user: UserID
    public var name: String
    public var displayName = ""
    public var about = ""
    public var status: UserStatus?
    /// Nothing but the id is left.
    public var isDeleted = false
    public var app = AppProfile()

    public init(user: UserID, name: String) {
        self.user = user
        self.name = name
    }
}

/// A short note beside a user's name.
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

    var isEmpty: Bool { emoji.isEmpty && text.isEmpty }
}

/// New values for fields of an account. Nil keeps the present one, an empty value clears it.
public struct ProfileChange: Hashable, Sendable {
    public var displayName: String?
    public var email: String?
    public var about: String?
    public var status: UserStatus?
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

    /// The field that is too long.
    var refusedField: String? {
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
        writer.write(user)
        writer.writeCounted(name)
        writer.writeCounted(displayName)
        writer.writeCounted(about)
        writer.write(optional: status)
        writer.write(isDeleted)
        writer.write(app)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(user: try reader.read(), name: try reader.readCountedText())
        displayName = try reader.readCountedText()
        about = try reader.readCountedText()
        status = try reader.readOptional()
        isDeleted = try reader.readBool()
        app = try reader.read()
    }
}

extension UserStatus: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeCounted(emoji)
        writer.writeCounted(text)
        writer.write(optional: until)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            emoji: try reader.readCountedText(), text: try reader.readCountedText(),
            until: try reader.readOptional())
    }
}

extension ProfileChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        for text in [displayName, email, about] {
            writer.writeOptional(text) { $0.writeCounted($1) }
        }
        writer.write(optional: status)
        writer.writeOptional(sharesReads) { $0.write($1) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        displayName = try Self.text(from: &reader)
        email = try Self.text(from: &reader)
        about = try Self.text(from: &reader)
        status = try reader.readOptional()
        sharesReads = try reader.readOptional { (reader) throws(DecodeFailure) in
            try reader.readBool()
        }
    }

    private static func text(from reader: inout ByteReader) throws(DecodeFailure) -> String? {
        try reader.readOptional { (reader) throws(DecodeFailure) in try reader.readCountedText() }
    }
}
