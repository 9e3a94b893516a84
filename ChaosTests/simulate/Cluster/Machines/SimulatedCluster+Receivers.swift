import Base
import ClusterNode
import FaultTesting
import Hooks
import MessageWire
import Placement
import PushWire
import Settings

/// The operator's webhook server, which gets all events. `SimulatedReceivers` decides its answers.
struct SimulatedHook: Sendable {
    /// The hook's settings. They leave out account codes and notices, which have a queue and rules
    /// of their own, and which only `Thefts` needs.
    ///
    /// They list invitations only in a plan with `push`, so the other plans test a hook that does
    /// not subscribe to them.
    static func settings(in plan: FaultPlan) -> [HookSettings] {
        let invitations = [HookSettings.added, HookSettings.friendRequest]
        let unlisted = HookSettings.accountKinds + (plan.hasPush ? [] : invitations)
        return settings(for: HookSettings.kinds.filter { !unlisted.contains($0) })
    }

    static func settings(for events: [String]) -> [HookSettings] {
        HookAddress("http://hook").map { [HookSettings(name: "app", address: $0, events: events)] }
            ?? []
    }

    /// What the hook has accepted, and the notifications that push services have accepted.
    var record = HookRecord()
    /// In a plan with privacy scenes, the requests to the hook that `Stage` has not seen yet.
    var unseenBodies: [HookBody] = []
    var deletions = DeletionEvents()
}

/// The requests of nodes to the hook and to push services.
extension SimulatedCluster {
    /// Does a worker's work at once. Returns the result, and the time at which the node gets it.
    mutating func work(on request: WorkRequest, for node: Int) -> (WorkResult, at: WorldTime) {
        if case .post(let wanted) = request { return post(wanted.body, from: node) }
        if case .bucket(let wanted) = request { return askBucket(wanted, from: node) }
        if case .push(let notice) = request { return push(notice, from: node) }
        if case .checkMessage(let post) = request { return checkMessage(post.body, from: node) }
        let delay = processRandom.delay(around: 5 * Nanoseconds.millisecond)
        return (SimulatedWorker.result(of: request), now.advanced(by: delay))
    }

    func caller(_ node: Int) -> ReceiverCall.Caller {
        ReceiverCall.Caller(node: node, processNumber: nodes[node].processNumber)
    }

    /// How far the node's monotonic clock is ahead of the world's time, in nanoseconds.
    func clockLead(of node: Int) -> Int64 {
        nodes[node].clock.monotonic(at: now).nanoseconds - now.nanoseconds
    }

