import Base
import Settings

/// The configuration file of a new cluster on machines that have Rookery's package installed.
public struct NewCluster: Sendable {
    public static let fileName = "cluster.json5"
    /// Where the systemd unit looks for the file.
    public static let installedFolder = "/etc/rookery"
    /// Where the packages, the container image and the Helm chart keep the nodes' data.
    public static let installedStateDirectory = "/var/lib/rookery"
    /// The limit of a node's client connections. The systemd unit's limits on stopping time and
    /// file descriptors allow this many.
    public static let connectionsMaximum = 100_000

    public let file: String
    public let configuration: ClusterConfiguration
    private let bytes: [UInt8]

    /// - Parameters:
    ///   - hosts: as `HOST` or `HOST@ZONE`. Nodes of the same host get consecutive ports.
    ///   - nodesPerHost: at least 1. Ids are given to the hosts in rotation, so that n1 to n3 are
    ///     on different hosts.
    public init(
        name: String, hosts: [String], nodesPerHost: Int = 1, shardsCount: Int, folder: String
    ) throws(ConfigurationFailure) {
        file = Path.join(folder, Self.fileName)
        let places = try Self.places((0..<nodesPerHost).flatMap { _ in hosts }, file: file)
        let nodes = places.enumerated().map { index, place in
            let step = places[..<index].count { $0.host == place.host }
            let host = Self.quoted(place.host)
            let zone = place.zone.map { " zone: \(Self.quoted($0))," } ?? ""
            return """
                    { id: \(index + 1), host: \(host),\(zone) adminHost: \(host),
                      peerPort: \(7081 + step), clientPort: \(8081 + step), \
                adminPort: \(9081 + step) },
                """
        }
        let text = """
            // Every machine has the same file. reference.json5 explains all keys.
            {
              cluster: \(Self.quoted(name)),
              stateDirectory: "\(Self.installedStateDirectory)",
              secretDirectory: "secrets",
              // Message groups at the first start. "clusterctl group split" makes more.
              shards: \(shardsCount),
              // clusterctl asks each node on its admin port. Keep these ports and the peer ports
              // inside your private network.
              nodes: [
            \(nodes.joined(separator: "\n"))
              ],\(Self.mergeRate(sharedBy: nodesPerHost))
              // Apps and proxies on other machines need TLS (the section "tls"), unless their
              // network is listed here, such as "10.0.0.0/24".
              trustedNetworks: [],
              gateway: { connectionsMaximum: \(Self.connectionsMaximum) },
              // With true, anybody who reaches a client port can make an account. With false, you
              // make them: "clusterctl user create NAME".
              accounts: { openRegistration: false },
              // Notifications for browsers. Put your own address here: push services write to it
              // if something is wrong.
              push: { webpush: { contact: "\(PushSettingsReader.sampleContact)" } },
            }

            """
        bytes = Array(text.utf8)
        configuration = try ClusterConfiguration.read(bytes, file: file, folder: folder)
    }

    /// Writes the file. It fails if the file exists.
    public func save() throws(ConfigurationFailure) {
        do throws(FileAccess.Failure) {
            try FileAccess.createFolder(Path.folder(of: file))
            try FileAccess.createPrivate(file, bytes)
        } catch {
            throw ConfigurationFailure(file: file, error.message)
        }
    }

    /// The lines that divide the rate at which history files are merged among the nodes of a
    /// machine, which usually share a disk. The rate is written into the file, so that an operator
    /// whose nodes have a disk each can remove it. It stays at a quarter of the default or more,
    /// because it also paces purges.
    private static func mergeRate(sharedBy nodesCount: Int) -> String {
        guard nodesCount > 1 else { return "" }
        let rate = HistorySettings().mergeBytesPerSecondMaximum / min(nodesCount, 4)
        return """

              // The \(nodesCount) nodes of a machine share its disk, so each merges more slowly.
              history: { mergeBytesPerSecondMaximum: \(rate) },
            """
    }

    /// Parses the hosts. It refuses missing or contradictory zones, with which `clusterctl status`
    /// would promise more fault tolerance than the machines have.
    private static func places(
        _ hosts: [String], file: String
    ) throws(ConfigurationFailure) -> [(host: String, zone: String?)] {
        let places = hosts.map { text in
            let parts = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
            return (host: String(parts[0]), zone: parts.count == 2 ? String(parts[1]) : nil)
        }
        for (host, zone) in places {
            if zone == "" || zone == nil && places.contains(where: { $0.zone != nil }) {
                throw ConfigurationFailure(
                    file: file, "\"\(host)\" has no zone: write all hosts as HOST@ZONE, or none")
            }
            if places.contains(where: { $0.host == host && $0.zone != zone && $0.zone != nil }) {
                throw ConfigurationFailure(file: file, "\"\(host)\" cannot be in two zones")
            }
        }
        return places
    }

    static func quoted(_ text: String) -> String {
        String(decoding: JSONValue.text(text).encoded().array, as: UTF8.self)
    }
}
