import Base

/// The content of `/zookeeper/config`: one line for each server, and the list's version.
///
/// Clients of ZooKeeper's `reconfig` may list servers that are not nodes of this cluster, as
/// observers. Such servers have no effect on the cluster.
package struct ServerList: Hashable, Sendable {
    enum Role: String, Hashable, Sendable { case participant, observer }

    struct Server: Hashable, Sendable {
        var number: UInt32
        var role: Role
        /// The whole line, with `server.`.
        var line: String
    }

    private(set) var servers: [Server] = []
    var version: UInt64

    init(version: UInt64) { self.version = version }

    /// Nil if the text is not such a list. An empty text is the empty list of version 0.
    init?(_ text: Bytes) {
        version = 0
        guard let text = text.text else { return nil }
        for line in text.split(separator: "\n") {
            if line.hasPrefix("version=") {
                guard let number = UInt64(line.dropFirst(8), radix: 16) else { return nil }
                version = number
            } else {
                guard let server = Self.server(line) else { return nil }
                set(server)
            }
        }
    }

    var text: Bytes {
        Bytes(
            servers.map(\.line).joined(separator: "\n") + (servers.isEmpty ? "" : "\n")
                + "version=" + String(version, radix: 16))
    }

    func server(_ number: UInt32) -> Server? { servers.first { $0.number == number } }

    mutating func set(_ server: Server) {
        let place = servers.indices.lowerBound { servers[$0].number < server.number }
        if place < servers.count, servers[place].number == server.number {
            servers[place] = server
        } else {
            servers.insert(server, at: place)
        }
    }

    mutating func remove(_ number: UInt32) { servers.removeAll { $0.number == number } }

    /// Returns the port of `host:port`.
    static func port(of address: String) -> Int? {
        address.split(separator: ":").last.flatMap { Int($0) }
    }

    // MARK: As clients write it

    /// Parses a comma-separated list of entries such as `server.4=host:2888:3888:observer;2181`.
    static func servers(_ text: Bytes) -> [Server]? {
        guard let text = text.text else { return nil }
        var servers: [Server] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            guard let server = server(part.drop { $0 == " " }) else { return nil }
            servers.append(server)
        }
        return servers
    }

    /// Parses a list of server numbers, such as `1,2,3`.
    static func numbers(_ text: Bytes) -> [UInt32]? {
        guard let text = text.text else { return nil }
        var numbers: [UInt32] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            guard let number = UInt32(part.drop { $0 == " " }) else { return nil }
            numbers.append(number)
        }
        return numbers
    }

    private static func server(_ line: Substring) -> Server? {
        let sides = line.split(separator: "=", maxSplits: 1)
        guard sides.count == 2, sides[0].hasPrefix("server."),
            let number = UInt32(sides[0].dropFirst(7)), !line.contains(where: \.isNewline)
        else { return nil }
        var address = sides[1].prefix { $0 != ";" }
        // The colons of an IPv6 address stand in brackets.
        if address.first == "[", let end = address.firstIndex(of: "]") { address = address[end...] }
        let parts = address.split(separator: ":")
        guard parts.count == 3 || parts.count == 4, UInt16(parts[1]) != nil,
            UInt16(parts[2]) != nil
        else { return nil }
        let name = parts.count == 4 ? String(parts[3]) : Role.participant.rawValue
        guard let role = Role(rawValue: name) else { return nil }
        return Server(number: number, role: role, line: String(line))
    }
}
