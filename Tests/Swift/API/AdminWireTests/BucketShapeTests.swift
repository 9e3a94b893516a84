import AdminWire
import Base
import Testing

@Suite("Requests and answers about the bucket")
struct BucketShapeTests {
    private static let part = AttachmentPart(
        group: ReplicaGroupID(100), flush: 1, attachment: AttachmentID(.max), offset: 0,
        bytesCount: 3, hash: XXH64.hash(Bytes("map")))

    @Test("the groups' states add up, and are read as they were written")
    func states() throws {
        let cases: [([BucketStatus.State], BucketStatus.State)] = [
            ([.off, .off], .off), ([.on, .on], .on), ([.off, .leaving], .leaving),
            ([.on, .off], .partial), ([.leaving, .on], .partial),
        ]
        for (states, expected) in cases {
            let groups = states.map { state in
                var group = BucketStatus.Group(
                    ReplicaGroupID(100), address: state == .off ? nil : "s3://files/chat")
                (group.isLeaving, group.coldBytes, group.waitingBytes) = (state == .leaving, 7, 3)
                return group
            }
            let status = BucketStatus(groups: groups, dueBy: WallTime(milliseconds: 5))
            #expect(status.state == expected && (status.advice != nil) == (expected == .partial))
            try expectRoundTrip(status)
        }
    }

    @Test("the steps of a check are read as they were written")
    func steps() throws {
        var next = ColdPartsQuery(partition: 7)
        (next.attachment, next.offset) = (AttachmentID(.max), 9)
        try expectRoundTrip(ColdPartsPage([Self.part], lastPartition: 1_023, next: next))
        try expectRoundTrip(ObjectsQuery(address: "s3://files/chat", partition: 3))
        try expectRoundTrip(ObjectsPage([ListedObject(key: "a", bytesCount: 1)], next: "b"))
        try expectRoundTrip(StandingsQuery([Self.part], deletesStrays: true))
    }

    @Test(
        "an address has a prefix, and only one spelling",
        arguments: [
            "", "files/chat", "s3://files", "s3://files/chat/", "s3://files//chat", "s3://files/..",
            "s3://files/a b", "s3://files/" + String(repeating: "a", count: 502),
        ])
    func wrongAddress(_ address: String) {
        #expect(throws: AdminFailure.self) {
            try BucketOrder.decode(BucketOrder(address: address).encoded())
        }
    }

    @Test("steps outside their bounds are refused, and an empty body accepts no loss")
    func bounds() {
        for count in [0, StandingsQuery.partsMaximum + 1] {
            let parts = Array(repeating: Self.part, count: count)
            #expect(throws: AdminFailure.self) {
                try StandingsQuery.decode(StandingsQuery(parts, deletesStrays: true).encoded())
            }
        }
        #expect(throws: AdminFailure.self) {
            try ColdPartsQuery.decode(ColdPartsQuery(partition: 1_024).encoded())
        }
        for bytes: Bytes in ["", "mop"] {
            #expect(throws: AdminFailure.self) {
                try PartRepair(parts: PartRepair(Self.part, bytes: bytes).parts)
            }
        }
    }
}
