public import Base
public import Coordination
import Settings
public import ZooKeeperWire

/// A simple model of the coordination tree, independent of the real state machine. It keeps all
/// past states, so that an answer can be compared with the state that it belongs to.
public struct CoordinationModel: Sendable {
    struct Node: Sendable {
        var data: Bytes?
        var owner = CoordinationSessionID.none
        /// Whether no child may be deleted.
        var keepsChildren = false
        var createdBy: Zxid
        var setBy: Zxid
        var childrenChangedBy: Zxid
        var version: Int32 = 0
        var childrenCreated: Int32 = 0
        var children: [Bytes] = []
        /// The size of the znode's ACL.
        var accessBytes = 0
    }

    struct Session: Sendable {
        var timeoutMilliseconds: Int32
        var owner: CoordinationOwner
        var attachment: Zxid
        var end: Zxid?
    }

    /// The result of a client's write or closing of its session.
    struct Decision: Sendable {
        let session: CoordinationSessionID
        /// Nil if the client has closed its session.
        let operation: CoordinationOperation?
        let answer: Answer
    }

    /// An answer as clients receive it, without timestamps.
    public struct Answer: Hashable, Sendable {
        public var error: ZooKeeperError?
        public var body: ReplyBody

        public init(error: ZooKeeperError? = nil, body: ReplyBody = .nothing) {
            self.error = error
            self.body = body
        }
    }

    private struct Past: Sendable {
        let zxid: Zxid
        let node: Node?
    }

    /// The last applied log index.
    private(set) var through = LogIndex.zero
    /// The session that the last entry opened or attached.
    private(set) var attached: CoordinationSessionID?
    private(set) var sessions = SortedMap<CoordinationSessionID, Session>()
    /// The decision of each write, by its zxid. Never iterate over it: its order is random.
    private(set) var decisions: [Zxid: Decision] = [:]
    var nodes = SortedMap<ZnodePath, Node>()
    private var past: [ZnodePath: [Past]] = [:]
    private var expiryTerm = Term.zero
    /// The rules in the log; nil before the first.
    private var rules: MachineRules?
    /// How far zxids are ahead of log indexes.
    private var zxidOffset: UInt64 = 0
    /// Whether the next command is the first after an election.
    private var isJumpDue: Bool = false
    private var logTime: WallTime = WallTime(milliseconds: 0)
    private var lastCommandTime: WallTime = WallTime(milliseconds: 0)

    /// Creates the znodes that always exist.
    public init() {
        let lasting: [(ZnodePath, [Bytes])] = [
            ("/", ["zookeeper"]), ("/zookeeper", ["config", "quota"]), ("/zookeeper/config", []),
            ("/zookeeper/quota", []),
        ]
        for (path, children) in lasting {
            var node = Node(
                data: Bytes(), createdBy: .zero, setBy: .zero, childrenChangedBy: .zero)
            node.children = children
            if path == "/zookeeper/config" { node.accessBytes = Self.bytes(ofAccess: 1) }
            put(node, at: path)
        }
    }

    var zxid: Zxid { Zxid(Int64(bitPattern: through.rawValue + zxidOffset)) }

    /// All paths at which a znode ever existed, ascending.
    var paths: [ZnodePath] { past.keys.sorted() }

    /// The znode at a path after the change `zxid`.
    func node(at path: ZnodePath, asOf zxid: Zxid) -> Node? {
        guard let states = past[path] else { return nil }
        let end = states.indices.lowerBound { states[$0].zxid <= zxid }
        return end == 0 ? nil : states[end - 1].node
    }

    mutating func put(_ node: Node?, at path: ZnodePath) {
        nodes[path] = node
        var states = past.removeValue(forKey: path) ?? []
        if states.last?.zxid == zxid { states.removeLast() }
        states.append(Past(zxid: zxid, node: node))
        past[path] = states
    }

    // MARK: The size of the tree

    /// The size of an ACL with this many entries for everyone. Each entry has its permissions, two
    /// lengths, `world` and `anyone`.
    static func bytes(ofAccess entries: Int) -> Int { entries * 23 }

    /// Throws if the tree has no space for that much more.
    func checkSpace(
        for bytes: Int, znodes: Int = 0, at path: ZnodePath
    ) throws(ZooKeeperError) {
        guard let limits = rules?.limits, bytes > 0 || znodes > 0, !Self.isReserved(path)
        else { return }
        let size = nodes.reduce(bytes) { size, node in
            size + node.key.bytes.count + (node.value.data?.count ?? 0) + node.value.accessBytes
        }
        guard size <= limits.treeBytesMaximum, nodes.count + znodes <= limits.znodesMaximum else {
            throw .treeIsFull
        }
    }

    // MARK: The log

    /// The rules change at `index`.
    ///
    /// - Parameter time: the time to which the entry sets log time back, if it does.
    mutating func follow(_ rules: MachineRules, at index: LogIndex, time: WallTime? = nil) {
        skip(index)
        if let time { logTime = time }
        guard rules.supersede(self.rules) else { return }
        if rules.has(.electionTimelines), self.rules?.has(.electionTimelines) == false {
            isJumpDue = true
        }
        self.rules = rules
    }

    /// A leader starts its term.
    mutating func recordElection() {
        if rules?.has(.electionTimelines) == true { isJumpDue = true }
    }

