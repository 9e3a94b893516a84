import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import Testing

@Suite("The privacy of files")
struct FilePrivacyTests {
    private var cluster: Cluster
    private let anna: Person
    private let bert: Person
    private let cleo: Person
    /// Anna owns it, and Bert is a member. Later members do not see its history.
    private let chat: ChatID
    private var path: String { "/v1/chats/\(chat.digits)" }

    init() throws {
        var cluster = try Cluster(3, shards: 2) {
            $0.history.unusedAttachmentLifetime = .seconds(10)
            $0.gateway.attachments.quotaBytes = 200_000
        }
        let (anna, bert) = (try cluster.register("anna"), try cluster.register("bert"))
        cleo = try cluster.register("cleo")
        let created = try cluster.perform(
            "POST /v1/chats", #"{"kind":"group","history":"joined","members":["2"]}"#, by: anna)
        chat = try #require(created["chat"]?.string.flatMap { ChatID(digits: $0) })
        (self.cluster, self.anna, self.bert) = (cluster, anna, bert)
    }

    private mutating func status(
        _ method: String, _ path: String, _ body: String = "", by person: Person
    ) throws -> Int {
        try cluster.call(APIRoute(method, Bytes(path)), Bytes(body), by: person, at: 1).status
    }

    /// The statuses of downloads by Anna, Bert and Cleo.
    private mutating func downloads(of id: String) throws -> [Int] {
        try [anna, bert, cleo].map { try status("GET", "/v1/attachments/\(id)", by: $0) }
    }

    private static func picture(_ id: String) -> String { #"{"avatar":"\#(id)"}"# }

    @Test mutating func `refused calls neither show a file nor prolong its life`() throws {
        let id = try cluster.upload("face", by: bert)
        let direct = try cluster.createDirect(anna, bert, at: 0)
        try cluster.perform("PATCH \(path)", #"{"slow_s":600}"#, by: anna)
        _ = try cluster.post(1, "first", to: chat, by: bert, at: 0)
        try cluster.perform("PUT /v1/blocks/\(bert.user.digits)", by: anna)
        cluster.runMaintenance(seconds: 7)
        let tooLong = #"{"avatar":"\#(id)","about":"\#(String(repeating: "x", count: 5_000))"}"#
        let refusals = [
            try status("PATCH", path, Self.picture(id), by: bert),
            try status("PATCH", "/v1/chats/999", Self.picture(id), by: bert),
            try status("PATCH", "/v1/users/me", tooLong, by: bert),
            try cluster.send([id], number: 2, to: chat, by: bert).status,
            try cluster.send([id], number: 3, to: direct, by: bert).status,
            try cluster.send([id], number: 4, to: ChatID(999), by: bert).status,
            try cluster.send([id, AttachmentID(1).text], number: 5, to: chat, by: bert).status,
        ]
        #expect(refusals == [403, 404, 400, 429, 403, 404, 400])
        #expect(try downloads(of: id) == [404, 200, 404])
        cluster.runMaintenance(seconds: 6)
        #expect(try downloads(of: id) == [404, 404, 404])
    }

    @Test mutating func `a picture is public only while it is the avatar`() throws {
        let ids = try (0..<2).map { try cluster.upload(Bytes("face \($0)"), by: anna) }
        for target in [path, "/v1/users/me"] {
            for id in [ids[0], ids[1], ""] {
                try cluster.perform("PATCH \(target)", Self.picture(id), by: anna)
                let found = try ids.map { try downloads(of: $0)[2] }
                #expect(found == ids.map { $0 == id ? 200 : 404 })
            }
        }
        try cluster.perform("PATCH /v1/users/me", Self.picture(ids[0]), by: anna)
        try cluster.perform("DELETE /v1/users/me", by: anna)
        #expect(try status("GET", "/v1/attachments/\(ids[0])", by: cleo) == 404)
    }

    @Test mutating func `a deleted upload leaves its messages, the quota and all disks`() throws {
        let id = try cluster.upload("secret map", by: anna)
        try cluster.send([id], number: 1, to: chat, by: anna)
        #expect(try cluster.createUpload(size: 150_000, by: anna).status == 409)
        let file = "/v1/attachments/\(id)"
        #expect(try status("DELETE", file, by: bert) == 404)
        #expect(try downloads(of: id) == [200, 200, 404])
        for _ in 1...2 { #expect(try status("DELETE", file, by: anna) == 204) }
        #expect(try status("DELETE", file, by: bert) == 404)
        #expect(try downloads(of: id) == [404, 404, 404])
        #expect(try cluster.createUpload(size: 150_000, by: anna).status == 201)
        #expect(!cluster.files(with: "secret map").isEmpty)
        #expect(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        cluster.runMaintenance(seconds: 10)
        #expect(cluster.files(with: "secret map") == [])
    }

    @Test mutating func `users list their own uploads`() throws {
        let id = try cluster.upload("map", by: anna)
        cluster.pass(.milliseconds(5))
        #expect(try cluster.createUpload(size: 70_000, name: "half", by: anna).status == 201)
        let route = APIRoute("GET", "/v1/attachments")
        let list: UploadsAnswer = try cluster.get(route, by: anna, at: 2)
        #expect(list.attachments.map(\.upload.name) == ["half", "map.png"])
        #expect(list.attachments.map(\.offset) == [0, nil])
        #expect(list.attachments.last?.attachment == id)
        #expect(list.usedBytes == 70_000 + 65_536 && list.isDone)
        let others: UploadsAnswer = try cluster.get(route, by: bert, at: 2)
        #expect(others == UploadsAnswer(attachments: [], usedBytes: 0, cursor: nil))
        #expect(try status("GET", "/v1/attachments?cursor=x", by: anna) == 400)
    }
}
