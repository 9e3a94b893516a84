public import Base
public import ChatTypes

/// The answer to `GET /v1/users/me`.
public struct OwnUserAnswer: Hashable, Sendable {
    public var user: UserID
    public var name: String
    public var displayName: String?
    public var email: String?
    public var about: String?
    public var status: StatusNote?
    /// Whether the user sends and gets read receipts.
    public var sharesReads = true
    public var avatar: String?
    public var isBot = false
    public var data: AppData?
    public var privacy = PrivacyChoices()
    /// The address that gets the codes for resetting the password, and security notices.
    public var recoveryEmail: String?
    /// Whether `email` is the recovery address, and confirmed.
    public var isEmailConfirmed = false
    /// The address that the user can confirm with a code.
    public var unconfirmedEmail: String?
    public var hasPassword = true
    /// How many recovery codes of the second factor (TOTP) are unused. Nil while that factor is
    /// off.
    public var recoveryCodesCount: Int?
    /// Rises with each event that bears on the account's security (`AccountEvent`).
    public var accountVersion: UInt64 = 0

    public init(user: UserID, name: String, displayName: String? = nil, email: String? = nil) {
        self.user = user
        self.name = name
        self.displayName = displayName
        self.email = email
    }
}

extension OwnUserAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("user", user)
        json.member("name", name)
        json.member("display_name", ifAny: displayName)
        json.member("email", ifAny: email)
        json.member("about", ifAny: about)
        json.member("status", ifAny: status)
        if !sharesReads { json.member("receipts", false) }
        json.member("avatar", ifAny: avatar)
        json.member("bot", ifTrue: isBot)
        json.member("data", document: data?.json)
        if privacy.reach != .everybody { json.member("reach", privacy.reach.jsonName) }
        if privacy.presence != .contacts { json.member("presence", privacy.presence.jsonName) }
        if !privacy.isInDirectory { json.member("directory", false) }
        json.member("recovery_email", ifAny: recoveryEmail)
        json.member("email_confirmed", ifTrue: isEmailConfirmed)
        json.member("unconfirmed_email", ifAny: unconfirmedEmail)
        if !hasPassword { json.member("password", false) }
        json.member("totp", ifTrue: recoveryCodesCount != nil)
        json.member("recovery_codes_left", ifAny: recoveryCodesCount.map(Int64.init))
        if accountVersion > 0 { json.member("account_version", accountVersion) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            user: try fields.identifier("user"), name: try fields.text("name"),
            displayName: try fields.optionalText("display_name"),
            email: try fields.optionalText("email"))
        about = try fields.optionalText("about")
        status = try fields.optionalFields("status").map(StatusNote.init)
        sharesReads = try fields.optionalFlag("receipts") ?? true
        avatar = try fields.optionalText("avatar")
        isBot = try fields.optionalFlag("bot") ?? false
        data = try fields.appData()
        let known = fields.ignoringUnknown(type(of: privacy.reach), in: "reach")
            .ignoringUnknown(type(of: privacy.presence), in: "presence")
        privacy.apply(try PrivacyChange(known))
        recoveryEmail = try fields.optionalText("recovery_email")
        isEmailConfirmed = try fields.optionalFlag("email_confirmed") ?? false
        unconfirmedEmail = try fields.optionalText("unconfirmed_email")
        hasPassword = try fields.optionalFlag("password") ?? true
        recoveryCodesCount = try fields.optionalCount("recovery_codes_left")
        accountVersion = try fields.optionalNumber("account_version") ?? 0
    }
}
