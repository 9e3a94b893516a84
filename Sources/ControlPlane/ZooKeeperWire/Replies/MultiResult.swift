public import Base

/// The result of one operation of a multi or multiRead.
public enum MultiResult: Hashable, Sendable {
    /// The result of `create`.
    case created(ZnodePath)
    /// The result of `create2`, `createContainer` and `createTTL`.
    case createdWithStat(ZnodePath, ZnodeStat)
    case deleted
    case dataSet(ZnodeStat)
    case checked
    case data(Bytes?, ZnodeStat)
    case children([Bytes])
    /// The operation succeeded, but was undone because a later one failed. The protocol sends this
    /// as error 0.
    case rolledBack
    /// The operation failed. The operations after it get the error `runtimeInconsistency`.
    case failed(ZooKeeperError)

    /// Returns the results of a multi with `count` operations in which the one at `index` failed.
    ///
    /// - Precondition: `0 <= index < count`.
    public static func failure(
        at index: Int, of count: Int, _ error: ZooKeeperError
    ) -> [MultiResult] {
        invariant(index >= 0 && index < count, "failure at \(index) of \(count)")
        return (0..<count).map {
            $0 < index ? .rolledBack : .failed($0 == index ? error : .runtimeInconsistency)
        }
    }
}
