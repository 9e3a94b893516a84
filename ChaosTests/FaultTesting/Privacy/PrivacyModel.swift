/// What the deeds of a scene say about who may see and do what. It shares no code with the product,
/// so that it cannot repeat the product's mistakes.
///
/// A deed is certainly in force from its answer on. It may be in force from its start, and an
/// attempt without an answer may take effect at any later time. So each function is about a span of
/// time. It says either what is *possible* at some moment of the span (`mayBeFriends`), or what is
/// *certain* through all of it (`blocks`).
///
/// The model also names the calls that must be refused, bounds the counts of a row, and demands
/// each accepted report and each exported message.
struct PrivacyModel {
    typealias Times = ClosedRange<WorldTime>

    let record: SceneRecord

    /// The values that a fact may have had at some moment of `times`.
    ///
    /// - Parameter written: the value that a deed gives the fact; nil if it leaves it alone.
    func values<Value: Hashable>(
        from initial: Value, during times: Times, _ written: (Deed) -> Value?
    ) -> Set<Value> {
        var (current, late): (Set<Value>, Set<Value>) = ([initial], [])
        for deed in record.deeds where deed.began <= times.upperBound && deed.mayHaveEffect {
            guard let value = written(deed) else { continue }
            if deed.isDone(by: times.lowerBound) { current = [] }
            current.insert(value)
            if deed.isUncertain { late.insert(value) }
        }
        return current.union(late)
    }

    /// Whether the user's `act` is certainly in force, and not undone by that user's act `undoing`.
    func holds(_ act: Act, undoing: Act? = nil, of user: Role, during times: Times) -> Bool {
        possibilities(of: act, undoing: undoing, of: user, during: times) == [true]
    }

    private func possibilities(of act: Act, undoing: Act?, of user: Role, during times: Times)
        -> Set<Bool>
    {
        values(from: false, during: times) {
            $0.user != user ? nil : $0.act == act ? true : $0.act == undoing ? false : nil
        }
    }

    /// The deeds that may have taken effect until `time`.
    func deeds(until time: WorldTime) -> [Deed] {
        record.deeds.filter { $0.began <= time && $0.mayHaveEffect }
    }

    // MARK: Two users

    func blocks(_ user: Role, _ other: Role, during times: Times) -> Bool {
        holds(.block(other), undoing: .unblock(other), of: user, during: times)
    }

    func mayWantFriend(_ user: Role, _ other: Role, during times: Times) -> Bool {
        possibilities(of: .befriend(other), undoing: .unfriend(other), of: user, during: times)
            .contains(true)
    }

    func mayBeFriends(_ one: Role, _ other: Role, during times: Times) -> Bool {
        mayWantFriend(one, other, during: times) && mayWantFriend(other, one, during: times)
    }

    /// Whether `user` may have agreed to the direct chat with `other`, so that it is no longer a
    /// chat request.
    func mayHaveConsented(_ user: Role, to other: Role, until time: WorldTime) -> Bool {
        let talk = Talk.between(user, other)
        return mayBeFriends(user, other, during: .start...time)
            || deeds(until: time).contains {
                $0.user == user
                    && ($0.act == .open(other) || $0.act == .accept(talk)
                        || record.talk(writtenBy: $0.act) == talk)
            }
    }

    /// Whether `user` has certainly declined a chat request of `sender`, and has not contacted
    /// `sender` since. A declined sender may ask again after a day, but no run lasts that long.
    func hasDeclined(_ user: Role, _ sender: Role, during times: Times) -> Bool {
        guard !mayBeFriends(user, sender, during: .start...times.upperBound) else { return false }
        let talk = Talk.between(user, sender)
        let turns: [Act] = [.open(sender), .accept(talk), .befriend(sender)]
        return values(from: false, during: times) { deed -> Bool? in
            guard deed.user == user else { return nil }
            if declines(deed, sender) { return true }
            let hasTurned =
                turns.contains(deed.act) || deed.act.addedUsers.contains(sender)
                || record.talk(writtenBy: deed.act) == talk
            return hasTurned ? false : nil
        } == [true]
    }

    func hasDeclinedChat(_ user: Role, _ sender: Role, by time: WorldTime) -> Bool {
        record.deeds.contains { $0.user == user && $0.isDone(by: time) && declinesChat($0, sender) }
    }

    private func declines(_ deed: Deed, _ sender: Role) -> Bool {
        guard !declinesChat(deed, sender) else { return true }
        return (deed.act == .declineAll(sender) || deed.act == .decline(.group))
            && isGroupRequest(of: sender, before: deed)
    }

    private func declinesChat(_ deed: Deed, _ sender: Role) -> Bool {
        (deed.act == .declineAll(sender) || deed.act == .decline(.between(deed.user, sender)))
            && isRequest(of: sender, to: deed.user, during: deed.began...(deed.done ?? deed.began))
    }

