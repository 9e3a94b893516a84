import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import Settings

// Runs the calls of the HTTP API. Each call is an *operation* of `ClientOperations`: a small state
// machine that returns a `Step`, which says what it needs next. This extension carries out the
// steps, and gives the operations the answers.
extension GatewayInstance {
    /// Starts an operation. Returns its result, or nil if an answer must arrive first.
    mutating func start(
        _ type: any Operation.Type, _ request: OperationRequest, for context: RequestContext
    ) -> OperationResult? {
        var (request, context) = (request, context)
        newestCall = (type, now.monotonic)
        if let key = request.serverKey { context.keyName = key.name }
        if type.revokesTokens {
            context.revokes =
                type.endpoint.access == .user ? RevocationScope(request.user) : .allPartitions
        }
        operations.configure(&request, with: settings)
        (request.time, request.format) = (now.wall, format)
        (request.limits, request.messageGroupsCount) = (limits, gaps.messageGroupsCount)
        if type.needsLogInTerms {
            request.logInTerms = LogInTerms(
                ip: clients[context.connection]?.host ?? "",
                secondsMaximum: UInt32(clamping: settings.logInLifetime.components.seconds))
        }
        do throws(ErrorReport) {
            // If a server key names users or chats by the app's own ids, look those up first.
            if let resolving = try OperationFactory.resolving(type, for: request) {
                return start(resolving, for: context)
            }
            // The answer names the fields of the body that have no effect.
            let ignored = type.ignoredFields(in: &request)
            if !ignored.isEmpty { context.ignored = ignored }
            let operation = try operations.operation(type, for: request)
            // A message or a read mark is a sign that a person is using the device.
            try recordSign(in: type, request)
            return start(operation, for: context)?.ignoring(context.ignored ?? [])
        } catch {
            return .refused(error)
        }
    }

    mutating func start(
        _ operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        var operation = operation
        let step = operation.start()
        return take(step, of: operation, for: namingKey(in: context))
    }

    /// Carries out a step. Returns the operation's result, or nil if an answer must arrive first.
    private mutating func take(
        _ step: Step, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        switch step {
        case .ask(let request): ask(request, .operation(operation, context))
        case .tell(let request, let next):
            ask(request, .unanswered)
            return take(next, of: operation, for: context)
        case .store(let request, let bytes):
            store(
                PendingPart(
                    request: request, bytes: bytes, operation: .operation(operation, context)))
        case .work(.check(let task)): return start(task, of: operation, for: context)
        case .work(.hash(let password)):
            return start(.hash(password: password), of: operation, for: context)
        case .work(.verify(let password, let hash)):
            return start(.verify(password: password, hash: hash), of: operation, for: context)
        case .code(let step, let next):
            if let report = take(step, on: context.connection) { return .refused(report) }
            return take(next, of: operation, for: context)
        case .makeSecret:
            var operation = operation
            let secret = logIns.newInviteSecret(random: &random)
            let step = operation.next(secret) ?? .end(.refused(.unexpectedAnswer))
            return take(step, of: operation, for: context)
        case .findAccount(let name):
            if let report = delay(logInTo: name, on: context.connection) { return .refused(report) }
            ask(.lookUp(.account(name: name)), .operation(operation, context))
        case .post(let post): self.post(post, for: context)
        case .postByKey(let post): postUnchecked(post, for: context)
        case .hold(let claim): hold(claim, for: operation, context)
        case .postHeld(let post, let holds): submit(post, holding: holds, for: context)
        case .settle(let holds, let result, let last):
            settle(holds, after: result)
            return take(last, of: operation, for: context)
        case .signal(let call, let users): return passOn(call, recipients: users, for: context)
        case .download(let download): begin(download, for: context)
        case .continueWith(let next): return start(next, for: context)
        case .restart(let type, let request): return start(type, request, for: context)
        case .end(let result): return result
        case .audit(let act, let result):
            audit(act, for: context)
            return result
        case .readRefreshToken(let text):
            return read(refreshToken: text, of: operation, for: context)
        case .openSession(let name, let logIn, let asCookie, let isProof):
            forgiveGuesses(at: name, on: context.connection)
            let home = homeNodeAnswer(for: logIn.user)
            return logIns.openSession(
                logIn, form: (asCookie, isProof), home: home, settings, at: now.wall,
                random: &random)
        case .renewSession(let token, let logIn, let asCookie):
            return logIns.renewSession(
                token, logIn, asCookie: asCookie, settings, at: now.wall, random: &random)
        case .rejectLogIn(let name): return rejectLogIn(to: name, for: context)
        case .rejectNewUser(let issuer): return rejectNewUser(of: issuer)
        case .showFriends(let list, let hidden):
            let shown = presence.addingStates(to: list, except: hidden, connected)
            return .body(status: 200, shown.encoded())
        case .beginPolling(let hello, let token):
            return beginPolling(hello, with: token, for: context)
        case .poll(let request): return serve(request, for: context)
        case .showLogIns:
            return .body(status: 200, LogInsAnswer(settings, issuers, notices).encoded())
        case .showHomeNode(let user):
            return .body(status: 200, homeNodeAnswer(for: user).encoded())
        }
        return nil
    }

    private func homeNodeAnswer(for user: UserID) -> HomeNodeAnswer {
        let wait = clients.sessionWaitMilliseconds(at: now.monotonic)
        return homes.answer(for: user, afterMilliseconds: wait)
    }

