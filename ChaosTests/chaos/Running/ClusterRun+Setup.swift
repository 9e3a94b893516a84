import Base
import ChatWire
import ClientCore
import HTTPWire
import SystemIO

// Creates users, chats and devices before faults are injected.
extension ClusterRun {
    private static let password = Bytes("correct horse battery staple")
    private static let groupsCount = 8
    private static let groupMembersCount = 6

    /// Spreads the requests of the setup over the nodes.
    private func node(_ index: Int) -> SocketAddress { nodes[index % nodes.count].files.clients }

    /// - Parameter later: nodes that the devices also know, although they do not run yet.
    func createUsers(knowing later: [ClusterFiles.Node] = []) throws(ChaosFailure) {
        let names = (0..<load.connectionsCount).map { "chaos\($0)" }
        let registrations = names.enumerated().map { index, name in
            let request = UserRequest(name: name, password: Self.password)
            return NodeRequest(.createUser(request), to: node(index))
        }
        for answer in try turns.ask(registrations, "register users") {
            // An attempt that was answered with 503 may have created the user.
            guard answer.status == 201 || answer.status == 409 else {
                throw .answered("register users: \(answer.status) \(answer.body.text ?? "")")
            }
        }
        let logIns = names.enumerated().map { index, name in
            let request = SessionRequest(name: name, password: Self.password)
            return NodeRequest(.openSession(request), to: node(index))
        }
        let sessions = try turns.ask(logIns, "log users in", as: SessionAnswer.self)
        let homes = try homes(of: sessions.map(\.token))
        let addresses = (nodes.map(\.files) + later).map {
            ServerAddress(host: $0.clients.host, port: $0.clients.port)
        }
        for (index, session) in sessions.enumerated() {
            let settings = Device.settings(addresses, home: homes[index], token: session.token)
            let client = ChatClientInstance(settings: settings, seed: random.next())
            devices.append(Device(user: session.user, token: session.token, client: client))
        }
    }

    /// The home node of each user.
    private func homes(of tokens: [Bytes]) throws(ChaosFailure) -> [ServerAddress?] {
        let requests = tokens.enumerated().map { index, token in
            NodeRequest(HTTPCall(.gateway, token: token), to: node(index))
        }
        return try turns.ask(requests, "find homes", as: HomeNodeAnswer.self).map {
            ServerAddress(url: $0.url)
        }
    }

    /// Creates pairs, small groups, and one large group with `largestChatMembersCount` members.
    func createChats() throws(ChaosFailure) {
        var plans: [(request: ConversationRequest, members: [Int])] = []
        for first in stride(from: 0, to: devices.count - 1, by: 2) {
            plans.append((.direct(with: devices[first + 1].user), [first, first + 1]))
        }
        for number in 0..<Self.groupsCount {
            var people = Array(devices.indices)
            people.shuffle(using: &random)
            plans.append(group("group \(number)", Array(people.prefix(Self.groupMembersCount))))
        }
        plans.append(group("largest", Array(devices.indices.prefix(load.largestChatMembersCount))))
        let requests = plans.enumerated().map { index, plan in
            let token = devices[plan.members[0]].token
            return NodeRequest(.createChat(plan.request, token: token), to: node(index))
        }
        let answers = try turns.ask(requests, "open chats", as: ConversationAnswer.self)
        for (plan, answer) in zip(plans, answers) {
            members[answer.chat] = plan.members
            for device in plan.members { devices[device].chats.append(answer.chat) }
        }
        log("\(devices.count) users, \(members.count) chats")
    }

    private func group(
        _ title: String, _ people: [Int]
    ) -> (request: ConversationRequest, members: [Int]) {
        // The user who creates a group is a member.
        let others = people.dropFirst().map { devices[$0].user }
        return (.group(GroupRequest(title: title, members: others)), people)
    }

    func connectDevices() throws(ChaosFailure) {
        for device in devices.indices {
            var directives: [ChatClientDirective] = []
            devices[device].client.start(at: SystemClock.now(), into: &directives)
            perform(directives, of: device)
            schedule(device)
        }
        try turns.wait(for: "all devices are connected") {
            areAllCaughtUp
        }
        log("\(devices.count) devices are connected")
    }
}
