import AdminWire
import Base
import HTTPWire
import Testing
import clusterctl

struct BucketCommandTests {
    private typealias Script = [String: [AdminResponder.Reply]]

    private static let address = "s3://files/chat"

    private func status(_ state: BucketStatus.State, waiting: UInt64 = 0) -> BucketStatus {
        var group = BucketStatus.Group(
            ReplicaGroupID(100), address: state == .off ? nil : Self.address)
        (group.isLeaving, group.waitingBytes) = (state == .leaving, waiting)
        return BucketStatus(groups: [group], dueBy: WallTime(milliseconds: 5))
    }

    /// The keys continue `/admin/v1/bucket`. Errors get the status 503.
    private func script(_ answers: [String: [any AdminShape]]) -> Script {
        let usual: [String: [any AdminShape]] = [
            "": [status(.on)], "/test": [BucketAccess(isOwned: true)],
            "/verify?key=\(part(1).objectKey)": [ContentVerdict(.intact)],
        ]
        var script = Script()
        for (path, shapes) in usual.merging(answers, uniquingKeysWith: { $1 }) {
            script["\(path.hasPrefix("/") ? "POST" : "GET") /admin/v1/bucket\(path)"] = shapes.map {
                .init(status: $0 is AdminError ? 503 : 200, body: $0.encoded())
            }
        }
        return script
    }

    private func bodies(of step: String, in cluster: TestCluster) -> [Bytes] {
        cluster.responders.flatMap { $0?.requests ?? [] }
            .filter { $0.target.text.hasPrefix("/admin/v1/bucket/\(step)") }.map(\.body)
    }

    private func part(_ flush: UInt64) -> AttachmentPart {
        var id = AttachmentID(1)
        while PartitionID.of(chat: id.route).rawValue < 512 { id = AttachmentID(id.rawValue + 1) }
        return AttachmentPart(
            group: ReplicaGroupID(100), flush: flush, attachment: id, offset: 0, bytesCount: 3,
            hash: 1)
    }

    private func object(_ flush: UInt64, bytes: Int = 3) -> ListedObject {
        ListedObject(key: part(flush).objectKey, bytesCount: bytes)
    }

    @Test(arguments: ["files", "s3://files", "s3://F/chat"])
    func `on needs a bucket and a prefix`(address: String) throws {
        #expect(try TestCluster([nil]).run("bucket", "on", address).status == .usage)
    }

    @Test func `a node without a key or with another server stops on and accept-loss`() throws {
        let cluster = try TestCluster([
            script([:]), script(["/test": [AdminError(code: "unreachable", message: "no key")]]),
            script(["/test": [BucketAccess(isOwned: false)]]),
        ])
        for words in [["on", Self.address], ["check", "--accept-loss"]] {
            let (status, _, errors) = cluster.run(["bucket"] + words)
            #expect(status == .bad && errors.contains("n2: no key"))
            #expect(errors.contains("n3: uses another S3 server than n1"))
        }
        #expect(bodies(of: "on", in: cluster).isEmpty && bodies(of: "parts", in: cluster).isEmpty)
    }

    @Test(arguments: [BucketStatus.State.off, .on], [false, true])
    func `on warns of an earlier use's files`(state: BucketStatus.State, isOwned: Bool) throws {
        let access = BucketAccess(isOwned: isOwned)
        let cluster = try TestCluster([
            script(["": [status(state)], "/test": [access], "/on": [status(.on)]])
        ])
        let (outcome, _, errors) = cluster.run("bucket", "on", Self.address, "--reuse")
        #expect(outcome == .good)
        #expect(errors.contains("erased files") == (state == .off && isOwned))
    }

    @Test func `on outlasts a split, and waits only for what was old at its start`() throws {
        let split = AdminError(code: "not_ready", message: "split")
        let cluster = try TestCluster([
            script(["/on": [split, status(.on, waiting: 9)], "?due_by=5": [status(.on)]]), nil,
        ])
        let (status, output, errors) = cluster.run(
            "bucket", "on", Self.address + "/", "--wait", "60")
        #expect(status == .good && output.contains("of which 0B wait"))
        #expect(errors.contains("warning: n2 does not answer"))
        #expect(bodies(of: "on", in: cluster).last == BucketOrder(address: Self.address).encoded())
    }

    @Test(arguments: [BucketStatus.State.leaving, .off])
    func `off releases the prefix only when all groups are done`(end: BucketStatus.State) throws {
        let cluster = try TestCluster([
            script(["/off": [status(.leaving)], "?due_by=5": [status(end)]])
        ])
        #expect(cluster.run("bucket", "off").output.contains("still needed by g100"))
        let (status, output, _) = cluster.run("bucket", "off", "--wait", end == .off ? "60" : "0.1")
        #expect(status == (end == .off ? .good : .bad))
        #expect(output.contains("you can delete") == (end == .off))
    }

