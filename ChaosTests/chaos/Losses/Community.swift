import Base
import ChatWire
import FaultTesting
import Placement

/// The accounts, chats, tokens and cursor that are made before a loss, and tried after it.
struct Community {
    private let witness: Witness
    /// The owner of all chats. This account is created so early that no loss takes it.
    private var owner: Person
    private var people: [Person] = []
    private var chats: [ChatID] = []
    /// The chats that are created so early that no loss takes them.
    private var oldChats: [ChatID] = []
    private var cursor = Bytes()

    private var run: PlanRun { witness.run }

    init(_ run: PlanRun) throws(ChaosFailure) {
        witness = Witness(run: run)
        owner = try witness.register()
        try grow()
        oldChats = chats
    }

    // MARK: Before the loss

    /// Logs the owner in again, because a rotation of the secrets may have ended the old token.
    mutating func logIn() throws(ChaosFailure) {
        people.append(owner)
        owner = try witness.required(try witness.logIn(owner.name))
    }

    /// Registers three more users with a chat each. Then the owner writes to all chats.
    mutating func grow() throws(ChaosFailure) {
        for _ in 0..<3 {
            let person = try witness.register()
            people.append(person)
            chats.append(try witness.createChat(of: owner, with: [person]))
        }
        for chat in chats { try write(to: chat, as: owner) }
    }

    /// Creates chats until the message group has one.
    mutating func addChat(in group: ReplicaGroupID) throws(ChaosFailure) {
        for _ in 0..<50 * run.plan.shards
        where !chats.contains(where: { run.files.partitions.group(of: $0) == group }) {
            chats.append(try witness.createChat(of: owner, with: []))
        }
        oldChats = chats
    }

    /// Reads all chats and gets a cursor, as the owner's device would have done before the loss.
    mutating func remember() throws(ChaosFailure) {
        for chat in chats { _ = try witness.read(chat, as: owner) }
        cursor = try witness.cursor(of: owner)
        try witness.sync(owner, from: cursor)
    }

    // MARK: After the loss

    /// Reads everything back. Then it tries the old cursor, registers new users to see which ids
    /// they get, and tries the old tokens.
    ///
    /// - Parameters:
    ///   - kept: all that was acknowledged before this time must have survived.
    ///   - endsAllTokens: whether the loss has hit all membership groups.
    mutating func examine(keptBefore kept: WorldTime, endsAllTokens: Bool) throws(ChaosFailure) {
        try logIn()
        for chat in chats { _ = try witness.read(chat, as: owner) }
        try readWorkload(files: run.history.files(sentBefore: kept))
        for person in people { _ = try witness.logIn(person.name) }
        try witness.sync(owner, from: cursor)
        // Create as many users and chats as may be lost. A counter of ids that went back would then
        // give out a lost id again.
        for _ in people {
            _ = try witness.createChat(of: owner, with: [try witness.register()])
        }
        for person in people { try witness.tryToken(of: person, isVoided: endsAllTokens) }
    }

    /// Each user of the workload writes to a new chat and to its direct chats, and the owner to
    /// its old ones. In other chats a refusal may be right.
    mutating func writeAgain(keptBefore kept: WorldTime) throws(ChaosFailure) {
        try logIn()
        for chat in oldChats { try write(to: chat, as: owner) }
        let directs = run.history.directs.filter { $0.times.upperBound < kept }
        for user in try workloadsUsers() {
            let own = directs.filter { [$0.by, $0.with].contains(user.user) }.map(\.chat)
            for chat in Set(own).sorted() + [try witness.createChat(of: user, with: [])] {
                try write(to: chat, as: user)
            }
        }
    }

    private func readWorkload(files: SortedMap<String, Bytes>) throws(ChaosFailure) {
        let users = try workloadsUsers()
        var unread = files
        let all = run.history.sends.map(\.chat) + run.history.changes.compactMap(\.chat)
        for chat in Set(all).sorted() {
            for user in users {
                let entries = try witness.read(chat, as: user)
                for id in entries.flatMap(\.attachments) {
                    guard let content = unread.removeValue(forKey: id) else { continue }
                    try witness.download(id, expecting: content, as: user)
                }
                if entries.first?.seq == SequenceNumber(1) { break }
            }
        }
    }

    private func workloadsUsers() throws(ChaosFailure) -> [Person] {
        var users: [Person] = []
        for (name, password) in run.clients.workload.credentials {
            if let user = try witness.logIn(name, password: password) { users.append(user) }
        }
        return users
    }

    private func write(to chat: ChatID, as account: Person) throws(ChaosFailure) {
        try witness.send(witness.draft("written at \(run.now)"), to: chat, as: account)
    }
}
