import Base
import ClusterRequests
import Gateway
import HTTPWire
import MessageWire
import Testing

@Suite("Downloads from the bucket")
struct ColdDownloadTests {
    private static let id = AttachmentID(0xff)
    private static let size: UInt32 = 2_000_000
    private static let cold = ColdRange(
        0..<4,
        of: AttachmentPart(
            group: Rig.group, flush: 1, attachment: id, offset: 0, bytesCount: 4, hash: 0),
        following: [], at: "s3://files/chat")

    private var rig = Rig()

    private mutating func begin() throws -> ConnectionID {
        let (client, user) = (rig.connect(), Rig.user(0))
        try rig.request(.get, "/v1/attachments/\(Self.id.text)", token: Rig.token(user), on: client)
        let upload = Upload(owner: user, name: "a", type: "image/png", bytesCount: Self.size)
        rig.answer(.page(.attachment(.description(upload, isComplete: true, places: []))))
        let sent = MessageAnswer.attachment(.cold(Self.cold)).encoded()
        rig.answer(.page(try MessageAnswer(decoding: sent)))
        #expect(rig.asked.first?.question == .coldBytes(Self.cold))
        return client
    }

    @Test mutating func `get 503 if the bucket fails`() throws {
        let client = try begin()
        rig.answer(.page(.refused(.unreadable)))
        #expect(try rig.response(on: client)?.status == 503)
    }

    @Test(arguments: [false, true])
    mutating func `read ahead unless the client is slow`(isSlow: Bool) throws {
        let client = try begin()
        rig.backlog(AttachmentPart.bytesMaximum, on: client)
        rig.answer(.page(.attachment(.bytes("abcd"))))
        rig.pass(.milliseconds(isSlow ? 500 : 10))
        #expect(rig.asked.isEmpty)
        rig.backlog(0, on: client)
        let count = isSlow ? UInt32(AttachmentPart.bytesMaximum) : Self.size - 4
        let query = MessageQuery.attachment(.bytes(Self.id, offset: 4, count: count))
        #expect(rig.asked.first?.question == .query(query, chat: Self.id.route))
    }
}
