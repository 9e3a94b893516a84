import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import Testing

@Suite("Operators' orders about the bucket")
struct BucketOrderTests {
    private static let address = "s3://files/chat"
    private static let owner = "\(address)/owner"
    private static let on = AdminRoutes.bucketOn(BucketOrder(address: address))
    private static let show = AdminRoutes.bucket(BucketProgressQuery())
    private static let content: Bytes = "the bytes of a map"

    private var cluster: Cluster
    private let anna: Person
    private let attachment: String

    init() throws {
        let plans = Cluster.plans(3, shards: 2) {
            $0.bucket.after = .zero
            $0.bucket.coolingInterval = .seconds(1)
            $0.bucket.cacheBytesMaximum = 0
        }
        var cluster = try Cluster(plans: plans)
        anna = try cluster.register("anna")
        attachment = try cluster.upload(Self.content, by: anna)
        cluster.runMaintenance(seconds: 3)
        self.cluster = cluster
    }

    @discardableResult
    private mutating func order<Answer: AdminShape>(_ call: AdminCall<Answer>) throws -> Answer {
        let response = try cluster.ask(call, at: 0)
        try #require(response.status == 200, "\(response.body.text ?? "")")
        return try Answer.decode(response.body)
    }

    private mutating func refusal<Answer>(of call: AdminCall<Answer>, at node: Int = 0) throws
        -> String
    {
        let error = try AdminError.decode(try cluster.ask(call, at: node).body)
        return "\(error.code): \(error.message)"
    }

    /// Turns the bucket on, and returns the one part when it has left the disks.
    @discardableResult
    private mutating func cool() throws -> AttachmentPart {
        #expect(try order(Self.on).state == .on)
        cluster.runMaintenance(seconds: 15)
        let status = try order(Self.show)
        try #require(status.coldBytes == Self.content.count && status.waitingBytes == 0)
        let pages = try [0, 512].map { try order(AdminRoutes.coldParts(.init(partition: $0))) }
        #expect(pages.map(\.lastPartition) == [511, 1_023])
        return try #require(pages.flatMap(\.parts).first)
    }

    private mutating func download() throws -> Int {
        try cluster.call(.attachment(attachment), by: anna, at: 0).status
    }

    private func place(of part: AttachmentPart) -> String { "\(Self.address)/\(part.objectKey)" }

