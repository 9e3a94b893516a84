import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import HistoryStorage
import LogStorage
import Settings
import TestSupport
import Testing

@Suite("Attachments")
struct AttachmentTests {
    /// Three parts.
    private static let large = Bytes(
        (0..<1_000_000).map { UInt8(truncatingIfNeeded: $0 * 7 + $0 >> 9) })

    private var cluster: Cluster
    private let anna: Person
    private let bert: Person
    private let cleo: Person
    /// Of Anna and Bert.
    private let chat: ChatID

    init() throws {
        let plans = Cluster.plans(3, shards: 2) {
            $0.replica.sealBytes = 2_000
            $0.replica.keptEntries = 0
            $0.history.unusedAttachmentLifetime = .seconds(10)
            $0.gateway.attachments.bytesMaximum = 1_100_000
            $0.gateway.attachments.quotaBytes = 1_200_000
            $0.gateway.attachments.typesAllowed = ["image/*", "text/html"]
        }
        var cluster = try Cluster(plans: plans)
        (anna, bert) = (try cluster.register("anna"), try cluster.register("bert"))
        cleo = try cluster.register("cleo")
        chat = try cluster.createGroup(anna, [bert], at: 0)
        self.cluster = cluster
    }

    private mutating func status(of id: String, for person: Person, at node: Int = 0) throws -> Int
    {
        try cluster.call(.attachment(id), by: person, at: node).status
    }

    private mutating func request(
        _ id: String, _ method: HTTPMethod = .get, range: String? = nil
    ) throws -> Socket {
        var headers: HTTPHeaders = ["Authorization": "Bearer \(anna.token.text ?? "")"]
        if let range { headers.append("Range", range) }
        let socket = cluster.connect(1)
        let target = try HTTPTarget("/v1/attachments/\(id)")
        cluster.send(
            HTTPRequest(method: method, target: target, host: "n", headers: headers).encoded(),
            on: socket)
        return socket
    }

    private mutating func download(_ id: String, range: String) throws -> HTTPResponse {
        let socket = try request(id, range: range)
        cluster.pass(.milliseconds(200))
        return try #require(try cluster.answer(on: socket))
    }

    private mutating func put(_ bytes: Bytes, at offset: Int, _ id: String) throws -> String? {
        try cluster.call(.putChunk(of: id, at: offset), bytes, by: anna, at: 2).body.text
    }

    @Test mutating func `go on where the upload has stopped`() throws {
        let id = try UploadAnswer(decoding: try cluster.createUpload(size: 10, by: anna).body)
            .attachment
        #expect(try put("abcd", at: 0, id) == #"{"offset":4}"#)
        #expect(try put("XXXX", at: 0, id) == #"{"offset":4}"#)
        #expect(try put("XX", at: 6, id) == #"{"offset":4}"#)
        #expect(try put("", at: 0, id) == #"{"offset":4}"#)
        #expect(try put("efghijk", at: 4, id)?.contains("ends after the size") == true)
        #expect(try status(of: id, for: anna) == 404)
        #expect(try cluster.send([id], number: 1, to: chat, by: anna).status == 400)
        #expect(try put("efghij", at: 4, id) == #"{"offset":10}"#)
        #expect(try cluster.call(.attachment(id), by: anna, at: 1).body == "abcdefghij")
    }

    @Test mutating func `are served in ranges, and as fast as the client reads`() throws {
        let id = try cluster.upload(Self.large, by: anna)
        let part = try download(id, range: "bytes=300000-700000")
        #expect(part.status == 206 && part.body == Self.large.slice(300_000..<700_001))
        #expect(part.headers["Content-Range"] == "bytes 300000-700000/1000000")
        #expect(try download(id, range: "bytes=1000000-").status == 416)
        let head = try request(id, .head)
        let slow = try request(id)
        cluster.tell(1, .clientBacklog(slow.connection, bytes: 1 << 20))
        cluster.pass(.seconds(1))
        #expect(cluster.sent[head.connection]?.text?.hasSuffix("Length: 1000000\r\n\r\n") == true)
        #expect((300_000..<400_000).contains(cluster.sent[slow.connection]?.count ?? 0))
        cluster.tell(1, .clientBacklog(slow.connection, bytes: 0))
        cluster.pass(.seconds(1))
        #expect(try cluster.answer(on: slow)?.body == Self.large)
    }

