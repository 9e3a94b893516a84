import Base
import ClusterNode
import FaultTesting
import ZooKeeperWire

/// A ZooKeeper client that takes a lock, whose zxid is its fencing token.
extension Caller where World == Simulation {
    /// Opens a session, writes an ephemeral znode, and checks *ZxidsNeverFall*.
    mutating func writeZnode(named name: String) throws(Violation) {
        // Zxids jump by the time that has passed, so they are only promised with right clocks.
        let jumps: [NemesisKind] = [.wallJump, .clocksAhead, .oneClockAhead]
        guard cluster.plan.wrongClockMinutes == 0, !jumps.contains(where: cluster.plan.has),
            !jumps.contains(where: world.nemesis.kinds.contains)
        else { return }
        for attempt in 1...20 {
            let node: Int = awaitServingNode()
            if try writeZnode("\(name)-\(attempt)", at: node) { return }
            pass(seconds: 1)
        }
        throw Violation("WorkCompletes", "no ZooKeeper session opens:" + cluster.unfinished)
    }

    /// Returns false if the node has not answered.
    private mutating func writeZnode(_ name: String, at node: Int) throws(Violation) -> Bool {
        guard world.isUp(node) else { return false }
        cluster.operatorsCount += 1
        let connection = ConnectionID(rawValue: 1 << 62 + cluster.operatorsCount)
        cluster.losses.zooKeeper = (connection, ZooKeeperReplyDecoder())
        cluster.notify(node, .coordinationClientConnected(connection, address: Bytes(name)))
        defer { if world.isUp(node) { cluster.notify(node, .clientClosed(connection)) } }
        var writer = ByteWriter()
        writer.write(
            connect: ConnectRequest(
                lastZxidSeen: .zero, timeoutMilliseconds: 4_000, session: .none,
                password: ConnectResponse.noPassword))
        guard case .connected(let granted) = try answer(to: writer.take(), from: node),
            granted.session != .none
        else { return false }
        cluster.give(.session, "\(granted.session)", to: [name])
        let path = ZnodePath(Bytes("/" + name))
        let creation = CreateRequest(path: path, data: nil, mode: .ephemeral)
        // Nodes write to the tree as they start. After fewer lost writes, theirs could hide a fall.
        let change: ZooKeeperRequest = .setData(SetDataRequest(path: path, data: Bytes(name)))
        let writes: [ZooKeeperRequest] = [.create(creation)] + Array(repeating: change, count: 50)
        for (index, request) in (writes + [.closeSession]).enumerated() {
            writer.write(request: RequestFrame(request, xid: Xid(Int32(index + 1))))
            guard case .reply(let reply) = try answer(to: writer.take(), from: node) else {
                return false
            }
            // Some plans fill the tree.
            if index < writes.count, reply.header.error == nil { check(reply.header.zxid) }
        }
        return true
    }

    private mutating func check(_ zxid: Zxid) {
        let highest: Zxid = cluster.losses.highestZxid
        cluster.losses.highestZxid = max(highest, zxid)
        cluster.tally.count("ZxidsNeverFall")
        guard zxid <= highest else { return }
        cluster.reportOnce(
            "ZxidsNeverFall", "a write has a higher zxid than all earlier ones",
            but: "\(zxid) follows \(highest)")
    }

    private mutating func answer(to bytes: Bytes, from node: Int) throws(Violation)
        -> ZooKeeperOutput?
    {
        guard world.isUp(node), let connection = cluster.losses.zooKeeper?.connection else {
            return nil
        }
        cluster.notify(node, .clientReceived(connection, bytes))
        let deadline: WorldTime = world.now.advanced(by: 3 * Nanoseconds.second)
        while world.now < deadline, step() {
            do throws(ZooKeeperStreamFailure) {
                if let output = try cluster.losses.zooKeeper?.decoder.next() { return output }
            } catch {
                throw Violation("AnswersAreWellFormed", "ZooKeeper: \(error)")
            }
        }
        return nil
    }
}
