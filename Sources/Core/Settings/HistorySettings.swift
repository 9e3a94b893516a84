/// The settings of history files. The code calls such a file a run, like a sorted run of an LSM
/// tree.
public struct HistorySettings: Hashable, Sendable {
    /// History files are not merged if the result would be larger than this.
    public var runBytesMaximum = 4 << 30
    /// Bytes that merging writes in a second.
    public var mergeBytesPerSecondMaximum = 40 << 20
    /// Bytes that a scrub reads in a second.
    public var scrubBytesPerSecondMaximum = 4 << 20
    /// The interval between the starts of two scrubs.
    public var scrubInterval: Duration = .seconds(14 * 24 * 60 * 60)
    /// How long deleted texts may stay in history files before these are rewritten.
    public var purgeDelay: Duration = .seconds(30 * 24 * 60 * 60)
    /// How long an attachment is kept after it was uploaded or sent, if nothing refers to it.
    public var unusedAttachmentLifetime: Duration = .seconds(24 * 60 * 60)
    /// Memory for caching the directories (block indexes) of history files.
    public var directoryBytesMaximum = 64 << 20
    /// Bytes that a worker writes, merges or checks in one step.
    public var stepBytes = 1 << 20
    /// How long a replica waits for another replica's answer about a history file.
    public var answerTimeout: Duration = .seconds(2)

    // The settings below belong to the file format, so that all nodes make the same files. Only
    // tests change them.

    /// How many neighbouring history files are merged into one.
    public var runsMerged = 8
    /// The most bytes of a block, the unit that has one checksum. A block holds whole chunks of a
    /// chat's entries, so a block with a single large chunk may exceed this.
    public var blockBytes = 16 << 10
    /// A file's directory is stored in pages. This is the number of blocks that one page lists.
    public var pageBlocks = 64

    public init() {}
}
