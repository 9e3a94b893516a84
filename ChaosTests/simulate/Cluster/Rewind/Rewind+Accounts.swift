import Settings
import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement

/// Losses in a cluster with several membership groups.
///
/// - *AccountsAgree* holds after a restore or a recovery.
/// - *MajorityServes*: while a membership group has no majority, calls that need only other groups
///   succeed.
/// - *TokensWaitForTheirList*: a node that restarts meanwhile lacks that group's revocations, and
///   so neither accepts nor rejects the tokens of its users.
extension Rewind {
    /// The membership group to lose. Most often it is the one that has the chats of this ending.
    mutating func lostMembershipGroup() -> ReplicaGroupID {
        let groups = cluster.growth.membershipGroups
        guard groups.count > 1, random.chance(0.4) else {
            return membershipGroup(of: people[0].user)
        }
        return random.choice(of: groups)
    }

    /// Creates friendships and chats. Two membership groups store each of these, so a loss may
    /// leave only one half.
    mutating func makeFriends() throws(Violation) {
        for _ in 0..<6 { _ = try call(friendlyRequest()) }
    }

    /// A call of one person that causes cross-partition commands for other users.
    mutating func friendlyRequest() -> Request {
        let users = random.shuffled(people)
        let request: Request =
            switch random.below(5) {
            case 0: .unfriend(users[1].user)
            case 1: .openChat(with: users[1].user)
            case 2: .createGroup(with: users.dropFirst().map(\.user))
            default: .befriend(users[1].user)
            }
        return request.with(users[0].session.token)
    }

    /// Checks `AccountsAgree` after a loss. `people` must have exactly the users whose tokens still
    /// work. The others in `old` log in again, or count as gone.
    mutating func checkAccounts(after old: Memory) throws(Violation) {
        var gone: [UserID] = []
        for person in old.people where !people.contains(where: { $0.user == person.user }) {
            let response = try call(Request(.openSession, name: person.name))
            guard response.status < 300 else {
                gone.append(person.user)
                continue
            }
            let session = try decode(response, SessionAnswer.init(decoding:))
            people.append(Person(name: person.name, session: session))
        }
        try settle()
        try checkAccounts(of: people.map { ($0.user, $0.session.token) }, gone: gone)
    }

    /// Stops two voters of one membership group. Two users of other groups must still be served.
    mutating func checkAccountsAway() throws(Violation) {
        for _ in 0..<3 { people.append(try register("person-\(cluster.operatorsCount)")) }
        // The controller moves successors apart some seconds after a split.
        for _ in 0..<15 where cluster.growth.membershipGroups.count > 1 && outage() == nil {
            pass(seconds: 2)
        }
        try settle()
        guard let (victims, served) = outage() else { return }
        let groups = cluster.growth.membershipGroups
        let users = people.filter { served.contains(membershipGroup(of: $0.user)) }
        guard users.count >= 2 else { return }
        let opened = try call(.openChat(with: users[1].user), as: users[0])
        let chat = try decode(opened, ConversationAnswer.init(decoding:)).chat
        var requests = [Request(.ownUser), Request(.putValue(key: "away", 1)), .blocks]
        if served.contains(cluster.growth.membershipGroup(of: PartitionID.inAccounts(chat))) {
            requests.append(.befriend(users[1].user))
        }
        if let group = cluster.nodes[0].process.first?.partitions.group(of: chat),
            served.contains(group)
        {
            requests += [Request(.members(chat)), post("away", to: chat)]
        }
        var revoked: Person?
        if let away = people.first(where: { !served.contains(membershipGroup(of: $0.user)) }) {
            let device = try logIn(away.name)
            if try call(Request(.logOut), as: device).status == 204 { revoked = device }
        }
        stop(victims)
        cluster.transcript.record(cluster.now, "of \(groups) and others, \(served) have a majority")
        cluster.tally.count("MajorityServes", requests.count)
        do throws(Violation) {
            for request in requests { _ = try call(request, as: users[0]) }
        } catch {
            throw Violation("MajorityServes", "\(served) have a majority, but \(error)")
        }
        if let revoked, let node = cluster.nodes.indices.first(where: { !victims.contains($0) }) {
            try checkRefusal(of: revoked, afterRestartOf: node)
        }
        cluster.count(.accountsAway)
        try startAll()
    }

    /// Restarts a node while the user's membership group has no majority. The node serves again
    /// without that group's revocations, so it may neither accept the token nor call it invalid.
    private mutating func checkRefusal(
        of revoked: Person, afterRestartOf node: Int
    ) throws(Violation) {
        stop([node])
        start(node, after: 1)
        let request = Request(.gateway).with(revoked.session.token)
        for _ in 0..<20 where cluster.nodes[node].process.readFirst({ $0.acceptsClients }) != true {
            pass(seconds: 1)
        }
        cluster.tally.count("TokensWaitForTheirList")
        guard let response = attempt([(request, node)])[0], response.isDefinite else { return }
        throw Violation(
            "TokensWaitForTheirList",
            "n\(node + 1) answers \(response.status) to \(revoked.user) without her revocations")
    }

    /// Two nodes whose loss takes the majority from some membership groups but not all, and the
    /// groups that keep their majority. Nil until the controller has moved the successors apart.
    private mutating func outage() -> (victims: [Int], served: [ReplicaGroupID])? {
        let groups = cluster.growth.groups
        guard groups.allSatisfy({ cluster.voters(of: $0.id) == $0.voters }) else { return nil }
        let nodes = random.shuffled(Array(cluster.nodes.indices))
        for victims in nodes.flatMap({ one in nodes.filter { $0 > one }.map { [one, $0] } }) {
            let served = groups.filter { group in
                group.voters.count { victims.contains($0.index) } * 2 < group.voters.count
            }.map(\.id)
            let count = served.count(where: GroupNumbers.storesAccounts)
            if served.contains(GroupNumbers.coordination),
                (1..<cluster.growth.membershipGroups.count).contains(count)
            {
                return (victims, served)
            }
        }
        return nil
    }
}
