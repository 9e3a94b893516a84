/// Makes the paths that operators write absolute.
public struct PathResolver: Sendable {
    /// Where relative paths start.
    let folder: String
    /// What `~` stands for at the start of a path; nil if it is an ordinary name.
    var home: String?

    /// For paths on the command line.
    public static var current: PathResolver { .starting(at: FileAccess.currentFolder()) }

    /// A resolver for paths that start at `folder`. If that folder has a directory named `~`, the
    /// name is not expanded. Earlier versions did not expand it, and so may have stored data there.
    static func starting(at folder: String) -> PathResolver {
        let isName = FileAccess.exists(Path.join(folder, "~"))
        return PathResolver(folder: folder, home: isName ? nil : FileAccess.homeFolder())
    }

    public func resolve(_ path: String) -> String { Path.join(folder, expandingHome(path)) }

    func expandingHome(_ path: String) -> String {
        guard let home, path == "~" || path.hasPrefix("~/") else { return path }
        return home + path.dropFirst()
    }
}
