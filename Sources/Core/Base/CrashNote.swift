// Only Linux has the C module. Tests define `PORTABLE` to build as for other systems.
#if os(Linux) && !PORTABLE
    private import CSystem
#endif

/// Tells the crash report which log entry this thread is applying.
///
/// An entry that traps does so on every voter, and again at each start. The operator needs its
/// group, index and era to halt the group. Only the signal handler reads the note, so it changes no
/// result.
public enum CrashNote {
    public static func applying(_ index: LogIndex, of group: ReplicaGroupID, in era: Era) {
        #if os(Linux) && !PORTABLE
            csystem_set_applying(UInt64(group.rawValue), index.rawValue, UInt64(era.rawValue))
        #endif
    }

    public static func clear() {
        #if os(Linux) && !PORTABLE
            csystem_set_applying(0, 0, 0)
        #endif
    }
}
