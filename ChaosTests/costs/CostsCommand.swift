import Base
import ClusterNode
import CostProbes
import Gateway
import Glibc
import SystemIO

/// Carries out the commands of `scripts/costs` on a `VirtualCluster`.
struct CostsCommand {
    private static let usage = """
        usage: costs

        Runs a cluster in memory, and counts what its nodes do. Use it through scripts/costs.

        A command on standard input is the line "NAME A B LENGTH", followed by LENGTH bytes.

          configure   the bytes are the configuration file of later starts
          start       starts node A
          stop        asks node A to stop
          kill      * ends node A, and answers with the bytes of memory that this frees
          connect     opens connection B, an odd number, to the client port of node A
          operate     the same to its admin port
          coordinate  the same to its ZooKeeper port
          send        sends the bytes to node A on connection B
          close       closes connection B to node A
          run       * lets A microseconds pass
          await     * the same, but ends when a client has got bytes and all nodes are idle
          pace        from now on, node A reads its sockets at most once in B microseconds
          skip        sets all wall clocks A seconds ahead
          status    * answers with the state of each node
          files     * answers with the size of each file of node A
          fork      * a copy of the process takes the next commands, and answers with its id
          exit      * ends that copy; the original answers
          begin       begins to count; each turn wastes A random numbers; B = 1 reads the CPU clock
          end       * answers with the counts of each node, and lets Callgrind write its profile
          trace     * reports the turns of node A since the last such command
          replay    * repeats the turns in the bytes on node A, which runs alone
          sessions  * counts on node A a second of tracking its peers' sessions, and answers with
                      the bytes of memory that they take

        Reports look the same: "client" and "closed" for a connection, "log", "push", "trace".
        They come after a command with *, and end with "done", which has the time and the answer.
        """

    private let cluster = VirtualCluster()

    static func main() {
        let arguments = Array(CommandLine.arguments.dropFirst())
        guard arguments.isEmpty else {
            print(usage)
            exit(arguments == ["--help"] || arguments == ["-h"] ? 0 : 2)
        }
        let program = CostsCommand()
        do {
            while let command = try Record.read() { try program.carryOut(command) }
        } catch {
            StandardError.write("costs: \(error)\n")
            exit(1)
        }
    }

    private func carryOut(_ command: Record) throws {
        switch command.name {
        case "configure": try cluster.configure(command.payload)
        case "start": try cluster.start(cluster.node(command.first))
        case "kill": try answer(.integer(Int64(cluster.kill(cluster.node(command.first)))))
        case "run", "await":
            try cluster.run(microseconds: command.first, awaitsClient: command.name == "await")
            try answer(.null)
        case "pace": try cluster.node(command.first).pause = Int64(command.second) * 1_000
        case "skip": cluster.wallStart += Int64(command.first) * 1_000
        case "status": try answer(.array(cluster.nodes.map { $0.process?.status ?? .null }))
        case "files": try answer(cluster.node(command.first).disk.sizes)
        case "fork": try fork()
        case "exit": _exit(0)
        case "begin":
            for node in cluster.nodes {
                node.meter.begin(waste: command.first, readsClock: command.second == 1)
                node.process?.recordLeadership()
            }
            probes_start_instrumentation()
        case "end":
            probes_dump_profile()
            try answer(.array(cluster.nodes.map(\.meter.report)))
        case "trace":
            let node = try cluster.node(command.first)
            cluster.reports.append(Record(name: "trace", payload: node.trace?.take() ?? Bytes()))
            node.trace = TurnTrace()
            try answer(.null)
        case "replay":
            try cluster.replay(command.payload, on: cluster.node(command.first))
            try answer(.null)
        case "sessions":
            guard let plan = cluster.plan else { throw CostsFailure("there is no configuration") }
            let bytes = try SessionLoad.run(plan, meter: cluster.node(command.first).meter)
            try answer(.integer(Int64(bytes)))
        default:
            let event = try Self.event(for: command)
            try cluster.node(command.first).tell(event)
        }
    }

    private static func event(for command: Record) throws(CostsFailure) -> NodeEvent {
        let connection = ConnectionID(UInt64(command.second))
        switch command.name {
        case "stop": return .shutdownRequested
        case "connect":
            return .clientConnected(connection, .chat(from: ClientAddress(host: "127.0.0.1")))
        case "operate": return .clientConnected(connection, .admin)
        case "coordinate": return .coordinationClientConnected(connection, address: "127.0.0.1:1")
        case "send": return .clientReceived(connection, command.payload)
        case "close": return .clientClosed(connection)
        default: throw CostsFailure("there is no command \(command.name); see --help")
        }
    }

    /// Lets a copy of the process take the next commands, and waits until it has ended. The script
    /// sends nothing before it has the answer, so the two processes share no unread input.
    private func fork() throws(CostsFailure) {
        let child = probes_fork()
        guard child >= 0 else { throw CostsFailure("fork failed with error \(errno)") }
        guard child > 0 else { return try answer(.integer(Int64(getpid()))) }
        var status: Int32 = 0
        guard waitpid(child, &status, 0) == child, status == 0 else {
            throw CostsFailure("the copy of the process has ended with wait status \(status)")
        }
        try answer(.null)
    }

    private func answer(_ value: JSONValue) throws(CostsFailure) {
        let done = Record(
            name: "done", first: Int(cluster.now / 1_000),
            second: Int(cluster.moment.wall.milliseconds), payload: value.encoded())
        try Record.write(cluster.reports + [done])
        cluster.reports.removeAll()
    }
}
