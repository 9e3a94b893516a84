import Base
public import ClusterNode
import LogStorage
public import SystemIO

/// Why a node could not start, or stopped, with what to do about it.
public enum ShellFailure: Error, CustomStringConvertible {
    case dataDirectory(SystemCallFailure)
    /// Another process holds the lock of the data directory.
    case dataDirectoryInUse(Folder)
    /// The node cannot listen at a configured address. `setting` is the name of that port's
    /// setting.
    case listener(setting: String, SystemCallFailure)
    case system(SystemCallFailure)
    case tls(TLSFailure)
    case node(NodeStartFailure, in: Folder)

    /// Whether the same start can succeed later, because the network is not up yet.
    var isTemporary: Bool {
        if case .listener(_, let failure) = self { failure.isAddressMissing } else { false }
    }

    public var description: String {
        switch self {
        case .dataDirectory(let failure):
            "cannot use the data directory: \(failure): the user that runs chatnode must be able to"
                + " read and write it"
        case .dataDirectoryInUse(let folder):
            "another process uses the data directory \(folder.path): stop it first, or correct"
                + " dataDirectory in the configuration"
        case .listener(let setting, let failure): Self.describe(failure, setting)
        case .system(let failure): "\(failure)"
        case .tls(let failure): "\(failure)"
        case .node(let failure, let folder): Self.describe(failure, folder)
        }
    }

    private static func describe(_ failure: SystemCallFailure, _ setting: String) -> String {
        let address = failure.subject ?? "its address"
        if failure.isAddressInUse {
            return "another process listens on \(address): stop it, or change \(setting) in the"
                + " configuration"
        }
        if failure.isAddressMissing {
            return "cannot listen: \(failure): this machine does not have the address, or not yet."
                + " Start again when the network is up, or check the address in the configuration"
        }
        return "cannot listen: \(failure): correct the address or \(setting) in the configuration"
    }

    private static func describe(_ failure: NodeStartFailure, _ folder: Folder) -> String {
        switch failure {
        case .log(let failure):
            switch failure {
            case .otherCluster, .otherNode:
                "\(failure): correct dataDirectory in the configuration, or --node"
            case .otherFormat: "\(failure): start the version of chatnode that wrote it"
            case .damaged, .missingSegment, .damagedSnapshot:
                "\(failure): restore the files of \(folder.path), or move that folder away if all"
                    + " other nodes run: they send what they have replicas of. Keep the folder"
                    + " until a backup into a new folder succeeds"
            case .settings(let what): what
            }
        case .damaged(let damage):
            "files in \(folder.path) are damaged, and no other node has a replica of what they"
                + " hold: restore them: " + damage.map { "\($0)" }.joined(separator: "; ")
        case .snapshot(let file, let failure):
            "cannot decode the snapshot \(file), which is not damaged: its files stay as they are,"
                + " start the version of chatnode that wrote it: \(failure)"
        case .otherLineage(let file, let reason):
            "cannot use \(folder.path(of: file.text)): \(reason). All files stay as they are: move"
                + " away the history files that came from another history, and keep them"
        case .noSpace(let free, let needed):
            "a new log needs \(needed) bytes with its reserve, and the disk of \(folder.path) has"
                + " \(free): make space, or lower log.segmentBytes"
        }
    }
}
