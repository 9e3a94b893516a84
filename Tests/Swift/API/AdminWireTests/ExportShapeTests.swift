import AdminWire
import Base
import Testing

@Suite struct ExportShapeTests {
    @Test("the shapes of an export are read as they were written")
    func roundTrips() throws {
        let end = EntriesCursor(
            group: ReplicaGroupID(3), chat: ChatID(7), seq: SequenceNumber(.max))
        try expectRoundTrip(ViewQuery("/v1/chats?limit=1", as: UserID(.max), offsetBytes: 9))
        for cursor in [
            nil, EntriesCursor(group: ReplicaGroupID(3), partition: PartitionID(9)), end,
        ] {
            try expectRoundTrip(EntriesQuery(of: UserID(1), from: cursor))
            try expectRoundTrip(EntriesPage([#"{"text":"\"a\""}"#], next: cursor))
        }
    }
}
