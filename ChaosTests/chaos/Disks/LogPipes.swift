import Base
import FaultTesting
import Glibc
import SystemIO

/// In a plan with `blockedLog`, nodes log into pipes. This class copies the lines to the nodes' log
/// files, except during the fault.
final class LogPipes: RunPart {
    static let nemeses = [
        Nemesis(
            .blockedLog, .lasting(2_000...8_000),
            """
            the pipe that takes a node's log lines is full, and is not read. The node must go on \
            serving
            """)
    ]

    /// A class, because it owns a descriptor.
    private final class Pipe {
        let path: String
        private let descriptor: Int32
        private let log: OpenFile
        /// The faults that block it, each with the rule that counts the lines that had to wait.
        var blocks: [(fault: Fault, slot: NodeDisk.Slot)] = []

        init(_ path: String, log: String) throws(SystemCallFailure) {
            let file = try OpenFile(log, .replace)
            // With both ends open here, the pipe outlives the node's processes.
            let opened = mkfifo(path, 0o600) == 0 ? open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC) : -1
            guard opened >= 0 else { throw SystemCallFailure("mkfifo", code: errno, subject: path) }
            self.path = path
            self.log = file
            descriptor = opened
        }

        deinit { Glibc.close(descriptor) }

        /// Copies the pipe's content to the log file, without the zeros that `fill` has written.
        func drain() throws(SystemCallFailure) {
            var buffer = [UInt8](repeating: 0, count: Self.pageBytes)
            while true {
                let count = read(descriptor, &buffer, Self.pageBytes)
                guard count > 0 else { return try expectWouldBlock("read") }
                try log.write(Bytes(buffer[..<count].filter { $0 != 0 }), at: try log.byteCount)
            }
        }

        /// Fills the pipe with zeros, because a node logs too little to fill it during a fault.
        func fill() throws(SystemCallFailure) {
            let zeros = [UInt8](repeating: 0, count: Self.pageBytes)
            while write(descriptor, zeros, Self.pageBytes) > 0 { continue }
            try expectWouldBlock("write")
        }

        private static let pageBytes = 4_096

        private func expectWouldBlock(_ call: String) throws(SystemCallFailure) {
            guard errno == EAGAIN else { throw SystemCallFailure(call, code: errno, subject: path) }
        }
    }

    private unowned let run: PlanRun
    private var pipes: [Pipe] = []

    init(_ run: PlanRun) throws(ChaosFailure) {
        self.run = run
        guard run.plan.has(.blockedLog) else { return }
        let folder = Folder(run.files.folder.path(of: "pipes"))
        try system { () throws(SystemCallFailure) in
            try folder.create()
            for node in run.files.nodes {
                pipes.append(try Pipe(folder.path(of: "\(node.id)"), log: node.observations))
            }
        }
    }

    private subscript(node: NodeID) -> Pipe { pipes[run.files[node].index] }

    func prepare(_ launch: inout Machine.Launch) {
        if !pipes.isEmpty { launch.standardError = self[launch.node].path }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard fault.nodes.allSatisfy({ run.disk(of: $0).hasRoom }) else {
            return fault.refuse("the node has too many faults at once")
        }
        // The node must go on serving, so it does not count as harmed.
        fault.harmed = []
        try advance()
        for node in fault.nodes {
            try system { () throws(SystemCallFailure) in
                let slot = try run.disk(of: node).place(DiskRule(.count, .blockedLog))
                self[node].blocks.append((fault, slot))
                try self[node].fill()
            }
            // SIGHUP makes the node reload and log a line. Send it only to a process that has
            // answered, because it would end one that is just starting.
            let answered = run.watch.reports[node]?.at ?? .start
            if answered > run[node].startedAt { try run[node].send(SIGHUP) }
        }
        return true
    }

    func end(_ fault: Fault) throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in
            for node in fault.nodes {
                for block in self[node].blocks where block.fault === fault {
                    if try run.disk(of: node).withdraw(block.slot) > 0 { fault.tookEffect = true }
                }
                self[node].blocks.removeAll { $0.fault === fault }
            }
        }
        if !fault.tookEffect { fault.detail = "no line had to wait" }
    }

    func advance() throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in
            for pipe in pipes where pipe.blocks.isEmpty { try pipe.drain() }
        }
    }

    func processEnded(_ end: FaultLog.ProcessEnd) throws(ChaosFailure) { try advance() }

    func close() throws(ChaosFailure) {
        for pipe in pipes { pipe.blocks = [] }
        try advance()
    }
}
