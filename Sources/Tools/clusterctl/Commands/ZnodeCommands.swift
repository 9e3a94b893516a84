import AdminWire
import Base

/// The operand of all commands that read a znode.
enum ZnodePathArgument {
    static let operand = CommandDescription.Operand(
        "PATH", help: "the znode's path from the root, such as /rookery/nodes")

    static func read(_ arguments: CommandArguments) throws(ControlFailure) -> String {
        let path = arguments.operands[0]
        guard path.hasPrefix("/") else {
            throw .usage("\"\(path)\" is not a path: it must begin with a slash, such as /rookery")
        }
        return path
    }
}

extension AdminEndpoints {
    func znode(_ request: ZnodeRequest) throws(ControlFailure) -> ZnodeStatus {
        switch try askAny(AdminRoutes.znode(request)) {
        case .success(let found): return found
        case .failure(let failure): throw failure.asControlFailure()
        }
    }
}

/// `clusterctl znode ls`
struct ZnodeListCommand: Command {
    static let description = CommandDescription(
        path: ["znode", "ls"], summary: "Lists the children of a znode.",
        operands: [ZnodePathArgument.operand],
        details: """
            The answer is linearizable: it includes every change that any client has seen before.
            JSON: {path, through, stat, children}; through is the last applied log index.
            """)

    private let path: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = try ZnodePathArgument.read(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let found = try options.endpoints().znode(ZnodeRequest(.children, of: path))
        let children = found.children ?? []
        if options.printsJSON {
            console.write(found.encoded().line)
        } else {
            console.write(children.map { Table.printable($0) + "\n" }.joined())
        }
        guard children.count < Int(found.stat.numChildren) else { return .good }
        console.writeError(
            "only \(children.count) of \(found.stat.numChildren) children of \(path) are shown"
        )
        return .bad
    }
}

/// `clusterctl znode get`
struct ZnodeGetCommand: Command {
    static let description = CommandDescription(
        path: ["znode", "get"], summary: "Prints the data of a znode.",
        operands: [ZnodePathArgument.operand],
        details: """
            The answer is linearizable: it includes every change that any client has seen before.
            Control characters other than line feeds and tabs are printed as question marks. Binary
            data needs --json.
            JSON: {path, through, stat, data}; data_base64 replaces data if it is not UTF-8, and
            data is null if the znode was created without any.
            """)

    private let path: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = try ZnodePathArgument.read(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let found = try options.endpoints().znode(ZnodeRequest(.data, of: path))
        if options.printsJSON {
            console.write(found.encoded().line)
            return .good
        }
        switch found.data {
        case .notRequested, .null: return .good
        case .bytes(let bytes):
            guard let text = bytes.text else {
                throw .bad("\(path) holds \(bytes.count) bytes of binary data: add --json")
            }
            console.write(text)
            if !text.hasSuffix("\n") { console.write("\n") }
            return .good
        }
    }
}

/// `clusterctl znode stat`
struct ZnodeStatCommand: Command {
    static let description = CommandDescription(
        path: ["znode", "stat"], summary: "Shows the stat of a znode.",
        operands: [ZnodePathArgument.operand],
        details: """
            Transaction ids (zxid) rise with each change, and are in hexadecimal as in ZooKeeper's
            tools. Times are those that the group's leader has logged. The answer is linearizable:
            it includes every change that any client has seen before.
            JSON: {path, through, stat}; zxids are decimal there, times are Unix milliseconds.
            """)

    private let path: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = try ZnodePathArgument.read(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let found = try options.endpoints().znode(ZnodeRequest(.stat, of: path))
        console.write(options.printsJSON ? found.encoded().line : Self.table(found).text)
        return .good
    }

    private static func table(_ found: ZnodeStatus) -> Table {
        let stat = found.stat
        return .facts([
            ("path", found.path), ("cZxid", Quantity.zxid(stat.czxid)),
            ("ctime", stat.ctime.iso8601), ("mZxid", Quantity.zxid(stat.mzxid)),
            ("mtime", stat.mtime.iso8601), ("pZxid", Quantity.zxid(stat.pzxid)),
            ("cversion", String(stat.cversion)), ("dataVersion", String(stat.version)),
            ("aclVersion", String(stat.aversion)),
            ("ephemeralOwner", stat.ephemeralOwner ?? Table.nothing),
            ("dataLength", String(stat.dataLength)), ("numChildren", String(stat.numChildren)),
        ])
    }
}
