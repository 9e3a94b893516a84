import Raft
import Base

// What happened, one line each.
extension RaftCluster {
    mutating func record(_ line: () -> String) {
        guard transcript != nil else { return }
        transcript?.append(line())
    }

    mutating func record(_ envelope: Envelope, _ suffix: String) {
        record {
            let what =
                switch envelope.content {
                case .message(let message): message.description
                case .snapshot(let state): "snapshot \(state.position)"
                }
            return "\(name(envelope.from)) → \(name(envelope.to)) \(what)\(suffix)"
        }
    }

    mutating func record(_ write: RaftWrite, by node: NodeID) {
        record {
            var line = "\(node) writes \(write.token)"
            if let state = write.hardState {
                line += " \(state.term) vote \(state.vote.map(\.description) ?? "nobody")"
            }
            if !write.entries.isEmpty {
                line += " " + write.entries.map { "\($0.index)@\($0.term)" }.joined(separator: " ")
            }
            return line
        }
    }
}

/// A replica whose disk was never lost is named by its node alone.
func name(_ member: RaftMember) -> String {
    member == m(member.node) || member.replica == .none
        ? member.node.description : member.description
}

func list(_ things: [some CustomStringConvertible]) -> String {
    things.map(\.description).joined(separator: " ")
}

func describe(_ observation: RaftObservation) -> String {
    switch observation {
    case .becameFollower(let leader, let term, let reason):
        "follows \(leader?.description ?? "nobody") in \(term) (\(reason))"
    case .becamePreCandidate(let term): "starts a pre-vote in \(term)"
    case .becameCandidate(let term): "becomes candidate in \(term)"
    case .becameLeader(let term): "leads \(term)"
    case .truncated(let index): "removes \(index) and all after it"
    case .nonsense(let sender): "drops a malformed message of \(sender)"
    case .diverged(let leader, let index):
        "has committed another entry at \(index) than \(leader)"
    case .configurationChanged(let configuration, let index):
        "goes by [\(configuration)] of \(index)"
    case .configurationCommitted(_, let index): "has \(index) committed, a configuration"
    case .removedFromGroup: "is removed from the group"
    case .transferBegan(let node): "transfers leadership to \(node)"
    case .transferEnded(let node, let succeeded):
        succeeded ? "has transferred leadership to \(node)" : "did not transfer to \(node)"
    case .founded(let configuration): "bootstraps the group [\(configuration)]"
    }
}
