/// The checkout that the tests were built from.
public enum Repository {
    private static let root = #filePath.split(separator: "/", omittingEmptySubsequences: false)
        .dropLast(4).joined(separator: "/")

    /// The absolute path of a file or folder, given its path from the folder of `Package.swift`.
    public static func path(_ relativePath: String) -> String { root + "/" + relativePath }
}
