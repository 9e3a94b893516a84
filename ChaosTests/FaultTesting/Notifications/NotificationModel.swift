import Base

/// Works out from the acts of one scene, and their answers, which device holds which push token and
/// who must be notified.
///
/// An attempt without an answer may take effect at any later time. So its own effect is uncertain,
/// and so is the effect of each act that it could undo.
struct NotificationModel {
    /// Why a device no longer has its token.
    enum Ending: String, CaseIterable {
        case handedOn = "has changed hands"
        case replaced = "was replaced or turned off"
        case loggedOut = "has ended with a log-out"
        case stolen = "has ended with a reused refresh token"
        case dead = "was reported dead"
    }

    /// A device has, or may have, registered a token.
    struct Registration {
        let deed: Deed
        let token: PushToken
        let text: String
    }

    /// A message that the cluster has accepted.
    struct Message {
        let deed: Deed
        let talk: Talk
        let seq: Int64
    }

    let record: SceneRecord
    let registrations: [Registration]
    let messages: [Message]

    init(_ record: SceneRecord) {
        self.record = record
        registrations = record.deeds.compactMap { deed in
            guard case .setPush(let token?) = deed.act, deed.mayHaveEffect else { return nil }
            return Registration(deed: deed, token: token, text: token.text(inScene: record.number))
        }
        messages = record.deeds.compactMap { deed in
            guard case .post(_, let talk, _, _) = deed.act, let seq = deed.seq else { return nil }
            return Message(deed: deed, talk: talk, seq: seq)
        }
    }

    // MARK: Tokens

    /// How `deed` ends the registration `held`, if it takes effect after the registration. Nil if
    /// it leaves the registration alone.
    private func effect(of deed: Deed, on held: Registration) -> Ending? {
        let isOwn = deed.user == held.deed.user && deed.device == held.deed.device
        if case .setPush(let token) = deed.act {
            guard deed.mayHaveEffect, isOwn != (token == held.token) else { return nil }
            return isOwn ? .replaced : .handedOn
        }
        guard isOwn else { return nil }
        return deed.act == .logOut ? .loggedOut : deed.act == .reuseRefresh ? .stolen : nil
    }

    /// When and why the device certainly lost the token; nil if it may still have it.
    func end(of held: Registration) -> (at: WorldTime, why: Ending)? {
        for deed in record.deeds.dropFirst(held.deed.index + 1) {
            guard let why = effect(of: deed, on: held), let answer = deed.answer else { continue }
            // A retried log-out gets 401, which also proves the log-out. A delayed registration
            // cannot undo a log-out, because it finds no device.
            let isCertain =
                why == .loggedOut
                ? answer.status < 300 || answer.status == 401
                : !held.deed.isUncertain
                    && (why == .stolen ? answer.status == 401 : answer.status < 300)
            if isCertain { return (answer.times.upperBound, why) }
        }
        return nil
    }

    /// Whether the device certainly has the token from `time` to the end of the run.
    func lasts(_ held: Registration, from time: WorldTime) -> Bool {
        held.deed.isDone(by: time)
            && !record.deeds.contains { deed in
                let isOwn = deed.user == held.deed.user && deed.device == held.deed.device
                // A delayed attempt of a refresh counts as a reuse of the token, and ends the
                // log-in.
                if isOwn, deed.act == .refresh, deed.isUncertain { return true }
                return (deed.index > held.deed.index || deed.isUncertain)
                    && effect(of: deed, on: held) != nil
            }
    }

    // MARK: Users

    /// The members of a scene's chats never change.
    func isMember(_ user: Role, of talk: Talk) -> Bool {
        guard talk == .group else { return talk.partner(of: user) != nil }
        return record.deeds.contains { deed in
            guard case .createGroup(let members, _) = deed.act else { return false }
            return deed.user == user || members.contains(user)
        }
    }