    @Test mutating func `are never served as a page`() throws {
        for type in ["text/html", "image/svg+xml"] {
            let id = try cluster.upload("<script>", name: "a\";é.html", type: type, by: anna)
            let headers = try cluster.call(.attachment(id), by: anna, at: 0).headers
            #expect(headers["Content-Type"] == "application/octet-stream")
            #expect(
                headers["Content-Disposition"] == "attachment; filename*=UTF-8''a%22%3B%C3%A9.html")
            #expect(headers["X-Content-Type-Options"] == "nosniff")
        }
        let id = try cluster.upload("", type: "Image/PNG; x=1", by: anna)
        let picture = try cluster.call(.attachment(id), by: anna, at: 0)
        #expect(picture.headers["Content-Type"] == "image/png" && picture.body.isEmpty)
    }

    @Test mutating func `are refused with the field and the reason`() throws {
        func field(_ response: HTTPResponse) throws -> String? {
            try ErrorReport(decoding: response.body).field
        }
        #expect(try field(try cluster.createUpload(size: 1_100_001, by: anna)) == "size")
        #expect(try field(try cluster.createUpload(size: 1, name: "a\r\nb", by: anna)) == "name")
        #expect(try field(try cluster.createUpload(size: 1, type: "video/mp4", by: anna)) == "type")
        #expect(
            try field(try cluster.createUpload(size: 1, type: "image/a\nb", by: anna)) == "type")
        let id = try UploadAnswer(decoding: try cluster.createUpload(size: 99, by: anna).body)
            .attachment
        for offset in 0..<16 { _ = try put("x", at: offset, id) }
        #expect(try put("x", at: 16, id)?.contains("64 KiB") == true)
        #expect(try put(Self.large.slice(0..<83), at: 16, id) == #"{"offset":99}"#)
    }

    @Test mutating func `that stop half way cost only their owner's quota, and not for ever`()
        throws
    {
        #expect(try cluster.createUpload(size: 1_100_000, by: anna).status == 201)
        #expect(try cluster.createUpload(size: 200_000, by: anna).status == 409)
        #expect(try cluster.createUpload(size: 200_000, by: bert).status == 201)
        cluster.runMaintenance(seconds: 14)
        #expect(try cluster.createUpload(size: 200_000, by: anna).status == 201)
    }

    @Test mutating func `can be seen by those who can read a message with them`() throws {
        let id = try cluster.upload("map", by: anna)
        #expect(try status(of: id, for: bert) == 404)
        #expect(try cluster.send([id], number: 1, to: chat, by: bert).status == 400)
        #expect(
            try cluster.send([id, "the app's own"], number: 2, to: chat, by: anna).status == 201)
        #expect(try [status(of: id, for: bert), status(of: id, for: cleo)] == [200, 404])
        let direct = try cluster.createDirect(bert, cleo, at: 0)
        #expect(try cluster.send([id], number: 3, to: direct, by: bert).status == 201)
        #expect(try status(of: id, for: cleo) == 200)
        try cluster.delete(2, in: direct, by: bert)
        #expect(try status(of: id, for: cleo) == 404)
        let picture = Bytes(#"{"avatar":"\#(id)"}"#)
        let route = APIRoute("PATCH", "/v1/users/me")
        #expect(try cluster.call(route, picture, by: bert, at: 0).status == 400)
        #expect(try cluster.call(route, picture, by: anna, at: 0).status == 204)
        #expect(try status(of: id, for: cleo) == 200)
    }

    @Test mutating func `of messages before a member's join are hidden like these`() throws {
        let created = try cluster.perform(
            "POST /v1/chats", #"{"kind":"group","history":"joined","members":["2"]}"#, by: anna)
        let group = try #require(created["chat"]?.string.flatMap { ChatID(digits: $0) })
        let id = try cluster.upload("map", by: anna)
        try cluster.send([id], number: 1, to: group, by: anna)
        try cluster.perform("PUT /v1/chats/\(group.digits)/members/3", "{}", by: anna)
        #expect(try [status(of: id, for: bert), status(of: id, for: cleo)] == [200, 404])
    }

    @Test(.needsOptimizer) mutating func `leave all disks when nothing refers to them`() throws {
        let ids = try (0..<5).map { try cluster.upload(Bytes("file \($0)"), by: anna) }
        try cluster.send([ids[0]], number: 1, to: chat, by: anna)
        try cluster.send([ids[1]], number: 2, to: chat, by: anna)
        try cluster.delete(3, in: chat, by: anna)
        try cluster.perform("PATCH /v1/users/me", #"{"avatar":"\#(ids[2])"}"#, by: anna)
        try cluster.perform("PATCH /v1/chats/\(chat.digits)", #"{"avatar":"\#(ids[3])"}"#, by: anna)
        cluster.runMaintenance(seconds: 5)
        #expect(cluster.partFiles(at: 2).count == 5)
        cluster.runMaintenance(seconds: 10)
        #expect(try ids.map { try status(of: $0, for: anna) } == [200, 404, 200, 200, 404])
        #expect((0..<3).map { cluster.partFiles(at: $0).count } == [3, 3, 3])
        try cluster.perform("PATCH /v1/users/me", #"{"avatar":""}"#, by: anna)
        try cluster.perform("PATCH /v1/chats/\(chat.digits)", #"{"avatar":""}"#, by: anna)
        cluster.runMaintenance(seconds: 4)
        #expect((0..<3).map { cluster.partFiles(at: $0).count } == [1, 1, 1])
    }

    @Test mutating func `that are deleted during a pause leave a quiet group after it`() throws {
        let ids = try (0..<2).map { try cluster.upload(Bytes("file \($0)"), by: anna) }
        cluster.pass(.milliseconds(200))
        for id in ids {
            let route = APIRoute("DELETE", Bytes("/v1/attachments/\(id)"))
            #expect(try cluster.call(route, by: anna, at: 0).status == 204)
            cluster.pass(.milliseconds(200))
        }
        #expect((0..<3).map { cluster.partFiles(at: $0).count } == [1, 1, 1])
        cluster.runMaintenance(seconds: 3)
        #expect((0..<3).map { cluster.partFiles(at: $0).count } == [0, 0, 0])
    }

    @Test(.needsOptimizer) mutating func `are repaired, and reach a node that has lost its disk`()
        throws
    {
        let id = try cluster.upload(Self.large, by: anna)
        try cluster.send([id], number: 1, to: chat, by: anna)
        cluster.pass(.seconds(1))
        let parts = cluster.partFiles(at: 0)
        let whole = parts.map { cluster.nodes[0].files[$0] }
        #expect(parts.count == 3)
        for node in 0..<3 { cluster.nodes[node].files[parts[node]] = Self.large.slice(1..<333_335) }
        #expect(try cluster.call(.attachment(id), by: bert, at: 0).body == Self.large)
        for node in 0..<3 { _ = try cluster.ask(AdminRoutes.scrub(), at: node) }
        cluster.pass(.seconds(3))
        cluster.kill(2)
        cluster.nodes[2].files = SortedMap()
        try cluster.start(2)
        cluster.pass(.seconds(15))
        for node in 0..<3 { #expect(parts.map { cluster.nodes[node].files[$0] } == whole) }
    }

    @Test mutating func `do not let a later message overtake theirs`() throws {
        let id = try cluster.upload("map", by: anna)
        var phone = try Phone(anna, at: 0, in: &cluster)
        for (number, attachments) in [(1, [id]), (2, [])] as [(Int64, [String])] {
            let draft = try cluster.draft(UInt64(number), with: attachments)
            phone.say(.send(SendFrame(id: .number(number), chat: chat, draft: draft)), in: &cluster)
        }
        cluster.pass(.seconds(1))
        #expect(try cluster.texts(of: chat, by: bert, at: 0) == ["file 1", "file 2"])
    }
}
