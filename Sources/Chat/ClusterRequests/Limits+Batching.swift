public import Base

extension Limits {
    /// From this number of nodes on, a node briefly delays some messages to its peers, so that
    /// several share one frame: typing, marks, receipts, the news that users have connected or
    /// left, and the queries for chat lists and notifications. They go to many peers, so sending
    /// each at once would take many frames.
    public static let batchingNodesMinimum = 6
}
