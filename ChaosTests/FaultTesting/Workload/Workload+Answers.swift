import Base
import ChatWire

/// Responses to HTTP requests.
extension Workload {
    mutating func finish(
        _ attempt: RequestAttempt, _ status: Int, _ body: Bytes, _ client: Int,
        _ world: inout some ClientWorld
    ) {
        let now = world.now
        world.recordLine("client\(client + 1) \(attempt.request.route) -> \(status)")
        world.mix(UInt64(status), XXH64.hash(body))
        if status == 404 { recordDenial(attempt, client, at: now) }
        let isGood = (200..<300).contains(status)
        do throws(FrameFailure) {
            switch attempt.request {
            case .register:
                // If an earlier attempt succeeded, the retry finds the name in use.
                if !isGood, status != 409 { reportViolation(attempt, status, body) }
            case .openSession:
                guard isGood else { return reportViolation(attempt, status, body) }
                opened(try SessionAnswer(decoding: body), client, &world)
            case .create(let request, let change):
                guard isGood else { return checkError(attempt, status, body) }
                let answer = try ConversationAnswer(decoding: body)
                plainChats.insert(answer.chat)
                var other: UserID?
                if case .direct(let user) = request { other = user }
                created(answer, change, with: other, isNew: status == 201, client, at: now)
            case .add(_, let chat, let change):
                guard isGood else { return leaveIfGone(chat, status, client) }
                let answer = try MemberAnswer(decoding: body)
                // An earlier attempt with an unknown outcome may still take effect, after this one.
                let seq = attempt.isUncertain ? nil : answer.seq
                changed(change, at: seq, chat, client, now)
            case .remove(_, let chat, let change):
                guard isGood else { return leaveIfGone(chat, status, client) }
                changed(change, at: try MemberAnswer(decoding: body).seq, chat, client, now)
            case .post(_, let chat, let send):
                try posted(attempt, send, status, body, client, world)
                if !isGood { leaveIfGone(chat, status, client) }
            case .repost(_, _, let send): try reposted(send, status, body)
            case .file: try fileAnswered(attempt, status, body, client, &world)
            case .access: try answered(attempt, status, body, client, &world)
            case .amend(_, _, let amendment): try amended(amendment, attempt, status, body)
            case .read(let chat, _), .readWhole(let chat):
                let page = isGood ? try EntryPage(decoding: body) : nil
                recordReading(page, chat, attempt, client, at: now)
                if page == nil { leaveIfGone(chat, status, client) }
            case .readAll(let chat, _, let entries):
                let page = isGood ? try EntryPage(decoding: body) : nil
                readOn(page, chat, entries, attempt, client, at: now)
            case .readList(_, let rows):
                guard isGood else { return reportViolation(attempt, status, body) }
                readOn(try ConversationPage(decoding: body), rows, client, attempt.invoked...now)
            case .logOut: loggedOut(status, body, attempt, client, at: now)
            case .probe: recordProbe(status, attempt, client)
            case .block(_, let block), .unblock(_, let block):
                guard isGood else { return reportViolation(attempt, status, body) }
                history.blocks[block].completed = now
                history.blocks[block].isUncertain = attempt.isUncertain
            case .putValue: if !isGood { reportViolation(attempt, status, body) }
            case .readCounts, .turnOnPush, .mute, .accept:
                guard isGood else { return reportViolation(attempt, status, body) }
                try recordLive(attempt, body, client, at: now)
            case .readValues:
                guard isGood else { return reportViolation(attempt, status, body) }
                readValues(try ValuesAnswer(decoding: body), client)
            }
        } catch {
            violations.append(
                Violation("AnswersAreWellFormed", "\(attempt.request.route): \(error)"))
        }
    }

    private mutating func recordDenial(_ attempt: RequestAttempt, _ client: Int, at now: WorldTime)
    {
        guard let user = clients[client].user, let chat = attempt.request.membersOnlyChat else {
            return
        }
        history.denials.append(History.Denial(user: user, chat: chat, times: attempt.invoked...now))
    }

