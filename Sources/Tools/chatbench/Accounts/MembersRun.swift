import Base
import ChatWire
import ClientCore
import HTTPWire
import SystemIO

/// The owners of group chats remove a member and add it again, as fast as the cluster answers.
struct MembersRun {
    private let cluster: BenchCluster
    /// The users and chats of this run.
    private let population: Population
    /// The `members_version` of each chat. The member who is removed and added is in the chat while
    /// the version is odd.
    private var versions: [UInt64]

    static func measure(
        _ settings: LoadSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> FigureLine {
        var shape = settings
        // Each client owns one group chat, which has 8 further members.
        (shape.chats, shape.audience) = (settings.connections, 8)
        var builder = try PopulationBuilder(cluster, shape, seed: SystemRandom.seed())
        var run = MembersRun(
            cluster: cluster, population: try builder.populate(),
            versions: Array(repeating: 1, count: shape.chats))
        var loop = try ClosedLoop(clientsCount: shape.chats)
        var figures: [String: Double] = [:]
        // The first round is the warm-up, whose figures the second round replaces.
        for seconds in [settings.warmUpSeconds, settings.seconds] {
            let end = SystemClock.instant() + .seconds(seconds)
            figures = try loop.run { (client, response) throws(BenchFailure) in
                if response != nil { try run.check(response, of: client) }
                return SystemClock.instant() < end ? try run.nextChange(of: client) : nil
            }
        }
        figures["longest_turn_us"] = Double(try builder.longestTurnMicroseconds())
        return FigureLine(
            peer: Comparison.ourName, caseName: "members\(shape.chats)", values: figures)
    }

    private func nextChange(of client: Int) throws(BenchFailure) -> PooledCall {
        let conversation = population.conversations[client]
        let owner = population.senders[conversation.sender]
        let member = population.receivers[client % population.receivers.count].user
        let call =
            versions[client].isMultiple(of: 2)
            ? HTTPCall(.putMember(conversation.chat, member), body: "{}", token: owner.token)
            : HTTPCall(.removeMember(conversation.chat, member), token: owner.token)
        return try cluster.call(call, to: owner.home)
    }

    /// Checks that the call has made exactly one change.
    private mutating func check(_ response: HTTPResponse?, of client: Int) throws(BenchFailure) {
        let answer: MemberAnswer = try PopulationBuilder.decode(response, of: "change of members")
        versions[client] += 1
        guard answer.membersVersion == versions[client] else {
            throw .answer(
                "\(population.conversations[client].chat) has members_version"
                    + " \(answer.membersVersion), not \(versions[client])")
        }
    }
}
