import Base
import Glibc
import SystemIO

/// `clusterctl bundle`
struct BundleCommand: Command {
    static let description = CommandDescription(
        path: ["bundle"], summary: "Writes the cluster's state to a file for a bug report.",
        operands: [.init("FILE", help: "a new file for the JSON; - for standard output")],
        details: """
            It has versions, status, problems, nodes, groups, storage, metrics, settings and the
            last 1000 events, from the nodes that answer. It contains only numbers, Booleans, codes,
            and the hosts, ports and zones of nodes. So it has no secrets, messages, names or
            URLs. Exits with 0 if any node answers.
            JSON: {file, nodes, missing}; missing lists the parts that could not be read.
            """)

    private let path: String

    init(_ arguments: CommandArguments) { path = arguments.operands[0] }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        var existing = stat()
        guard path == "-" || lstat(path, &existing) != 0 else {
            throw .usage("\(path) exists already: name a new file")
        }
        var bundle = try SupportBundle(options.endpoints())
        if options.hasFile { bundle.add(file: try options.configuration()) }
        for (part, reason) in bundle.missing { console.writeError("warning: \(part): \(reason)") }
        let content = bundle.json.encoded().line
        guard path != "-" else {
            console.write(content)
            return .good
        }
        let name = String(path.split(separator: "/", omittingEmptySubsequences: false).last ?? "")
        do throws(SystemCallFailure) {
            try Folder(path).parent.replace(name, by: Bytes(content))
        } catch { throw .bad("\(error)") }
        let json: JSONValue = [
            "file": .text(path), "nodes": .array(bundle.nodes.map { .integer(Int64($0.rawValue)) }),
            "missing": .array(bundle.missing.map { .text($0.part) }),
        ]
        let nodes = bundle.nodes.map { "\($0)" }.joined(separator: ", ")
        console.write(options.printsJSON ? json.encoded().line : "wrote \(path) from \(nodes)\n")
        return .good
    }
}
