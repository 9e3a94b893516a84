import Base

/// Checks push notifications:
///
/// - Each device of an absent user is notified of each unread, unmuted message, or of a later
///   message of the same chat. No device of another user is.
/// - Web Push gets no silent notification, and nodes obey `Retry-After`.
/// - For a chat request, only the join or the first message must be notified. A stranger causes at
///   most one alert.
/// - A notification names the token's owner, a chat of that user, and a message or invitation of
///   somebody else. It goes to the token's receiver.
/// - No token is notified after it has changed hands, was replaced, has ended with its log-in or
///   was reported dead. No muted chat causes a notification.
///
/// A notification is owed only to a token that was registered before the message and stays. A
/// rejection counts as its end. No rule demands each friend request, since a node keeps it only in
/// memory. A run must deliver one after the faults.
///
/// A user who is present on one device should get no notification on another. A lost probe of that
/// presence may cause one anyway, so the checker demands only that some present user was spared.
/// The scenes are too short for the 60 s after which presence ends. They do not compare texts,
/// names or totals, and they stop at `PushNotice`: the services' protocols are not simulated.
public struct NotificationsAreRight {
    /// The situations that the checker counts. A run that lacks one of them proves nothing.
    enum Kind: Hashable {
        case delivered(Receiver)
        case besideIdleSocket, besideFailingDevice, afterFailure
        case sparedMuted, sparedPresent
        case sparedToken(NotificationModel.Ending)
        case silent, pause
        case added, friendRequest, afterLongWait

        static let all: [Kind] =
            Receiver.allCases.map(delivered) + [.besideIdleSocket, .besideFailingDevice]
            + [.afterFailure, .sparedMuted, .sparedPresent]
            + NotificationModel.Ending.allCases.map(sparedToken) + [.silent, .pause]
            + [.added, .friendRequest, .afterLongWait]

        var text: String {
            switch self {
            case .delivered(let receiver): "notifications through \(receiver.rawValue)"
            case .besideIdleSocket: "notifications beside an idle socket"
            case .besideFailingDevice: "notifications beside a failing device"
            case .afterFailure: "notifications after a failure"
            case .sparedMuted: "messages in muted chats"
            case .sparedPresent: "messages for present users"
            case .sparedToken(let why): "messages after a token \(why.rawValue)"
            case .silent: "silent notices"
            case .added: "notifications of joins"
            case .friendRequest: "notifications of friend requests"
            case .afterLongWait: "notifications while an earlier one had to wait"
            case .pause: "pauses for Retry-After"
            }
        }
    }

    /// One notification, with the request that carried it.
    private struct Attempt {
        let notice: ReceiverCall.Notice
        let call: ReceiverCall
    }

    static let name = "NotificationsAreRight"
    /// How old a node's knowledge of a device may be when it sends: a notification waits up to 15 s
    /// in the node, after three look-ups of up to 10 s each.
    private static let lookUpAgeMaximum = 45 * Nanoseconds.second
    /// How long the removal of a token that its push service has called invalid may take without
    /// faults.
    private static let removalTime = Nanoseconds.second
    /// The tolerance for the end of a pause. If a node reads an answer at the very moment of its
    /// arrival, `heard` is its next turn, and its clock may have run fast in between.
    private static let clockError = 10 * Nanoseconds.millisecond

    private let calmSince: WorldTime?
    private let joinsAreOwedSince: WorldTime?
    /// The attempts by token. This dictionary and `counts` are only for lookups: their order is
    /// random.
    private var attempts: [String: [Attempt]] = [:]
    private var counts: [Kind: Int] = [:]
    private var violations: [Violation] = []
    /// Whether a notification that is owed has not arrived. It may still come.
    public private(set) var isWaiting = false

    /// - Parameters:
    ///   - calls: in the order in which they were sent.
    ///   - calmSince: when the cluster had recovered from the faults; nil if it has not.
    ///   - accountSplitsCount: the splits of membership groups. After one, a fault can delay a chat
    ///     request on its way to the recipient's account until the notification of the join has
    ///     been skipped. So in such a run, only joins after the faults must be notified.
    public init(
        _ records: [SceneRecord], calls: [ReceiverCall], calmSince: WorldTime?,
        accountSplitsCount: Int = 0
    ) {
        self.calmSince = calmSince
        joinsAreOwedSince = accountSplitsCount > 0 ? calmSince : .start
        let models = records.map(NotificationModel.init)
        let all = calls.flatMap { call in call.notices.map { Attempt(notice: $0, call: call) } }
        attempts = Dictionary(grouping: all, by: \.notice.token)
        for attempt in all { check(attempt, in: models) }
        for model in models {
            for message in model.messages {
                for held in model.registrations { check(message, reaches: held, model) }
            }
            for held in model.registrations {
                checkJoin(reaches: held, model)
                checkStrangersRingOnce(at: held, model)
            }
        }
        checkPauses(in: calls)
    }

