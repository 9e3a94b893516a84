import Base
import ChatWire
import FaultTesting
import TestSupport
import Testing

/// A correct history with every kind of line. Each line ends with the time in seconds.
private let sample = #"""
    "type":"info","op":"history","value":{"version":1} @0
    "process":0,"type":"invoke","op":"create","value":null,"client":1,"number":0 @1
    "process":0,"type":"ok","op":"create","value":1,"chat":"17","attempts":1 @2
    "type":"info","op":"direct","key":"17","value":{"by":"u1","with":"u2","new":true,\#
    "since_ns":5} @2
    "process":0,"type":"invoke","op":"send","key":"17","value":["u1","m0"],"client":1,\#
    "client_id":"00000000-03e8-7001-8000-000000000001","text":"one ","padding":900 @3
    "process":1,"type":"invoke","op":"send","key":"17","value":["u2","m1"],"client":2,\#
    "client_id":"00000000-03e8-7002-8000-000000000002","text":"two" @3
    "process":0,"type":"ok","op":"send","key":"17","value":2,"node":3,"ord":1 @4
    "process":1,"type":"info","op":"send","key":"17","value":null @4
    "type":"info","op":"entry","key":"17","value":{"chat":"17","seq":2,"ord":1,"time":2,\#
    "from":"1","kind":"message","text":"one ","digest":"00000000000000b2"},"padding":900 @5
    "type":"info","op":"shown","key":"17","value":{"client":2,"user":"u2","entry":[2,"u1","m0"]} @5
    "process":2,"type":"invoke","op":"send","key":"17","value":["u2","m2"],"client":2,\#
    "client_id":"00000000-03e8-7003-8000-000000000003","text":"three" @6
    "process":2,"type":"fail","op":"send","key":"17","value":"not_allowed","node":1 @7
    "process":3,"type":"invoke","op":"block","key":"u2","value":"u1","number":0 @8
    "process":4,"type":"invoke","op":"note","key":"/a","value":[1],"caller":"zk1","number":0 @8
    "process":3,"type":"ok","op":"block","key":"u2","value":null @9
    "process":4,"type":"ok","op":"note","key":"/a","value":{"b":2},"node":2 @9
    "type":"info","op":"denial","key":"17","value":{"user":"u3","since_ns":7000000000} @9
    "type":"info","op":"attempt","value":{"client":1,"node":2,"status":200,"request_ns":3,\#
    "since_ns":4} @9
    "process":2,"type":"invoke","op":"remove","key":"17","value":"u1","client":2,"number":1 @10
    "process":0,"type":"invoke","op":"read","key":"17","value":"u1","client":1,"final":true @11
    "type":"info","op":"entry","key":"17","value":{"chat":"17","seq":1,"ord":0,"time":1,\#
    "from":"1","kind":"join","users":["1","2"],"digest":"00000000000000a1"} @12
    "process":0,"type":"ok","op":"read","key":"17",\#
    "value":{"head":2,"entries":[[1,"u1","join"],[2,"u1","m0"]]},"node":1 @12
    "process":2,"type":"info","op":"remove","key":"17","value":null,"attempts":0,"open":true @20
    "type":"info","op":"first-push","key":"17","value":{"client":2,"seq":2,"welcomed_ns":9} @20
    "type":"info","op":"count","key":"17","value":{"user":"u2","read":0,"lowest_head":0,\#
    "head":2,"unread":1,"mentions":0} @20
    "type":"info","op":"page","key":"17","value":{"head":2,"entries":[[2,"u1","m0"]]},\#
    "user":"u2" @20
    "type":"info","op":"hook","key":"17","value":{"seq":2} @20
    "type":"info","op":"hook","key":"17","value":{"seq":2,"user":"u2"} @20
    "type":"info","op":"amendment","key":"17","value":{"op":"pin","on":false,"seq":2,\#
    "client_id":"00000000-03e8-7004-8000-000000000004"},"user":"u1","seq":2 @20
    "type":"info","op":"file","key":"17","value":{"id":"f","stops_at":9,"sent":true,\#
    "message":"m0","in_time":true,"refused":["u3"]} @20
    "type":"info","op":"list","value":{"user":"u1"} @20
    "type":"info","op":"row","key":"17","value":{"chats":[{"chat":"17","kind":"direct","head":2,\#
    "ord":1,"read":2,"unread":0,"members_version":0}],"cursor":"","done":true} @20
    "type":"info","op":"own-data","value":{"user":"u1","heard":{"k":4},"stored":{"k":4}} @20
    "type":"info","op":"arrival","key":"17","value":{"client":1,"seq":2,"at_ns":4000000000} @20
    "type":"info","op":"accept","key":"17","value":{"since_ns":4} @20
    "type":"info","op":"mute","key":"18","value":{"since_ns":6} @20
    "type":"info","op":"session","value":{"client":1,"since_ns":8} @20
    "type":"info","op":"end","value":{"read_to_end":true,"faults_over_ns":2,"push_delay_ns":7,\#
    "hook_ns":1,"away":"u2","away_ns":3,"probes":5,"earlier_nodes":true,"retention":true,\#
    "recent_messages":4} @20
    """#
    .split(separator: "\n").enumerated().map { index, line -> String in
        let parts = line.split(separator: " @")
        return
            #"{"index":\#(index),\#(parts[0]),"time_ns":\#((Int(parts[1]) ?? 0) * 1_000_000_000)}"#
            + "\n"
    }.joined()

private func seconds(_ count: Int64) -> WorldTime { WorldTime(nanoseconds: count * 1_000_000_000) }

private func read(_ text: String) throws(HistoryFailure) -> History {
    try HistoryReader(Bytes(text)).history
}

private func violations(in history: History) -> [Violation] {
    HistoryChecker.findings(in: history).flatMap(\.violations)
}

/// One chat in which three clients at a time send `count` messages, and read every tenth.
private func longHistory(_ count: Int) -> History {
    let (chat, user) = (ChatID(1), UserID(1))
    var history = History()
    var entries: [EntryFrame] = []
    for number in 0...UInt64(count) {
        var entry = EntryFrame(
            chat: chat, seq: SequenceNumber(number + 1), ord: number,
            time: WallTime(milliseconds: 1), from: user, kind: number == 0 ? .join : .message)
        defer { entries.append(entry) }
        guard number > 0 else {
            entry.users = [user]
            continue
        }
        let (id, now) = (ClientMessageID(time: entry.time, random: (0, number)), Int64(number))
        (entry.clientID, entry.text) = (id, "text")
        var send = History.Send(
            client: Int(number % 3), user: user, chat: chat, id: id, text: "text",
            invoked: seconds(now))
        send.outcome = .accepted(seq: entry.seq, ord: number, isDuplicate: false)
        send.completed = seconds(now + 2)
        history.sends.append(send)
        guard number.isMultiple(of: 10) else { continue }
        history.readings.append(
            History.Reading(
                client: 3, user: user, chat: chat, times: seconds(now)...seconds(now + 3),
                entries: [entry], head: entry.seq))
    }
    let end = seconds(Int64(count) + 5)
    history.finalReadings = [
        History.Reading(
            client: 0, user: user, chat: chat, times: end...end, entries: entries,
            head: SequenceNumber(UInt64(entries.count)))
    ]
    return history
}

@Suite("The history file")
struct HistoryFileTests {
    @Test("keeps every kind of line, and its verdict")
    func roundTrip() throws {
        let history = try read(sample)
        #expect(violations(in: history) == [])
        #expect(history.sends[0].text == "one " + String(repeating: "x", count: 900))
        #expect(HistoryWriter.file(of: history, endedAt: seconds(20)).text == sample)
    }

    @Test("has a line for each property of a history")
    func allProperties() throws {
        var history = try read(sample)
        var violation = Violation("WorkCompletes", "no end")
        (violation.times, violation.operations) = (seconds(1)...seconds(2), ["a read"])
        history.violations = [violation]
        history.readings = history.finalReadings
        let again = try HistoryReader(HistoryWriter.file(of: history, endedAt: seconds(20))).history
        #expect(violations(in: again) == [violation])
        let properties = [history, again, History()].map {
            Mirror(reflecting: $0).children.filter { $0.label != "comparedLive" }
                .map { "\($0.label ?? ""): \($0.value)" }
        }
        #expect(properties[0] == properties[1])
        #expect(Set(properties[1]).intersection(properties[2]) == ["isReadToEnd: true"])
    }

    @Test(
        "gives another verdict when a value is spoiled",
        arguments: [
            (#""value":2,"node":3"#, #""value":3,"node":3"#, "AcceptedIsNeverLost"),
            (#"["u1","m0"],"client""#, #"["u2","m0"],"client""#, "AcceptedIsNeverLost"),
            (#"[2,"u1","m0"]]},"node""#, #"[2,"u1","m1"]]},"node""#, "DigestsAgree"),
            (#"[[1,"u1","join"]"#, #"[[1,"u1","m0"]"#, "NoDuplicate"),
            (#""head":2,"entries":[[1,"#, #""head":1,"entries":[[1,"#, "OrderIsReal"),
            (#""user":"u3","since"#, #""user":"u2","since"#, "Linearizable"),
        ])
    func spoiledOperation(old: String, new: String, checker: String) throws {
        let found = violations(in: try read(sample.replacing(old, with: new)))
        let violation = try #require(found.first { $0.checker == checker })
        #expect(violation.operations.count >= 2)
        #expect(violation.times != nil)
    }

    @Test(
        "gives another verdict when an observation is spoiled",
        arguments: [
            (#""unread":1"#, #""unread":2"#, "CountsAreExact"),
            (#""unread":1,"mentions":0"#, #""unread":1,"mentions":1"#, "CountsAreExact"),
            (#""lowest_head":0,"head":2"#, #""lowest_head":0,"head":1"#, "CountsAreExact"),
            (#""on":false"#, #""on":true"#, "MessagesAreCurrent"),
            (#""refused":["u3"]"#, #""refused":["u1"]"#, "FilesAreWhole"),
            (#""heard":{"k":4}"#, #""heard":{"k":3}"#, "UserStreamsAreWhole"),
            (#""direct","head":2"#, #""direct","head":3"#, "ListsAreWhole"),
            (#""seq":2,"welcomed"#, #""seq":3,"welcomed"#, "PushesBeginAtWelcome"),
            (#""at_ns":4000000000"#, #""at_ns":4000000008"#, "MessagesArriveInTime"),
            (#""value":{"seq":2}"#, #""value":{"seq":1}"#, "HooksGetEverything"),
            (#""mute","key":"18""#, #""mute","key":"17""#, "HooksGetEverything"),
        ])
    func spoiledObservation(old: String, new: String, checker: String) throws {
        let found = violations(in: try read(sample.replacing(old, with: new)))
        #expect(found.map(\.checker) == [checker])
    }

    @Test("finds a notification of a muted chat also before a log-in has expired")
    func mutedBeforeExpiredLogIn() throws {
        var history = try read(sample.replacing(#""mute","key":"18""#, with: #""mute","key":"17""#))
        history.away?.since = WorldTime(nanoseconds: .max)
        #expect(violations(in: history).map(\.checker) == ["HooksGetEverything"])
    }

    @Test(
        "is refused with the line of its mistake",
        arguments: [
            (#""version":1"#, #""version":2"#, "1: the file has version 2"),
            (#""op":"history""#, #""op":"send""#, "1: a history begins"),
            (#"{"index":3,"#, #"{"index":4,"#, "4: \"index\" must be 3"),
            (#"{"index":3,"#, "\n", "4: the line is empty"),
            (#"{"index":3,"#, "[", "4: this is no JSON"),
            (#""time_ns":5000000000"#, #""time_ns":1"#, "9: \"time_ns\" is earlier"),
            (#""ord":1,"time_ns""#, #""ord":1,"exact_ns":1,"time_ns""#, "7: the operation ends"),
            (#""since_ns":5}"#, #""since_ns":9000000000}"#, "4: \"since_ns\" is after"),
            (#""process":1,"#, #""process":0,"#, "6: process 0 has an open operation"),
            (#""process":2,"#, #""process":1,"#, "11: process 1 has ended"),
            (#""process":3,"type":"ok""#, #""process":9,"type":"ok""#, "15: process 9 has not"),
            (#""node":3"#, #""node":0"#, "7: \"node\" must be"),
            (#""value":2,"node""#, #""value":-2,"node""#, "7: \"value\" must be a whole"),
            (#""message":"m0""#, #""message":"m7""#, "30: no earlier line sends \"m7\""),
            (#""entry":[2,"#, #""entry":[8,"#, "10: no earlier \"entry\" line"),
            (#""u2","m2"]"#, #""u2","m1"]"#, "11: an earlier operation has the number 1"),
            (#""u2","m2"]"#, #""u2","m9"]"#, "38: the numbers"),
            (#""padding":900"#, #""padding":9000000000"#, "5: \"padding\" must be at most"),
            (#""op":"mute""#, #""op":"mood""#, "36: there is no observation"),
        ])
    func mistakes(old: String, new: String, message: String) {
        let failure = #expect(throws: HistoryFailure.self) {
            try read(sample.replacing(old, with: new))
        }
        #expect(failure?.description.hasPrefix("history.jsonl:\(message)") == true)
    }

    @Test("is refused if it is empty, has a huge line, or goes on after its end")
    func sizes() {
        let huge = String(repeating: " ", count: HistoryReader.lineBytesMaximum) + sample
        for (text, line) in [("", 1), (huge, 1), (sample + sample, 39)] {
            #expect(#expect(throws: HistoryFailure.self) { try read(text) }?.line == line)
        }
    }

    @Test("may have a byte order mark and CRLF")
    func edited() throws {
        let history = try read("\u{FEFF}" + sample.replacing("\n", with: "\r\n"))
        #expect(HistoryWriter.file(of: history, endedAt: seconds(20)).text == sample)
    }

    @Test("proves nothing if it breaks off anywhere")
    func cut() throws {
        let whole = Bytes(sample)
        for count in stride(from: 100, to: whole.count - 1, by: 37) {
            let reader = try HistoryReader(whole.slice(0..<count))
            #expect(reader.doubt?.contains("breaks off after line") == true)
            let findings = HistoryChecker.findings(in: reader.history)
            #expect(findings.flatMap(\.violations) == [])
            #expect(!findings.flatMap(\.doubts).isEmpty)
        }
    }

    @Test("stops neither the reader nor a checker, whichever number is extreme", .needsOptimizer)
    func extremes() {
        let bytes = Array(sample.utf8)
        var (judged, refused) = (0, 0)
        for number in bytes.indices.split(whereSeparator: { !(48...57).contains(bytes[$0]) }) {
            for extreme in ["0", "1152921504606846976", "18446744073709551615"] {
                var spoiled = bytes
                spoiled.replaceSubrange(number, with: extreme.utf8)
                do throws(HistoryFailure) {
                    let history = try HistoryReader(Bytes(spoiled)).history
                    judged += HistoryChecker.findings(in: history).isEmpty ? 0 : 1
                } catch {
                    refused += 1
                }
            }
        }
        #expect(judged > 100 && refused > 100)
    }

    @Test("holds lines back while a read is open, and marks one that comes too late")
    func growing() throws {
        let whole = longHistory(10)
        var (writer, history) = (HistoryWriter(), History())
        history.sends = whole.sends
        let first = writer.lines(of: history, before: seconds(10), at: seconds(12)).text ?? ""
        #expect(try read(first).sends.count == 9)
        history.readings = whole.readings
        let second = writer.lines(of: history, before: seconds(14), at: seconds(14)).text ?? ""
        #expect(!second.contains("exact_ns"))
        _ = history.begin(Call("late", key: "", by: "operator", at: seconds(1)))
        let again = try read(
            first + second + (writer.lastLines(of: history, at: seconds(20)).text ?? ""))
        #expect(again.readings.map(\.invoked) == [seconds(10)])
        #expect(again.calls.map(\.invoked) == [seconds(1)])
        #expect(again.calls.map(\.completed) == [nil])
    }

    @Test("holds a chat that is longer than one line may be", .needsOptimizer)
    func long() throws {
        let file = HistoryWriter.file(of: longHistory(20_000), endedAt: seconds(30_000))
        let history = try HistoryReader(file).history
        #expect(history.finalReadings.map(\.entries?.count) == [20_001])
        let findings = HistoryChecker.findings(in: history)
        #expect(findings.flatMap(\.violations) == [])
        #expect(findings.flatMap(\.doubts) == [])
    }

    @Test("has a doubt, not a violation, if a search gives up")
    func givingUp() {
        let findings = HistoryChecker.findings(in: longHistory(10), stepsMaximum: 2)
        #expect(findings.flatMap(\.violations) == [])
        #expect(findings.filter { !$0.doubts.isEmpty }.map(\.checker) == ["Linearizable"])
    }

    @Test("shows a blocked user who writes before the block is lifted", arguments: [2, 4, 9])
    func blocks(liftedAt: Int64) throws {
        var history = try read(sample)
        history.blocks = [(true, 1), (false, liftedAt)].map { isBlocked, second in
            var block = History.Block(
                by: UserID(2), user: UserID(1), isBlocked: isBlocked, invoked: seconds(second))
            (block.completed, block.isUncertain) = (seconds(second), false)
            return block
        }
        let expected = liftedAt > 4 ? ["BlockedUsersAreSilent"] : []
        #expect(violations(in: history).map(\.checker) == expected)
    }

    @Test("is exported as appends and reads of whole lists")
    func elle() throws {
        let elements = try JSONValue.parse(ElleExport(try read(sample)).encoded()).array ?? []
        let lines = elements.map { element in
            let parts: JSONValue = .array(
                [element["process"], element["type"], element["value"]].compactMap(\.self))
            return parts.encoded().text
        }
        #expect(
            lines == [
                #"[0,"invoke",[["append",17,0]]]"#, #"[1,"invoke",[["append",17,1]]]"#,
                #"[0,"ok",[["append",17,0]]]"#, #"[1,"info",[["append",17,1]]]"#,
                #"[2,"invoke",[["append",17,2]]]"#, #"[2,"fail",[["append",17,2]]]"#,
                #"[0,"invoke",[["r",17,null]]]"#, #"[0,"ok",[["r",17,[0]]]]"#,
            ])
        #expect(ElleExport(longHistory(20)).omittedReadsCount == 2)
    }
}
