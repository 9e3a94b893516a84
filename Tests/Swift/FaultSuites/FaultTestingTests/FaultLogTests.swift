import Base
import FaultTesting
import Testing

@Suite("The file faults.jsonl")
struct FaultLogTests {
    /// A line of each type, as the first format has them.
    static let lines = [
        #"{"type":"run","format":1,"seed":"18446744073709551615","versions":["chatnode 1"],"#
            + #""command":"chaos p","load_began_ns":1,"faults_began_ns":2,"faults_ended_ns":null,"#
            + #""doubts":["a\nb"]}"#,
        #"{"type":"fault","do":"oneWay","at_ms":5,"on":"leader of g100","to":[2,3],"length_ms":7,"#
            + #""files":"wal-","value":-4,"run":["date"],"planned":true,"began_ns":8,"ended_ns":9,"#
            + #""harmed":[1],"took_effect":true,"detail":"é"}"#,
        #"{"type":"end","node":1,"time_ns":9,"request":"kill","exit_code":null,"signal":9}"#,
        #"{"type":"node","node":2,"time_ns":3,"state":"behind"}"#,
        #"{"type":"group","group":100,"time_ns":3,"leader":null,"voters":[1,2,3]}"#,
        #"{"type":"problems","began_ns":3,"ended_ns":4,"#
            + #""problems":[{"code":"node_silent","nodes":[1],"text":"n1"}]}"#,
        #"{"type":"stall","began_ns":5,"ended_ns":6}"#,
        #"{"type":"healing","time_ns":20,"complaints":["n1"]}"#,
    ]
    static let file = Bytes(lines.map { $0 + "\n" }.joined())

    @Test("All that is read is written again")
    func roundTrip() throws {
        let log = try FaultLog(lines: Self.file)
        #expect(log.seed == .max)
        #expect(log.faults.map(\.step.summary) == ["oneWay on leader of g100 to n2 n3 for 0.007 s"])
        #expect(log.lines.text == Self.file.text)
    }

    @Test(
        "A wrong line is refused with its number and key",
        arguments: [
            (#"{"type":"stall","began_ns":6,"ended_ns":5}"#, "ended_ns"),
            (#"{"type":"stall","began_ns":-1,"ended_ns":5}"#, "began_ns"),
            (#"{"type":"stall","began_ns":1,"ended_ns":9223372036854775807}"#, "ended_ns"),
            (#"{"type":"node","node":70000,"time_ns":3,"state":"down"}"#, "node"),
            (#"{"type":"node","node":1,"time_ns":3,"state":"gone"}"#, "state"),
            (#"{"type":"group","group":-1,"time_ns":3,"voters":[]}"#, "group"),
            (#"{"type":"group","group":1,"time_ns":3,"voters":[1,"2"]}"#, "voters"),
            (#"{"type":"other"}"#, "type"), ("[]", "type"), (lines[0], "run"),
        ])
    func wrongLine(_ line: String, _ key: String) {
        let failure = #expect(throws: FaultLog.Failure.self) {
            try FaultLog(lines: Bytes(Self.lines[0] + "\n" + line))
        }
        #expect(failure?.line == 2)
        #expect(failure?.message.split(separator: "\"").contains(key[...]) == true)
    }

    @Test("A file that ends within a line is refused")
    func truncated() {
        let bytes = Self.file.array
        for count in bytes.indices where bytes[count] != 0x0A && bytes[..<count].last != 0x0A {
            #expect(throws: FaultLog.Failure.self) {
                try FaultLog(lines: Bytes(Array(bytes[..<count])))
            }
        }
    }
}
