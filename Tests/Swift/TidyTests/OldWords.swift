/// Words that a standard term has replaced; `Sources/Glossary.md` defines the terms.
enum OldWords {
    private static let replacements: [(old: [String], new: String)] = [
        (["Toolbox", "Vocabulary", "ReplicatedState"], "Base"),
        (["WebSocketWire"], "HTTPWire"), (["PeerWire"], "Peering"),
        (["NodeRuntime"], "chatnode"), (["ChaosHarness"], "chaos"),
        (["RaftSimulation", "LogSimulation", "VirtualWorld", "HistoryChecking"], "simulate"),
        (["house", "rooms"], "project, modules"), (["wing", "wings"], "kind"),
        (["door", "doors"], "program, port, listener or endpoint"),
        (["founder", "founders", "Founding"], "initial voters, bootstrap"),
        (["reign", "reigns"], "term, leader epoch"), (["Letter", "ReplicaLetter"], "envelope"),
        (["courier", "OutboxCourier"], "dispatcher"), (["errand", "errands", "Errand"], "request"),
        (["desk", "desks"], "the component's name"), (["asker", "Asker"], "request context"),
        (["guest", "guests"], "client whose home node is another one"),
        (["patience"], "timeout or delay"),
        (["whoever", "whosoever"], "the thing that acts"),
        (["ReplicaReply", "RoutedReply", "RouteOutcome"], "RequestResult"),
        (["GatewayQuestion", "GatewayAnswer"], "ClusterRequest, ClusterResponse"),
        (["MessageNews", "MessageEffect"], "AppliedChange, DeliveryEvent"),
        (["ClusterDoor", "CoordinationDoor"], "AdminEndpoints, CoordinationListener"),
    ]
    private static let terms: [String: String] = replacements.reduce(into: [:]) { terms, row in
        for old in row.old { terms[old] = row.new }
    }

    static func findings(path: String, lines: [String]) -> [Finding] {
        lines.enumerated().flatMap { index, line in
            CallRules.words(of: line).compactMap { word in
                terms[word].map {
                    Finding(path: path, line: index + 1, rule: "\"\(word)\" is now: \($0)")
                }
            }
        }
    }
}
