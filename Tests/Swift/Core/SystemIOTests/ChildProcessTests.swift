import Base
import SystemIO
import TestSupport
import Testing

@Suite("Child processes", .needsOwnProcess)
struct ChildProcessTests {
    /// Polls until the child has ended.
    private func status(of child: inout ChildProcess) throws -> ChildProcess.ExitStatus {
        while true {
            if let status = try child.exitStatus() { return status }
        }
    }

    @Test("A child's exit status and standard error are available")
    func exitStatus() throws {
        let temporary = try TemporaryFolder()
        let log = temporary.folder.path(of: "log")
        for code in [0, 7] as [Int32] {
            var child = try ChildProcess.start(
                "/bin/sh", ["-c", "echo \"$0\" >&2; exit \(code)", "text"], standardError: log)
            #expect(try status(of: &child) == .exited(code: code))
        }
        #expect(try temporary.folder.read("log") == "text\ntext\n")
    }

    @Test("A killed child has ended when the call returns")
    func killing() throws {
        let temporary = try TemporaryFolder()
        var child = try ChildProcess.start(
            "/bin/sleep", ["1000"], standardError: temporary.folder.path(of: "log"))
        #expect(try child.exitStatus() == nil)
        try child.end()
        #expect(try child.exitStatus() == .killed(signal: 9))
    }

    @Test("A child that gets SIGTERM reports its exit status")
    func terminating() throws {
        let temporary = try TemporaryFolder()
        let log = temporary.folder.path(of: "log")
        var idle = try ChildProcess.start("/bin/sleep", ["1000"], standardError: log)
        try idle.terminate()
        #expect(try status(of: &idle) == .killed(signal: 15))
        try idle.terminate()
        #expect(try idle.exitStatus() == .killed(signal: 15))
    }

    @Test("A missing program cannot be started")
    func missing() throws {
        let temporary = try TemporaryFolder()
        let log = temporary.folder.path(of: "log")
        #expect(throws: SystemCallFailure.self) {
            _ = try ChildProcess.start("/nothing/here", [], standardError: log)
        }
    }

    @Test("A directory tree is removed with everything in it")
    func trees() throws {
        let folder = try Folder.temporary(prefix: "rookery-test")
        let deep = Folder(folder.path(of: "one/two"))
        try deep.create()
        try deep.replace("file", by: "bytes")
        try folder.removeTree()
        #expect(throws: SystemCallFailure.self) { _ = try folder.names() }
    }
}
