public import Base
public import ChatTypes
import ChatWire
import ClientOperations
public import ClusterRequests
import Credentials
public import MembershipWire
public import Settings

// Sends users *notices*, which tell of a log-in or of a change to the account, and *codes*, which
// reset a password or confirm an address. Both go by mail, or through the operator's webhooks
// (hooks). `MailedCodes` makes and checks the codes, and `NoticeSender` delivers them.

extension GatewayInstance {
    /// Chooses the name by which mails call this service.
    public mutating func nameService(at clientURL: String, cluster: String) {
        operations.nameService(at: clientURL, cluster: cluster)
    }

    public var serviceName: String { operations.serviceName }

    public mutating func sendNotices(to hooks: [HookSettings], mail: MailSettings?) {
        notices.deliver(to: hooks, mail: mail)
    }

    /// The hooks that have answered with `Retry-After`, each with the end of its last pause.
    public var hookPauses: [(hook: String, until: Instant)] { notices.pauses }

    /// The hook has answered an event with `Retry-After`, which holds for codes and notices too.
    public mutating func postponeNotices(to hook: String, until time: Instant) {
        notices.postpone(hook: hook, until: time)
    }

    mutating func carryOut(_ wanted: [NoticeSender.Directive]) {
        for directive in wanted {
            switch directive {
            case .start(let due): directives.append(.work(pending.add(.notice(due)), due.work))
            case .observe(let observation): directives.append(.observe(observation))
            }
        }
    }

    // MARK: Notices

    /// Sends the frame `account` to the user's sessions on this node. A device that misses the
    /// frame later sees that `account_version` has risen.
    public mutating func accountChanged(
        of user: UserID, _ event: AccountEvent, except logIn: LogInID?, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        for connection in sessions.connections(of: user)
        where sessions[connection]?.identity.logIn != logIn && canSendNow(connection) {
            send(.account(event), to: connection)
        }
        end(&directives)
    }

    /// Sends the notice that comes with the reply to an operator's command, and returns the reply.
    public mutating func takeNotice(
        from answer: ClusterResponse, at now: Moment, into directives: inout [GatewayDirective]
    ) -> ClusterResponse {
        begin(at: now, &directives)
        defer { end(&directives) }
        return takeNotice(from: answer)
    }

    mutating func takeNotice(from answer: ClusterResponse) -> ClusterResponse {
        guard case .membership(.noticed(let notice, let reply)) = answer else { return answer }
        carryOut(notices.send(AccountMessage(notice), from: serviceName, at: now))
        return .membership(reply)
    }

    // MARK: Codes

    /// Returns the error that ends the operation, if there is one.
    mutating func take(_ step: CodeStep, on connection: ConnectionID) -> ErrorReport? {
        switch step {
        case .countRequest:
            guard let report = countCodeRequest(on: connection) else { return nil }
            counters.limited += 1
            return report
        case .sendReset(let account): sendCode(.passwordReset, to: account)
        case .sendConfirmation(let account):
            guard notices.sendsConfirmationCodes else { return .noConfirmationCodes }
            sendCode(.emailConfirmation, to: account)
        case .offerReset(let address): ask(.lookUp(.account(name: address)), .code(.passwordReset))
        case .offerConfirmation(let user):
            guard notices.sendsConfirmationCodes else { return nil }
            // Limit the rate, or a client could mail any number of people by registering accounts.
            guard countCodeRequest(on: connection) == nil else { return nil }
            ask(.lookUp(.user(user)), .code(.emailConfirmation))
        // This node must have read each membership group's list of revocations: see `codes(of:)`.
        case .requireAllLists: return logIns.revoked.hasAllLists ? nil : .listUnread
        case .check(let code, let purpose, let account):
            guard let codes = codes(of: account) else { return .listUnread }
            guard codes.accepts(code, as: purpose, at: now.wall) else { return .wrongMailedCode }
        case .forgiveGuesses(let name): forgiveGuesses(at: name, on: connection)
        }
        return nil
    }

    /// Continues `offerReset` or `offerConfirmation`. If the look-up has failed, the user gets no
    /// code and has to ask again.
    mutating func accountFound(_ answer: ClusterResponse, for purpose: AccountCode.Purpose) {
        guard case .found(.account(let account)) = answer else { return }
        if purpose == .passwordReset || account.awaitsConfirmation {
            sendCode(purpose, to: account)
        }
    }

    private mutating func countCodeRequest(on connection: ConnectionID) -> ErrorReport? {
        guard let client = clients[connection] else { return nil }
        return notices.countRequest(from: client, at: now.monotonic)
    }

    private mutating func sendCode(_ purpose: AccountCode.Purpose, to account: Account) {
        guard let message = codes(of: account)?.message(for: purpose, at: now.wall) else { return }
        carryOut(notices.send(message, from: serviceName, at: now))
    }

    /// Nil until this node has read the revocations of the account's membership group. They come
    /// with the group's token epoch, a number that the signature of each token and code covers.
    private func codes(of account: Account) -> MailedCodes? {
        logIns.revoked.epoch(of: account.user).map {
            MailedCodes(of: account, in: $0, by: logIns.tokens, url: homes.urls[node] ?? "")
        }
    }

    // MARK: For operators

    /// A code that resets the password, and its link for the web client. Nil for an account whose
    /// password cannot be reset (`resetObstacle`), and until this node has read the revocations of
    /// the account's membership group.
    public func resetLink(for account: Account, until expires: WallTime) -> (
        code: String, url: String
    )? {
        codes(of: account)?.make(.passwordReset, until: expires).map { ($0.text, $0.link) }
    }

    /// Why the mail server has not taken this node's last mail.
    public func mailProblem(at now: Instant) -> String? { notices.mailHealth.problem(at: now) }

    /// For each hook, its last failure to accept a code or a notice from this node.
    public var noticeFailures: SortedMap<String, HookFailure> { notices.hookFailures }

    /// Nil if this node sends no mail.
    public mutating func testMail(to recipient: EmailAddress, at time: WallTime) -> Mail? {
        notices.testMail(from: serviceName, to: recipient, at: time)
    }

    public mutating func testMailEnded(with failure: DeliveryFailure?, at now: Instant) {
        notices.mailHealth.record(failure, at: now)
    }
}
