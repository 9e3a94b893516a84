import AdminWire
import Backup
import Base
import Configuration
import LogStorage
import Placement
import SystemIO

/// All that a cluster has ever deleted or erased, from the states of its groups.
///
/// These states forget no erasure, unlike the audit log. A group that cannot be read is an error,
/// so a list is never incomplete.
///
/// The states have no times, so a list begins at a backup or at the beginning.
struct ErasureList {
    /// How long to wait for a group that has no leader.
    private static let waitMaximum = Duration.seconds(15)
    /// How often to start reading. A split during the reading makes it start again.
    private static let attemptsMaximum = 10

    let cluster: String
    /// The list has all erasures that were acknowledged before this time.
    let time: WallTime
    /// The message groups that were read.
    private var groups: [ReplicaGroupID] = []
    private var deletedAccounts: Set<UserID> = []
    /// Each erased user, with the number of message groups that have carried the erasure out.
    private var erasedUsers: [UserID: Int] = [:]
    /// The deleted chats.
    private var chats: Set<ChatID> = []
    /// The deleted messages of each chat, each with a time by which it was written. After a
    /// restore, a newer message can have the same `seq`, and that time tells the two apart.
    private var messages: [ChatID: [SequenceNumber: WallTime]] = [:]

    init(in backup: StoredBackup) throws(ControlFailure) {
        defer { withExtendedLifetime(backup) {} }
        let (source, manifest) = (backup.files, backup.manifest)
        try backup.fetch(manifest.groups.map(\.state))
        (cluster, time) = (manifest.cluster, manifest.time)
        groups = manifest.messageGroups.map(\.id)
        for group in manifest.groups {
            let stored = try source.access {
                try StoredErasures(of: group, state: try source.folder.read(group.stateFile.text))
            }
            add(stored.deletedAccounts.map(Erasure.deletedAccount))
            add(stored.erasedUsers.map(Erasure.erasedUser))
            add(
                stored.messages.map {
                    Erasure(deletionOf: $0.seq, in: $0.chat, notAfter: $0.notAfter)
                })
        }
    }

    init(asking endpoints: AdminEndpoints) throws(ControlFailure) {
        (cluster, time) = (endpoints.configuration.cluster, SystemClock.now().wall)
        let name = try endpoints.read(AdminRoutes.status()).cluster
        guard name == cluster else {
            throw .usage(
                "the nodes have cluster: \"\(name)\", and the configuration has"
                    + " \"\(cluster)\"")
        }
        for _ in 0..<Self.attemptsMaximum {
            if try readAllGroups(endpoints) { return }
        }
        throw .bad("groups were split during each of \(Self.attemptsMaximum) attempts: try again")
    }

    /// Reads all groups from the start. Returns false if a group was split meanwhile.
    private mutating func readAllGroups(_ endpoints: AdminEndpoints) throws(ControlFailure) -> Bool
    {
        (deletedAccounts, erasedUsers, chats, messages) = ([], [:], [], [:])
        let all = try Self.allGroups(endpoints)
        groups = all.filter(GroupNumbers.storesMessages)
        for group in all {
            for subject in ErasureQuery.Subject.allCases {
                var next: Int? = 0
                while let position = next {
                    let query = ErasureQuery(subject, of: group, from: position)
                    guard let page = try Self.ask(query, endpoints) else { return false }
                    guard page.next ?? .max > position else {
                        throw .bad("the erasures of \(group) do not advance past \(position)")
                    }
                    add(page.erasures)
                    next = page.next
                }
            }
        }
        return true
    }

    /// A query that only serves to learn the groups. Its page is empty, because membership groups
    /// have no deleted messages.
    private static let groupsQuery = ErasureQuery(.messages, of: GroupNumbers.membership, from: 0)

    private static func allGroups(
        _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> [ReplicaGroupID] {
        guard let groups = try ask(groupsQuery, endpoints)?.groups,
            groups.contains(where: GroupNumbers.storesMessages)
        else { throw .bad("the nodes name no message groups") }
        // The answer names membership groups only if `g1` was split.
        let isSplit = groups.contains(where: GroupNumbers.storesAccounts)
        return isSplit ? groups : [GroupNumbers.membership] + groups
    }

    /// Reads one page. A read is safe to retry, so after any failure the next node is asked. Nil if
    /// the group was split.
    private static func ask(
        _ query: ErasureQuery, _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> ErasurePage? {
        let deadline = SystemClock.instant() + waitMaximum
        while true {
            var worst = AdminCallFailure.notReached("there is no node to ask")
            for node in endpoints.nodes {
                guard let answer = try endpoints.ask(node, AdminRoutes.erasures(query)) else {
                    continue
                }
                do throws(AdminCallFailure) {
                    return try answer.shape(ErasurePage.self)
                } catch {
                    if error.weight >= worst.weight { worst = error }
                }
            }
            if query != groupsQuery, try !allGroups(endpoints).contains(query.group) { return nil }
            guard SystemClock.instant() < deadline else {
                throw worst.asControlFailure(
                    "no leader of \(query.group) has listed its erasures: ")
            }
            try pause(.milliseconds(250))
        }
    }

    private mutating func add(_ erasures: [Erasure]) {
        for erasure in erasures {
            switch erasure {
            case .deletedChat(let chat): chats.insert(chat)
            case .deletedAccount(let user): deletedAccounts.insert(user)
            case .erasedUser(let user): erasedUsers[user, default: 0] += 1
            case .deletedMessage(let chat, let seq, let time):
                messages[chat, default: [:]][seq] = time
            }
        }
    }

    /// All erasures, in the order in which to apply them. Messages come before accounts, because a
    /// deleted account can delete no messages.
    var erasures: [Erasure] {
        var all = messages.flatMap { chat, deleted in
            deleted.map { Erasure.deletedMessage(chat, $0.key, notAfter: $0.value) }
        }
        all += chats.map(Erasure.deletedChat)
        all += deletedAccounts.filter { erasedUsers[$0] == nil }.map(Erasure.deletedAccount)
        return (all + erasedUsers.keys.map(Erasure.erasedUser)).sorted()
    }

    /// Whether the erasure was at least begun.
    func lists(_ erasure: Erasure) -> Bool {
        switch erasure {
        case .deletedChat(let chat): chats.contains(chat)
        case .deletedAccount(let user): deletedAccounts.contains(user)
        case .erasedUser(let user): erasedUsers[user] != nil
        case .deletedMessage(let chat, let seq, _):
            messages[chat]?[seq] != nil || chats.contains(chat)
        }
    }

    /// Whether the erasure is complete. The erasure of a user may have missed some groups.
    func hasFinished(_ erasure: Erasure) -> Bool {
        guard case .erasedUser(let user) = erasure else { return lists(erasure) }
        return erasedUsers[user] == groups.count
    }
}
