public import Base
public import ChatTypes
public import Settings

// Brings codes and notices to the hooks and to the mail server.

extension GatewayInstance {
    public mutating func sendNotices(to hooks: [HookSettings], mail: MailSettings?) {
        notices.deliver(to: hooks, mail: mail)
    }

    /// Whether reset codes reach users, by a hook or by mail.
    var sendsResetCodes: Bool { sends(.passwordReset) }
    /// The same for codes that confirm an address.
    var sendsConfirmationCodes: Bool { sends(.emailConfirmation) }

    private func sends(_ kind: NoticeKind) -> Bool {
        notices.mail != nil || !notices.hooks(for: kind).isEmpty
    }

    mutating func send(_ message: AccountMessage) {
        let (kind, user) = (NoticeKind(message.content), message.user)
        let hooks = notices.hooks(for: kind)
        guard !hooks.isEmpty || notices.mail != nil && message.recipient != nil else {
            guard kind == .passwordReset else { return }
            let mail = notices.mail == nil ? "" : ", and the account has no address for mail"
            return report(kind, for: user, "no hook has the event \(kind.hookEvent)\(mail)")
        }
        guard notices.rates.admits(kind, for: user, at: now.monotonic) else { return }
        let recipient = message.recipient.flatMap {
            notices.rates.admits(kind, to: $0, at: now.monotonic) ? $0 : nil
        }
        // A hook would mail this code to an address that anybody can enter.
        if kind == .emailConfirmation, recipient != message.recipient { return }
        let id = newNoticeID(at: now.wall)
        var works = hooks.map { GatewayWork.post(event: message.hookEvent(id: id), to: $0) }
        if let recipient, let sender = notices.mail?.from {
            let text = message.mailText(at: now.wall)
            works.append(.mail(Mail(text, from: sender, to: recipient, id: id, at: now.wall)))
        }
        for work in works where !notices.add(work, kind, for: user, at: now.monotonic) {
            report(kind, for: user, "\(NoticeQueue.waitingMaximum) wait for \(Self.target(work))")
        }
        sendDueNotices()
    }

    mutating func sendDueNotices() {
        while let notice = notices.takeDue(at: now.monotonic) {
            directives.append(.work(remember(.notice(notice)), notice.work))
        }
    }

    mutating func noticeEnded(_ notice: NoticeQueue.Notice, with result: GatewayWorkResult) {
        let failure: DeliveryFailure? =
            if case .posted(let failure) = result { failure } else {
                DeliveryFailure(reason: "its worker failed")
            }
        notices.end(notice, with: failure, at: now.monotonic)
        if case .mail = notice.work { notices.mailHealth.note(failure, at: now.monotonic) }
        if let failure {
            let outcome = failure.isFinal ? "refused it" : "failed, trying again"
            let reason = "\(Self.target(notice.work)) \(outcome): \(failure.reason)"
            report(notice.kind, for: notice.user, reason)
        }
        sendDueNotices()
    }

    private mutating func newNoticeID(at time: WallTime) -> String {
        "\(time.milliseconds)-\(node.digits)-\(notices.takeSerial())"
    }

    private static func target(_ work: GatewayWork) -> String {
        if case .post(_, let hook) = work { "hook \(hook.name)" } else { "the mail server" }
    }

    private mutating func report(_ kind: NoticeKind, for user: UserID, _ reason: String) {
        let observation: GatewayObservation =
            kind == .passwordReset
            ? .resetCodeUndelivered(user, reason: reason)
            : .noticeUndelivered(user, kind: kind.name, reason: reason)
        directives.append(.observe(observation))
    }

    // MARK: For operators

    /// Why the mail server has not taken this node's last mail.
    public func mailProblem(at now: Instant) -> String? { notices.mailHealth.problem(at: now) }

    /// It bypasses the queue and the rates, so that an operator sees a repair at once.
    public mutating func testMail(to recipient: EmailAddress, at time: WallTime) -> Mail? {
        guard let sender = notices.mail?.from else { return nil }
        let id = newNoticeID(at: time)
        return Mail(.test(from: node), from: sender, to: recipient, id: id, at: time)
    }

    public mutating func testMailEnded(with failure: DeliveryFailure?, at now: Instant) {
        notices.mailHealth.note(failure, at: now)
    }
}
