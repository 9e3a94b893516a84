/// Damage of data that was written and synced.
public enum DiskDamage: String, CaseIterable, Sendable {
    case flippedBit
    /// A sector reads as zeros.
    case zeroedSector
    /// Reading a sector fails.
    case unreadableSector
    /// The disk reported a sync without storing the write.
    case lostWrite
    /// Another write went to the place of this one.
    case misdirectedWrite
}
