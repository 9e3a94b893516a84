import Base
import Testing

@Suite("A log line")
struct LogLineTests {
    private let node = NodeID(1)
    private let time = WallTime(milliseconds: 1_797_542_038_123)

    @Test("for people begins with time, level and node")
    func plain() {
        let line = LogLine.info("raft.became_leader", "became leader at term 3", .term(Term(3)))
            .of(ReplicaGroupID(100))
        #expect(
            line.plain(from: node, at: time)
                == "2026-12-17T21:13:58.123Z info n1 g100 became leader at term 3"
                + " [raft.became_leader]")
    }

    @Test("for programs has the event and typed fields")
    func json() {
        let line = LogLine.info("raft.became_leader", "became leader at term 3", .term(Term(3)))
            .of(ReplicaGroupID(100))
        #expect(
            line.json(from: node, at: time)
                == """
                {"time":1797542038123,"level":"info","event":"raft.became_leader","node":1,\
                "group":100,"term":3,"text":"g100 became leader at term 3"}
                """)
    }

    @Test("writes ids of 64 random bits as texts, which JSON numbers cannot hold")
    func largeIDs() {
        let line = LogLine.info("a.b", "c", .chat(ChatID(.max)), .replica(ReplicaID(.max - 1)))
        let text = line.json(from: node, at: time)
        #expect(text.contains("\"chat\":\"18446744073709551615\""))
        #expect(text.contains("\"replica\":\"18446744073709551614\""))
    }

    @Test("cannot be forged or hidden by a name that another program sent")
    func foreignNames() {
        let name = LogLine.foreign("x\n2026 error n1 \u{1B}[2J\u{202E}\u{2028}ü")
        #expect(name == "x?2026 error n1 ?[2J??ü")
        #expect(LogLine.foreign(Bytes([0xFF, 0x0A, 0x41])) == "\u{FFFD}?A")
        #expect(LogLine.foreign(String(repeating: "a", count: 5_000)).count == 103)
        let line = LogLine.info("a.b", "one\ntwo", .reason("three\r\nfour"))
        #expect(line.plain(from: node, at: time).contains(" n1 one?two ["))
        #expect(line.json(from: node, at: time).contains("\"reason\":\"three??four\""))
    }

    @Test("is short whatever it holds")
    func long() {
        let text = String(repeating: "a", count: 100_000)
        let line = LogLine.error("a.b", text, .reason(text))
        #expect(line.plain(from: node, at: time).count < 1_100)
        #expect(line.json(from: node, at: time).count < 2_200)
    }

    @Test("has one of four levels, which are found by their names")
    func levels() {
        #expect(LogLevel.allCases.map(\.name) == ["debug", "info", "warn", "error"])
        #expect(LogLevel.allCases == LogLevel.allCases.sorted())
        #expect(LogLevel(name: "warn") == .warn)
        #expect(LogLevel(name: "WARN") == nil)
    }

    @Test(
        "shows dates as people write them",
        arguments: [
            (Int64(0), "1970-01-01T00:00:00.000Z"), (951_782_400_000, "2000-02-29T00:00:00.000Z"),
            (4_102_444_799_999, "2099-12-31T23:59:59.999Z"),
        ])
    func dates(milliseconds: Int64, text: String) {
        #expect(WallTime(milliseconds: milliseconds).iso8601 == text)
    }
}
