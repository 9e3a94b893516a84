import AdminWire
import Base
import SystemIO

/// `clusterctl znode watch`
struct ZnodeWatchCommand: Command {
    static let description = CommandDescription(
        path: ["znode", "watch"],
        summary: "Follows the changes of a znode.",
        operands: [ZnodePathArgument.operand],
        options: [
            .init("--every", "SECONDS", help: "time between two polls (default: 0.5)"),
            .init("--for", "SECONDS", help: "end after this time (default: when interrupted)"),
        ],
        details: """
            Prints the znode's state, then a line for each change of the znode, its data, its
            children or its ACL. It polls, so several changes of one kind between two polls are one
            line. The znode need not exist yet.
            JSON: a line each, {change, zxid, path, stat}; change is "present", "absent", "created",
            "deleted", "data", "children" or "acl".
            """)

    private let path: String
    private let interval: Duration
    private let length: Duration?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = try ZnodePathArgument.read(arguments)
        interval = try arguments.seconds("--every") ?? .milliseconds(500)
        length = try arguments.seconds("--for")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let end = length.map { SystemClock.instant() + $0 }
        var last: ZnodeState?
        var lastError: String?
        while true {
            do throws(ControlFailure) {
                let state = try poll(endpoints)
                for change in state.changes(since: last) {
                    console.write(
                        options.printsJSON
                            ? change.json(of: path).line : change.text(of: path))
                }
                last = state
                lastError = nil
            } catch {
                // If the first poll fails, the request itself may be wrong. Later failures are
                // printed, and the polling goes on.
                guard last != nil else { throw error }
                if lastError != error.message { console.writeError(error.message) }
                lastError = error.message
            }
            if let end, SystemClock.instant() + interval > end {
                return lastError == nil ? .good : .bad
            }
            try pause(interval)
        }
    }

    private func poll(_ endpoints: AdminEndpoints) throws(ControlFailure) -> ZnodeState {
        switch try endpoints.askAny(AdminRoutes.znode(ZnodeRequest(.stat, of: path))) {
        case .success(let found): return .present(found.stat)
        case .failure(.refused(_, let error)) where error.code == "not_found": return .absent
        case .failure(let failure): throw failure.asControlFailure()
        }
    }
}

/// The state of a znode at one poll.
enum ZnodeState: Hashable {
    case absent
    case present(ZnodeStat)

    /// What changed since an earlier poll, in the order of the changes.
    func changes(since last: ZnodeState?) -> [ZnodeChange] {
        switch (last, self) {
        case (nil, .absent): [ZnodeChange(.absent)]
        case (nil, .present(let stat)): [ZnodeChange(.present, by: stat.czxid, stat)]
        case (.absent, .absent): []
        case (.absent, .present(let stat)): [ZnodeChange(.created, by: stat.czxid, stat)]
        case (.present, .absent): [ZnodeChange(.deleted)]
        case (.present(let old), .present(let new)): Self.changes(from: old, to: new)
        }
    }

    private static func changes(from old: ZnodeStat, to new: ZnodeStat) -> [ZnodeChange] {
        guard old.czxid == new.czxid else {
            return [ZnodeChange(.deleted), ZnodeChange(.created, by: new.czxid, new)]
        }
        var changes: [ZnodeChange] = []
        if old.mzxid != new.mzxid { changes.append(ZnodeChange(.data, by: new.mzxid, new)) }
        if old.pzxid != new.pzxid { changes.append(ZnodeChange(.children, by: new.pzxid, new)) }
        changes.sort { ($0.zxid ?? 0) < ($1.zxid ?? 0) }
        // A stat has no zxid for changes of the ACL.
        if old.aversion != new.aversion { changes.append(ZnodeChange(.acl, new)) }
        return changes
    }
}

/// One printed change of a znode.
struct ZnodeChange: Hashable {
    enum Kind: String, Hashable {
        case present, absent, created, deleted, data, children, acl
    }

    let kind: Kind
    /// The transaction that made the change, if it is known.
    let zxid: Int64?
    /// The stat after the change; nil if there is no znode.
    let stat: ZnodeStat?

    init(_ kind: Kind, by zxid: Int64? = nil, _ stat: ZnodeStat? = nil) {
        self.kind = kind
        self.zxid = zxid
        self.stat = stat
    }

    func json(of path: String) -> Bytes {
        var json = JSONWriter(reserving: 256)
        json.beginObject()
        json.member("change", kind.rawValue)
        json.key("zxid")
        if let zxid { json.value(zxid) } else { json.null() }
        json.member("path", path)
        json.key("stat")
        if let stat { json.raw(stat.encoded()) } else { json.null() }
        json.endObject()
        return json.take()
    }

    func text(of path: String) -> String {
        let number = zxid.map { Quantity.zxid($0) } ?? Table.nothing
        return Table.printable("\(number)  \(path)  \(details)") + "\n"
    }

    private var details: String {
        let version = "version \(stat?.version ?? 0)"
        let length = Quantity.counted(stat?.dataLength ?? 0, "byte", "bytes")
        let children = Quantity.counted(stat?.numChildren ?? 0, "child", "children")
        return switch kind {
        case .present: "exists: \(version), \(length), \(children)"
        case .absent: "does not exist"
        case .created: "created: \(length)"
        case .deleted: "deleted"
        case .data: "data changed: \(version), \(length)"
        case .children: "children changed: \(children)"
        case .acl: "ACL changed: version \(stat?.aversion ?? 0)"
        }
    }
}
