import Base
import ChatWire
import ClusterNode
import LogStorage
import Testing
import ZooKeeperWire

extension RecordedCluster.Contents {
    func person(_ name: String) throws -> Person {
        let account: Account = try #require(accounts[name])
        return Person(user: UserID(account.user), token: Bytes(account.token), home: 0)
    }
}

/// Compares a cluster with the list of its recording.
extension Cluster {
    init(stopped nodes: [Node]) { self.nodes = nodes }

    /// Expects that `node` serves all of `contents`. A chat may end with any of its texts in
    /// `optional`.
    mutating func expectServes(
        _ contents: RecordedCluster.Contents, optional: RecordedCluster.Contents, at node: Int
    ) throws {
        for name in contents.accounts.keys.sorted() {
            let person: Person = try contents.person(name)
            let own: JSONValue = try perform("GET /v1/users/me", by: person, at: node)
            #expect(own["name"]?.string == name)
            let login: SessionRequest = SessionRequest(
                name: name, password: "correct horse battery")
            let session: SessionAnswer = try get(.openSession, login.encoded(), at: node)
            #expect(session.user == person.user)
        }
        let anna: Person = try contents.person("anna")
        let rows: [JSONValue] =
            try perform("GET /v1/chats", by: anna, at: node)["chats"]?.array ?? []
        #expect(Set(rows.compactMap { $0["chat"]?.string }) == Set(contents.chats.keys))
        for (id, expected) in contents.chats.sorted(by: { $0.key < $1.key }) {
            let chat: ChatID = ChatID(try #require(UInt64(id)))
            let served: [String] = try texts(of: chat, by: anna, at: node)
            let rest: [String] = Array(served.dropFirst(expected.count))
            #expect(Array(served.prefix(expected.count)) == expected)
            #expect(rest == optional.chats[id, default: []].filter(rest.contains))
        }
        var client: CoordinationClient = try coordinationClient(at: node)
        for (path, data) in contents.znodes.sorted(by: { $0.key < $1.key }) {
            let read: ReadRequest = ReadRequest(path: ZnodePath(Bytes(path)))
            let received: CoordinationClient.Received = try reply(to: .getData(read), for: &client)
            guard case .reply(_, nil, .data(Bytes(data), _)) = received else {
                Issue.record("\(path): \(received)")
                continue
            }
        }
    }

    /// The format of the rules that each running replica of the group has applied.
    func rulesFormats(of group: ReplicaGroupID) -> [ClusterFormat] {
        nodes.compactMap { node in node.instance.map { $0.rules(of: group)?.format ?? .first } }
    }

    /// Expects that no node has halted or has found damage on its disk.
    func expectNoDamage() {
        for node in nodes {
            #expect(node.halt == nil)
            for case .damaged(let damage) in node.observations { Issue.record("\(damage)") }
        }
    }
}

extension Cluster.Node {
    /// The newest format in the headers of its segments, its snapshots and `marks`.
    var newestFileFormat: ClusterFormat? {
        let formats: [ClusterFormat] = files.compactMap { name, bytes in
            let hasFormat: Bool = ["wal-", "snapshot-", "marks"].contains {
                name.text.hasPrefix($0)
            }
            // The header's version, at offset 8, is the format plus one.
            guard hasFormat, bytes.count > 8, bytes[8] > 0 else { return nil }
            return ClusterFormat(bytes[8] - 1)
        }
        return formats.max()
    }
}
