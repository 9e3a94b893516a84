internal import Base
internal import ChatTypes
internal import MembershipWire

// What one user may learn of others: profiles, receipts and signals. A signal is a typing
// indicator, or a value that one member's app sends to the others without storing it.
extension MembershipMachine {
    func answer(privacy query: PrivacyQuery) -> MembershipAnswer {
        switch query {
        case .choices(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .choices(users[index].privacy.choices)
        // An address can serve as a name for a log-in, but other users must not learn whose address
        // it is.
        case .profiles(.account(let name), _) where EmailAddress(name) != nil:
            return .refused(.notFound)
        case .profiles(let query, let viewer): return answer(query, for: narrowed(viewer))
        // Nodes no longer send this query. `directoryByWords` has replaced it.
        case .directory: return .refused(.undecodable)
        case .directoryByWords(let text, let position, let viewer):
            return directory(text, from: position, for: narrowed(viewer))
        case .directoryMatches(let text, let wanted, let viewer):
            return .users(directoryMatches(text, among: wanted, for: narrowed(viewer)))
        case .contacts(let user): return .users(index(of: user).map(contacts(of:)) ?? [])
        case .friendRequest(let sender, let user):
            let relation = index(of: user).flatMap { users[$0].friends.relations[sender] }
            return .users(relation == .incoming ? [sender] : [])
        case .withheld(let signs): return withheld(signs)
        case .absencesHidden(let pairs):
            return .blocks(
                pairs.filter { pair in
                    index(of: pair.by).map { limitsPresence($0, for: pair.user) } ?? false
                })
        case .blockers(let user, let chat):
            guard let index = index(of: chat) else { return .refused(.notFound) }
            let members = chats[index].members.map(\.user)
            let among = PartitionQuery.blockers(of: user, among: members)
            // If other groups store some of the members' accounts, the caller must ask them too. So
            // the answer is the query to ask instead.
            return members.allSatisfy(holds)
                ? answer(partition: among) : .partition(.instead(.partition(among)))
        case .bans(let chat, let user):
            guard let index = index(of: chat) else { return .refused(.notFound) }
            let refusal = refusal(ofAdmin: ChatActor(user), in: index)
            return refusal.map { .refused($0) } ?? .bans(chats[index].extras.bans)
        case .bansForKey(let chat):
            return living(chat).map { .bans(chats[$0].extras.bans) } ?? .refused(.notFound)
        case .hitContext(let senders, let user): return hitContext(of: senders, for: user)
        }
    }

    // MARK: Receipts and signals

    /// The users in `wanted` who neither send nor get read receipts.
    func privateReaders(among wanted: [UserID]) -> [UserID] {
        wanted.filter { readsPrivately($0) }
    }

    // This uses loops, because a closure that captures `self` would copy the whole machine.
    private func withheld(_ signs: [SignOfLife]) -> MembershipAnswer {
        var (lists, readers) = ([[UserID]](), [UserID]())
        lists.reserveCapacity(signs.count)
        for sign in signs {
            lists.append(excluded(from: sign))
            guard sign.kind == .receipt else { continue }
            if readsPrivately(sign.user) { readers.append(sign.user) }
            for user in sign.audience where readsPrivately(user) { readers.append(user) }
        }
        return .withheld(lists, privateReaders: readers.count > 1 ? Set(readers).sorted() : readers)
    }

    private func readsPrivately(_ user: UserID) -> Bool {
        guard let index = index(of: user) else { return false }
        return !users[index].sharesReads
    }

    /// Returns the users of the audience who must not get the sign.
    private func excluded(from sign: SignOfLife) -> [UserID] {
        guard let index = index(of: sign.user) else {
            guard !holds(sign.user) else { return sign.audience }
            // The sender is in another membership group, which applies the sender's settings. This
            // group knows only which of its own accounts have blocked the sender.
            guard sign.kind == .signal else { return [] }
            return sign.audience.filter { has(UserBlock(by: $0, user: sign.user)) }
        }
        let friends = users[index].friends
        switch sign.kind {
        case .signal:
            return sign.audience.filter {
                friends.hasBlocked($0) || has(UserBlock(by: $0, user: sign.user))
            }
        case .absence:
            return sign.audience.filter { hidesAbsence(index, from: $0, in: sign.chat) }
        case .receipt, .delivery:
            // If the user has declined the chat request, nobody gets a receipt.
            let request = users[index].settings[sign.chat]?.request
            if request?.isDeclined == true { return sign.audience }
            if sign.kind == .delivery, guardsPresence(index, in: sign.chat) {
                return sign.audience.filter { !showsPresence(index, to: $0) }
            }
            // Reading is the user's own act, like typing, and it accepts a group chat. That
            // acceptance may arrive after this query, so only an explicit choice withholds a read
            // receipt.
            if request != nil { return sign.audience.filter { limitsPresence(index, for: $0) } }
            return sign.audience.filter(friends.hasBlocked)
        }
    }
}
