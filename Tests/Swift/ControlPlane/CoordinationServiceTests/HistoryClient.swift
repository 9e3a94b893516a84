import Base
import ZooKeeperWire

/// The state of a client in a random history, with checks of everything that it receives.
///
/// It keeps one session over many connections, as ZooKeeper's own clients do.
struct HistoryClient {
    struct Sent {
        let xid: Xid
        let request: ZooKeeperRequest
        /// The latest change that any client had seen when this was sent.
        let floor: Zxid
    }

    /// The index of its connection in the ensemble.
    var connection: Int?
    var response: ConnectResponse?
    /// The highest zxid that it received. No reply may be older.
    var lastZxid = Zxid.zero
    var sent: [Sent] = []
    /// One-shot data watches with the `mzxid` that the client saw; `zero` if there was no znode.
    var armed: [ZnodePath: Zxid] = [:]
    /// The ephemeral znodes whose creation was confirmed.
    var ephemerals: [ZnodePath] = []
    /// When a node that knows the leader last received a message from this client.
    var lastReceivedAt: Int64 = 0
    var violations: [String] = []

    /// The request that sets its watches on a new connection.
    var setWatches: ZooKeeperRequest {
        let paths = armed.keys.sorted()
        return .setWatches(
            SetWatchesRequest(
                relativeZxid: lastZxid, data: paths.filter { armed[$0] != .zero },
                exist: paths.filter { armed[$0] == .zero }))
    }

    mutating func receive(_ received: [ReceivedMessage]) {
        for message in received {
            switch message {
            case .pong: break
            case .event(let event, _): receive(event)
            case .reply(let answer): receive(answer)
            }
        }
    }

    private mutating func receive(_ event: WatchEvent) {
        if armed.removeValue(forKey: event.path) == nil {
            violations.append("an event without a watch: \(event)")
        }
    }

    private mutating func receive(_ answer: Answer) {
        guard !sent.isEmpty else { return violations.append("a reply without a request") }
        let request = sent.removeFirst()
        guard request.xid == answer.header.xid else {
            return violations.append("\(answer.header.xid) answered before \(request.xid)")
        }
        if answer.header.zxid < lastZxid {
            violations.append("\(answer.header.zxid) behind \(lastZxid): the zxid decreased")
        }
        if answer.header.zxid < request.floor {
            violations.append("\(request.request.operation) older than what was answered before")
        }
        lastZxid = max(lastZxid, answer.header.zxid)
        switch request.request {
        case .getData(let read), .exists(let read):
            look(at: read.path, answer)
            guard read.setsWatch else { return }
            if let stat = answer.stat {
                armed[read.path] = stat.mzxid
            } else if case .exists = request.request {
                armed[read.path] = .zero
            }
        case .setData(let set): look(at: set.path, answer)
        case .create(let create):
            if create.mode == .ephemeral, answer.error == nil { ephemerals.append(create.path) }
        default: break
        }
    }

    /// Checks that a reply shows no change before the event of its watch.
    private mutating func look(at path: ZnodePath, _ answer: Answer) {
        guard let seen = armed[path] else { return }
        let shown: Zxid? = answer.error == .noNode ? .zero : answer.stat?.mzxid
        if let shown, shown != seen {
            violations.append("\(path) shown at \(shown), watched at \(seen), without an event")
        }
    }
}
