import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement
import Raft
import Replication

/// What must hold after a cluster has gone back in time.
///
/// - *IdsAreGivenOnce*: no new user, device or chat has the id of a lost one.
/// - *TokensOpenTheirAccount*: an old token opens its own account, or none.
/// - *StaleCursorsAreReset*: a client that has seen a lost message is told to read the chat again,
///   and no session lasts through a recovery.
/// - *GroupsAgreeOnChats*: after each change of members, exactly the members can read a chat.
/// - *BackupsKeepTheirHistory*: a new backup counts as the continuation of the restored one, and
///   may not replace a backup of the lost history.
/// - *VoidTokensAreRefused*: after `token void`, no earlier token or socket gives access.
/// - *SettledChangesRest*: after a crash of all nodes, no membership change is sent again that its
///   message group had already applied.
extension Rewind {
    /// The first byte of `MessageCommand.change`.
    private static let changeTag: UInt8 = 1

    /// What clients have stored before the loss.
    struct Memory {
        let people: [Person]
        let chats: [ChatID]
        let messages: [Message]
        /// The cursor of the first person's chat list.
        let cursor: Bytes
    }

    mutating func remember() throws(Violation) -> Memory {
        let response = try call(Request(.chats(cursor: nil, limit: 100)), as: people[0])
        let page = try decode(response, ConversationPage.init(decoding:))
        return Memory(people: people, chats: chats, messages: messages, cursor: page.cursor)
    }

    /// Checks the rules after a restore or a recovery.
    ///
    /// - Parameter hasOwner: false if the first person's account is lost, and with it all chats.
    mutating func check(after old: Memory, hasOwner: Bool = true) throws(Violation) {
        people = [hasOwner ? try logIn(old.people[0].name) : try register("new-owner")]
        var isAnyLost = false
        for message in old.messages where hasOwner {
            if !(try isThere(message)) { isAnyLost = true }
        }
        chats = []
        try live(steps: 30)
        for new in (hasOwner ? others : people).map(\.session) {
            cluster.tally.count("IdsAreGivenOnce")
            let sessions = old.people.map(\.session)
            guard sessions.contains(where: { $0.user == new.user || $0.device == new.device })
            else { continue }
            throw Violation("IdsAreGivenOnce", "\(new.user) or \(new.device) is given again")
        }
        if let chat = chats.first(where: old.chats.contains) {
            throw Violation("IdsAreGivenOnce", "\(chat) is given again")
        }
        let former: ArraySlice<Person> = old.people.dropFirst(hasOwner ? 1 : 0)
        let living: [Person] = try checkTokens(of: former)
        people += living
        try logInAgain(former.filter { one in !living.contains { $0.name == one.name } })
        if isAnyLost { try expectReset(of: old.cursor) }
        for chat in old.chats { try checkMembers(of: chat) }
        if cluster.plan.splitsAccounts { try checkAccounts(after: old) }
    }

    /// Logs in the people whose tokens the loss has ended, unless it has taken their accounts too.
    private mutating func logInAgain(_ ended: [Person]) throws(Violation) {
        for person in ended {
            let response = try call(Request(.openSession, name: person.name))
            guard response.status < 300 else { continue }
            let session = try decode(response, SessionAnswer.init(decoding:))
            people.append(Person(name: person.name, session: session))
        }
    }

    /// A new cluster gives out the same ids again. This registers users until all old ids are in
    /// use, and then checks that no old token or cursor works for their new owners.
    mutating func checkNewCluster(after old: Memory) throws(Violation) {
        (people, chats) = ([], [])
        let last: UserID = old.people[old.people.count - 1].user
        // The old ids may have jumped at an election, too far to count up to them.
        let maximum: Int = 2 * (old.people.count + cluster.plan.clients)
        while people.last?.user ?? UserID(0) < last, people.count < maximum {
            try live(steps: 10)
        }
        _ = try checkTokens(of: old.people[...])
        guard let same = people.first(where: { $0.user == old.people[0].user })
        else { return }
        people[0] = same
        try expectReset(of: old.cursor)
    }

    mutating func checkVoidedTokens() throws(Violation) {
        let began = cluster.now
        let response = try call(Request(AdminRoutes.voidTokens()))
        _ = try decode(response) { $0 }
        cluster.tally.count("VoidTokensAreRefused", people.count)
        if let person = try checkTokens(of: people[...]).first {
            throw Violation("VoidTokensAreRefused", "the token of \(person.name) still works")
        }
        pass(seconds: 1)
        try expectNoSession(from: began, "`token void`", rule: "VoidTokensAreRefused")
        for index in people.indices { people[index] = try logIn(people[index].name) }
    }

