import AdminWire
import Backup
import Base
import Configuration
import HTTPWire
import LogStorage
import SystemIO

/// All that a cluster has ever deleted or erased, from the states of its groups.
///
/// These states forget no erasure, unlike the audit log. A group that cannot be read is an error,
/// so a list is never incomplete.
struct ErasureList {
    /// How long a group may be without a leader.
    private static let waitMaximum = Duration.seconds(15)

    let cluster: String
    /// The list has all that was acknowledged before.
    let time: WallTime
    private let shardsCount: Int
    private var deletedAccounts: Set<UserID> = []
    /// With the number of message groups that have erased the user.
    private var erasedUsers: [UserID: Int] = [:]
    private var messages: [ChatID: [SequenceNumber: WallTime]] = [:]

    init(inBackup path: String) throws(ControlFailure) {
        let (source, manifest) = try BackupFolder.open(path)
        (cluster, time, shardsCount) = (manifest.cluster, manifest.time, manifest.groups.count - 1)
        for group in manifest.groups {
            let stored = try source.access {
                try StoredErasures(of: group, state: try source.folder.read(group.stateFile.text))
            }
            add(stored.deletedAccounts.map(Erasure.deletedAccount))
            add(stored.erasedUsers.map(Erasure.erasedUser))
            add(stored.messages.map { .deletedMessage($0.chat, $0.seq, notAfter: $0.notAfter) })
        }
    }

    init(asking endpoints: AdminEndpoints) throws(ControlFailure) {
        let configuration = endpoints.configuration
        (cluster, shardsCount) = (configuration.cluster, configuration.shardsCount)
        time = SystemClock.now().wall
        try Self.expectConfiguredCluster(endpoints)
        for group in BackupManifest.groups(shardsCount: shardsCount) {
            for subject in ErasureQuery.Subject.allCases {
                var next: Int? = 0
                while let position = next {
                    let query = ErasureQuery(subject, of: group, from: position)
                    let page = try Self.ask(query, endpoints)
                    guard page.next ?? .max > position else {
                        throw .bad("the pages of \(group) do not move on from \(position)")
                    }
                    add(page.erasures)
                    next = page.next
                }
            }
        }
    }

    /// With too few shards in the configuration, whole groups would be left out.
    private static func expectConfiguredCluster(_ endpoints: AdminEndpoints) throws(ControlFailure)
    {
        let configuration = endpoints.configuration
        let name = try endpoints.read(AdminRoutes.status()).cluster
        guard name == configuration.cluster else {
            throw .usage(
                "the nodes have cluster: \"\(Table.printable(name))\", and the configuration has"
                    + " \"\(configuration.cluster)\"")
        }
        guard let extra = BackupManifest.groups(shardsCount: configuration.shardsCount + 1).last
        else { return }
        let probe = AdminRoutes.erasures(ErasureQuery(.users, of: extra, from: 0))
        for answer in try endpoints.askAll(probe) {
            // Only a node that knows the group answers, or says that it does not lead it.
            guard case .success(let response) = answer.outcome,
                [200, 409].contains(response.status)
            else { continue }
            throw .usage(
                "\(answer.node.id) has more message groups than shards:"
                    + " \(configuration.shardsCount) in the configuration")
        }
    }

    /// A read may be repeated, so every failure leads on to the next node.
    private static func ask(
        _ query: ErasureQuery, _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> ErasurePage {
        let deadline = SystemClock.instant() + waitMaximum
        while true {
            var worst = AdminCallFailure.notReached("there is no node to ask")
            for node in endpoints.nodes {
                guard let answer = try endpoints.ask(node, AdminRoutes.erasures(query)) else {
                    continue
                }
                do throws(AdminCallFailure) {
                    return try answer.shape()
                } catch {
                    if error.weight >= worst.weight { worst = error }
                }
            }
            guard !worst.isNotFound, SystemClock.instant() < deadline else {
                let hint = worst.isNotFound ? " (earlier versions need a backup and --from)" : ""
                throw worst.asControlFailure(
                    "no leader of \(query.group) has listed its erasures\(hint): ")
            }
            try pause(.milliseconds(250))
        }
    }

    private mutating func add(_ erasures: [Erasure]) {
        for erasure in erasures {
            switch erasure {
            case .deletedAccount(let user): deletedAccounts.insert(user)
            case .erasedUser(let user): erasedUsers[user, default: 0] += 1
            case .deletedMessage(let chat, let seq, let time):
                messages[chat, default: [:]][seq] = time
            }
        }
    }

    /// In the order in which to apply them: a deleted account can delete no messages.
    var erasures: [Erasure] {
        var all = messages.flatMap { chat, deleted in
            deleted.map { Erasure.deletedMessage(chat, $0.key, notAfter: $0.value) }
        }
        all += deletedAccounts.filter { erasedUsers[$0] == nil }.map(Erasure.deletedAccount)
        return (all + erasedUsers.keys.map(Erasure.erasedUser)).sorted()
    }

    /// Whether the erasure was at least begun.
    func lists(_ erasure: Erasure) -> Bool {
        switch erasure {
        case .deletedAccount(let user): deletedAccounts.contains(user)
        case .erasedUser(let user): erasedUsers[user] != nil
        case .deletedMessage(let chat, let seq, _): messages[chat]?[seq] != nil
        }
    }

    /// Whether nothing of it is left to do. The erasure of a user may have missed some groups.
    func hasFinished(_ erasure: Erasure) -> Bool {
        guard case .erasedUser(let user) = erasure else { return lists(erasure) }
        return erasedUsers[user] == shardsCount
    }
}
