import Base
import FaultTesting
public import ZooKeeperWire

/// A client with a watch receives the event of a change before any response that shows the change
/// or a later one, and each event once.
public struct WatchBeforeData: Sendable {
    /// One-shot watches on data, with the zxid of the last known change; `zero` for a missing
    /// znode.
    private(set) var data = SortedMap<ZnodePath, Zxid>()
    /// One-shot watches on children, with the zxid of their last known change.
    private(set) var children = SortedMap<ZnodePath, Zxid>()
    /// Paths whose deletion a new connection may report twice, once for each kind of watch.
    private var reportedTwice: Set<ZnodePath> = []
    private(set) var eventsCount = 0

    public init() {}

    var isEmpty: Bool { data.isEmpty && children.isEmpty }

    /// The request that sets this session's watches again on a new connection.
    mutating func setWatches(since zxid: Zxid) -> ZooKeeperRequest {
        reportedTwice = Set(data.keys.filter { children[$0] != nil })
        return .setWatches(
            SetWatchesRequest(
                relativeZxid: zxid, data: data.keys.filter { data[$0] != .zero },
                exist: data.keys.filter { data[$0] == .zero }, child: children.keys))
    }

    /// Checks a received event.
    public mutating func receive(
        _ event: WatchEvent, from client: Int, into violations: inout [Violation]
    ) {
        eventsCount += 1
        let path = event.path
        let wasExpected: Bool
        switch event.kind {
        case .nodeCreated, .nodeDataChanged:
            wasExpected = data.removeValue(forKey: path) != nil
        case .nodeChildrenChanged: wasExpected = children.removeValue(forKey: path) != nil
        case .nodeDeleted:
            let isOfData = data.removeValue(forKey: path) != nil
            let isOfChildren = children.removeValue(forKey: path) != nil
            wasExpected = isOfData || isOfChildren || reportedTwice.remove(path) != nil
        }
        if !wasExpected {
            violations.append(
                Violation(
                    "WatchBeforeData",
                    "zkclient\(client + 1) receives unexpected \(event.kind) of \(path)"))
        }
    }

    /// Checks that all events up to a response's zxid have arrived.
    public func check(
        asOf zxid: Zxid, from client: Int, _ model: CoordinationModel,
        into violations: inout [Violation]
    ) {
        for (path, seen, now) in changed(asOf: zxid, model) {
            reportViolation(client, path, seen, now, zxid, into: &violations)
        }
    }

    /// The watches whose znodes differ at `zxid` from what the client has seen.
    func changed(asOf zxid: Zxid, _ model: CoordinationModel)
        -> [(path: ZnodePath, seen: Zxid, now: Zxid)]
    {
        var found: [(path: ZnodePath, seen: Zxid, now: Zxid)] = []
        for (path, seen) in data {
            let now = model.node(at: path, asOf: zxid)?.setBy ?? .zero
            if now != seen { found.append((path, seen, now)) }
        }
        for (path, seen) in children {
            let now = model.node(at: path, asOf: zxid)?.childrenChangedBy ?? .zero
            if now != seen { found.append((path, seen, now)) }
        }
        return found
    }

    private func reportViolation(
        _ client: Int, _ path: ZnodePath, _ seen: Zxid, _ now: Zxid, _ zxid: Zxid,
        into violations: inout [Violation]
    ) {
        violations.append(
            Violation(
                "WatchBeforeData",
                "zkclient\(client + 1) receives \(zxid) and watches \(path) since \(seen):"
                    + " it changed at \(now) without an event"))
    }

    /// Records the watch of a read that was answered.
    public mutating func record(_ received: AnsweredCoordinationRequest, _ model: CoordinationModel)
    {
        let zxid = received.zxid
        switch received.sent.request {
        case .getData(let read) where read.setsWatch && received.answer.error == nil,
            .exists(let read) where read.setsWatch:
            data[read.path] = model.node(at: read.path, asOf: zxid)?.setBy ?? .zero
        case .getChildren(let read) where read.setsWatch && received.answer.error == nil,
            .getChildren2(let read) where read.setsWatch && received.answer.error == nil:
            children[read.path] = model.node(at: read.path, asOf: zxid)?.childrenChangedBy ?? .zero
        default: break
        }
    }
}
