import Base
import Raft
import Settings
import ZooKeeperWire

/// Computes the next list of servers for `/zookeeper/config`: from the Raft configuration of the
/// coordination group, or from a client's `reconfig`.
extension ServerList {
    /// A list of the group's current members, plus those servers of this list that are not nodes.
    func listing(_ configuration: RaftConfiguration, of nodes: [NodeDescription]) -> ServerList {
        var list = ServerList(version: version)
        let nodes = nodes.byNumber
        for server in servers where nodes[server.number] == nil { list.set(server) }
        for member in configuration.members {
            guard let node = nodes[UInt32(member.node.rawValue)] else { continue }
            let role: ServerList.Role = configuration.isVoter(member) ? .participant : .observer
            // ZooKeeper's parser demands a host and two different ports. So a node without an
            // address gets a stand-in. The second port is for elections, which have no port of
            // their own here, so it is 0.
            let address = node.peerAddress.isEmpty ? "\(node.id):1" : node.peerAddress
            let clientAddress = node.coordinationAddress.map { ";\($0)" } ?? ""
            let number = UInt32(member.node.rawValue)
            list.set(
                ServerList.Server(
                    number: number, role: role,
                    line: "server.\(number)=\(address):0:\(role.rawValue)\(clientAddress)"))
        }
        return list
    }

    /// The next version of the list, as a client's `reconfig` wants it.
    func changed(
        by request: ReconfigRequest, nodes: [NodeDescription]
    ) throws(ZooKeeperError) -> ServerList {
        var list = self
        // Some clients cannot send null, and send an empty text instead.
        var request = request
        if request.joining?.isEmpty == true { request.joining = nil }
        if request.leaving?.isEmpty == true { request.leaving = nil }
        if request.newMembers?.isEmpty == true { request.newMembers = nil }
        let texts = [request.joining, request.leaving, request.newMembers].compactMap { $0 }
        guard texts.allSatisfy({ $0.count <= Self.requestTextBytesMaximum }) else {
            throw .badArguments
        }
        var joining: [ServerList.Server] = []
        var leaving: [UInt32] = []
        if let text = request.newMembers {
            guard let servers = ServerList.servers(text), request.joining == nil,
                request.leaving == nil
            else { throw .badArguments }
            joining = servers
            leaving = list.servers.map(\.number).filter { number in
                !servers.contains { $0.number == number }
            }
        }
        if let text = request.joining {
            guard let servers = ServerList.servers(text) else { throw .badArguments }
            joining = servers
        }
        if let text = request.leaving {
            guard let numbers = ServerList.numbers(text) else { throw .badArguments }
            leaving = numbers
        }
        // As in ZooKeeper, -1 matches any version.
        guard request.currentConfigID == -1 || request.currentConfigID == Int64(list.version)
        else { throw .badVersion }
        for number in leaving { list.remove(number) }
        let nodes = nodes.byNumber
        for server in joining {
            // A server that is not a node may be listed, and never votes.
            guard nodes[server.number] != nil || server.role == .observer else {
                throw .newConfigNoQuorum
            }
            list.set(server)
        }
        list.version += 1
        guard list.text.count <= Self.listBytesMaximum else { throw .badArguments }
        return list
    }

    /// The limit of the whole list. It needs one because clients write the lines of servers that
    /// are not nodes.
    private static let listBytesMaximum = 1 << 20
    /// The limit of each text of a request, enough for 512 servers. Any client can have a request
    /// checked, and the check takes time quadratic in the number of servers.
    private static let requestTextBytesMaximum = 64 << 10
}

extension [NodeDescription] {
    fileprivate var byNumber: SortedMap<UInt32, NodeDescription> {
        reduce(into: SortedMap()) { $0[UInt32($1.id.rawValue)] = $1 }
    }
}
