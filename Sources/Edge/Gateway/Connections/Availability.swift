import Base
import ChatWire
import ClientOperations
import ClusterRequests
import HTTPWire
import Settings

/// Whether the node takes new clients, and what it tells them and load balancers about that.
struct Availability: Sendable {
    var isNodeReady = false
    /// Whether the node is fenced: it cannot confirm its registration with the coordination group,
    /// and may be cut off from the cluster.
    var isFenced = false
    /// Whether the node is stopping, and sends its clients to other nodes.
    private(set) var isDraining = false
    /// How long it takes at least to send all clients away.
    private(set) var drainDuration = Duration.zero

    /// Whether new clients are rejected.
    var refusesAll: Bool { isDraining || isFenced }

    /// The error for a client that connects while the node stops.
    var stoppingReport: ErrorReport {
        var report = ErrorReport(isFenced ? GatewayFailure.noQuorum : .notReady)
        if !isFenced { report.message = "the server is stopping" }
        return report
    }

    /// Call this before `scheduleDrain`, so that responses sent between the two calls already close
    /// their connections.
    mutating func beginDrain() { isDraining = true }

    mutating func scheduleDrain(sessionsCount: Int, _ settings: GatewaySettings) -> DrainSchedule {
        let schedule = DrainSchedule(of: sessionsCount, settings)
        drainDuration = schedule.minimumDuration
        return schedule
    }

    /// The answer to a load balancer's or a monitor's check; nil for other requests.
    func answer(toProbe request: HTTPRequest) -> OperationResult? {
        guard request.method == .get || request.method == .head else { return nil }
        return switch request.path {
        case "/healthz": .body(status: 200, #"{"status":"alive"}"#)
        // `/readyz?replicas=whole` asks whether the node's replicas have caught up, which only the
        // admin port can answer. Ignoring the parameter would report "ready", and a tool that
        // replaces machines one by one could go on too early.
        case "/readyz" where request.target.queryItems.contains { $0.name == "replicas" }:
            .refused(.invalidField("replicas", "is for the admin port"))
        case "/readyz" where isNodeReady && !refusesAll: .body(status: 200, #"{"status":"ready"}"#)
        case "/readyz": .refused(ErrorReport(GatewayFailure.notReady))
        default: nil
        }
    }
}
