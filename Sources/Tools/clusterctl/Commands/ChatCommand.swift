import AdminWire
import Base
import ChatTypes
import Configuration

/// `clusterctl chat`
struct ChatCommand: Command {
    static let operand = CommandDescription.Operand(
        "ID", help: "the chat's number, such as 4 or c4")
    static let description = CommandDescription(
        path: ["chat"], summary: "Shows a chat's replicas and whether they agree.",
        operands: [operand],
        columns: columns,
        details: """
            Queries every node. Exits with 1 if replicas at the same head differ, or no node has the
            chat. If replicas are at different heads, queries again for up to half a second.
            """)

    private static let columns: [Table.Column] = [
        .node,
        .init("HEAD", .right, means: "the seq of the chat's last entry on that replica"),
        .init(
            "MESSAGES", .right,
            means: "how many entries are messages (ord), and not edits, joins and the like"),
        .init("MEMBERS VERSION", .right, means: "rises when members, title or settings change"),
        .init(
            "DIGEST",
            means: "a hash of all entries up to HEAD; replicas at the same HEAD must agree"),
    ]

    private static let pollsMaximum = 6
    private static let pollInterval = Duration.milliseconds(100)

    let chat: ChatID

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        chat = try CommandArguments.id(arguments.operands[0], "a chat's number")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        var responses = try poll(endpoints)
        for _ in 1..<Self.pollsMaximum where !Self.comparison(responses).isAtOneHead {
            try pause(Self.pollInterval)
            responses = try poll(endpoints)
        }
        let comparison = Self.comparison(responses)
        responses.writeErrors(to: &console)
        guard let first = comparison.replicas.first else {
            guard responses.status == .good else { return responses.status }
            throw .bad("no node that answers has chat \(chat.digits)")
        }
        let verdict = comparison.verdict(
            voters: endpoints.voters(of: first.group), answering: responses.answered.map(\.node.id))
        console.write(
            options.printsJSON
                ? Self.json(comparison) : Self.text(comparison, first) + "\n\(verdict)\n")
        return comparison.differing.isEmpty ? .good : .bad
    }

    /// Each node's replica of the chat; nil for a node without one.
    private func poll(
        _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> NodeResponses<ChatStatus?> {
        NodeResponses(try endpoints.askAll(AdminRoutes.chat(chat))) {
            answer throws(AdminCallFailure) in
            do throws(AdminCallFailure) {
                return try answer.shape(ChatStatus.self)
            } catch .refused(status: 404, _) {
                return nil
            }
        }
    }

    private static func comparison(_ responses: NodeResponses<ChatStatus?>) -> ChatComparison {
        ChatComparison(replicas: responses.answered.compactMap(\.value))
    }

    private static func text(_ comparison: ChatComparison, _ chat: ChatStatus) -> String {
        let members = chat.members.map {
            $0.role == .member ? "\($0.user)" : "\($0.user) (\($0.role.jsonName))"
        }
        var facts = Table.facts([
            ("chat", "\(chat.chat)"), ("kind", chat.kind.jsonName), ("title", chat.title),
            ("message group", "\(chat.group)"),
            ("members", members.joined(separator: ", ")),
        ])
        if let external = comparison.replicas.compactMap(\.external).first {
            facts.append(["external", external])
        }
        var table = Table(columns: Self.columns)
        for replica in comparison.replicas {
            table.append([
                "\(replica.node)", replica.head.digits, String(replica.ord),
                String(replica.membersVersion),
                HexDigits.encode(replica.digest),
            ])
        }
        return facts.text + "\n" + table.text
    }

    private static func json(_ comparison: ChatComparison) -> String {
        var json = JSONWriter(reserving: 4_096)
        json.beginObject()
        json.member("same", comparison.differing.isEmpty)
        json.member("at_one_head", comparison.isAtOneHead)
        json.key("copies")
        json.beginArray()
        for replica in comparison.replicas { replica.write(into: &json) }
        json.endArray()
        json.endObject()
        return json.take().line
    }
}

/// Compares the replicas of one chat. A replica's head is the `seq` of the last entry that it has.
struct ChatComparison {
    /// Ascending by node.
    let replicas: [ChatStatus]

    /// Replicas that differ from another one at the same head.
    var differing: [ChatStatus] {
        replicas.filter { replica in
            replicas.contains { $0.head == replica.head && !Self.agree($0, replica) }
        }
    }

    var isAtOneHead: Bool { replicas.allSatisfy { $0.head == replicas.first?.head } }

    /// Whether two replicas have the same entries, number of messages (`ord`) and members. They
    /// must if they have the same head, because each entry and each change of members moves the
    /// head.
    private static func agree(_ left: ChatStatus, _ right: ChatStatus) -> Bool {
        left.digest == right.digest && left.ord == right.ord
            && left.membersVersion == right.membersVersion
    }

    /// The result as a sentence.
    ///
    /// - Parameters:
    ///   - voters: the nodes that should have a replica.
    ///   - answering: the nodes that have answered, with the chat or without it.
    func verdict(voters: [NodeID], answering: [NodeID]) -> String {
        guard differing.isEmpty else {
            return "the replicas on \(Diagnosis.names(differing.map(\.node))) differ"
        }
        let missing = voters.filter { !replicas.map(\.node).contains($0) }
        let verb = missing.contains(where: answering.contains) ? "had the chat" : "answered"
        let share = "\(replicas.count) of \(replicas.count + missing.count) replicas \(verb)"
        if replicas.count == 1 {
            return (missing.isEmpty ? "the chat has one replica" : share)
                + ": there is nothing to compare"
        }
        if isAtOneHead {
            return missing.isEmpty ? "all \(replicas.count) replicas agree" : "\(share), and agree"
        }
        let behind = replicas.filter { one in replicas.contains { one.head < $0.head } }
        return (missing.isEmpty ? "" : "\(share); ") + Diagnosis.names(behind.map(\.node))
            + " \(behind.count == 1 ? "is" : "are") behind, and replicas at the same head agree"
    }
}
