import Base
import ChatTypes

/// The two forms in which a user gets a security notice, or a code that resets a password or
/// confirms an e-mail address: an event for the operator's webhook (a hook), and a mail.
extension AccountMessage {
    /// The event for a hook, as the manual's `hooks.md` describes it.
    ///
    /// - Parameter id: unique in the cluster.
    func hookEvent(id: String) -> Bytes {
        var json = JSONWriter()
        json.beginObject()
        json.member("event", eventID(id))
        json.member("kind", NoticeKind(content).hookEvent)
        json.member("user", user.digits)
        json.member("name", name)
        if let recipient { json.member("email", recipient.text) }
        switch content {
        case .passwordReset(let code), .emailConfirmation(let code):
            json.member("code", code.text)
            json.member("link", code.link)
            json.member("expires", code.expires.milliseconds)
        case .notice(let event, _, let ip):
            json.member("change", event.jsonName)
            if !ip.isEmpty { json.member("ip", ip) }
        }
        json.endObject()
        return json.take()
    }

    func mailText(at time: WallTime) -> MailText {
        switch content {
        case .passwordReset(let code):
            .reset(of: name, code: code.text, link: code.link, until: code.expires)
        case .emailConfirmation(let code):
            .confirmation(code: code.text, link: code.link, until: code.expires)
        case .notice(let event, _, let ip): .notice(event, of: name, ip: ip, at: time)
        }
    }

    private func eventID(_ id: String) -> String {
        switch content {
        case .passwordReset(let code): "reset-\(user.digits)-\(code.expires.milliseconds)"
        case .emailConfirmation: "confirm-\(user.digits)-\(id)"
        // The account's version alone is not unique: after a restore from a backup, it can occur
        // again.
        case .notice(_, let version, _): "account-\(user.digits)-\(version)-\(id)"
        }
    }
}