    /// Whether the message may cause no notification, because its chat is a chat request that the
    /// user has not accepted. Only the first message of a sender's first request must be notified.
    /// In a group chat not even that one must, because the user may have been notified of the join
    /// instead.
    func maySilence(_ message: Message, for user: Role) -> Bool {
        let (talk, earlier) = (message.talk, record.deeds[..<message.deed.index])
        let begun = record.deeds.filter {
            $0.mayHaveEffect && self.talk(begunBy: $0, with: user) != nil
        }
        guard let request = begun.first(where: { self.talk(begunBy: $0, with: user) == talk })
        else { return false }
        let hasAccepted = earlier.contains { deed in
            guard deed.user == user, deed.isDone(by: message.deed.began) else { return false }
            if deed.act == .accept(talk) || record.talk(writtenBy: deed.act) == talk { return true }
            return deed.index < request.index && deed.act == .open(request.user) && talk != .group
        }
        let isFirstMessage = !earlier.contains {
            $0.mayHaveEffect && record.talk(writtenBy: $0.act) == talk
        }
        let isFirstRequest = !begun.contains {
            $0.user == request.user && self.talk(begunBy: $0, with: user) != talk
                && ($0.index < request.index || request.isUncertain)
        }
        return !hasAccepted && !(isFirstMessage && isFirstRequest && talk != .group)
    }

    var groupCreation: Deed? {
        record.deeds.first { if case .createGroup = $0.act { $0.mayHaveEffect } else { false } }
    }

    /// The deed that created the group chat, if that is certainly its creator's only chat request
    /// to the user, and the user never answers it.
    func unansweredGroup(of user: Role) -> Deed? {
        guard let creation = groupCreation, creation.done != nil, creation.user != user,
            creation.act.addedUsers.contains(user)
        else { return nil }
        let isAlone = !record.deeds.contains { deed in
            if deed.user == creation.user {
                return [.open(user), .befriend(user)].contains(deed.act)
            }
            return deed.user == user
                && ([.accept(.group), .markRead(.group), .mute(.group)].contains(deed.act)
                    || record.talk(writtenBy: deed.act) == .group)
        }
        return isAlone ? creation : nil
    }

    /// The chat that another user begins with `user` by this deed.
    private func talk(begunBy deed: Deed, with user: Role) -> Talk? {
        guard deed.user != user else { return nil }
        if deed.act == .open(user) { return .between(deed.user, user) }
        return deed.act.addedUsers.contains(user) ? .group : nil
    }

    func mute(of talk: Talk, by user: Role) -> Deed? {
        record.deeds.first { $0.user == user && $0.act == .mute(talk) && $0.mayHaveEffect }
    }

    func mayHaveRead(_ message: Message, _ user: Role) -> Bool {
        record.deeds.contains {
            $0.user == user && $0.act == .markRead(message.talk) && $0.through >= message.seq
        }
    }

    /// Whether the cluster may take the user for present, and so hold notifications back. That
    /// needs a socket, which only a user's first device has, and a sign of activity such as typing.
    /// Presence outlasts a scene, and a notification may be postponed until the presence ends.
    func mayBePresent(_ user: Role) -> Bool {
        let own = record.deeds.filter { $0.user == user && $0.device == 0 }
        return own.contains { $0.act == .connect } && own.contains { $0.act.isSignOfPerson }
    }

    /// Whether a socket of the user has got the message as a push.
    func wasPushed(_ message: Message, to user: Role) -> Bool {
        record.frames.contains {
            $0.reader == user && $0.value["seq"]?.integer == message.seq
                && $0.value["text"] != nil && record.talk(of: $0.value["chat"]) == message.talk
        }
    }

    /// Whether a member's device never takes a notification.
    func hasFailingDevice(in talk: Talk) -> Bool {
        registrations.contains { $0.token.health == .failing && isMember($0.deed.user, of: talk) }
    }
}

extension Act {
    fileprivate var isSignOfPerson: Bool {
        if case .type = self { return true }
        if case .markRead = self { return true }
        return self == .comeToFront || writtenMessage != nil
    }
}
