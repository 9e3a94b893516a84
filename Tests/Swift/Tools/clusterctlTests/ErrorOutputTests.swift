import Base
import clusterctl
import Testing

struct ErrorOutputTests {
    private static func error(in errors: String) throws -> JSONValue {
        let line = try #require(errors.split(separator: "\n").last)
        return try #require(try JSONValue.parse(Bytes(String(line)))["error"])
    }

    @Test(
        "with --json, an error is the last line of standard error, and there is no output",
        arguments: [
            ("stauts", ControlStatus.usage, "usage", "unknown command \"stauts\""),
            ("events --limit 0", .usage, "usage", "--limit 0"),
            ("sessions --node 2", .unreachable, "unreachable", "Is the node running?"),
            ("sessions --node 1", .bad, "not_found", "not in the script"),
        ])
    func endsWithJSON(_ line: String, _ status: ControlStatus, _ code: String, _ text: String)
        throws
    {
        let words = line.split(separator: " ").map(String.init)
        let cluster = try TestCluster([[:], nil])
        let result = cluster.run(words + ["--json"])
        #expect(result.status == status && result.output.isEmpty)
        let error = try Self.error(in: result.errors)
        #expect(error["code"]?.string == code)
        #expect(error["message"]?.string?.contains(text) == true)
        // Scripts that search the lines for people still find them.
        #expect(result.errors.hasPrefix(cluster.run(words).errors + "{"))
    }

    @Test("a command that prints a result although no node answers also ends with the error")
    func followsAResult() throws {
        let result = try TestCluster([nil]).run("status", "--json")
        #expect(try JSONValue.parse(Bytes(result.output))["nodes"]?.array?.count == 1)
        #expect(try Self.error(in: result.errors)["code"] == "unreachable")
    }

    @Test(
        "a time has a unit or is in seconds",
        arguments: [("0.25", "0.25"), ("0.25s", "0.25"), ("0.001m", "0.06"), ("0h0m0.1s", "0.1")])
    func readsTimes(_ text: String, _ seconds: String) throws {
        let result = try TestCluster([nil]).run("status", "--wait", text)
        #expect(result.errors.hasSuffix("not ready after \(seconds) seconds\n"))
    }

    @Test(
        "a wrong time is refused",
        arguments: ["m", "5d", "5ms", "1m1h", "0m", "24h1s", "1441m", "1m5", "5 m", "nan", "٥m"])
    func refusesTimes(_ text: String) {
        var console = RecordingConsole()
        #expect(ClusterControl.run(["status", "--wait", text], &console) == .usage)
        #expect(console.errors.hasPrefix("--wait \(text): it must be a number of seconds"))
    }
}
