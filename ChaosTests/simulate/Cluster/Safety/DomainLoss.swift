import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement
import Settings

/// Tests that `clusterctl status` can be trusted. It names the failure domains (nodes, hosts and
/// zones) that must not fail. Near the end of each run, all nodes of one other domain stop at once.
///
/// - *GreenSurvives*: each group finds a leader, and each other node serves. The users of the run
///   can log in, and read and write their chats. New users can register and chat.
struct DomainLoss: Caller {
    /// The time limit for serving again. The sessions of the lost nodes must expire first.
    private static let secondsMaximum: Int64 = 30

    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 5)
        self.world = world
    }

    mutating func run() throws(Violation) {
        let standing = Standing(of: &cluster)
        let (leftOut, tree) = (standing.leftOut, cluster.voters(of: GroupNumbers.coordination))
        if standing.places.count >= 5, tree?.count == 3 { cluster.count(.threeCoordinators) }
        // Prefers a zone. It is the hardest case, and most hosts have only one node.
        let zones = leftOut.filter { $0.domain.kind == .zone }
        let takesZone = !zones.isEmpty && (!cluster.plan.isUneven || random.chance(0.5))
        guard !leftOut.isEmpty else { return cluster.count(.nothingToLose) }
        let (domain, lost) = random.choice(of: takesZone ? zones : leftOut)
        cluster.transcript.record(cluster.now, "\(domain) is lost")
        cluster.count(lost.count > 1 ? .severalNodesLost : .oneNodeLost)
        stop(lost.map(\.index))
        cluster.tally.count("GreenSurvives")
        try wait(seconds: Self.secondsMaximum) { loss in
            loss.obstacle.map { Violation("GreenSurvives", "without \(domain), \($0)") }
        }
        try useOldChats()
        let (one, other) = (try register("after-the-loss"), try register("after-it-too"))
        for _ in 0..<4 {
            let created = try call(.createGroup(with: [other.user]), as: one)
            let chat = try decode(created, ConversationAnswer.init(decoding:)).chat
            _ = try decode(try call(post("still here", to: chat), as: other)) { $0 }
        }
        for node in lost { start(node.index, after: 1) }
    }

    private var obstacle: String? {
        let running = cluster.nodes.filter(\.isUp)
        for group in cluster.growth.groups
        where !running.contains(where: { cluster.leads($0.index, group.id) }) {
            return "\(group.id) has no leader"
        }
        let ids = running.map { NodeID(index: $0.index) }
        for node in running {
            guard let process = node.process.first, process.isReadyForClients,
                process.acceptsClients
            else { return "n\(node.index + 1) serves nobody" }
            guard process.ring.nodes.allSatisfy(ids.contains) else {
                return "n\(node.index + 1) sends clients to a lost node"
            }
        }
        return nil
    }

    /// Each user of the workload reads and writes one old chat in each message group.
    private mutating func useOldChats() throws(Violation) {
        let partitions = cluster.nodes.first(where: \.isUp)?.process.first?.partitions
        for (name, password) in world.workload.credentials {
            let body = ChatRequest.openSession.body(name: name, password: password)
            let answer = try call(Request(ChatRequest.openSession.route, body: body))
            let person = Person(
                name: name, session: try decode(answer, SessionAnswer.init(decoding:)))
            let list = world.workload.history.finalLists.first { $0.user == person.user }
            var rows = SortedMap<ReplicaGroupID, ConversationHead>()
            for row in list?.rows ?? [] {
                if let group = partitions?.group(of: row.chat) { rows[group] = row }
            }
            for row in rows.values { try use(row, as: person) }
        }
    }

    private mutating func use(_ row: ConversationHead, as person: Person) throws(Violation) {
        let read = try call(Request(.read(row.chat, after: row.head)), as: person)
        let head = try decode(read, EntryPage.init(decoding:)).head
        cluster.tally.count("GreenSurvives")
        guard head >= row.head else {
            throw Violation(
                "GreenSurvives", "\(row.chat) has gone back from \(row.head) to \(head)")
        }
        // The user may have been blocked or silenced during the run, so 403 is a valid answer.
        let written = try call(post("still here", to: row.chat), as: person)
        if written.status != 403 { _ = try decode(written) { $0 } }
        cluster.count(.oldChatsServed)
    }
}
