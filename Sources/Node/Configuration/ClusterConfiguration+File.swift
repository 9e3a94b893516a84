extension ClusterConfiguration {
    static let fileBytesMaximum = 1 << 20

    /// Reads a configuration file.
    ///
    /// Relative paths in the file start from the directory that contains it. If `path` is a
    /// symbolic link, that is the directory of its target, unless the data or secret directories
    /// exist beside the link, where earlier versions looked for them. `~` is the home directory, in
    /// `path` and in the file.
    ///
    /// - Throws: all errors in the file at once. Start nothing then.
    public static func load(_ path: String) throws(ConfigurationFailure) -> ClusterConfiguration {
        let paths = PathResolver.current
        let named = paths.resolve(path)
        // Let the kernel resolve the path, because `..` after a symbolic link cannot be resolved as
        // text.
        let target = FileAccess.target(of: paths.expandingHome(path)) ?? named
        let bytes: [UInt8]
        do throws(FileAccess.Failure) {
            bytes = try FileAccess.read(target, bytesMaximum: fileBytesMaximum)
        } catch {
            throw ConfigurationFailure(file: path, error.message)
        }
        func read(beside file: String) throws(ConfigurationFailure) -> ClusterConfiguration {
            try ConfigurationReader.read(
                bytes, file: path, paths: .starting(at: Path.folder(of: file)))
        }
        let besideTarget = try read(beside: target)
        guard target != named else { return besideTarget }
        let besideLink = try read(beside: named)
        let hasDataBesideLink = zip(besideLink.directories, besideTarget.directories).contains {
            FileAccess.exists($0) && FileAccess.target(of: $0) != FileAccess.target(of: $1)
        }
        return hasDataBesideLink ? besideLink : besideTarget
    }

    private var directories: [String] { [secretDirectory] + nodes.map(\.dataDirectory) }

    /// Reads a configuration from bytes, as if they were the file `file` in `folder`.
    public static func read(
        _ bytes: [UInt8], file: String, folder: String
    ) throws(ConfigurationFailure) -> ClusterConfiguration {
        try ConfigurationReader.read(bytes, file: file, paths: PathResolver(folder: folder))
    }
}