    public var finding: Finding {
        let totals = Kind.all.map { "\(counts[$0, default: 0]) \($0.text)" }
        var finding = Finding(
            Self.name, count: Kind.all.reduce(0) { $0 + counts[$1, default: 0] },
            lookedAt: totals.joined(separator: ", "),
            violations)
        finding.doubts = Kind.all.filter { counts[$0] == nil }.map { "the run had no \($0.text)" }
        return finding
    }

    private mutating func count(_ kind: Kind) { counts[kind, default: 0] += 1 }

    private mutating func report(_ what: String, in model: NotificationModel? = nil) {
        let scene = model.map { "scene \($0.record.number) (\($0.record.title)): " } ?? ""
        violations.append(Violation(Self.name, scene + what))
    }

    // MARK: What must not be sent

    private mutating func check(_ attempt: Attempt, in models: [NotificationModel]) {
        let (notice, call) = (attempt.notice, attempt.call)
        var what: String {
            "at \(call.sent) n\(call.caller.node + 1) sends \(call.receiver.rawValue) \(notice)"
        }
        if notice.isSilent {
            count(.silent)
            if call.receiver.webPushHost != nil { report("\(what), but Web Push must show it") }
        }
        for model in models {
            let user = model.record.role(of: .text(notice.user))
            guard user != nil || model.registrations.contains(where: { $0.text == notice.token })
            else { continue }
            if let reason = reasonAgainst(attempt, for: user, model) {
                report("\(what), but \(reason)", in: model)
            }
        }
    }

    private func reasonAgainst(
        _ attempt: Attempt, for user: Role?, _ model: NotificationModel
    ) -> String? {
        let (notice, sent) = (attempt.notice, attempt.call.sent)
        let own = model.registrations.filter {
            $0.text == notice.token && $0.deed.user == user && $0.deed.began <= sent
        }
        guard let user, let last = own.last else { return "the token is of somebody else" }
        guard last.token.receiver == attempt.call.receiver else { return "it is \(last.token)" }
        let talk = model.record.talk(of: .text(notice.chat))
        let known = max(
            talk.map { Self.earliestLookUp(for: $0, through: notice.seq, model) } ?? .start,
            sent.advanced(by: -Self.lookUpAgeMaximum))
        let endings = own.compactMap { ending(of: $0, by: known, model) }
        if endings.count == own.count, let why = endings.last { return "the token \(why.rawValue)" }
        if case .friendRequest(let sender) = notice.invitation {
            let hasAsked = model.record.deeds.contains {
                $0.act == .befriend(user) && model.record.users[$0.user] == sender
            }
            return hasAsked ? nil : "that user has not asked"
        }
        guard let talk, model.isMember(user, of: talk) else { return "\(user) is not in this chat" }
        guard !notice.isSilent else { return nil }
        if model.mute(of: talk, by: user)?.isDone(by: known) == true { return "the chat is muted" }
        guard notice.isMessage else {
            return talk == .group && model.groupCreation?.user != user
                ? nil : "nobody added \(user)"
        }
        let message = model.messages.first { $0.talk == talk && $0.seq == notice.seq }
        return message.map { $0.deed.user != user } == true ? nil : "no other user wrote that"
    }

    /// The earliest time at which a node may have looked up the devices for this notification. It
    /// does so once a chat has a message or a group chat has a member, and may then send a newer
    /// message.
    private static func earliestLookUp(
        for talk: Talk, through seq: Int64, _ model: NotificationModel
    ) -> WorldTime {
        if talk == .group, let creation = model.groupCreation { return creation.began }
        return model.messages.first { $0.talk == talk && $0.seq <= seq }?.deed.began ?? .start
    }

    /// Why the device certainly lacked the token at `time`.
    private func ending(
        of held: NotificationModel.Registration, by time: WorldTime, _ model: NotificationModel
    ) -> NotificationModel.Ending? {
        if let end = model.end(of: held), end.at <= time { return end.why }
        // A token also ends when its push service calls it invalid. That counts only after the
        // faults, since a node may crash before it has removed the token. The hook is exempt,
        // because its report counts only when it comes again. Until then the chat's notifications
        // wait, so the run would not end if such a token stayed.
        guard let calmSince, !held.deed.isUncertain, held.token.receiver != .hook else {
            return nil
        }
        let isRemoved = attempts[held.text, default: []].contains {
            $0.call.outcome == .dead && !$0.notice.isSilent && $0.call.sent >= calmSince
                && $0.notice.user == model.record.users[held.deed.user]
                && held.deed.isDone(by: $0.call.sent)
                && $0.call.times.upperBound.advanced(by: Self.removalTime) <= time
        }
        return isRemoved ? .dead : nil
    }

