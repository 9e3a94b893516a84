import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import Settings

/// A limit that the gateway checks itself. Limits on the rates of requests are in `RateLimit`.
enum GatewayLimit: Sendable {
    case connections
    case connectionsPerAddress
    case sessionsPerUser
    /// One user's long-polling sessions.
    case polledSessions(maximum: Int)
    /// New sessions in a second.
    case admissions
    case waitingRequests
    case passwordJobs
    /// Log-ins with an identity provider's token (an assertion) that wait for a worker.
    case signatureChecks(maximum: Int)
    /// The size of a request without a token, while too many such requests are large.
    case anonymousBytes(maximum: Int)
    /// The time that a WebSocket has for its first frame.
    case helloTime

    /// The error for a client that has reached the limit.
    func report(_ settings: GatewaySettings) -> ErrorReport {
        let message = reached(settings).description
        switch self {
        case .connectionsPerAddress, .sessionsPerUser: return ErrorReport(.rateLimited, message)
        case .helloTime: return ErrorReport(.unauthenticated, message)
        case .connections, .polledSessions, .admissions, .waitingRequests, .passwordJobs,
            .signatureChecks, .anonymousBytes:
            var report = ErrorReport(GatewayFailure.overloaded)
            report.message = message
            return report
        }
    }

    private func reached(_ settings: GatewaySettings) -> ReachedLimit {
        switch self {
        case .connections:
            ReachedLimit(
                of: .node, settings.connectionsMaximum, "connections",
                setting: "gateway.connectionsMaximum")
        case .connectionsPerAddress:
            ReachedLimit(
                of: .address, settings.connectionsPerAddressMaximum, "connections",
                setting: "gateway.connectionsPerAddressMaximum")
        case .sessionsPerUser:
            ReachedLimit(
                of: .caller, settings.sessionsPerUserMaximum, "sessions on this node",
                setting: "gateway.sessionsPerUserMaximum")
        case .polledSessions(let maximum):
            ReachedLimit(of: .caller, maximum, "polled sessions on this node")
        case .admissions:
            ReachedLimit(
                of: .node, settings.admissionsPerSecondMaximum,
                "new sessions a second, \(settings.admissionsBurst) at once",
                setting: "gateway.admissionsPerSecondMaximum")
        case .waitingRequests:
            ReachedLimit(
                of: .connection, settings.waitingMaximum, "waiting requests",
                setting: "gateway.waitingMaximum")
        case .passwordJobs:
            ReachedLimit(
                of: .node, settings.passwordJobsMaximum, "passwords that wait to be hashed",
                setting: "gateway.passwordJobsMaximum")
        case .signatureChecks(let maximum):
            ReachedLimit(of: .node, maximum, "assertions that wait to be checked")
        case .anonymousBytes(let maximum):
            ReachedLimit(of: .request, maximum, "bytes without a token while the node is busy")
        case .helloTime:
            ReachedLimit(
                of: .connection, Int(settings.helloTimeout.nanoseconds / 1_000_000),
                "ms until hello", setting: "gateway.helloTimeoutMilliseconds")
        }
    }
}
