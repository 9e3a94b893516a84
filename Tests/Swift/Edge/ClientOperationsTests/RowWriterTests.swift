import Base
import ChatTypes
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire
import Testing

@Suite("The rows of a chat list as JSON")
struct RowWriterTests {
    private func head(_ chat: UInt64, text: String = "ferry", title: String = "t") -> ChatHead {
        let last = ChatEntry(
            seq: SequenceNumber(2), ord: 1, time: WallTime(milliseconds: 1_000), from: UserID(7),
            kind: .message, clientID: ClientMessageID(high: 0x7000, low: 1 << 63),
            body: MessageBody(text: Bytes(text)), digest: 3)
        var row = ChatHead(
            chat: ChatID(chat), kind: .group, title: title, head: SequenceNumber(2), ord: 1,
            read: .zero, unread: 1, last: last, membersVersion: 5)
        row.details = RowDetails(
            mentions: 0, role: .member, membersCount: 3, others: [UserID(7), UserID(8)])
        row.details?.hasAnswered = true
        return row
    }

    private func list(count: UInt64, title: String = "t") -> ListedChats {
        let rows: [EncodedRow] = (1...count).map { EncodedRow(head($0, title: title)) }
        return ListedChats(user: caller, stream: 1, positions: [], heads: rows, isDone: true)
    }

    /// Also checks that a writer without cached rows gives the same.
    private func write(_ list: ListedChats, with writer: inout RowWriter) throws -> WrittenRows {
        var empty = RowWriter()
        let expected: WrittenRows = try empty.write(list)
        let written: WrittenRows = try writer.write(list)
        #expect(written == expected)
        return written
    }

    @Test func `only a row whose chat or settings have changed is written again`() throws {
        var writer = RowWriter()
        var found = list(count: 10)
        let first = try write(found, with: &writer)
        #expect(first.count == 10 && first.accepted.isEmpty)
        #expect(first.actors == [UserID(7)] && first.others == [UserID(8)])
        _ = try write(found, with: &writer)
        #expect(writer.missesCount == 10)

        found.heads[3] = EncodedRow(head(4, text: "train"))
        let edited = try write(found, with: &writer)
        #expect(writer.missesCount == 11 && edited.json != first.json)

        var settings = ChatSettings()
        settings.request = ChatRequest(from: UserID(8))
        found.settings[ChatID(6)] = settings
        let accepted = AnsweredChat(chat: ChatID(6), user: caller, membersVersion: 5)
        for _ in 1...2 {
            let written = try write(found, with: &writer)
            #expect(writer.missesCount == 12 && written.accepted == [accepted])
        }
    }

    @Test func `a short page is not cached`() throws {
        var writer = RowWriter()
        _ = try write(list(count: 7), with: &writer)
        #expect(writer.keptBytes == 0)
    }

    @Test func `a full page ends the work, and the cache stays within 8 MiB`() throws {
        var writer = RowWriter()
        var found = list(count: 10, title: String(repeating: "t", count: 100_000))
        var largest = 0
        for user in 1...6 as ClosedRange<UInt64> {
            found.user = UserID(user)
            let written: WrittenRows = try writer.write(found)
            #expect(written.count == 5)
            largest = max(largest, writer.keptBytes)
        }
        #expect(writer.missesCount == 36)
        #expect(largest > 6 << 20)
        #expect(largest <= 8 << 20)
    }

    @Test func `a row that does not decode is a failure`() throws {
        var bytes = ByteWriter()
        head(1).place.encode(into: &bytes)
        bytes.writeCounted(Bytes("damaged"))
        var found = list(count: 1)
        found.heads = [try EncodedRow(decoding: bytes.take())]
        var writer = RowWriter()
        #expect(throws: DecodeFailure.self) { _ = try writer.write(found) }
    }
}