    /// The command at `index`, which is applied next, has this time.
    mutating func advanceTime(to time: WallTime, at index: LogIndex) {
        logTime = max(logTime, time)
        if isJumpDue, !isPlanted(.electionSkipsNoNumbers) {
            let jump: CounterJump = CounterJump(from: lastCommandTime, to: logTime)
            zxidOffset = jump.raising(index.rawValue + zxidOffset) - index.rawValue
        }
        (isJumpDue, lastCommandTime) = (false, logTime)
    }

    /// Skips an entry that is not a command.
    mutating func skip(_ index: LogIndex) {
        through = index
        attached = nil
    }

    /// Applies the entry at `index`. Only entries that are no commands may be skipped before it.
    public mutating func apply(_ command: CoordinationCommand, at index: LogIndex) {
        skip(index)
        switch command {
        case .write(let write):
            let answer = answer(to: write)
            decisions[zxid] = Decision(
                session: write.requester.session, operation: write.operation, answer: answer)
        case .openSession(let id, let timeout, let owner):
            let number = zxid.rawValue & 0x00FF_FFFF_FFFF_FFFF | 0x0100_0000_0000_0000
            let id = id == .none ? CoordinationSessionID(number) : id
            guard sessions[id] == nil else { return }
            attach(id, timeout, owner)
        case .attachSession(let id, let timeout, let owner):
            guard let session = sessions[id], session.end == nil else { return }
            attach(id, timeout, owner)
        case .closeSession(let requester):
            let answer = close(requester)
            decisions[zxid] = Decision(session: requester.session, operation: nil, answer: answer)
        case .expireSessions(let expiring, let term):
            guard term >= expiryTerm else { return }
            expiryTerm = term
            for one in expiring {
                guard let session = sessions[one.session], session.end == nil,
                    session.attachment == one.attachment
                else { continue }
                end(one.session)
            }
        case .publishConfiguration(let data, _):
            guard var node = nodes["/zookeeper/config"] else { return }
            node.set(data, by: zxid)
            put(node, at: "/zookeeper/config")
        // No run needs these commands. It has no TTL or container znodes to reap, and no session
        // with so many ephemeral znodes that closing takes several entries.
        case .continueClosing, .reap: break
        }
    }

    private mutating func attach(
        _ id: CoordinationSessionID, _ timeout: Int32, _ owner: CoordinationOwner
    ) {
        sessions[id] = Session(timeoutMilliseconds: timeout, owner: owner, attachment: zxid)
        attached = id
    }

    private mutating func close(_ requester: CoordinationRequester) -> Answer {
        guard let session = sessions[requester.session], session.end == nil else {
            return Answer(error: .sessionExpired)
        }
        guard session.owner == requester.owner else { return Answer(error: .sessionMoved) }
        end(requester.session)
        return Answer()
    }

    private mutating func end(_ id: CoordinationSessionID) {
        let zxid = zxid
        _ = sessions.update(id) { $0.end = zxid }
        for (path, node) in nodes where node.owner == id { remove(path) }
    }

    mutating func remove(_ path: ZnodePath) {
        put(nil, at: path)
        guard let above = path.parent, var parent = nodes[above] else { return }
        parent.children.removeAll { $0 == path.name }
        parent.childrenChangedBy = zxid
        put(parent, at: above)
    }

    private mutating func answer(to write: CoordinationWrite) -> Answer {
        let requester = write.requester
        if requester.session != .none {
            guard let session = sessions[requester.session], session.end == nil else {
                return Answer(error: .sessionExpired)
            }
            guard session.owner == requester.owner else { return Answer(error: .sessionMoved) }
        }
        let isCluster = write.identities.contains { $0.scheme == "rookery" }
        do throws(ZooKeeperError) {
            switch write.operation {
            case .one(let operation):
                let result = try execute(operation, for: requester.session, isCluster)
                return Answer(body: ReplyBody(result))
            case .multi(let operations):
                let results = execute(operations, for: requester.session, isCluster)
                return Answer(body: .results(results))
            case .setACL: return Answer(error: .unimplemented)
            }
        } catch {
            return Answer(error: error)
        }
    }

    /// Applies all operations or none.
    private mutating func execute(
        _ operations: [MultiOperation], for session: CoordinationSessionID, _ isCluster: Bool
    ) -> [MultiResult] {
        let (nodesBefore, pastBefore) = (nodes, past)
        var results: [MultiResult] = []
        for (index, operation) in operations.enumerated() {
            do throws(ZooKeeperError) {
                results.append(try execute(operation, for: session, isCluster))
            } catch {
                (nodes, past) = (nodesBefore, pastBefore)
                return MultiResult.failure(at: index, of: operations.count, error)
            }
        }
        return results
    }
}

extension CoordinationModel.Node {
    mutating func set(_ data: Bytes?, by zxid: Zxid) {
        self.data = data
        version += 1
        setBy = zxid
    }

    var stat: ZnodeStat {
        ZnodeStat(
            czxid: createdBy, mzxid: setBy, ctime: .init(milliseconds: 0),
            mtime: .init(milliseconds: 0), version: version,
            cversion: childrenCreated * 2 - Int32(children.count), ephemeralOwner: owner,
            dataLength: Int32(data?.count ?? 0), numChildren: Int32(children.count),
            pzxid: childrenChangedBy)
    }
}

extension ReplyBody {
    /// The reply to an operation outside a multi.
    fileprivate init(_ result: MultiResult) {
        switch result {
        case .created(let path): self = .path(path)
        case .createdWithStat(let path, let stat): self = .created(path, stat)
        case .dataSet(let stat): self = .stat(stat)
        case .deleted, .checked, .data, .children, .rolledBack, .failed: self = .nothing
        }
    }
}