    @Test("orders can be repeated, exclude each other, and the earlier prefix can be used again")
    mutating func onAndOff() throws {
        #expect(try order(AdminRoutes.bucketOff()).state == .off)
        try cool()
        #expect(try order(Self.on).coldBytes == Self.content.count)
        let other = AdminRoutes.bucketOn(BucketOrder(address: "s3://files/other"))
        #expect(try refusal(of: other).contains("the cluster uses \(Self.address)"))
        #expect(cluster.bucket.objects["s3://files/other/owner"] == nil)
        for _ in 0..<2 { #expect(try order(AdminRoutes.bucketOff()).state == .leaving) }
        #expect(try refusal(of: Self.on).hasPrefix("change_running"))
        cluster.runMaintenance(seconds: 20)
        #expect(try order(Self.show).state == .off)
        #expect(try refusal(of: Self.on).contains("--reuse"))
        try order(AdminRoutes.bucketOn(BucketOrder(address: Self.address, allowsReuse: true)))
        try cool()
    }

    @Test(
        "a prefix that others use is refused and left alone",
        arguments: [("owner", "another cluster"), ("notes", "not empty")])
    mutating func usedPrefix(key: String, reason: String) throws {
        cluster.bucket.objects["\(Self.address)/\(key)"] = "theirs"
        #expect(try refusal(of: Self.on).contains(reason))
        #expect(cluster.bucket.objects.values == ["theirs"])
        #expect(try order(Self.show).state == .off)
    }

    @Test("a prefix inside that of another cluster is refused")
    mutating func innerPrefix() throws {
        cluster.bucket.objects[Self.owner] = "0123456789abcdef-0123456789abcdef\n"
        let inner = AdminRoutes.bucketOn(BucketOrder(address: "\(Self.address)/eu/test"))
        #expect(try refusal(of: inner).contains("is inside \(Self.address),"))
        let beside = AdminRoutes.bucketOn(BucketOrder(address: "\(Self.address)-2/eu/test"))
        #expect(try order(beside).state == .on)
    }

    @Test("on a server that ignores the condition, another cluster's marker stops the claim")
    mutating func ignoredCondition() throws {
        cluster.bucket.ignoresCondition = true
        cluster.bucket.objects["\(Self.owner)-claims/other"] = "other"
        for _ in 0..<2 { #expect(try refusal(of: Self.on).contains("delete owner-claims/other")) }
        cluster.bucket.objects["\(Self.owner)-claims/other"] = nil
        #expect(try order(Self.on).state == .on)
    }

    @Test("a node without a key says so")
    mutating func withoutKey() throws {
        cluster.bucket.nodesWithoutKey = [1]
        let test = AdminRoutes.testBucket(BucketOrder(address: Self.address))
        #expect(try refusal(of: Self.on, at: 1) == "unreachable: no key")
        #expect(try refusal(of: test, at: 1) == "unreachable: no key")
        #expect(try order(test).isOwned == false)
        try order(Self.on)
        #expect(try order(test).isOwned)
    }

    @Test("off is refused while a voter has no room")
    mutating func noRoom() throws {
        try cool()
        cluster.tell(2, .diskMeasured(DiskSpace(freeBytes: 1 << 30, totalBytes: 1 << 40)))
        cluster.pass(.seconds(15))
        #expect(try refusal(of: AdminRoutes.bucketOff()).hasPrefix("disk_low: n3"))
        #expect(try order(Self.show).state == .on)
    }

    @Test(
        "a majority of low disks stops uploads but not messages",
        arguments: [(false, 1, 200), (false, 2, 503), (true, 1, 200), (true, 2, 503)])
    mutating func lowDisks(hasBucket: Bool, lowCount: Int, status: Int) throws {
        if hasBucket { try cool() }
        let chat = try cluster.createGroup(anna, [], at: 0)
        for node in 0..<lowCount {
            cluster.tell(node, .diskMeasured(DiskSpace(freeBytes: 1 << 29, totalBytes: 1 << 40)))
        }
        cluster.pass(.seconds(5))
        let created = try cluster.createUpload(size: Self.content.count, by: anna)
        let id = try UploadAnswer(decoding: created.body).attachment
        let put = try cluster.call(.putChunk(of: id, at: 0), Self.content, by: anna, at: 0)
        #expect(put.status == status)
        #expect(try cluster.send([attachment], number: 1, to: chat, by: anna).status < 300)
        // This reports ample space again.
        cluster.runMaintenance(seconds: 5)
        _ = try cluster.upload(Self.content, by: anna)
    }

    @Test("an attachment is given up only if its object is missing and the owner is there")
    mutating func repairs() throws {
        let part = try cool()
        let giveUp = AdminRoutes.repairPart(PartRepair(part, bytes: nil))
        let putBack = AdminRoutes.repairPart(PartRepair(part, bytes: Self.content))
        #expect(try order(giveUp) == .unchanged)
        cluster.bucket.objects[place(of: part)] = "wrong"
        #expect(try [order(giveUp), order(putBack)] == [.damaged, .restored])
        #expect(try download() == 200)

        let owner = cluster.bucket.objects[Self.owner]
        cluster.bucket.objects = SortedMap()
        for text in try [refusal(of: giveUp), refusal(of: putBack), refusal(of: Self.on)] {
            #expect(text.contains("owner is missing"))
        }
        #expect(try download() == 503)
        cluster.bucket.objects[Self.owner] = owner
        #expect(try [order(giveUp), order(giveUp)] == [.lost, .unchanged])
        #expect(try download() == 404)
    }

    @Test("during off, a part that has returned to the disks is not given up")
    mutating func lossWhileLeaving() throws {
        let part = try cool()
        let local = AdminRoutes.localPart(PartQuery(part))
        #expect(try cluster.ask(local, at: 1).status == 404)
        cluster.kill(2)
        cluster.runMaintenance(seconds: 5)
        try order(AdminRoutes.bucketOff())
        cluster.runMaintenance(seconds: 10)
        for node in 0..<2 { #expect(try cluster.ask(local, at: node).body == Self.content) }
        cluster.bucket.objects[place(of: part)] = nil
        #expect(try order(AdminRoutes.repairPart(PartRepair(part, bytes: nil))) == .restored)
        #expect(cluster.bucket.objects[place(of: part)] == Self.content)
    }

    @Test("only strays are deleted, and only on request", arguments: [false, true])
    mutating func strays(deletes: Bool) throws {
        let part = try cool()
        let others = [part.flush, part.flush + 100].map {
            AttachmentPart(
                group: part.group, flush: $0, attachment: part.attachment, offset: 100,
                bytesCount: 1, hash: 1)
        }
        for other in others { cluster.bucket.objects[place(of: other)] = "x" }
        let query = StandingsQuery([part] + others, deletesStrays: deletes)
        let found = try order(AdminRoutes.partStandings(query))
        #expect([found.cold, found.stray, found.unknown] == [[part], [others[0]], [others[1]]])
        cluster.runMaintenance(seconds: 5)
        let partition = PartitionID.of(chat: part.attachment.route).rawValue
        let page = try order(
            AdminRoutes.bucketObjects(ObjectsQuery(address: Self.address, partition: partition)))
        let left = [part] + others.dropFirst(deletes ? 1 : 0)
        #expect(page.objects.map(\.key) == left.map(\.objectKey).sorted())
    }

    @Test("a node whose reads fail has the problem, and counts them")
    mutating func problem() throws {
        for node in 0..<3 {
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        try cool()
        cluster.bucket.nodesWithoutKey = [0]
        #expect(try download() == 503)
        cluster.runMaintenance(seconds: 11)
        let overview = try order(AdminRoutes.overview())
        let problem = try #require(overview.problems.first { $0.code == "bucket_failing" })
        #expect(problem.node == NodeID(1) && problem.what.contains("no key"))
        #expect(BucketStatus(overview.survey).coldBytes == Self.content.count)
        let metrics = try cluster.ask(AdminRoutes.metrics(), at: 0).body.text ?? ""
        let series = "rookery_bucket_reads_total{result=\"failed\"} "
        #expect(metrics.contains(series) && !metrics.contains(series + "0"))
    }
}
