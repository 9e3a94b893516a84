import ChatTypes
import ChatWire

// The schemas of accounts, profiles and log-ins.
extension Schema {
    /// The name of an account, or a key in a path.
    public static let name: Schema = text(matching: "^[A-Za-z0-9._-]{1,64}$")
    public static let newPassword: Schema = text(scalars: 2...511).noting(
        "At least 8 bytes, at most 128 characters, and not a very common one.")
    public static let externalID: Schema = text(bytes: 1...128).noting(
        "The app's own id. Only for server keys.")
    static let appData: Schema = anyObject.noting(
        "Up to \(AppData.bytesMaximum) bytes that only server keys write. `PATCH` merges the"
            + " top-level fields, and `null` removes one.")
    static let pictureID: Schema = text(matching: "^[A-Za-z0-9_-]{0,64}$")

    private static let contact: Schema = object(
        "Contact", ["display_name?": text(bytes: 0...256), "email?": text(bytes: 0...254)])

    private static let confirmation: Schema = object(
        "Confirmation",
        ["email_confirmed?": flag.noting("With true, a server key confirms the address.")])

    public static let registration: Schema = merged(
        "Registration", decidedBy: "external",
        [
            object(
                "UserRequest", extending: contact, confirmation,
                with: ["name": name, "password": newPassword]),
            object(
                "AppUserRequest", extending: contact, confirmation,
                with: [
                    "external": externalID, "name?": name, "password?": newPassword,
                    "avatar?": text(bytes: 0...1_024).noting("An `https` address."),
                    "data?": appData,
                ]),
        ])

    public static let userAnswer: Schema = object("UserAnswer", ["user": id])

    private static let status: Schema = object(
        "StatusNote",
        ["emoji?": text(bytes: 0...64), "text?": text(bytes: 0...256), "until?": time])

    /// The fields of a profile that both the user and other users see.
    private static let shownUser: Schema = object(
        "ShownUser",
        [
            "user": id, "display_name?": text, "about?": text, "status?": status, "bot?": flag,
            "avatar?": text.noting("An `https` address, or the id of a picture."),
            "data?": appData,
        ])

    public static let userProfile: Schema = object(
        "UserProfile", extending: shownUser,
        with: ["name?": text, "deleted?": flag, "external?": text.noting("Only for server keys.")])

    public static let usersAnswer: Schema = object(
        "UsersAnswer",
        [
            "users": list(userProfile), "cursor?": cursor,
            "done?": flag.noting("Only with `q`: whether this is the last page."),
        ])

    /// A user's privacy settings. `reach` says who may begin a chat with the user.
    private static let choices: Schema = object(
        "Choices",
        [
            "receipts?": flag, "reach?": choice(Reach.self),
            "presence?": choice(PresenceAudience.self), "directory?": flag,
        ])

    public static let ownUserAnswer: Schema = object(
        "OwnUserAnswer", extending: shownUser, choices, accessStatus,
        with: ["name": text, "email?": text])

    public static let profileRequest: Schema = object(
        "ProfileRequest", extending: contact, choices, proof, confirmation,
        with: [
            "about?": text(bytes: 0...1_024), "status?": status,
            "avatar?": text(matching: "^([A-Za-z0-9_-]{0,64}|https://[!-~]{1,1016})$")
                .noting("The id of a picture. Only server keys can give an `https` address."),
            "disabled?": flag.noting("Only for server keys."), "data?": appData,
        ]
    ).reading("password", "otp", onlyWith: "email")

    private static let logInOptions: Schema = object(
        "LogInOptions",
        [
            "device?": id.noting("The device id from an earlier log-in, to use it again."),
            "cookie?": flag.noting("Puts the refresh token into a cookie."),
        ])

    public static let authorizationCode: Schema = object(
        "AuthorizationCode",
        [
            "issuer": text(bytes: 1...64).noting("The `name` of a provider with `exchange`."),
            "code": text(bytes: 1...4_096), "verifier": text(matching: "^[A-Za-z0-9._~-]{43,128}$"),
            "redirect_uri": text(bytes: 1...2_048), "nonce?": text(bytes: 1...256),
        ])

    /// A log-in with a password, with an assertion (a signed token that names the user), or with
    /// the authorization code of an OpenID Connect provider.
    public static let logIn: Schema = merged(
        "LogIn", decidedBy: "assertion",
        [
            object(
                "SessionRequest", extending: logInOptions,
                with: ["name": text, "password": text, "otp?": oneTimeCode]),
            object("AssertionRequest", extending: logInOptions, with: ["assertion": text]),
            object("CodeRequest", extending: logInOptions, authorizationCode, with: [:]),
        ])

    public static let provider: Schema = object(
        "Provider",
        [
            "name": text, "title": text, "client_id": text, "scope": text,
            "authorization_endpoint": text, "token_endpoint": text,
            "exchange?": flag.noting("Clients log in with the code, and the node exchanges it."),
        ])

    public static let emptyAnswer: Schema = object("EmptyAnswer", [:])

    public static let refreshAnswer: Schema = object(
        "RefreshAnswer", ["token": text, "refresh?": text, "expires": time])

    /// `proof` is false if the user has authenticated too long ago for the calls that need
    /// reauthentication.
    public static let sessionAnswer: Schema = object(
        "SessionAnswer", extending: refreshAnswer,
        with: ["user": id, "device": id, "proof?": flag, "gateway": homeNodeAnswer])

    public static let homeNodeAnswer: Schema = object(
        "HomeNodeAnswer",
        [
            "node": number, "url": text, "ring_epoch": number, "after_ms": number,
            "others?": list(text),
        ])

    static let clientApp: Schema = object(
        "ClientApp",
        [
            "name?": text(bytes: 0...ClientApp.bytesMaximum),
            "version?": text(bytes: 0...ClientApp.bytesMaximum),
        ])

    public static let device: Schema = object(
        "Device", ["device": id, "client?": clientApp, "last_seen?": time, "push?": flag])

    public static let friend: Schema = object(
        "Friend",
        [
            "user": id, "relation": choice(FriendsAnswer.Relation.self),
            "state?": choice(Presence.State.self),
        ])

    /// One value of the key-value data that a user stores for the user's own devices.
    public static let valueAnswer: Schema = object(
        "ValueAnswer", ["key?": text, "value?": anyJSON, "version": number])

    private static let complaint: Schema = object(
        "Complaint", ["reason": text(bytes: 1...64), "text?": text(bytes: 0...1_024)])

    public static let reportRequest: Schema = merged(
        "ReportRequest",
        [
            object(
                "MessageReport", extending: complaint, with: ["chat": reference, "seq": number]),
            object("UserReport", extending: complaint, with: ["user": reference]),
        ])

    public static let reportAnswer: Schema = object("ReportAnswer", ["report": id])
}