    /// Whether `sender` has certainly begun a direct chat to which `user` has not agreed.
    func isRequest(of sender: Role, to user: Role, during times: Times) -> Bool {
        holds(.open(user), of: sender, during: times)
            && !mayHaveConsented(user, to: sender, until: times.upperBound)
    }

    /// Whether `sender` has created the group chat with the deed's user in it, and nothing else has
    /// happened in the scene.
    private func isGroupRequest(of sender: Role, before deed: Deed) -> Bool {
        let earlier = record.deeds[..<deed.index].filter {
            ![.register, .logIn, .connect].contains($0.act)
        }
        return earlier.count == 1 && earlier[0].user == sender && earlier[0].done != nil
            && earlier[0].act.addedUsers.contains(deed.user)
    }

    // MARK: Choices

    func audiences(of user: Role, during times: Times) -> Set<Act.Audience> {
        values(from: Act.Audience.contacts, during: times) {
            guard $0.user == user, case .choosePresence(let audience) = $0.act else { return nil }
            return audience
        }
    }

    /// Whether the `presence` setting of `user` certainly excludes `reader`.
    func choiceHides(_ user: Role, from reader: Role, during times: Times) -> Bool {
        let audiences = audiences(of: user, during: times)
        return !audiences.contains(.contacts)
            && !(audiences.contains(.friends) && mayBeFriends(user, reader, during: times))
    }

    /// Why `reader` must not see the presence of `user`; nil if the reader may.
    func reasonToHidePresence(of user: Role, from reader: Role, during times: Times) -> String? {
        if blocks(user, reader, during: times) { return "she has blocked him" }
        if choiceHides(user, from: reader, during: times) { return "her choice leaves him out" }
        return mayHaveConsented(user, to: reader, until: times.upperBound)
            ? nil : "they are not friends, and she has not agreed to a direct chat"
    }

    /// Whether `user` has certainly not agreed to the chat, and `reader` may not see her presence.
    /// The chat must then not show `reader` when she is online.
    func requestHides(_ user: Role, from reader: Role, in talk: Talk, during times: Times) -> Bool {
        guard talk == .group else {
            return !mayHaveConsented(user, to: reader, until: times.upperBound)
        }
        return !mayHaveConsentedToGroup(user, until: times.upperBound)
            && reasonToHidePresence(of: user, from: reader, during: times) != nil
    }

    /// Any friend may have added the user, which is no chat request.
    private func mayHaveConsentedToGroup(_ user: Role, until time: WorldTime) -> Bool {
        Role.allCases.contains { mayBeFriends(user, $0, during: .start...time) }
            || deeds(until: time).contains { deed in
                guard deed.user == user else { return false }
                if case .createGroup = deed.act { return true }
                if case .join = deed.act { return true }
                return [.accept(.group), .markRead(.group)].contains(deed.act)
                    || record.talk(writtenBy: deed.act) == .group
            }
    }

    /// Why `sender` must not begin a chat with `user` or add that user; nil if the sender may.
    func reasonToKeepAway(_ sender: Role, from user: Role, during times: Times) -> String? {
        if blocks(user, sender, during: times) { return "\(user) has blocked him" }
        if mayBeFriends(user, sender, during: times) { return nil }
        if hasDeclined(user, sender, during: times) { return "\(user) has declined him" }
        return holds(
            .chooseReach(.friends), undoing: .chooseReach(.everybody), of: user, during: times)
            ? "only friends may reach \(user)" : nil
    }

    // MARK: The group chat

    func mayBeMember(_ user: Role, of talk: Talk, during times: Times) -> Bool {
        guard talk == .group else { return talk.partner(of: user) != nil }
        return values(from: false, during: times) { deed -> Bool? in
            if deed.act.addedUsers.contains(user) { return true }
            if case .createGroup = deed.act, deed.user == user { return true }
            if case .join = deed.act, deed.user == user { return true }
            return removes(user, deed) ? false : nil
        }.contains(true)
    }

    func removes(_ user: Role, _ deed: Deed) -> Bool {
        guard deed.user == user else { return deed.act == .remove(user) || deed.act == .ban(user) }
        return deed.act == .leave || deed.act == .decline(.group)
            || Role.allCases.contains {
                deed.act == .declineAll($0) && isGroupRequest(of: $0, before: deed)
            }
    }

    /// Whether the last invite of `admin` has certainly ended, because the admin was banned,
    /// removed or demoted.
    func hasInviteEnded(of admin: Role, by time: WorldTime) -> Bool {
        let done = record.deeds.filter { $0.isDone(by: time) }
        guard let invite = done.last(where: { $0.user == admin && $0.act == .invite }),
            !deeds(until: time).contains(where: { $0.user == admin && removes(admin, $0) })
        else { return false }
        let endings: [Act] = [.ban(admin), .remove(admin), .demote(admin)]
        return done.contains { $0.index > invite.index && endings.contains($0.act) }
    }
}
