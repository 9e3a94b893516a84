import Base

// Checks that an ended log-in gets nothing, that a valid log-in is not refused, and that the list
// of log-ins has exactly the valid ones.

/// What the calls of its account say about one log-in.
private struct LogInLife {
    let id: String
    /// The call that opened the log-in. A retry with an ID token can return the same log-in again,
    /// so this is the first call that returned it.
    let opening: AccountCall
    /// The calls that may have ended the log-in.
    private let threats: [AccountCall]
    /// Those of `threats` after whose answer the log-in has certainly ended.
    private let ends: [AccountCall]

    init(_ id: String, openedBy opening: AccountCall, in account: AccountHistory) {
        let threats = account.calls.filter { $0.mayEnd(id) && !$0.precedes(opening) }
        (self.id, self.opening, self.threats) = (id, opening, threats)
        ends = threats.filter { call in
            // A 401 proves the end only if this call caused it. If the log-in had ended before, the
            // 401 comes without waiting until all nodes know of the end. The same holds for a
            // refresh that the router has retried after a fault.
            if call.action == .reuseRefresh {
                return call.status == 401 && threats.count == 1 && account.isCalm(during: call)
            }
            // A log-in with the old password must be refused or ended, even if it races with the
            // change of the password.
            let replacesPassword =
                call.action == .changePassword && opening.password != nil
                && call.password == opening.password
            return call.isAccepted && (opening.precedes(call) || replacesPassword)
        }
    }

    func end(before call: AccountCall) -> AccountCall? { ends.first { $0.precedes(call) } }

    func surelyLives(during call: AccountCall) -> Bool {
        opening.precedes(call) && threats.allSatisfy(call.precedes)
    }
}

extension AccountsStaySafe {
    private static let rule = "EndedLogInStaysOut"

    /// - Parameter unplaced: log-ins with an unknown outcome that may be of this account.
    mutating func checkLogIns(of account: AccountHistory, _ unplaced: [AccountCall]) {
        let openings = account.calls.filter { $0.action == .logIn }
        var lives: [LogInLife] = []
        for opening in openings {
            guard let id = opening.logIn, !lives.contains(where: { $0.id == id }) else { continue }
            lives.append(LogInLife(id, openedBy: opening, in: account))
        }
        for life in lives {
            checkCalls(of: life, in: account)
            checkDeliveries(to: life, in: account)
        }
        let unknown = openings.filter { $0.status == nil } + unplaced
        for list in account.calls where list.action == .listLogIns && list.isAccepted {
            check(
                list, lives, strangersMaximum: unknown.count { $0.invoked <= list.times.upperBound }
            )
        }
    }

    private mutating func checkCalls(of life: LogInLife, in account: AccountHistory) {
        for call in account.calls
        where call.logIn == life.id && call.action != .logIn && call.status != nil {
            if let end = life.end(before: call) {
                count(Self.rule)
                count(call.action == .refresh ? .endedRefreshes : .endedCalls)
                if call.status != 401 {
                    report(Self.rule, "an ended log-in is served", [life.opening, end, call])
                }
            } else if life.surelyLives(during: call), [.use, .refresh].contains(call.action) {
                count(Self.rule)
                count(.livingCalls)
                if !call.isAccepted {
                    report(Self.rule, "a living log-in is refused", [life.opening, call])
                }
            }
        }
    }

    /// Checks that an ended log-in gets no frame and no push notification. Only messages that were
    /// sent after the end count, because an earlier one may still be on its way.
    private mutating func checkDeliveries(to life: LogInLife, in account: AccountHistory) {
        var tokens: [String] = []
        for call in account.calls where call.logIn == life.id && call.mayBeAccepted {
            if case .registerPush(let token) = call.action { tokens.append(token) }
        }
        var hadFrames = false
        for post in account.calls where post.mayBeAccepted {
            guard case .post(let text) = post.action else { continue }
            let hasFrame = account.deliveries.contains {
                $0.content == .frame(text: text, logIn: life.id)
            }
            let hasPush = account.deliveries.contains { delivery in
                tokens.contains { delivery.content == .push(text: text, token: $0) }
            }
            // A retry has the same text as the first attempt, whose start is what counts.
            let first = account.calls.first { $0.action == post.action } ?? post
            guard let end = life.end(before: first) else {
                if hasFrame { count(.livingFrames) }
                if hasPush { count(.livingPushes) }
                hadFrames = hadFrames || hasFrame
                continue
            }
            count(Self.rule)
            if post.isAccepted, hadFrames { count(.endedSockets) }
            if post.isAccepted, !tokens.isEmpty { count(.endedPushTokens) }
            guard hasFrame || hasPush else { continue }
            let what = hasFrame ? "frame" : "push"
            report(Self.rule, "an ended log-in gets a \(what)", [life.opening, end, post])
        }
    }

    /// Checks one answer to `listLogIns`.
    ///
    /// - Parameter strangersMaximum: how many unknown log-ins the list may have, because their
    ///   callers got no answer.
    private mutating func check(_ list: AccountCall, _ lives: [LogInLife], strangersMaximum: Int) {
        for life in lives {
            let isListed = list.listed.contains(life.id)
            if let end = life.end(before: list) {
                count(.listsAfterEnd)
                if isListed { report(Self.rule, "an ended log-in is listed", [end, list]) }
            } else if life.surelyLives(during: list), !isListed {
                report(Self.rule, "a living log-in is not listed", [life.opening, list])
            }
        }
        count(Self.rule)
        let knownCount = lives.count { list.listed.contains($0.id) }
        if list.listed.count - knownCount > strangersMaximum {
            report(Self.rule, "the list \(list.listed) has more than was opened", [list])
        }
    }
}

extension AccountCall {
    fileprivate func mayEnd(_ id: String) -> Bool {
        switch action {
        case .end(let ended): mayBeAccepted && ended == id
        case .endOthers, .changePassword, .enableFactor: mayBeAccepted && logIn != id
        case .resetPassword, .deleteAccount: mayBeAccepted
        case .reuseRefresh: logIn == id
        // An unanswered refresh may arrive after the next one, and then counts as a reuse.
        case .refresh: status == nil && logIn == id
        case .logIn, .use, .listLogIns, .beginFactor, .setAddress, .take, .release, .find,
            .registerPush, .post:
            false
        }
    }
}
