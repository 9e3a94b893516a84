public import Base
public import Configuration
public import SystemIO

/// What the shell itself reports to operators, such as trouble with sockets or the configuration.
public enum ShellObservation: Loggable, Sendable {
    case startFailed(reason: String)
    /// The process may open fewer descriptors than the configured number of connections needs.
    case descriptorsLimited(to: Int, needed: Int, connections: Int)
    /// The process may open `limit` file descriptors, and `clients` of them are for clients.
    case descriptorsFound(limit: Int, clients: Int)
    /// `nodesCount` nodes share this host, and `processors` are this one's share.
    case configurationRead(path: String, nodesCount: Int, processors: Int)
    /// The descriptors for connections of this kind are used up.
    case connectionRefused(NodePort, limit: Int)
    case acceptFailed(SystemCallFailure)
    /// The process cannot read how much of the machine's resources it uses.
    case usageUnreadable(SystemCallFailure)
    /// The configuration file was read again. The settings in `changed` take effect at once, and
    /// those in `postponed` at the next start.
    case reloaded(path: String, changed: [String], postponed: [String])
    case reloadFailed(reason: String)
    /// The reloaded configuration has another section `tls`, which applies only at the next start.
    case tlsPostponed
    case tlsFailed(NodePort, address: String, reason: String)
    /// A ZooKeeper client has connected from outside the trusted networks.
    case coordinationUntrusted(host: String)
    case certificatesReloaded
    case certificatesUnusable(reason: String)
    /// With its configuration, secrets or certificates as they are now on the disk, the node would
    /// not start again, or could not rejoin its cluster.
    case restartEndangered(reason: String)
    /// At its start, the node has found a probable mistake in its secret files, such as a blank
    /// around a password, or a token key that it must ignore. It starts anyway.
    case secretWarning(reason: String)
    /// The host name of a peer could not be resolved.
    case nameUnknown(NodeID, reason: String)
    /// The host name of a seed, an address at which a node first contacts the cluster, could not be
    /// resolved.
    case seedUnknown(reason: String)
    /// A password could not be hashed.
    case hashingFailed(reason: String)
    /// The public keys of an issuer (an identity provider) could not be read, or none is usable.
    case keysUnread(issuer: String, reason: String)
    /// An issuer did not exchange the authorization code of an OpenID Connect log-in for a token.
    case codeUnexchanged(issuer: String, reason: String)
    /// An iteration of the event loop took this much CPU time. `doing` has only fixed words, routes
    /// and numbers, and nothing that a client has sent.
    case slowTurn(milliseconds: Int64, doing: String)
    /// The process ends at once.
    case halted(reason: String)
    /// The process starts this program again.
    case restarting
    case stopped

    public var logLine: LogLine {
        switch self {
        case .startFailed(let reason):
            .error("node.failed_start", "cannot start: \(reason)", .reason(reason))
        case .descriptorsLimited(let limit, let needed, let connections):
            .warn(
                "node.limited_descriptors",
                "this process may open \(limit) descriptors, but connectionsMaximum \(connections)"
                    + " needs \(needed): raise the limit (ulimit -n, LimitNOFILE)", .count(limit))
        case .configurationRead(let path, let nodesCount, let processors):
            .info(
                "node.read_configuration",
                "read \(path); nodes on this host: \(nodesCount), processors for this one:"
                    + " \(processors)", .count(nodesCount))
        case .descriptorsFound(let limit, let clients):
            .info(
                "node.found_descriptor_limit",
                "this process may open \(limit) descriptors, \(clients) of them for clients",
                .count(limit))
        case .connectionRefused(let port, let limit):
            .warn(
                "node.rejected_connection",
                port == .peer || port == .admin
                    ? "rejected a connection: the \(port) port has as many as it takes, in all or"
                        + " from one host"
                    : "rejected a connection: too many are open for \(limit) descriptors"
            ).oncePerMinute
        case .acceptFailed(let failure):
            .warn(
                "node.failed_accept", "cannot accept connections: \(failure)",
                .reason("\(failure)")
            ).oncePerMinute
        case .usageUnreadable(let failure):
            .warn(
                "node.failed_reading_usage", "cannot read this process's usage: \(failure)",
                .reason("\(failure)")
            ).oncePerMinute
        case .reloaded(let path, let changed, let postponed):
            .info(
                "node.reloaded_configuration",
                "read \(path) again: " + Self.effect(of: changed, postponed: postponed),
                .count(changed.count))
        case .reloadFailed(let reason):
            .error(
                "node.failed_reload",
                "the configuration stays as it was, because the file cannot be used: \(reason)",
                .reason(reason))
        case .tlsPostponed:
            .warn("node.postponed_tls", "the section tls will change at the next start")
        case .tlsFailed(let port, let address, let reason):
            .warn(
                port == .peer ? "node.failed_peer_tls" : "node.failed_tls",
                "closed a \(port.rawValue) connection with \(address): \(reason)", .reason(reason)
            ).oncePerMinute
        case .coordinationUntrusted(let host):
            .warn(
                "node.rejected_untrusted",
                "closed a coordination connection from \(host): to let that machine in, add its"
                    + " address to \"trustedNetworks\""
            ).oncePerMinute
        case .certificatesReloaded: .info("node.reloaded_certificates", "read the new certificates")
        case .certificatesUnusable(let reason):
            .error(
                "node.failed_certificates", "the old certificates stay in use: \(reason)",
                .reason(reason))
        case .restartEndangered(let reason):
            .error(
                "node.found_restart_obstacle", "a restart would fail: \(reason)", .reason(reason))
        case .secretWarning(let reason): .warn("node.doubted_secret", "\(reason)", .reason(reason))
        case .seedUnknown(let reason):
            .warn(
                "node.failed_seed_lookup", "cannot find the address of a seed: \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .nameUnknown(let node, let reason):
            .warn(
                "node.failed_lookup", "cannot find the address of \(node): \(reason)", .peer(node),
                .reason(reason)
            ).oncePerMinute
        case .codeUnexchanged(let issuer, let reason):
            .warn(
                "node.failed_issuer_code", "cannot exchange a code at issuer \(issuer): \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .keysUnread(let issuer, let reason):
            .warn(
                "node.failed_issuer_keys", "cannot read the keys of issuer \(issuer): \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .hashingFailed(let reason):
            .error(
                "node.failed_hashing",
                "cannot hash a password; libcrypt lacks the memory or the method: \(reason)",
                .reason(reason)
            ).oncePerMinute
        case .slowTurn(let milliseconds, let doing):
            .warn(
                "node.detected_slow_iteration",
                "an iteration of the event loop took \(milliseconds) ms of CPU time: \(doing)",
                .milliseconds(milliseconds), .reason(doing)
            ).oncePerMinute
        case .halted(let reason): .error("node.halted", "halting: \(reason)", .reason(reason))
        case .restarting: .info("node.restarting", "starting again")
        case .stopped: .info("node.stopped", "stopped")
        }
    }

    private static func effect(of changed: [String], postponed: [String]) -> String {
        func names(_ keys: [String]) -> String { keys.joined(separator: ", ") }
        var parts: [String] = []
        if !changed.isEmpty { parts.append("\(names(changed)) changed") }
        if !postponed.isEmpty { parts.append("\(names(postponed)) will change at the next start") }
        return parts.isEmpty ? "no setting has changed" : parts.joined(separator: "; ")
    }
}