    private mutating func read(
        refreshToken text: Bytes, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        switch logIns.verifyRefresh(text, at: now.wall) {
        case .failure(let report): return .refused(report)
        case .success(let token):
            var operation = operation
            let step = operation.next(token) ?? .end(.refused(.unexpectedAnswer))
            return take(step, of: operation, for: context)
        }
    }

    private mutating func rejectLogIn(to name: String, for context: RequestContext)
        -> OperationResult
    {
        // A client that has disconnected never learns the result, so its guess does not count.
        if let client = clients[context.connection] {
            let observation = logIns.guessedWrong(for: name, from: client, at: now.monotonic)
            directives.append(.observe(observation))
        }
        return .refused(ErrorReport(.wrongCredentials, "wrong name or password"))
    }

    private mutating func rejectNewUser(of issuer: String) -> OperationResult {
        directives.append(.observe(.newUserRejected(issuer: issuer)))
        let message: String =
            "registration is closed: you have no account here, and the operator has not said"
            + " which users of the issuer \(issuer) get one"
        return .refused(ErrorReport(.notAllowed, message))
    }

    /// The refusal of a client that has to wait after wrong guesses.
    private mutating func delay(logInTo name: String, on connection: ConnectionID) -> ErrorReport? {
        guard let client = clients[connection],
            let report = logIns.delay(
                logInTo: name, from: client, at: now.monotonic, random: &random)
        else { return nil }
        counters.limited += 1
        return report
    }

    /// Starts the reviews that are due. A review finds out whether new messages have brought chats
    /// back from a user's archive.
    mutating func startArchiveReviews() {
        while let review = archives.nextReview(at: now) {
            ask(review.firstRequest, .archive(review))
        }
    }

    // MARK: - Answers

    /// Gives a replica group's answer to whatever has waited for it.
    mutating func resume(_ pending: PendingOperation, with answer: ClusterResponse) {
        switch pending {
        case .operation(var operation, let context):
            // The answer may come with a security notice for the user, such as of a new log-in.
            let answer = takeNotice(from: answer)
            let step = operation.next(answer) ?? .end(.refused(ErrorReport(answer)))
            if let result = take(step, of: operation, for: context) { finish(context, result) }
        case .post(let context, let since): finish(context, posted(answer, since: since))
        case .heldPost(let holds, let context, let since):
            let result = posted(answer, since: since)
            settle(holds, after: result)
            finish(context, result)
        case .deletion(let post, let context, let since):
            let result = posted(answer, since: since)
            audit(post, result, for: context)
            finish(context, result)
        case .check(let ticket): carryOut(checks.answered(ticket, answer, at: now.monotonic))
        case .deleted(let post, let context, let outcome):
            deletedFound(answer, by: post, outcome: outcome, for: context)
        case .download(let download, let context): partFound(answer, for: download, context)
        case .part(let part, let since): partAnswered(answer, for: part, since: since)
        case .refusal(let report, let context): release(report, after: answer, for: context)
        case .key(let check): keyFound(answer, for: check)
        case .join(let connection): joinChatsFound(answer, connection)
        case .updates(let user, let group): updatesFound(answer, for: user, in: group)
        case .archive(var review):
            let next = archives.advance(&review, with: answer, at: now)
            if let next { ask(next, .archive(review)) } else { startArchiveReviews() }
        case .watch(let connection):
            presence.visibleUsersFound(answer, for: connection, connected, at: now.monotonic)
        case .signal(let signal): recipientsFound(answer, for: signal)
        case .audience(let signal, let users): excludedFound(answer, for: signal, to: users)
        case .receipts(let batch): receiptRightsFound(answer, for: batch)
        case .code(let purpose): accountFound(answer, for: purpose)
        case .unanswered: break
        case .signature, .notice: unreachable("a group has answered in place of a worker")
        }
    }

    mutating func resume(_ pending: PendingOperation, with result: GatewayWorkResult) {
        if case .operation(let operation, let context) = pending {
            logIns.jobFinished()
            resume(operation, with: result, for: context)
            startPasswords()
        } else if case .signature(let operation, let context) = pending {
            clients.issuerTaskEnded()
            resume(operation, with: result, for: context)
        } else if case .notice(let notice) = pending {
            carryOut(notices.ended(notice, with: result, at: now.monotonic))
        } else if case .check(let ticket) = pending {
            carryOut(checks.checked(ticket, result, under: limits, at: now.monotonic))
        }
    }

    private mutating func resume(
        _ operation: any RunningOperation, with result: GatewayWorkResult,
        for context: RequestContext
    ) {
        var operation = operation
        // If the worker has failed, the client is told that the node is overloaded.
        let step =
            OperationWorkResult(result).flatMap { operation.next($0) }
            ?? .end(.refused(ErrorReport(GatewayFailure.overloaded)))
        if let result = take(step, of: operation, for: context) { finish(context, result) }
    }

    /// Answers a request, then continues with those that waited for it.
    mutating func finish(_ context: RequestContext, _ result: OperationResult) {
        // The refusal of a call that revokes tokens waits until all nodes know of earlier
        // revocations. The call may be a retry whose first attempt has revoked the tokens.
        if context.revokes != nil, case .refused(let report) = result,
            holdBack(report, for: context)
        {
            return
        }
        if let ignored = context.ignored {
            let plain = RequestContext(connection: context.connection, form: context.form)
            return finish(plain, result.ignoring(ignored))
        }
        switch context.form {
        case .exchange(let exchange):
            answer(exchange, result, on: context.connection)
            continueRequests(context.connection)
        case .frame, .call:
            answerFrame(context, result)
            pumpFrames(context.connection)
        }
    }
}
