/// What the correspondents have checked. The supervisor adds it up over all seeds.
public enum CheckedCase: String, CaseIterable, Sendable {
    /// Entries that had to show their content, and files that had to be there.
    case liveEntries, liveFiles
    /// Entries that had to be without content, by the chat's setting or by the retention.
    case expiredMessages, expiredEdits, expiredByRetention
    /// Expired messages that an answer of this kind would otherwise have shown.
    case expiredInThreads, expiredInLists, expiredInSearches, expiredInPushes, expiredFiles
    case liveInSearches, liveInPushes
    /// Texts and files that had to be on no disk, and those that had to be on one.
    case goneFromDisks, keptOnDisks
    case threadCounts, threadCountsAfterDeletion, threadCountsAfterExpiry
    case threadPages, pagesWithoutReplies
    case commitRaces, repeatedCommits, repeatedMessages, welcomes
    case keyPackages, lastResorts, repeatedKeyUploads

    /// Each run must reach these, whatever its faults.
    static let required: [CheckedCase] = [
        .liveEntries, .expiredMessages, .goneFromDisks, .keptOnDisks, .threadCounts,
        .pagesWithoutReplies, .commitRaces, .repeatedCommits, .welcomes, .keyPackages,
    ]
}
