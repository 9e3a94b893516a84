public import Base

extension Limits {
    /// From this size on, changes of sessions and the queries of chat lists and notifications wait
    /// to share frames. Each of them goes to many peers, and would otherwise cost a frame for each.
    public static let batchingNodesMinimum = 6
}
