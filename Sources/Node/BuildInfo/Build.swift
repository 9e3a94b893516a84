/// What this program was built from.
public enum Build {
    /// The first 12 digits of the Git commit; nil if the build could not ask Git. Changes that were
    /// not committed do not show.
    public static var commit: String? {
        // Inlined, the value would be part of the module's interface, and each commit would
        // recompile the programs.
        @inline(never) get { embeddedCommit.isEmpty ? nil : embeddedCommit }
    }
}
