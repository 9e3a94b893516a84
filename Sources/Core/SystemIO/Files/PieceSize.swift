/// How much of a large file is written between two syncs.
///
/// Small pieces keep a large file from delaying other syncs. But on some disks each sync takes a
/// second whatever its size, and a log segment of 32 MiB would then take half a minute in pieces of
/// 1 MiB. So the piece size doubles while syncs are slow and larger pieces make them no slower. On
/// a disk that lacks bandwidth, larger pieces do take longer, so the pieces stay small.
package struct PieceSize {
    /// A healthy disk writes this much in a few milliseconds.
    static let bytesMinimum = 1 << 20
    private static let bytesMaximum = 32 << 20
    private static let slowSync: Duration = .milliseconds(100)

    package private(set) var bytes = bytesMinimum
    /// The duration of the last sync of a piece of the smallest size.
    private var baseline: Duration = .zero

    package init() {}

    package mutating func adapt(toSyncOf time: Duration) {
        if bytes == Self.bytesMinimum { baseline = time }
        let grows = time > Self.slowSync && time < baseline * 3 / 2
        bytes = grows ? min(bytes * 2, Self.bytesMaximum) : max(bytes / 2, Self.bytesMinimum)
    }
}
