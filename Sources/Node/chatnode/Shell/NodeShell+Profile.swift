import Base
import ClusterNode
import Configuration

/// Tells the `TurnProfile` what the event loop is doing.
extension NodeShell {
    func beginStep(_ activity: TurnProfile.Activity, at now: Instant) {
        profile.begin(activity, at: now) { Self.lastCall(of: &self.node, since: $0) }
    }

    /// Takes the node by reference, so that it is not copied.
    private static func lastCall(of node: inout NodeInstance, since start: Instant) -> String? {
        node.lastCall(since: start)
    }
}

extension TurnProfile.Activity {
    /// For bytes that have arrived on this port.
    init(reading port: NodePort) {
        switch port {
        case .client: self = .clients
        case .coordination: self = .zooKeeperClients
        case .admin: self = .operators
        case .peer: self = .peers
        }
    }

    init(handling event: NodeEvent) {
        switch event {
        case .clientReceived, .overdueClientReceived, .clientBacklog, .overloadChanged:
            self = .clients
        case .clientConnected, .coordinationClientConnected, .clientDistrusted, .clientHalfClosed,
            .clientClosed, .peerAccepted, .peerDialled, .peerDialFailed, .peerFailedTLS,
            .peerRefusedKey, .peerClosed:
            self = .connections
        case .peerReceived, .peerBacklog: self = .peers
        case .storageCompleted, .storageOutOfSpace, .storageFailed: self = .disk
        case .workCompleted: self = .workers
        case .vitalsMeasured, .sampleRequested, .diskMeasured, .diskProgressed: self = .monitoring
        case .seedResolved, .settingsReloaded, .shutdownRequested: self = .other
        }
    }
}
