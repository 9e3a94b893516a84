import Base
import FaultTesting
import Testing

/// User 1 mentions user 2 twice in chat 17, edits the first message twice, and deletes the second.
private struct Sample {
    var firstEditInPage = "two"
    var firstEditOnDevice = "one"
    /// What user 2 is told at the heads 5 and 6.
    var mentions = (2, 1)
    var unread = (2, 1)
    /// Whether these counts come in rows, not in frames.
    var isInRows = false
    var recentMessagesCount = 128
    var isBlocked = false
    /// The position in the answer to the deletion, which is stored at 6.
    var deletionAnsweredAt = 6

    var checkers: [String] {
        get throws {
            let text = lines.enumerated().map {
                #"{"index":\#($0),\#($1),"time_ns":\#($0)}"# + "\n"
            }
            let history = try HistoryReader(Bytes(text.joined())).history
            return HistoryChecker.findings(in: history).flatMap(\.violations).map(\.checker)
        }
    }

    private var lines: [String] {
        let mention = #""kind":"message","text":"a","mentions":["2"]"#
        let start = [#""type":"info","op":"history","value":{"version":1}"#]
        let log: [[String]] = [
            shown(1, "join", #""kind":"join","users":["1","2"]"#), shown(2, "m0", mention),
            shown(3, "m1", mention), shown(4, "edit", edit(4, firstEditOnDevice)),
            shown(5, "edit", edit(5, "two")),
            shown(6, "delete", #""kind":"delete","target":3,\#(id(6))"#),
            shown(7, "title", #""kind":"title","title":"new""#),
        ]
        let end = [
            entry(4, edit(4, firstEditInPage)),
            info("page", #"{"head":6,"entries":[[4,"u1","edit"]]},"user":"u2""#),
            count(unread.0, mentions.0, at: 5), count(unread.1, mentions.1, at: 6),
            amendment(4, "one"), amendment(5, "two"),
            info(
                "amendment",
                #"{"op":"delete","seq":3,\#(id(6))},"user":"u1","seq":\#(deletionAnsweredAt)"#),
            #""type":"info","op":"end","value":{"read_to_end":false,"push_delay_ns":7,"probes":0,"#
                + #""recent_messages":\#(recentMessagesCount)}"#,
        ]
        return start + (isBlocked ? block : []) + send(0) + send(1) + log.flatMap(\.self) + end
    }

    private let block = [
        #""process":0,"type":"invoke","op":"block","key":"u2","value":"u1","number":0"#,
        #""process":0,"type":"ok","op":"block","key":"u2","value":null"#,
    ]

    private func id(_ seq: Int) -> String {
        #""client_id":"00000000-03e8-700\#(seq)-8000-00000000000\#(seq)""#
    }

    private func info(_ op: String, _ value: String) -> String {
        #""type":"info","op":"\#(op)","key":"17","value":\#(value)"#
    }

    private func send(_ number: Int) -> [String] {
        let start = #""process":0,"op":"send","key":"17","type""#
        return [
            #"\#(start):"invoke","value":["u1","m\#(number)"],"client":1,\#(id(number + 2)),"#
                + #""text":"a""#,
            #"\#(start):"ok","value":\#(number + 2),"node":1,"ord":\#(number + 1)"#,
        ]
    }

    private func edit(_ seq: Int, _ text: String) -> String {
        #""kind":"edit","target":2,\#(id(seq)),"text":"\#(text)""#
    }

    private func entry(_ seq: Int, _ fields: String) -> String {
        let head = #"{"chat":"17","seq":\#(seq),"ord":\#(min(seq - 1, 2)),"time":1,"from":"1","#
        return info("entry", #"\#(head)\#(fields),"digest":"000000000000000\#(seq)"}"#)
    }

    private func shown(_ seq: Int, _ name: String, _ fields: String) -> [String] {
        [
            entry(seq, fields),
            info("shown", #"{"client":2,"user":"u2","entry":[\#(seq),"u1","\#(name)"]}"#),
        ]
    }

    private func count(_ unread: Int, _ mentions: Int, at head: Int) -> String {
        let heads = #""lowest_head":\#(head),"head":\#(head)"#
        let times = isInRows ? #","asked_ns":20,"answered_ns":21"# : ""
        let counts = #""unread":\#(unread),"mentions":\#(mentions)"#
        return info("count", #"{"user":"u2","read":1,\#(heads),\#(counts)\#(times)}"#)
    }

    private func amendment(_ seq: Int, _ text: String) -> String {
        let draft = #"{"op":"edit","seq":2,\#(id(seq)),"text":"\#(text)"}"#
        return info("amendment", #"\#(draft),"user":"u1","seq":\#(seq)"#)
    }
}

@Suite struct PresentStateCheckerTests {
    @Test func aPageShowsAReplacedEditWithThePresentText() throws {
        #expect(try Sample().checkers == [])
        #expect(try Sample(firstEditInPage: "one").checkers == ["MessagesAreCurrent"])
    }

    @Test func aDeviceShowsAnEditWithItsOwnTextOrALaterOne() throws {
        #expect(try Sample(firstEditOnDevice: "two").checkers == [])
        #expect(try Sample(firstEditOnDevice: "a").checkers == ["MessagesAreCurrent"])
    }

    @Test func theRepeatOfAStoredAmendmentGetsItsFirstAnswer() throws {
        #expect(try Sample(deletionAnsweredAt: 7).checkers == ["MessagesAreCurrent"])
    }

    @Test func aMentionCountsUntilItsMessageIsDeleted() throws {
        #expect(try Sample(mentions: (1, 1)).checkers == ["CountsAreExact"])
        #expect(try Sample(mentions: (2, 2)).checkers == ["CountsAreExact"])
        #expect(try Sample(mentions: (2, 0)).checkers == ["CountsAreExact"])
    }

    @Test func aDeletedMessageIsNotUnread() throws {
        #expect(try Sample(unread: (2, 2)).checkers == ["CountsAreExact"])
        #expect(try Sample(unread: (1, 1)).checkers == ["CountsAreExact"])
    }

    @Test func onlyAnOlderMessageMayCountAfterItsDeletion() throws {
        #expect(try Sample(unread: (2, 2), recentMessagesCount: 0).checkers == [])
        #expect(try Sample(unread: (2, 3), recentMessagesCount: 0).checkers == ["CountsAreExact"])
    }

    @Test func aRowLeavesOutTheMessagesOfABlockedUser() throws {
        var sample = Sample(mentions: (0, 0), unread: (0, 0), isInRows: true, isBlocked: true)
        #expect(try sample.checkers == [])
        sample.unread = (2, 0)
        #expect(try sample.checkers == ["CountsAreExact"])
    }

    @Test func aBlockedUserMentionsNobody() throws {
        #expect(try Sample(mentions: (0, 0), isBlocked: true).checkers == [])
        #expect(try Sample(mentions: (1, 0), isBlocked: true).checkers == ["CountsAreExact"])
    }
}