    private mutating func post(_ body: Bytes, from node: Int) -> (WorkResult, at: WorldTime) {
        transcript.mix(XXH64.hash(body), 0x400C)
        let events: [JSONValue]
        do throws(JSONFailure) {
            events = try JSONValue.parse(body)["events"]?.array ?? []
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "to a hook: \(error)"))
            return (.posted(.status(400)), now)
        }
        recordIDs(of: events)
        if plan.hasThefts { thefts.record(events, at: now) }
        if plan.scenes > 0, !plan.hasPush {
            hook.unseenBodies.append(HookBody(events: events, at: now))
        }
        let (reaction, end) = receivers.answer(
            events.compactMap(ReceiverCall.Notice.init(event:)), isAlone: events.count == 1,
            from: caller(node), to: .hook, at: now, clockLead: clockLead(of: node))
        if reaction.outcome == .delivered { hook.record.accept(events) }
        if plan.hasPhones, reaction.outcome == .delivered { phones.record(events, at: now) }
        if plan.hasDeletions {
            hook.deletions.record(events, outcome: reaction.outcome, into: &violations)
        }
        transcript.record(
            now,
            "n\(node + 1) posts \(events.compactMap { $0["event"]?.string }): \(reaction) at \(end)"
        )
        return (.posted(reaction.hookAnswer), end)
    }

    private mutating func push(_ push: PushNotice, from node: Int) -> (WorkResult, at: WorldTime) {
        guard let receiver = Receiver(of: push), let notice = ReceiverCall.Notice(push)
        else {
            violations.append(Violation("AnswersAreWellFormed", "to a push service: \(push)"))
            return (.pushed(SimulatedReceivers.Reaction.rejects.pushAnswer), now)
        }
        transcript.mix(XXH64.hash(Bytes(push.token)), UInt64(truncatingIfNeeded: notice.seq))
        let (reaction, end) = receivers.answer(
            [notice], isAlone: true, from: caller(node), to: receiver, at: now,
            clockLead: clockLead(of: node))
        if case .message(let message) = push.content, reaction.outcome != .failed {
            hook.record.accept(notificationOf: message.seq, in: message.chat, for: push.user)
        }
        transcript.record(now, "n\(node + 1) pushes \(notice): \(reaction) at \(end)")
        return (.pushed(reaction.pushAnswer), end)
    }

    /// Whether a node's agreed time is so far ahead that the first log-ins have expired. Their
    /// devices then get no notifications.
    var hasExpiredLogIns: Bool {
        let lifetime =
            plans[0].settings.gateway.refreshLifetime.nanoseconds / Nanoseconds.millisecond
        let end = VirtualClock.wall(at: .start).adding(milliseconds: lifetime)
        return nodes.contains { node in
            node.process.contains { $0.clientTime(at: node.clock.moment(at: now)) > end }
        }
    }

    /// The number of readers of message groups (the hook and the push services) for which events
    /// still wait. It is nil if a group has no leader, or does not know a reader yet.
    ///
    /// - Parameter held: chats to ignore, because a device of theirs fails for ever.
    func busyReadersCount(except held: [ChatID] = []) -> Int? {
        var readers: [(name: Bytes, except: [ChatID])] = [
            ("app/entries", []), ("app/notifications", held),
        ]
        for provider in plans[0].settings.push.providers {
            readers.append((Bytes(provider.destinationName + "/notifications"), held))
        }
        var count = 0
        for group in growth.groups where group.kind == .messages {
            let leader = nodes.first { leads($0.index, group.id) }?.process.first
            for (reader, except) in readers {
                let query = MessageQuery.backlog(reader: reader, after: ChatID(0), except: except)
                guard let answer = leader?.localAnswer(to: query.encoded(), in: group.id),
                    answer != MessageAnswer.refused(.notFound).encoded()
                else { return nil }
                if answer != MessageAnswer.backlog([]).encoded() { count += 1 }
            }
        }
        return count
    }
}

extension Receiver {
    /// Nil for a subscription at a host that is not allowed.
    fileprivate init?(of push: PushNotice) {
        switch push.provider {
        case .fcm: self = .fcm
        case .apns: self = .apns
        case .webPush:
            guard let host = WebPushSubscription(token: push.token)?.endpoint.host,
                let found = Self.allCases.first(where: { $0.webPushHost == host })
            else { return nil }
            self = found
        }
    }
}

extension ReceiverCall.Notice {
    /// Nil for a test notification, which no simulated operator asks for.
    fileprivate init?(_ push: PushNotice) {
        let (chat, seq): (ChatID?, Int64)
        switch push.content {
        case .message(let message): (chat, seq) = (message.chat, Int64(message.seq.rawValue))
        case .read(let read, let last): (chat, seq) = (read, Int64(last.rawValue))
        case .invitation(let one):
            chat = one.group?.chat
            seq = one.group.map { Int64($0.seq.rawValue) } ?? one.time.milliseconds
        case .test: return nil
        }
        let isSilent = if case .read = push.content { true } else { false }
        self.init(
            token: push.token, user: push.user.digits, chat: chat?.digits ?? "", seq: seq,
            isSilent: isSilent)
        guard case .invitation(let one) = push.content else { return }
        invitation = one.group == nil ? .friendRequest(from: one.sender.digits) : .added
    }
}
