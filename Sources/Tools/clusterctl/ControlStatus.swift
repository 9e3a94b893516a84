/// The exit status of `clusterctl`.
public enum ControlStatus: Int32, Hashable, Sendable {
    /// The request succeeded and found no problem.
    case good = 0
    /// Something is down, missing or different, or the request was rejected.
    case bad = 1
    /// The arguments, the configuration or the secrets are wrong.
    case usage = 2
    /// No node answered.
    case unreachable = 3
}
