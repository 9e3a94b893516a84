public import Base

extension Feature {
    // MARK: Format 3

    /// The file `marks` has the node's copy of the roster. Before, a node knew its peers only from
    /// its configuration file.
    public static let rosterInMarks: Feature = Feature(since: .third)

    // MARK: Format 4

    /// Segments and the file `marks` store the cluster's id, and `marks` also the verdict on a
    /// rolled-back log. Before, only the cluster's name told whose files they were.
    public static let storedClusterID: Feature = Feature(since: .fourth)

    // MARK: Format 5

    /// A node offers the files of a group that it has left to the group's leader, which may lack
    /// them. Before, the node removed them at once.
    public static let lastCopyOffers: Feature = Feature(since: .fifth)

    // MARK: Format 7

    /// Replicas understand `wantAnyRun` and `wantAnyPiece`. Before, they lent only intact runs.
    public static let damagedRunsLent: Feature = Feature(since: .seventh)
}
