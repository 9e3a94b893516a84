import Base
import ChatWire

/// Checks that each chat is linearizable: one order of its operations explains all answers, and
/// each operation has its place in that order between its call and its return.
///
/// The operations are accepted messages, changes of members, pages, and denials of access. Requests
/// with an unknown outcome would multiply the orders to try, so the checker uses the chat's log in
/// their place: each entry that is not an accepted message is an operation, too. An operation
/// counts as returned as soon as any client has seen its entry, since no later read may miss that
/// entry.
///
/// A message, a page or a denial is called at its first attempt, and a change of members when the
/// client queues it.
///
/// After the last member has left a chat, no client can read its end; the check leaves out the
/// answers that may depend on these entries. It covers only the time before any step that loses
/// data.
///
/// The retry of a stored message may get `not_found` if its sender was no member then.
enum Linearizable {
    private typealias ChatOperation = Operation<ChatModel.Input, ChatModel.Output>

    /// When any client first saw each entry of a chat. Only for lookups: its order is random.
    private typealias SeenTimes = [SequenceNumber: WorldTime]

    /// The requests of a history that belong to one chat.
    private struct Requests {
        var sends: [History.Send] = []
        var changes: [History.Change] = []
        var readings: [History.Reading] = []
        var denials: [History.Denial] = []
    }

    static func finding(_ history: History, logs: SortedMap<ChatID, ChatLog>, stepsMaximum: Int)
        -> Finding
    {
        let (seen, requests) = (seenTimes(in: history), requests(in: history))
        var finding = Finding("Linearizable", count: 0, lookedAt: "")
        var (operationsCount, chatsCount) = (0, 0)
        // `SequenceIsGapless` reports the logs with gaps.
        for log in logs.values where log.firstGap == nil {
            guard let creation = log.entries[SequenceNumber(1)] else { continue }
            let own = requests[log.chat] ?? Requests()
            let operations =
                appends(to: log, own, seen[log.chat] ?? [:]) + changes(of: log, own)
                + reads(of: log, own)
            (operationsCount, chatsCount) = (operationsCount + operations.count, chatsCount + 1)
            var model = ChatModel(members: creation.users)
            model.recordMessages(operations.map(\.input))
            let checker = LinearizabilityChecker(model: model, stepsMaximum: stepsMaximum)
            switch checker.check(operations) {
            case .linearizable: continue
            case .undecided(let steps):
                finding.doubts.append(
                    "\(log.chat): the search for an order of \(operations.count) operations gave up"
                        + " after \(steps) steps")
            case .violation(let explained, let stuck):
                finding.violations.append(
                    violation(operations[stuck], after: explained.map { operations[$0] }, log.chat))
            }
        }
        finding.count = operationsCount
        finding.lookedAt = "\(operationsCount) operations of \(chatsCount) chats"
        return finding
    }

    /// Only for lookups: its order is random.
    private static func requests(in history: History) -> [ChatID: Requests] {
        var requests: [ChatID: Requests] = [:]
        for send in history.sends { requests[send.chat, default: Requests()].sends.append(send) }
        for change in history.changes {
            if let chat = change.chat { requests[chat, default: Requests()].changes.append(change) }
        }
        for reading in history.readings + history.finalReadings {
            requests[reading.chat, default: Requests()].readings.append(reading)
        }
        for denial in history.denials {
            requests[denial.chat, default: Requests()].denials.append(denial)
        }
        return requests
    }

    private static func seenTimes(in history: History) -> [ChatID: SeenTimes] {
        var seen: [ChatID: SeenTimes] = [:]
        func record(_ entry: EntryFrame, at time: WorldTime) {
            let first = min(seen[entry.chat]?[entry.seq] ?? time, time)
            seen[entry.chat, default: [:]][entry.seq] = first
        }
        for showing in history.showings { record(showing.entry, at: showing.at) }
        for reading in history.readings + history.finalReadings {
            for entry in reading.entries ?? [] { record(entry, at: reading.completed) }
        }
        return seen
    }

    /// The violation lists up to three operations: the one that could not be placed (`stuck`), the
    /// last one that was placed, and the last placed one that had returned before `stuck` was
    /// called.
    private static func violation(
        _ stuck: ChatOperation, after explained: [ChatOperation], _ chat: ChatID
    ) -> Violation {
        let earlier = explained.lastIndex { $0.returned?.at ?? .max < stuck.calledAt }
        let shown = Set([earlier, explained.indices.last].compactMap(\.self)).sorted()
        let evidence = (shown.map { explained[$0] } + [stuck]).map { operation in
            Evidence(
                "\(operation.input) got " + (operation.returned?.output.description ?? "no answer"),
                from: WorldTime(nanoseconds: operation.calledAt),
                to: operation.returned.map { WorldTime(nanoseconds: $0.at) })
        }
        return Violation(
            "Linearizable", "\(chat): no order explains \(evidence[shown.count].sentence)",
            showing: evidence)
    }

