import CSystem

/// The memory that this process allocates.
public enum ProcessHeap {
    /// Returns free pages to the system. By itself, the C library keeps those between used ones.
    public static func trim() { _ = malloc_trim(0) }
}
