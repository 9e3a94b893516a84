import AdminWire
import Base
import ChatWire
import FaultTesting
import Placement
import Raft

/// The end of a run with `returnsToCopies`: all nodes go back to snapshots of their volumes, once
/// or twice. No command tells the cluster of the loss.
///
/// The rules of `Rewind+Checks` and of the `LossLedger` hold, with two exceptions. A cursor from
/// before the copies need not get `reset`. And credentials whose revocation is lost may work until
/// the operator has ended them again.
///
/// - *CursorsSurviveRestarts*: a cursor stays valid through failovers and restarts.
extension Rewind {
    /// The checkers of Raft. They go back with the disks, so they take the return for a power cut.
    static let checkersOfCopies: [String] = [
        "CommittedIsNeverLost", "ElectionSafety", "IndexesAreOrdered", "LeaderAppendOnly",
        "LeaderCompleteness", "LogsMatch", "OwnTermIsCounted", "VotesOnce",
    ]

    /// What the cluster had when its volumes were copied.
    private struct Copies {
        let disks: [VirtualDisk]
        let raft: RaftChecker
        let people: [Person]
        let chats: [ChatID]
        let messages: [Message]
        let rounds: [LossLedger.Round]
        let revoked: [LossLedger.Round]
    }

    mutating func returnToCopies() throws(Violation) {
        try live(steps: 6)
        try checkPlainRestart()
        cluster.isRestored = true
        // The first round's revocations are in the copies, and the second round's are lost.
        for _ in 0..<2 { try giveOutAndRevoke() }
        let copies: Copies = try copyVolumes()
        for _ in 0..<1 + random.below(2) {
            // The lost history may have more elections than the one that replaces it.
            for _ in 0..<random.below(3) { try failOver() }
            try giveOutAndRevoke()
            try live(steps: 12)
            let lost: Memory = try remember()
            try goBack(to: copies)
            try checkReturn(to: copies, after: lost)
        }
        try checkPlainRestart()
        try settle()
        cluster.tally.count("OneHistory")
        if let violation = cluster.secondHistory { throw violation }
    }

    /// Copies all volumes at one moment. A copy of a running node lacks what it has not synced.
    private mutating func copyVolumes() throws(Violation) -> Copies {
        let isStopped: Bool = random.chance(0.3)
        if isStopped {
            stop(Array(cluster.nodes.indices))
        } else {
            send(post(newText, to: chats[0]).with(people[0].session.token))
            pass(nanoseconds: random.within(0...10 * Nanoseconds.millisecond))
        }
        var disks: [VirtualDisk] = cluster.nodes.map(\.disk)
        for node in disks.indices { disks[node].losePower(random: &random) }
        cluster.recordLine("all volumes are copied")
        let copies = Copies(
            disks: disks, raft: cluster.raft, people: people, chats: chats, messages: messages,
            rounds: cluster.losses.rounds, revoked: cluster.losses.revoked)
        if isStopped { try startAll() }
        return copies
    }

    private mutating func goBack(to copies: Copies) throws(Violation) {
        stop(Array(cluster.nodes.indices))
        cluster.recordLine("all nodes return to their copies")
        for node in cluster.nodes.indices { cluster.nodes[node].disk = copies.disks[node] }
        cluster.raft = copies.raft
        cluster.losses.loss = "a return to copies"
        cluster.count(.returnsToCopies)
        if random.chance(0.5) { crashWhileStarting() }
        try startAll()
    }

    private mutating func checkReturn(to copies: Copies, after lost: Memory) throws(Violation) {
        let revoked: [LossLedger.Round] = cluster.losses.revoked
        _ = try countLosses()
        (cluster.losses.rounds, cluster.losses.revoked) = ([], copies.revoked)
        try checkRevokedCredentials()
        try giveOutAndRevoke()
        (people, chats, messages) = (copies.people, copies.chats, copies.messages)
        for message in messages where !(try isThere(message)) {
            throw Violation("AcceptedIsNeverLost", "\(message.seq) of \(message.chat) is missing")
        }
        cluster.tally.count("AcceptedIsNeverLost", messages.count)
        try check(after: lost)
        // The operator's steps for the revocations that are lost.
        try checkVoidedTokens()
        for key in copies.rounds.suffix(1).map(\.leaked.status) {
            _ = try ask(AdminRoutes.revokeKeys(KeyRevocation(name: key.name, key: key.key)))
        }
        cluster.losses.revoked = revoked
        try checkRevokedCredentials()
        cluster.losses.rounds = []
    }

    /// Kills the leader of a membership group, a message group or the coordination group.
    private mutating func failOver() throws(Violation) {
        let groups = [membershipGroup(of: people[0].user), lostMessageGroup]
        let group: ReplicaGroupID = random.choice(of: groups + [GroupNumbers.coordination])
        stop(cluster.nodes.indices.filter { cluster.leads($0, group) })
        pass(seconds: 2)
        try startAll()
    }

    private mutating func checkPlainRestart() throws(Violation) {
        let cursor: Bytes = try remember().cursor
        for event in ["a failover", "a restart of all nodes"] {
            if event == "a failover" {
                try failOver()
            } else {
                stop(Array(cluster.nodes.indices))
                try startAll()
            }
            let response = try call(Request(.chats(cursor: cursor, limit: 100)), as: people[0])
            cluster.tally.count("CursorsSurviveRestarts")
            guard try decode(response, ConversationPage.init(decoding:)).isReset else { continue }
            throw Violation(
                "CursorsSurviveRestarts",
                "only a loss resets a device, but a cursor gets reset after \(event)")
        }
    }
}