    /// Part 1 is intact, 2 cut, 3 missing, 4 deleted meanwhile, 5 copied meanwhile, and 6 a stray.
    @Test(arguments: [false, true])
    func `check asks again about each difference`(acceptsLoss: Bool) throws {
        var (listed, unlisted) = (PartStandings(), PartStandings())
        (listed.cold, listed.stray, unlisted.cold) = ([part(5)], [part(6)], [part(3)])
        let others = ["owner", "notes"].map { ListedObject(key: $0, bytesCount: 1) }
        let cluster = try TestCluster([
            script([
                "/parts": [ColdPartsPage((1...4).map(part), lastPartition: 1_023, next: nil)],
                "/objects": [
                    ObjectsPage([object(1), object(2, bytes: 1)], next: "more"),
                    ObjectsPage([object(5), object(6)] + others, next: nil),
                ],
                "/standings": [listed, unlisted],
                "/repair?key=\(part(2).objectKey)&accept_loss=true": [RepairOutcome.damaged],
                "/repair?key=\(part(3).objectKey)&accept_loss=true": [RepairOutcome.lost],
            ])
        ])
        let (status, output, _) = cluster.run(
            ["bucket", "check"] + (acceptsLoss ? ["--accept-loss"] : []))
        let counts =
            acceptsLoss
            ? "1 damaged, 1 unknown, 1 lost, 1 deleted" : "1 missing, 1 damaged, 1 stray, 1 unknown"
        #expect(status == .bad && output.contains("4 cold parts, 5 objects, \(counts)\n"))
        #expect(output.contains(part(3).objectKey) && !output.contains(part(4).objectKey))
        #expect(
            try bodies(of: "standings", in: cluster).map(StandingsQuery.decode) == [
                StandingsQuery([part(5), part(6)], deletesStrays: acceptsLoss),
                StandingsQuery([part(3), part(4)], deletesStrays: false),
            ])
        #expect(bodies(of: "repair", in: cluster).count == (acceptsLoss ? 2 : 0))
    }

    @Test(arguments: [200, 503])
    func `accept-loss gives up no part that a disk has or may have`(answer: Int) throws {
        var standings = PartStandings()
        standings.cold = [part(1)]
        let key = part(1).objectKey
        let lacking = script([
            "/parts": [ColdPartsPage([part(1)], lastPartition: 1_023, next: nil)],
            "/objects": [ObjectsPage([], next: nil)], "/standings": [standings],
            "/repair?key=\(key)": [RepairOutcome.restored],
        ])
        var keeping = lacking
        keeping["GET /admin/v1/bucket/local?key=\(key)"] = [.init(status: answer, body: "map")]
        let cluster = try TestCluster([lacking, keeping])
        let isGood = cluster.run("bucket", "check", "--accept-loss").status == .good
        let repairs: [Bytes] = answer == 200 ? ["map"] : []
        #expect(isGood == (answer == 200) && bodies(of: "repair", in: cluster) == repairs)
    }

    @Test(arguments: [false, true])
    func `check reads the failed parts and a sample, or everything`(readsAll: Bool) throws {
        var (access, standings) = (BucketAccess(isOwned: true), PartStandings())
        (access.failedParts, standings.cold) = ([part(7)], [part(7)])
        let parts = (1...120).map(part)
        var answers: [String: [any AdminShape]] = [
            "/test": [access], "/standings": [standings],
            "/parts": [ColdPartsPage(parts, lastPartition: 1_023, next: nil)],
            "/objects": [ObjectsPage(parts.map { object($0.flush) }, next: nil)],
        ]
        for part in parts {
            let verdict = ContentVerdict(part.flush == 7 ? .unreadable : .intact)
            answers["/verify?key=\(part.objectKey)"] = [verdict]
        }
        let cluster = try TestCluster([script(answers)])
        let words = ["bucket", "check", "--accept-loss"] + (readsAll ? ["--contents"] : [])
        let (status, output, _) = cluster.run(words)
        #expect(status == .bad && output.contains("unreadable \(part(7).objectKey)"))
        #expect(bodies(of: "verify", in: cluster).count == (readsAll ? 120 : 101))
        #expect(bodies(of: "repair", in: cluster).isEmpty)
    }

    @Test func `during off, accept-loss needs an answer from each node`() throws {
        let cluster = try TestCluster([script(["": [status(.leaving)]]), nil])
        let result = cluster.run("bucket", "check", "--accept-loss")
        #expect(result.status == .bad && result.errors.contains("start or remove n2"))
        #expect(bodies(of: "parts", in: cluster).isEmpty)
    }

    @Test func `check takes a large cluster in batches, also if a group splits`() throws {
        let whole = ColdPartsPage([part(1)], lastPartition: 1_023, next: .init(partition: 0))
        let halves = [
            ColdPartsPage([], lastPartition: 511, next: nil),
            ColdPartsPage([part(1)], lastPartition: 1_023, next: nil),
        ]
        var listings = Array(repeating: ObjectsPage([], next: nil), count: 1_024)
        let partition = PartitionID.of(chat: part(1).attachment.route)
        listings[Int(partition.rawValue)] = ObjectsPage([object(1)], next: nil)
        let pages = Array(repeating: whole, count: 256) + halves
        let cluster = try TestCluster([script(["/parts": pages, "/objects": listings])])
        let (status, output, _) = cluster.run("bucket", "check", "--json")
        let json = try JSONValue.parse(Bytes(output))
        #expect(status == .good && json["cold_parts"] == 1 && json["objects"] == 1)
        let queries = try bodies(of: "objects", in: cluster).map(ObjectsQuery.decode)
        #expect(queries.compactMap(\.partition) == Array(0..<1_024))
    }
}
