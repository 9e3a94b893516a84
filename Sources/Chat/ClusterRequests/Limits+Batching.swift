public import Base

extension Limits {
    /// In a cluster with at least this many nodes, the news that users have connected or left, and
    /// the queries for chat lists and notifications, wait briefly, so that several share one frame
    /// between nodes. Each of them goes to many peers, and would otherwise cost a frame for each
    /// peer.
    public static let batchingNodesMinimum = 6
}