    private mutating func recordLive(
        _ attempt: RequestAttempt, _ body: Bytes, _ client: Int, at now: WorldTime
    ) throws(FrameFailure) {
        guard let user = clients[client].user else { return }
        if case .turnOnPush = attempt.request { return history.away = (user, now) }
        if case .mute(let chat) = attempt.request { return history.mutes[chat] = now }
        if case .accept(let chat) = attempt.request { return history.accepts[chat] = now }
        history.counts += try ConversationPage(decoding: body).chats.map {
            CountsAreExact.Told($0, to: user, during: attempt.invoked...now)
        }
    }

    private mutating func changed(
        _ change: Int, at seq: SequenceNumber?, _ chat: ChatID, _ client: Int, _ now: WorldTime
    ) {
        history.changes[change].completed = now
        history.changes[change].seq = seq
        recordMembership(change, chat, client)
    }

    mutating func reportViolation(_ attempt: RequestAttempt, _ status: Int, _ body: Bytes) {
        violations.append(
            Violation(
                "NothingIsRefusedWrongly",
                "\(attempt.request.route) -> \(status) \(body.text ?? "")"))
    }

    /// Accepts errors that other clients may have caused, and reports all others.
    private mutating func checkError(_ attempt: RequestAttempt, _ status: Int, _ body: Bytes) {
        if ![403, 404, 409].contains(status) { reportViolation(attempt, status, body) }
    }

    private mutating func opened(
        _ answer: SessionAnswer, _ client: Int, _ world: inout some ClientWorld
    ) {
        if clients[client].user != nil { history.comparedLive.count("NamesAreUnique") }
        if let user = clients[client].user, user != answer.user {
            violations.append(
                Violation("NamesAreUnique", "\(clients[client].name): \(user), then \(answer.user)")
            )
        }
        clients[client].user = answer.user
        clients[client].token = answer.token
        clients[client].device = answer.device
        users[client] = answer.user
        openConnection(client, &world)
    }

    mutating func created(
        _ answer: ConversationAnswer, _ change: Int, with other: UserID?, isNew: Bool,
        _ client: Int, at now: WorldTime
    ) {
        history.changes[change].completed = now
        history.changes[change].chat = answer.chat
        history.changes[change].seq = isNew ? answer.seq : nil
        if let user = clients[client].user, let other {
            history.directs.append(
                History.Direct(
                    chat: answer.chat, by: user, with: other, isNew: isNew,
                    times: history.changes[change].invoked...now))
        }
        if clients[client].chats[answer.chat] == nil {
            clients[client].chats[answer.chat] = .zero
        }
    }

    private mutating func recordMembership(_ change: Int, _ chat: ChatID, _ client: Int) {
        guard case .remove(let user) = history.changes[change].kind,
            user == clients[client].user
        else { return }
        clients[client].chats[chat] = nil
    }

    private mutating func leaveIfGone(_ chat: ChatID, _ status: Int, _ client: Int) {
        if status == 404 { clients[client].chats[chat] = nil }
    }

    mutating func posted(
        _ attempt: RequestAttempt, _ send: Int, _ status: Int, _ body: Bytes, _ client: Int,
        _ world: some ClientWorld
    ) throws(FrameFailure) {
        let now = world.now
        history.sends[send].node = attempt.lastNode
        if (200..<300).contains(status) {
            let receipt = try SendReceipt(decoding: body)
            fileWasSent(send, attempt, at: now)
            if !attempt.isUncertain, hasSteadyClocks {
                history.comparedLive.count("DuplicatesAreRepeats")
            }
            if receipt.isDuplicate, !attempt.isUncertain, hasSteadyClocks {
                violations.append(
                    Violation(
                        "DuplicatesAreRepeats",
                        "\(history.sends[send].id) was sent once and is called a duplicate"))
            }
            accept(send, receipt, at: now)
        } else {
            let report = try ErrorReport(decoding: body)
            history.finish(send, attempt.isUncertain ? .unknown : .refused(report.code), at: now)
            refused(history.sends[send].id, of: client, by: report, world)
        }
    }

    mutating func accept(_ send: Int, _ receipt: SendReceipt, at now: WorldTime) {
        if writesOnceMore { history.comparedLive.count("RightClocksMayWrite") }
        history.finish(
            send, .accepted(seq: receipt.seq, ord: receipt.ord, isDuplicate: receipt.isDuplicate),
            at: now)
        accepted[history.sends[send].chat, default: AcceptedMessages()]
            .insert(receipt.seq, ofSend: send)
    }

