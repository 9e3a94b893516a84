import Base
import ClusterNode
import FaultTesting
import Gateway
import Settings

/// What `Thefts` have done, and what the nodes have sent to their mailboxes, sockets and phones.
struct TheftLedger: Sendable {
    fileprivate struct Socket: Sendable {
        var wire: SceneSocket
        let logIn: Thefts.LogIn
        let process: UInt32
    }

    static let issuer = IssuerSettings(
        name: "provider", identifier: "https://provider.invalid", audiences: ["rookery"],
        keys: .file("unused"))

    var history = AccountHistory()
    /// The codes that the nodes have sent by mail, each with the kind of its hook event.
    private(set) var codes: [(kind: String, user: UserID, code: String)] = []
    fileprivate var sockets = SortedMap<ConnectionID, Socket>()

    /// Adds an issuer, and a hook that stands in for the mail server and for the push service.
    static func prepare(_ settings: inout NodeSettings) {
        settings.issuers = [issuer]
        settings.hooks = SimulatedHook.settings(for: HookSettings.kinds)
    }

    /// Records the mails and notifications in a request to the hook. They count whatever the hook
    /// answers, because they have left the node.
    mutating func record(_ events: [JSONValue], at now: WorldTime) {
        for event in events {
            guard let user = event["user"]?.string.flatMap(UserID.init(digits:)) else { continue }
            if let code = event["code"]?.string {
                let address: String = event["email"]?.string ?? ""
                codes.append((event["kind"]?.string ?? "", user, code))
                history.deliveries.append(.init(.mail(code: code, to: address), for: user, at: now))
            } else if let token = event["token"]?.string, let text = event["entry"]?["text"]?.string
            {
                history.deliveries.append(
                    .init(.push(text: text, token: token), for: user, at: now))
            }
        }
    }
}

/// The WebSockets of `Thefts`. Like their calls, these reach a node without the network.
extension SimulatedCluster {
    mutating func openTheftSocket(of logIn: Thefts.LogIn, to node: Int) {
        guard let connection = connectDirectly(to: node, isAdmin: false) else { return }
        thefts.sockets[connection] = TheftLedger.Socket(
            wire: SceneSocket(connection, to: node), logIn: logIn,
            process: nodes[node].processNumber)
        notify(node, .clientReceived(connection, SceneSocket.upgradeRequest))
    }

    mutating func closeTheftSockets() {
        for (connection, socket) in exchange(&thefts.sockets, with: SortedMap())
        where isCurrentProcess(socket.wire.node, socket.process) {
            notify(socket.wire.node, .clientClosed(connection))
        }
    }

    mutating func receiveForTheftSocket(_ bytes: Bytes, over connection: ConnectionID) {
        guard var socket = thefts.sockets[connection] else { return }
        let (wasUpgraded, logIn) = (socket.wire.isUpgraded, socket.logIn)
        do {
            for text in try socket.wire.receive(bytes).compactMap({ $0["text"]?.string }) {
                thefts.history.deliveries.append(
                    AccountDelivery(.frame(text: text, logIn: logIn.id), for: logIn.user, at: now))
            }
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "a frame for a thief: \(error)"))
        }
        thefts.sockets[connection] = socket
        guard socket.wire.isUpgraded, !wasUpgraded else { return }
        let hello: JSONValue = ["op": "hello", "id": 1, "token": .string(logIn.token)]
        notify(socket.wire.node, .clientReceived(connection, SceneSocket.encode(hello)))
    }
}
