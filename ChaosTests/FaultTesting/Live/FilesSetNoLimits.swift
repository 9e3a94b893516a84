/// Checks that a running cluster keeps its limits when a node restarts with other limits in its
/// configuration file.
public enum FilesSetNoLimits {
    /// It is also a violation if the cluster does not show the limit, since it could then have any
    /// value.
    ///
    /// - Parameter valueInFile: a value that no operator has set.
    public static func violation(of key: String, inForce value: Int64?, valueInFile: Int64)
        -> Violation?
    {
        guard value == nil || value == valueInFile else { return nil }
        let what = value == nil ? "is not among the cluster's settings" : "came from a node's file"
        return Violation("FilesSetNoLimits", "\(key) \(what)")
    }
}
