import Base

/// The configuration file of a new cluster on machines with the installed package.
public struct NewCluster: Sendable {
    public static let fileName = "cluster.json5"
    /// Where the systemd unit looks for the file.
    public static let installedFolder = "/etc/rookery"
    /// Client connections of a node. The unit's limits of time and descriptors allow so many.
    public static let connectionsMaximum = 100_000

    public let file: String
    public let configuration: ClusterConfiguration
    private let bytes: [UInt8]

    /// - Parameter hosts: one for each node. Nodes of the same host get consecutive ports.
    public init(
        name: String, hosts: [String], shardsCount: Int, folder: String
    ) throws(ConfigurationFailure) {
        let nodes = hosts.enumerated().map { index, host in
            let step = hosts[..<index].count { $0 == host }
            let host = Self.quoted(host)
            return """
                    { id: \(index + 1), host: \(host), adminHost: \(host),
                      peerPort: \(7081 + step), clientPort: \(8081 + step), \
                adminPort: \(9081 + step) },
                """
        }
        let text = """
            // Every machine has the same file. reference.json5 explains all keys.
            {
              cluster: \(Self.quoted(name)),
              stateDirectory: "/var/lib/rookery",
              secretDirectory: "secrets",
              // Message groups at the first start. "clusterctl group split" makes more.
              shards: \(shardsCount),
              // clusterctl asks each node on its admin port. Keep these ports and the peer ports
              // inside your private network.
              nodes: [
            \(nodes.joined(separator: "\n"))
              ],
              gateway: { connectionsMaximum: \(Self.connectionsMaximum) },
              // strict: stronger passwords, and users prove who they are before risky changes.
              accounts: { strict: true },
              // Notifications for browsers. Put your own address here: push services write to it
              // if something is wrong.
              push: { webpush: { contact: "\(PushSettingsReader.sampleContact)" } },
            }

            """
        bytes = Array(text.utf8)
        file = Path.join(folder, Self.fileName)
        configuration = try ClusterConfiguration.read(bytes, file: file, folder: folder)
    }

    /// Never replaces a file.
    public func save() throws(ConfigurationFailure) {
        do throws(FileAccess.Failure) {
            try FileAccess.createFolder(Path.folder(of: file))
            try FileAccess.createPrivate(file, bytes)
        } catch {
            throw ConfigurationFailure(file: file, error.message)
        }
    }

    private static func quoted(_ text: String) -> String {
        String(decoding: JSONValue.text(text).encoded().array, as: UTF8.self)
    }
}
