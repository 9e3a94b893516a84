public import Base
import SystemIO

/// The configuration file with which one node runs.
///
/// All nodes of a machine start with the same path, so that one systemd unit serves them all. That
/// is the *common* file. A node that has joined later is missing from it, and has its own file
/// beside it, such as `n7.json5`.
public struct NodeFile: Sendable {
    private static let ending = ".json5"

    public let path: String
    /// The configuration that was read. It lacks the node if neither file names it.
    public let configuration: ClusterConfiguration

    /// Reads `commonPath`, and then the node's own file if the common one does not name the node.
    public init(of node: NodeID, startingAt commonPath: String) throws(ConfigurationFailure) {
        let common = try ClusterConfiguration.load(commonPath)
        let ownPath = Self.ownPath(of: node, in: Self.folder(of: commonPath))
        guard common.node(node) == nil, FileAccess.exists(ownPath) else {
            (path, configuration) = (commonPath, common)
            return
        }
        (path, configuration) = (ownPath, try ClusterConfiguration.load(ownPath))
        guard configuration.cluster == common.cluster else {
            throw ConfigurationFailure(
                file: ownPath,
                "names the cluster \(configuration.cluster), but \(commonPath) names"
                    + " \(common.cluster)")
        }
    }

    /// Writes a node's own file, unless it exists.
    ///
    /// - Parameter folder: an absolute path.
    /// - Returns: the file's path, and whether the file is new.
    public static func create(
        _ text: String, for node: NodeID, in folder: String
    ) throws(ConfigurationFailure) -> (path: String, isNew: Bool) {
        let path = ownPath(of: node, in: folder)
        guard !FileAccess.exists(path) else { return (path, false) }
        do throws(FileAccess.Failure) {
            try FileAccess.createFolder(folder)
            try FileAccess.createPrivate(path, Array(text.utf8))
        } catch {
            throw ConfigurationFailure(file: path, error.message)
        }
        return (path, true)
    }

    /// The number of this cluster's nodes that have `host`, in the common file and in the nodes'
    /// own files beside it.
    public func nodesCount(on host: String, startingAt commonPath: String) -> Int {
        let paths = [commonPath] + Self.ownPaths(in: Self.folder(of: commonPath))
        let nodes = configuration.nodes + paths.filter { $0 != path }.flatMap(nodes(in:))
        return Set(nodes.filter { $0.host == host }.map(\.id)).count
    }

    private func nodes(in path: String) -> [NodeConfiguration] {
        do throws(ConfigurationFailure) {
            let other = try ClusterConfiguration.load(path)
            return other.cluster == configuration.cluster ? other.nodes : []
        } catch {
            // Skip an invalid file. No node can start with it, and the node that it belongs to
            // reports why.
            return []
        }
    }

    /// The folder of the file, after following a symbolic link. The relative paths in the common
    /// file start there too.
    private static func folder(of path: String) -> String {
        let paths = PathResolver.current
        return Path.folder(
            of: FileAccess.target(of: paths.expandingHome(path)) ?? paths.resolve(path))
    }

    private static func ownPath(of node: NodeID, in folder: String) -> String {
        Path.join(folder, "\(node)\(ending)")
    }

    private static func ownPaths(in folder: String) -> [String] {
        do throws(SystemCallFailure) {
            let nodes = try Folder(folder).names()
                .filter { $0.hasPrefix("n") && $0.hasSuffix(ending) }
                .compactMap { NodeID(digits: String($0.dropFirst().dropLast(ending.count))) }
            return nodes.sorted().suffix(Limits.nodesMaximum).map { ownPath(of: $0, in: folder) }
        } catch {
            // A node may lack the right to list the folder. It then counts only the files that it
            // knows.
            return []
        }
    }
}