    /// Handles a refused message. If the time in its id was the reason, the client corrects its
    /// clock in half of the cases, since some apps do and others do not. After the faults, it is a
    /// violation if a message with the correct time is refused for its time.
    mutating func refused(
        _ id: ClientMessageID, of client: Int, by report: ErrorReport, _ world: some ClientWorld
    ) {
        if writesOnceMore { history.comparedLive.count("RightClocksMayWrite") }
        guard let time = report.time else { return }
        let right = VirtualClock.wall(at: world.now).milliseconds
        let error = id.time.milliseconds - right - world.wallOffsetMilliseconds
        if writesOnceMore, abs(error) <= 50_000 {
            violations.append(
                Violation(
                    "RightClocksMayWrite",
                    "client\(client + 1): \(report.code) for a time that is \(error) ms ahead"))
        }
        if clients[client].random.chance(0.5) {
            clients[client].clock.setWall(offsetMilliseconds: time.milliseconds - right)
        }
    }

    /// Checks that a retried message gets its first position while the service remembers its id.
    private mutating func reposted(
        _ send: Int, _ status: Int, _ body: Bytes
    ) throws(FrameFailure) {
        guard let first = history.sends[send].acceptedAt else { return }
        history.comparedLive.count("RepeatsGetFirstAnswer")
        guard (200..<300).contains(status) else {
            // A removed sender gets `not_found`, and `Linearizable` checks the removal. A report
            // with a time says that the id is too old or too new.
            let report: ErrorReport = try ErrorReport(decoding: body)
            guard report.code != .notFound, report.time == nil else { return }
            // The workload retries only the text of a message with a file, which is a conflict.
            if report.code == .clientIDConflict, fileOfSend[send] != nil { return }
            let text: String =
                "\(history.sends[send].id) was accepted at \(first) of"
                + " \(history.sends[send].chat), and its repeat gets \(report.code.rawValue)"
            return violations.append(Violation("RepeatsGetFirstAnswer", text))
        }
        let receipt = try SendReceipt(decoding: body)
        if receipt.seq != first {
            violations.append(
                Violation(
                    "NoDuplicate",
                    "\(history.sends[send].id) was accepted at \(first) of"
                        + " \(history.sends[send].chat) and again at \(receipt.seq)"))
        }
    }

    private mutating func recordReading(
        _ page: EntryPage?, _ chat: ChatID, _ attempt: RequestAttempt, _ client: Int,
        at now: WorldTime
    ) {
        guard let user = clients[client].user else { return }
        recordPage(page, for: user)
        history.readings.append(
            History.Reading(
                client: client, user: user, chat: chat, times: attempt.invoked...now,
                entries: page?.entries, head: page?.head ?? .zero))
        history.readings[history.readings.count - 1].node = attempt.lastNode
    }

    private mutating func readOn(
        _ page: ConversationPage, _ rows: [ConversationHead], _ client: Int,
        _ times: ClosedRange<WorldTime>
    ) {
        guard let user = clients[client].user else { return }
        history.counts += page.chats.map { CountsAreExact.Told($0, to: user, during: times) }
        let all = rows + page.chats
        if page.isDone {
            history.finalLists.append(History.List(user: user, rows: all))
        } else {
            clients[client].queuedRequests.insert(
                .readList(cursor: page.cursor, rows: all), at: 0)
        }
    }

    private mutating func readOn(
        _ page: EntryPage?, _ chat: ChatID, _ entries: [EntryFrame], _ attempt: RequestAttempt,
        _ client: Int, at now: WorldTime
    ) {
        guard let user = clients[client].user else { return }
        recordPage(page, for: user)
        let all = entries + (page?.entries ?? [])
        if let page, let last = page.entries.last, last.seq < page.head {
            clients[client].queuedRequests.insert(
                .readAll(chat, after: last.seq, entries: all), at: 0)
            return
        }
        history.finalReadings.append(
            History.Reading(
                client: client, user: user, chat: chat, times: attempt.invoked...now,
                entries: page == nil && entries.isEmpty ? nil : all, head: page?.head ?? .zero))
        history.finalReadings[history.finalReadings.count - 1].node = attempt.lastNode
    }
}