    // MARK: Operations

    /// The accepted messages, and all other entries after the first one.
    private static func appends(
        to log: ChatLog, _ requests: Requests, _ seen: SeenTimes
    ) -> [ChatOperation] {
        var operations: [ChatOperation] = []
        // Only for lookups: its order is random.
        var calls: [ClientMessageID: WorldTime] = [:]
        for send in requests.sends {
            guard let seq = send.acceptedAt, let completed = send.completed, log.reaches(seq)
            else { continue }
            calls[send.id] = send.invoked
            operations.append(
                ChatOperation(
                    .send(send.id, by: send.user), .appended(seq), from: send.invoked,
                    to: min(completed, seen[seq] ?? completed)))
        }
        // No client knows which request made one of the other entries, or when. Such an entry must
        // have taken effect after the messages before it in the log were sent.
        var latestCall = WorldTime.start
        for (seq, entry) in log.entries where seq.rawValue > 1 {
            if let call = entry.clientID.flatMap({ calls[$0] }) {
                latestCall = max(latestCall, call)
            } else if let end = seen[seq] {
                operations.append(
                    ChatOperation(
                        input(causing: entry), .appended(seq), from: min(latestCall, end), to: end))
            }
        }
        return operations
    }

    /// The additions and removals that were answered with a position.
    private static func changes(of log: ChatLog, _ requests: Requests) -> [ChatOperation] {
        requests.changes.compactMap { change in
            guard let seq = change.seq, let completed = change.completed,
                log.reaches(seq)
            else { return nil }
            let input: ChatModel.Input
            switch change.kind {
            case .create: return nil
            case .add(let user): input = .add(user)
            case .remove(let user): input = .remove(user)
            }
            return ChatOperation(input, .appended(seq), from: change.invoked, to: completed)
        }
    }

    /// The pages and the denials.
    private static func reads(of log: ChatLog, _ requests: Requests) -> [ChatOperation] {
        var operations: [ChatOperation] = []
        // Until this time, the chat had no entries but those of `log`. A later denial is skipped,
        // because a removal that no client has seen may explain it.
        var knownUntil = WorldTime.start
        for reading in requests.readings {
            guard let entries = reading.entries, log.reaches(reading.head) else { continue }
            knownUntil = max(knownUntil, reading.invoked)
            let after = entries.first.map { SequenceNumber($0.seq.rawValue - 1) } ?? reading.head
            operations.append(
                ChatOperation(
                    .read(by: reading.user, after: after),
                    .page(entries.map(modelEntry), head: reading.head), from: reading.invoked,
                    to: reading.completed))
        }
        for denial in requests.denials {
            guard denial.times.upperBound < knownUntil else { continue }
            operations.append(
                ChatOperation(
                    .read(by: denial.user, after: .zero), .notFound, from: denial.times.lowerBound,
                    to: denial.times.upperBound))
        }
        return operations
    }

    /// The operation that stands for an entry of the log. A join or a leave gets the same input as
    /// the client's request for it. So either operation may add the entry, and the model treats the
    /// other one as a retry.
    private static func input(causing entry: EntryFrame) -> ChatModel.Input {
        switch modelEntry(entry) {
        case .message(let id, let sender): .send(id, by: sender)
        case .join(let users): .add(users[0])
        case .leave(let user): .remove(user)
        case .other: .changeOtherwise
        }
    }

    /// Edits, deletions, reactions and pins have client ids and need a member, so the model treats
    /// them as messages.
    private static func modelEntry(_ entry: EntryFrame) -> ChatModel.Entry {
        if let id = entry.clientID { return .message(id, from: entry.from) }
        guard let user = entry.users.first else { return .other }
        switch entry.kind {
        case .join: return .join(entry.users)
        case .leave: return .leave(user)
        case .message, .edit, .delete, .react, .role, .title, .pin, .settings: return .other
        }
    }
}

extension ChatLog {
    /// Whether a client has seen this entry. After the last member has left, no client can read the
    /// end of the log.
    fileprivate func reaches(_ seq: SequenceNumber) -> Bool { entries[seq] != nil }
}

extension Operation {
    fileprivate init(_ input: Input, _ output: Output, from call: WorldTime, to end: WorldTime) {
        self.init(input, calledAt: call.nanoseconds, output: output, returnedAt: end.nanoseconds)
    }
}