    mutating func checkCrash() throws(Violation) {
        try live(steps: 30)
        try settle()
        let before = cluster.survey().groups
        stop(Array(cluster.nodes.indices))
        try startAll()
        cluster.tally.count("SettledChangesRest", before.count { $0.kind == .messages })
        // A few new entries are normal, because each new leader adds one.
        for (old, new) in zip(before, cluster.survey().groups)
        where new.kind == .messages && old.last.distance(to: new.last) > 5 {
            guard try mayHaveChangedMembers(in: new.group, after: old.last) else { continue }
            throw Violation(
                "SettledChangesRest", "\(new.group) grew from \(old.last) to \(new.last)")
        }
    }

    /// Whether the group's new entries may include a membership change. In some plans, failing
    /// notifications, purges and expiry also add entries to an idle group. There the answer is true
    /// only if a log still has such a change.
    private mutating func mayHaveChangedMembers(in group: ReplicaGroupID, after index: LogIndex)
        throws(Violation) -> Bool
    {
        guard cluster.plan.isLive || cluster.plan.hasCorrespondents else { return true }
        for node in cluster.nodes {
            guard let raft = node.process.first?.consensus(of: group) else { continue }
            let first: LogIndex = max(index.next, raft.firstIndex)
            guard first <= raft.lastIndex else { continue }
            for entry in raft.entries(from: first, through: raft.lastIndex)
            where entry.kind == .command {
                do throws(DecodeFailure) {
                    let bytes: Bytes = try CommandEnvelope.unwrap(entry.payload).command
                    // A flush does not decode as a `MessageCommand`, so only the tag is read.
                    if !bytes.isEmpty, bytes[0] == Self.changeTag { return true }
                } catch {
                    throw Violation("CommandsAreWellFormed", "\(entry.index): \(error)")
                }
            }
        }
        return false
    }

    mutating func checkBackups(
        continuing earlier: SavedBackup?, not other: SavedBackup
    ) throws(Violation) {
        let backup = try backUp()
        cluster.tally.count("BackupsKeepTheirHistory")
        if let earlier, !backup.continues(earlier) {
            throw Violation("BackupsKeepTheirHistory", "the restored backup is not continued")
        }
        if backup.continues(other) {
            throw Violation("BackupsKeepTheirHistory", "a backup of a lost history is replaced")
        }
    }

    /// Checks that no client of the workload still has a session from before `time`. If `group` is
    /// a membership group, only the sessions of its own users must have ended.
    mutating func expectNoSession(
        from time: WorldTime, _ what: String, of group: ReplicaGroupID? = nil,
        rule: String = "StaleCursorsAreReset"
    ) throws(Violation) {
        cluster.tally.count(rule)
        for client in world.workload.clients(connectedBefore: time) {
            if let group, GroupNumbers.storesAccounts(group),
                world.workload.user(of: client).map(membershipGroup(of:)) != group
            {
                continue
            }
            throw Violation(rule, "the session of client\(client + 1) outlives \(what)")
        }
    }

    mutating func isThere(_ message: Message) throws(Violation) -> Bool {
        let before = SequenceNumber(message.seq.rawValue - 1)
        let response = try call(Request(.read(message.chat, after: before)), as: people[0])
        guard response.status != 404 else { return false }
        return try decode(response, EntryPage.init(decoding:)).entries.first?.text == message.text
    }

    /// Checks *TokensOpenTheirAccount*, and returns the people whose tokens still work.
    private mutating func checkTokens(of old: ArraySlice<Person>) throws(Violation) -> [Person] {
        var living: [Person] = []
        for person in old {
            let response = try call(Request(.ownUser), as: person)
            cluster.tally.count("TokensOpenTheirAccount")
            if response.status == 401 || response.status == 404 { continue }
            let account = response.body.text ?? ""
            guard account.contains("\"\(person.name)\"") else {
                throw Violation("TokensOpenTheirAccount", "that of \(person.name) opens \(account)")
            }
            living.append(person)
        }
        return living
    }

    private mutating func expectReset(of cursor: Bytes) throws(Violation) {
        let response = try call(Request(.chats(cursor: cursor, limit: 100)), as: people[0])
        cluster.tally.count("StaleCursorsAreReset")
        guard !(try decode(response, ConversationPage.init(decoding:)).isReset) else { return }
        throw Violation("StaleCursorsAreReset", "a cursor from before the loss gets no reset")
    }

    /// Checks *GroupsAgreeOnChats*. The membership group decides changes of members, but the
    /// message group decides who may read. So this adds or removes each person, even if that
    /// changes nothing in the membership group, and then looks whether the person can read.
    private mutating func checkMembers(of chat: ChatID) throws(Violation) {
        for person in others {
            let (user, adds) = (person.user, random.chance(0.5))
            let change: ChatRequest =
                adds ? .add(user, to: chat, change: 0) : .remove(user, from: chat, change: 0)
            let status = try call(Request(change), as: people[0]).status
            let reads = try call(Request(.read(chat, after: nil)), as: person).status == 200
            cluster.tally.count("GroupsAgreeOnChats")
            guard reads != (adds && status < 300) else { continue }
            throw Violation(
                "GroupsAgreeOnChats",
                "\(change.route) -> \(status), but \(user) \(reads ? "reads" : "cannot read") it")
        }
    }
}
