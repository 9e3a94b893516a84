import Base
public import Settings

// Brings codes and notices to the hooks.

extension GatewayInstance {
    public mutating func sendResetCodes(to hooks: [HookSettings]) {
        resets.hooks = hooks.filter { $0.events.contains(HookSettings.passwordReset) }
    }

    /// Whether reset codes reach users, by a hook or by mail.
    var sendsResetCodes: Bool { !resets.hooks.isEmpty }
    /// The same for codes that confirm an address.
    var sendsConfirmationCodes: Bool { false }

    mutating func send(_ message: AccountMessage) {
        let user = message.user
        guard case .passwordReset(let code) = message.content,
            resets.admitsCode(for: user, at: now.monotonic)
        else { return }
        var json = JSONWriter()
        json.beginObject()
        json.member("event", "reset-\(user.digits)-\(code.expires.milliseconds)")
        json.member("kind", HookSettings.passwordReset)
        json.member("user", user.digits)
        json.member("name", message.name)
        if !message.email.isEmpty { json.member("email", message.email) }
        json.member("code", code.text)
        json.member("link", code.link)
        json.member("expires", code.expires.milliseconds)
        json.endObject()
        if let reason = resets.add(json.take(), for: user, at: now.monotonic) {
            directives.append(.observe(.resetCodeUndelivered(user, reason: reason)))
        }
        postResetCodes()
    }

    mutating func postResetCodes() {
        while let notice = resets.takeDue(at: now.monotonic) {
            let request = remember(.resetCode(notice))
            directives.append(.work(request, .post(event: notice.event, to: notice.hook)))
        }
    }

    mutating func hookAnswered(_ notice: PasswordResets.Notice, with result: GatewayWorkResult) {
        resets.end(notice)
        if case .posted(let failure?) = result {
            resets.retry(notice, at: now.monotonic)
            let reason = "hook \(notice.hook.name) failed, trying again: \(failure)"
            directives.append(.observe(.resetCodeUndelivered(notice.user, reason: reason)))
        }
        postResetCodes()
    }
}
