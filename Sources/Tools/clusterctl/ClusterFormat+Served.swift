import Base

extension ClusterFormat {
    /// Refuses a cluster that has not reached `oldestServed`. Its nodes would ignore fields that
    /// they do not know, so a command could seem to succeed and yet do something else.
    func requireServed() throws(ControlFailure) {
        guard self < .oldestServed else { return }
        throw .bad(
            "the cluster writes format \(digits), and this command needs format"
                + " \(Self.oldestServed.digits) or later: upgrade the cluster first (old_format)")
    }
}
