import AdminWire
import Base
import Coordination
import ZooKeeperWire

/// What the node and its operators read from the tree.
extension CoordinationMachine {
    /// The content of `/zookeeper/config`; nil if that is not a list of servers.
    var listedServers: ServerList? { serversText.flatMap { ServerList($0) } }

    var serversText: Bytes? {
        do throws(ZooKeeperError) {
            return try data(at: "/zookeeper/config", for: []).data ?? Bytes()
        } catch {
            return nil
        }
    }

    var registeredNodes: [NodeID] {
        do throws(ZooKeeperError) {
            let names = try children(at: "/rookery/nodes", for: []).names
            return names.compactMap { $0.text.flatMap { NodeID(digits: $0) } }.sorted()
        } catch {
            return []
        }
    }

    // MARK: For operators

    /// ZooKeeper's superuser, because operators may read every znode.
    private static var operatorsIdentities: [AccessIdentity] {
        [AccessIdentity(scheme: "super", id: "")]
    }
    /// The most bytes of children's names in one answer.
    private static var childrenBytesMaximum: Int { 8 << 20 }

    func status(_ question: ZnodeRequest) throws(ZooKeeperError) -> ZnodeStatus {
        let path = ZnodePath(Bytes(question.path))
        let identities = Self.operatorsIdentities
        var status = ZnodeStatus(
            path: question.path, through: applied.index,
            stat: AdminWire.ZnodeStat(try stat(at: path, for: identities)))
        switch question.part {
        case .stat: break
        case .data:
            let data = try data(at: path, for: identities).data
            status.data = data.map { .bytes($0) } ?? .null
        case .children:
            status.children = Self.limited(try children(at: path, for: identities).names)
        }
        return status
    }

    /// The first names in sorted order that fit into one answer. Each takes 3 more bytes in JSON,
    /// for its quotes and a comma.
    private static func limited(_ names: [Bytes]) -> [String] {
        var left = childrenBytesMaximum
        return names.sorted().prefix(ZnodeStatus.childrenMaximum).prefix { name in
            left -= name.count + 3
            return left >= 0
        }.map { $0.withUnsafeBytes { String(decoding: $0, as: UTF8.self) } }
    }

    func sessionsReport(at now: WallTime) -> SessionsReport {
        let sessions = allSessions
        return SessionsReport(
            through: applied.index, now: now, count: UInt64(sessions.count),
            sessions: sessions.prefix(SessionsReport.sessionsMaximum).map { session in
                SessionStatus(
                    session: "\(session.id)", node: session.owner.node,
                    timeoutMilliseconds: session.timeoutMilliseconds, openedAt: session.openedAt,
                    ephemerals: UInt64(session.ephemeralsCount), isClosing: session.isClosing)
            })
    }
}

extension AdminWire.ZnodeStat {
    fileprivate init(_ stat: ZooKeeperWire.ZnodeStat) {
        self.init()
        czxid = stat.czxid.rawValue
        mzxid = stat.mzxid.rawValue
        pzxid = stat.pzxid.rawValue
        ctime = stat.ctime
        mtime = stat.mtime
        version = stat.version
        cversion = stat.cversion
        aversion = stat.aversion
        ephemeralOwner = stat.ephemeralOwner == .none ? nil : "\(stat.ephemeralOwner)"
        dataLength = stat.dataLength
        numChildren = stat.numChildren
    }
}