    /// Checks that a stranger's request alerts a device only once. The check applies only after the
    /// faults, and to each node separately, because a new leader may send the alert again.
    private mutating func checkStrangersRingOnce(
        at held: NotificationModel.Registration, _ model: NotificationModel
    ) {
        guard let calmSince, held.deed.began >= calmSince,
            model.registrations.allSatisfy({ $0.token.canRing })
        else { return }
        let isRequest = model.unansweredGroup(of: held.deed.user) != nil
        let rings = attempts[held.text, default: []].filter {
            $0.call.outcome == .delivered && !$0.notice.isSilent
                && ($0.notice.chat.isEmpty
                    || isRequest && $0.notice.chat == model.record.chats[.group])
        }
        for (index, ring) in rings.enumerated() {
            if ring.notice.chat.isEmpty { count(.friendRequest) }
            let earlier = rings[..<index].first {
                $0.call.caller == ring.call.caller && $0.notice.chat == ring.notice.chat
                    && $0.notice.seq != ring.notice.seq
                    && (!ring.notice.chat.isEmpty || $0.notice.invitation == ring.notice.invitation)
            }
            guard let earlier else { continue }
            report("a stranger rings twice: \(earlier.notice), then \(ring.notice)", in: model)
        }
    }

    /// Checks that nodes obey `Retry-After`. A node can measure the wait only with its own clock,
    /// so it may send earlier by as much as that clock has gained meanwhile.
    private mutating func checkPauses(in calls: [ReceiverCall]) {
        for (index, call) in calls.enumerated() {
            guard let end = call.retryAt, let heard = call.heard else { continue }
            let next = calls[index...].first {
                $0.caller == call.caller && $0.receiver == call.receiver && $0.sent > heard
            }
            guard let next else { continue }
            count(.pause)
            let gain = next.clockLeadWhenSent - call.clockLeadWhenHeard
            guard next.sent.advanced(by: gain + Self.clockError) < end else { continue }
            report(
                "at \(heard) \(call.receiver.rawValue) told n\(call.caller.node + 1) to wait until"
                    + " \(end), but it sends at \(next.sent)")
        }
    }

    // MARK: What must arrive

    private mutating func check(
        _ message: NotificationModel.Message, reaches held: NotificationModel.Registration,
        _ model: NotificationModel
    ) {
        let (user, talk) = (held.deed.user, message.talk)
        guard user != message.deed.user, model.isMember(user, of: talk),
            !model.mayHaveRead(message, user)
        else { return }
        let own = attempts[held.text, default: []].filter {
            $0.notice.isMessage && $0.notice.user == model.record.users[user]
                && $0.notice.chat == model.record.chats[talk] && $0.notice.seq >= message.seq
        }
        let known = Self.earliestLookUp(for: talk, through: message.seq, model)
        let (mute, mayBePresent) = (model.mute(of: talk, by: user), model.mayBePresent(user))
        if mute == nil, !mayBePresent, let why = ending(of: held, by: known, model) {
            count(.sparedToken(why))
        }
        guard held.token.canRing, model.lasts(held, from: message.deed.began) else { return }
        if mute?.isDone(by: known) == true, !mayBePresent { count(.sparedMuted) }
        let presenceEnds = message.deed.began.advanced(by: 60 * Nanoseconds.second)
        if mute == nil, mayBePresent, own.allSatisfy({ $0.call.sent > presenceEnds }) {
            count(.sparedPresent)
        }
        guard mute == nil, !mayBePresent, !model.maySilence(message, for: user) else { return }
        guard own.contains(where: { $0.call.outcome == .delivered }) else {
            if own.contains(where: { $0.call.outcome == .rejected }) { return }
            isWaiting = true
            let last = own.last.map { "the last of \(own.count) attempts was at \($0.call.sent)" }
            return report(
                "\(held.token) of \(user) was not notified of \(message.deed.sentence); "
                    + (last ?? "no node has tried"), in: model)
        }
        count(.delivered(held.token.receiver))
        if own.first?.call.outcome == .failed { count(.afterFailure) }
        if own.first?.call.outcome == .failed, held.token.health == .picky { count(.afterLongWait) }
        if model.wasPushed(message, to: user) { count(.besideIdleSocket) }
        if isBesideFailure(message, model) { count(.besideFailingDevice) }
    }

    /// Checks that a user whom a stranger adds to the group chat is notified of that, or of a
    /// message instead.
    private mutating func checkJoin(
        reaches held: NotificationModel.Registration, _ model: NotificationModel
    ) {
        let user = held.deed.user
        guard let creation = model.unansweredGroup(of: user), let joinsAreOwedSince,
            creation.began >= joinsAreOwedSince, held.token.canRing,
            model.lasts(held, from: creation.began), !model.mayBePresent(user)
        else { return }
        let ended = attempts[held.text, default: []].filter {
            $0.notice.chat == model.record.chats[.group] && $0.call.outcome != .failed
                && $0.notice.user == model.record.users[user] && !$0.notice.isSilent
        }
        if ended.contains(where: { $0.notice.invitation == .added }) { count(.added) }
        guard ended.isEmpty else { return }
        isWaiting = true
        report("\(held.token) of \(user) was not notified of \(creation.sentence)", in: model)
    }

    /// Whether a device that fails for ever had already failed in the message's chat.
    private func isBesideFailure(
        _ message: NotificationModel.Message, _ model: NotificationModel
    ) -> Bool {
        model.registrations.contains { held in
            held.token.health == .failing
                && attempts[held.text, default: []].contains {
                    $0.notice.chat == model.record.chats[message.talk]
                        && $0.call.sent < message.deed.began
                }
        }
    }
}
