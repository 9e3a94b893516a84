import Base
import ChatTypes

/// The subject and body of a mail to a user. A subject never contains text that a user has chosen.
package struct MailText: Sendable {
    let subject: String
    let lines: [String]
    /// The code in the text, which must not reach the log. Empty if there is none.
    var secret = ""

    package static func reset(of name: String, code: String, link: String, until end: WallTime)
        -> MailText
    {
        MailText(
            subject: "Reset your password",
            lines: [
                "Somebody has asked to reset the password of your account \"\(name)\".",
                "To choose a new password, open this link:",
            ] + lines(code: code, link: link, until: end) + [
                "If you did not ask for this, ignore this mail. Your password stays as it is."
            ], secret: code)
    }

    /// This mail goes to an address that anybody can enter, so it does not even name the account.
    package static func confirmation(code: String, link: String, until end: WallTime) -> MailText {
        MailText(
            subject: "Confirm your e-mail address",
            lines: [
                "Somebody has entered this address for a chat account.",
                "If that was you, open this link in a browser in which you are logged in:",
            ] + lines(code: code, link: link, until: end) + [
                "If it was not you, ignore this mail, and give the code to nobody."
            ], secret: code)
    }

    /// - Parameter ip: empty if it is unknown.
    package static func notice(
        _ event: AccountEvent, of name: String, ip: String, at time: WallTime
    ) -> MailText {
        let (subject, sentence) = words(for: event)
        let facts = ["Account: \(name)", "Time: \(time.httpDate)"]
        return MailText(
            subject: subject,
            lines: [sentence, ""] + facts + (ip.isEmpty ? [] : ["IP address: \(ip)"]) + [
                "", "If that was you, there is nothing to do. Otherwise change your password",
                "and end the log-ins that you do not know. If you cannot log in, ask the",
                "people who run the service for help.",
            ])
    }

    static func test(from node: NodeID) -> MailText {
        MailText(
            subject: "Test mail from Rookery",
            lines: ["An operator has run \"clusterctl mail test\". Node \(node) sent this mail."])
    }

    private static func lines(code: String, link: String, until end: WallTime) -> [String] {
        [
            "", link, "", "If your app asks for a code, enter this one:", "", code, "",
            "Both work until \(end.httpDate).",
        ]
    }

    private static func words(for event: AccountEvent) -> (subject: String, sentence: String) {
        switch event {
        case .logIn: ("New log-in to your account", "Somebody has logged in to your account.")
        case .password:
            ("Your password was changed", "The password of your account was changed or removed.")
        case .email:
            ("Your e-mail address was changed", "The e-mail address of your account was changed.")
        case .secondFactor:
            (
                "Your second factor was changed",
                "The second factor of your account was turned on or off."
            )
        case .identities:
            (
                "Your ways to log in were changed",
                "An account at another provider was linked to yours, or unlinked from it."
            )
        case .wrongCodes:
            (
                "Wrong codes were entered for your account",
                "Somebody has entered your password, and then several wrong one-time codes."
            )
        }
    }
}
