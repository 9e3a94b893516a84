import Base

/// An operator installs the package before the nodes restart, so `status`, `upgrade` and `backup`
/// work with a cluster in any format.
extension ClusterFormat {
    /// Throws if this format is older than `oldestServed`, the format of the previous release. The
    /// nodes of such a cluster would ignore fields that they do not know, so a command could seem
    /// to succeed and yet do something else.
    func requireServed() throws(ControlFailure) {
        guard self < .oldestServed else { return }
        throw .bad(
            "the cluster writes format \(digits), and this command needs format"
                + " \(Self.oldestServed.digits) or later: upgrade the cluster first (old_format)")
    }
}
