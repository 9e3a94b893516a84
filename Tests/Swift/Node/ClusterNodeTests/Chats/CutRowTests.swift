import Base
import ChatTypes
import ChatWire
import MessageWire
import Testing

@Suite("A row of a chat list with a long text")
struct CutRowTests {
    @Test(arguments: [10_000, 100_000])
    func `is cut between two letters, and is still shown as a preview`(lettersCount: Int) throws {
        let text = Bytes("a" + String(repeating: "я", count: lettersCount))
        let post = Post(
            chat: ChatID(7), sender: UserID(1),
            clientID: ClientMessageID(time: WallTime(milliseconds: 5), random: (1, 1)),
            body: MessageBody(text: text))
        var row = ChatHead(
            chat: ChatID(7), kind: .group, title: "", head: .zero, ord: 0, read: .zero, unread: 0,
            last: post.entry(at: WallTime(milliseconds: 5)), membersVersion: 1)
        row.cutTexts()
        let cut: Bytes = try #require(row.last?.body?.text)
        #expect(cut == text.slice(0..<ChatHead.cutTextBytes + 1))
        #expect(cut.count >= EntryFrame.wholeBytesMaximum)
    }
}
