import Base
import clusterctl
import Glibc
import SystemIO
import TestSupport
import Testing

@Suite(
    "A signal to a node", .needsOwnProcess,
    .enabled(if: LiveCluster.program != nil, "needs chatnode beside the tests"))
struct NodeSignalTests {
    @Test("SIGHUP makes it read its configuration again, and ends nothing", .needsOptimizer)
    func reload() throws {
        let cluster = try LiveCluster(nodes: 1)
        try cluster.waitUntilReady()
        let text = try #require(try cluster.folder.read("cluster.json5").text)
        let end = try #require(text.lastIndex(of: "}"))
        let settings = ", gateway: { messagesBurst: 7 }, raft: { appendEntriesMaximum: 9 } }"
        try cluster.folder.replace("cluster.json5", by: Bytes(text[..<end] + settings))
        try cluster.signal(1, SIGHUP)
        try cluster.wait { contains("gateway.messagesBurst changed; raft.appendEntries", cluster) }

        try cluster.folder.replace("cluster.json5", by: "{ nodes: ")
        try cluster.signal(1, SIGHUP)
        try cluster.wait { contains("the configuration stays as it was", cluster) }
        try cluster.folder.replace("cluster.json5", by: Bytes(text))
        // The node may have seen the broken file, and reports it until it looks again.
        #expect(cluster.run("status", "--wait", "30").status == .good)
    }

    @Test("that ends it by a crash ends its connections at once")
    func crash() throws {
        let cluster = try LiveCluster(nodes: 1)
        try cluster.waitUntilReady()
        let socket = try StreamSocket.connect(to: cluster.clientAddress)
        var poll = try EventPoll(eventsMaximum: 1)
        try poll.add(socket, key: 1, for: .writing)
        var ready: [EventPoll.Ready] = []
        try poll.wait(timeout: .seconds(10), into: &ready)
        try socket.finishConnecting()
        try poll.change(socket, key: 1, to: .reading)
        try cluster.signal(1, SIGILL)
        let start = SystemClock.instant()
        try poll.wait(timeout: .seconds(10), into: &ready)
        #expect(ready.count == 1)
        #expect(SystemClock.instant() - start < .milliseconds(700))
        #expect(try hasEnded(socket))
    }

    /// A node that had not yet accepted the connection resets it.
    private func hasEnded(_ socket: borrowing StreamSocket) throws -> Bool {
        do throws(SystemCallFailure) {
            return try socket.read(into: ReadBuffer()) == .ended
        } catch {
            return error.code == ECONNRESET
        }
    }

    private func contains(_ text: String, _ cluster: LiveCluster) -> Bool {
        do {
            return try cluster.log(of: 1).contains(text)
        } catch {
            Issue.record("\(error)")
            return true
        }
    }
}
