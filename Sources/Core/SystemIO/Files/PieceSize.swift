/// How much of a large file is written between two syncs.
///
/// If each sync takes a second whatever its size, small pieces make one segment of the log take
/// half a minute. So pieces double while syncs are slow and do not get slower. On a disk that lacks
/// bandwidth they do get slower, and the pieces stay small.
package struct PieceSize {
    /// A sound disk writes this much in a few milliseconds.
    static let bytesMinimum = 1 << 20
    private static let bytesMaximum = 32 << 20
    private static let slowSync: Duration = .milliseconds(100)

    package private(set) var bytes = bytesMinimum
    /// The last sync of a piece of the smallest size.
    private var baseline: Duration = .zero

    package init() {}

    package mutating func adapt(toSyncOf time: Duration) {
        if bytes == Self.bytesMinimum { baseline = time }
        let grows = time > Self.slowSync && time < baseline * 3 / 2
        bytes = grows ? min(bytes * 2, Self.bytesMaximum) : max(bytes / 2, Self.bytesMinimum)
    }
}
